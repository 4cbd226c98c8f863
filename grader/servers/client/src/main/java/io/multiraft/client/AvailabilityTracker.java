// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import com.google.protobuf.ByteString;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.txn.layer.TxnCommands;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Derives the {@link Availability} from a connection's requests and replies. Used only on the event loop.
 *
 * <p>Each observation is forgotten unless further requests confirm it. Otherwise, a wrong one could last forever, because
 * it can hold back the calls that would correct it.
 */
final class AvailabilityTracker {
    /** A group is silent after this time without a result, and a refusal is forgotten after this time. */
    private static final long OBSERVATION_MICROS = 500_000;

    /** A client that has not repeated a request for so long no longer waits for the reply. */
    private static final long MAX_RETRY_INTERVAL_MICROS = 1_000_000;

    /** Each bucket or key that is known to wait frees a place for a further session, so their number is limited. */
    private static final int MAX_REFUSALS = 1_024;

    private final Map<ByteString, Unanswered> unansweredByKey = new HashMap<>();
    private final Map<Long, Long> lastResultMicrosByGid = new HashMap<>();
    private final Map<Integer, Long> movingAtMicros = new HashMap<>();
    private final Map<ByteString, Long> lockedAtMicros = new HashMap<>();
    private Availability availability = Availability.UNKNOWN;

    private record Unanswered(long firstAttemptMicros, long lastAttemptMicros) {}

    /** Takes note of a request, or of its repetition. */
    void noteAttempt(SessionCommand command, long nowMicros) {
        unansweredByKey.merge(
                command.key(),
                new Unanswered(nowMicros, nowMicros),
                (earlier, latest) -> new Unanswered(earlier.firstAttemptMicros(), nowMicros));
    }

    /** A refusal ends the wait of its own request. Only a result shows that the group can execute the others, too. */
    void noteReply(SessionCommand command, ErrorCode error, long nowMicros) {
        // a locked key causes TIMEOUT only for a plain command
        if (error == ErrorCode.NOT_LEADER || (error == ErrorCode.TIMEOUT && TxnCommands.isWrapped(command.content()))) {
            return;
        }
        ByteString key = command.key();
        unansweredByKey.remove(key);
        switch (error) {
            case WRONG_GROUP -> noteRefusal(movingAtMicros, availability.bucketOf(key), nowMicros);
            case TIMEOUT -> noteRefusal(lockedAtMicros, key, nowMicros);
            default -> lastResultMicrosByGid.put(availability.ownerOf(key), nowMicros);
        }
    }

    private static <K> void noteRefusal(Map<K, Long> refusedAtMicros, K refused, long nowMicros) {
        if (refusedAtMicros.size() < MAX_REFUSALS || refusedAtMicros.containsKey(refused)) {
            refusedAtMicros.put(refused, nowMicros);
        }
    }

    /** Forgets outdated observations. Must be called regularly. */
    void expire(long nowMicros) {
        unansweredByKey.values().removeIf(wait -> wait.lastAttemptMicros() < nowMicros - MAX_RETRY_INTERVAL_MICROS);
        for (Map<?, Long> observed : List.of(lastResultMicrosByGid, movingAtMicros, lockedAtMicros)) {
            observed.values().removeIf(micros -> micros < nowMicros - OBSERVATION_MICROS);
        }
    }

    /** The availability according to the remaining observations, if the buckets have these {@code owners}. */
    Availability evaluate(List<Long> owners, long nowMicros) {
        Availability unobserved = new Availability(owners, Set.of(), Set.of(), Set.of());
        Set<Long> silentGids = new HashSet<>();
        unansweredByKey.forEach((key, wait) -> {
            if (wait.firstAttemptMicros() < nowMicros - OBSERVATION_MICROS) {
                silentGids.add(unobserved.ownerOf(key));
            }
        });
        silentGids.removeAll(lastResultMicrosByGid.keySet());
        availability = new Availability(
                owners,
                Set.copyOf(silentGids),
                Set.copyOf(movingAtMicros.keySet()),
                Set.copyOf(lockedAtMicros.keySet()));
        return availability;
    }
}
