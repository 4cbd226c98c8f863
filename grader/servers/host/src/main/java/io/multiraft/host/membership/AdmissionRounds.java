// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import io.multiraft.host.rpc.Greeting;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Counts the rounds in which a server with an empty directory could be admitted, and says when they are enough. */
final class AdmissionRounds {
    /**
     * The first round only asks. In the second, the repliers store the directory. The third checks that absent members
     * were still absent after that.
     */
    private static final int REQUIRED_ROUNDS = 3;

    private Set<String> lastRepliers = Set.of();
    private int successfulRounds;
    private Optional<Duration> possibleSince = Optional.empty();

    /** Whether the next round asks the repliers to store the directory. */
    boolean isClaiming() {
        return successfulRounds > 0;
    }

    /** Records a round that has ended at {@code now}, and returns whether it completes the admission. */
    boolean record(AdmissionRule admission, Collection<Greeting> replies, Duration now) {
        Set<String> repliers = new TreeSet<>();
        replies.forEach(reply -> repliers.add(reply.getIdentity().getDirectory()));
        if (!admission.isPossible()) {
            possibleSince = Optional.empty();
        } else if (possibleSince.isEmpty() || !repliers.containsAll(lastRepliers)) {
            possibleSince = Optional.of(now);
        }
        boolean isSuccessful = possibleSince
                .filter(since -> now.minus(since).compareTo(admission.delay()) >= 0)
                .isPresent();
        successfulRounds = !isSuccessful ? 0 : repliers.equals(lastRepliers) ? successfulRounds + 1 : 1;
        lastRepliers = repliers;
        boolean isComplete = successfulRounds == REQUIRED_ROUNDS;
        successfulRounds %= REQUIRED_ROUNDS;
        return isComplete;
    }
}
