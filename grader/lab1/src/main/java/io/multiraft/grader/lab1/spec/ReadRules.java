// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.JudgedServer.require;
import static io.multiraft.grader.lab1.spec.ScriptedServer.NEVER;
import static io.multiraft.grader.lab1.spec.ScriptedServer.SLACK;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.node.TodoException;
import io.multiraft.raft.Raft;
import io.multiraft.raft.ReadIndex;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The reads of step 2D in the optional steps: a majority of the latest voters is necessary, and enough. */
final class ReadRules implements Observer {
    private final ScriptedServer n1;

    /** For each follower: when the latest request that it has answered was sent. */
    private final Map<Address, Long> answeredRequestAt = new HashMap<>();

    private final List<Runnable> readChecks = new ArrayList<>();

    /** When each read that has no result yet was asked for. */
    private final NavigableSet<Long> pendingSince = new TreeSet<>();

    /** Until n1 has returned a read index, step 2D may be unfinished. That must cost no points here. */
    private boolean hasServedRead;

    ReadRules(ScriptedServer n1) {
        this.n1 = n1;
    }

    /** Asks n1 for a read index in its event. A majority of the voters must confirm that it still leads. */
    void read(Raft raft) {
        long askedAt = n1.now();
        long firstIndex = n1.log.lastIndex();
        pendingSince.add(askedAt);
        try {
            raft.readIndex(result -> {
                pendingSince.remove(askedAt);
                hasServedRead |= result instanceof ReadIndex.Ready;
                Set<Address> confirming =
                        ScriptedServer.selfAnd(follower -> answeredRequestAt.getOrDefault(follower, NEVER) >= askedAt);
                // members() may be ahead of the log that is known here, if this runs during a change
                boolean isConfirmed = Stream.concat(
                                LongStream.rangeClosed(firstIndex, n1.log.lastIndex())
                                        .mapToObj(n1::membersAt),
                                n1.reportedMembers().stream())
                        .anyMatch(members -> members.isMajority(confirming));
                readChecks.add(() -> require(
                        isConfirmed || !(result instanceof ReadIndex.Ready),
                        () -> Text.of(
                                        "raft-optional.read-confirmed-by-others",
                                        Text.list(confirming),
                                        Text.list(n1.members().voters()))
                                .breaking(n1.rulesAboutMajority("2D.3"))));
            });
        } catch (TodoException e) {
            if (!e.step().equals("2D")) {
                throw e;
            }
        }
    }

    @Override
    public void onDeliver(Message message) {
        if (message.isReply() && !message.methodName().endsWith("Vote")) {
            answeredRequestAt.merge(message.from(), message.request().sentMicros(), Math::max);
        }
    }

    /** Checks the results that n1 has returned since the last call. */
    void checkResults() {
        List.copyOf(readChecks).forEach(Runnable::run);
        readChecks.clear();
    }

    /** Whether a read that has arrived since {@code earliest} has had no result for {@code micros}. */
    private boolean isPendingFor(long micros, long earliest) {
        return pendingSince.tailSet(earliest).stream().anyMatch(askedAt -> askedAt <= n1.now() - micros);
    }

    /** Checks that no read outlasts a long wait. {@code replies} says whether a follower has answered all requests. */
    void checkAfterWait(long micros, Predicate<Address> replies) {
        require(
                !hasServedRead
                        || n1.isLeader()
                        || n1.now() - n1.roleChangedAt <= SLACK
                        || !isPendingFor(SLACK, n1.bootedAt),
                Property.LIVENESS,
                () -> Text.of("raft-optional.read-outlives-leader"));
        boolean isDue = hasServedRead
                && n1.isLeader()
                && micros > 2 * n1.maxTimeout
                && n1.members().isMajority(ScriptedServer.selfAnd(replies));
        require(
                !isDue || !isPendingFor(micros, n1.electedAt),
                Property.LIVENESS,
                () -> Text.of(
                                "raft-optional.read-waits",
                                micros / 1_000,
                                Text.list(n1.members().voters()))
                        .breaking(n1.rulesAboutMajority("2D.3")));
    }
}
