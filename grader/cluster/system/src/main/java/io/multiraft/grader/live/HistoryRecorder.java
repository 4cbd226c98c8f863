// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import io.multiraft.grader.check.KvHistoryChecker;
import io.multiraft.grader.check.Violation;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;

/**
 * Records the calls and results of all clients in the order in which they happen. Also keeps the first violation.
 * Thread-safe.
 */
final class HistoryRecorder {
    private final EventLog eventLog;
    private final CountDownLatch stop;
    private final KvHistoryChecker historyChecker = new KvHistoryChecker();
    private final Map<String, Long> operationCounts = new LinkedHashMap<>();
    private final Set<String> keys = new TreeSet<>();
    private Optional<Violation> violation = Optional.empty();
    private long gaveUpCount;
    private boolean measuresGaps;
    private long lastResultMicros;
    private long longestGapMicros;
    private long longestGapEndMicros;

    /**
     * Creates a recorder with an empty history.
     *
     * @param stop a latch that is counted down when there is a violation, to end the run
     */
    HistoryRecorder(EventLog eventLog, CountDownLatch stop) {
        this.eventLog = eventLog;
        this.stop = stop;
    }

    /** Starts measuring availability: from now on clients send commands all the time. */
    synchronized void clientsStarted() {
        measuresGaps = true;
        lastResultMicros = eventLog.nowMicros();
    }

    /** Stops measuring availability: from now on clients send no more commands. */
    synchronized void clientsStopped() {
        endGap(eventLog.nowMicros());
        measuresGaps = false;
    }

    /** Records that a client is about to send a command; returns the number of the operation. */
    synchronized int recordCall(int client, KvCommand command) {
        operationCounts.merge(command.getOperation().name().toLowerCase(Locale.ROOT), 1L, Long::sum);
        keys.add(command.getKey().toStringUtf8());
        return historyChecker.recordCall(client, command, eventLog.nowMicros());
    }

    /** Records the result that the client got. */
    synchronized void recordReturn(int operation, KvResult result) {
        long now = eventLog.nowMicros();
        if (result instanceof KvResult.GaveUp) {
            gaveUpCount++;
        } else if (measuresGaps) {
            endGap(now);
        }
        try {
            historyChecker.recordReturn(operation, result, now);
        } catch (Violation e) {
            reportViolation(e);
        }
    }

    private void endGap(long now) {
        if (now - lastResultMicros > longestGapMicros) {
            longestGapMicros = now - lastResultMicros;
            longestGapEndMicros = now;
        }
        lastResultMicros = now;
    }

    /** Reports a violation and ends the run; only the first violation is kept. */
    synchronized void reportViolation(Violation found) {
        if (violation.isEmpty()) {
            violation = Optional.of(found);
            eventLog.append(found.property() + " is violated: " + found.getMessage());
        }
        stop.countDown();
    }

    /** The first violation, if there was one. */
    synchronized Optional<Violation> violation() {
        return violation;
    }

    /** All keys that occur in commands. */
    synchronized Set<String> keys() {
        return new TreeSet<>(keys);
    }

    /** The checker with the recorded history; to be used only when the clients have stopped. */
    KvHistoryChecker historyChecker() {
        return historyChecker;
    }

    /** Number of commands by kind. */
    synchronized Map<String, Long> operationCounts() {
        return new LinkedHashMap<>(operationCounts);
    }

    /** Number of commands that clients have given up. */
    synchronized long gaveUpCount() {
        return gaveUpCount;
    }

    /** The longest time during which no client got a result. */
    synchronized long longestUnavailabilityMicros() {
        return longestGapMicros;
    }

    /** When the longest unavailability began, measured from the start of the run. */
    synchronized long longestUnavailabilityStartMicros() {
        return longestGapEndMicros - longestGapMicros;
    }

    /** Throws the first violation that has been reported, if there is one. */
    void requireNoViolation() {
        if (violation().isPresent()) {
            throw violation().get();
        }
    }
}
