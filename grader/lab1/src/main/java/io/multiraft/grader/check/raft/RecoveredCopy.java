// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import com.google.protobuf.ByteString;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.node.port.NodeRuntime;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Runs a copy of a server outside the simulation, for one request. Its timers fire, because a server may finish its
 * start or send its reply in a later event.
 */
final class RecoveredCopy {

    /** Ends timers without a delay that set each other for ever. */
    private static final int MAX_TIMERS = 1_000;

    private final NodeRuntime runtime;
    private final Map<String, Long> dueMicrosByTimer = new LinkedHashMap<>();
    private Optional<ByteString> reply = Optional.empty();

    RecoveredCopy(NodeRuntime runtime) {
        this.runtime = runtime;
    }

    /** Starts the copy, and delivers {@code request} after {@code arrivalMicros}; empty if there is no reply. */
    Optional<ByteString> call(NodeEvent.Request request, long arrivalMicros) {
        deliver(new NodeEvent.Start(), 0);
        fireTimersUntil(arrivalMicros);
        deliver(request, arrivalMicros);
        fireTimersUntil(arrivalMicros + RaftLimits.REPLY_DELAY.value());
        return reply;
    }

    private void fireTimersUntil(long endMicros) {
        for (int fired = 0; fired < MAX_TIMERS && reply.isEmpty(); fired++) {
            Optional<String> next = dueMicrosByTimer.entrySet().stream()
                    .filter(timer -> timer.getValue() <= endMicros)
                    .min(Map.Entry.comparingByValue())
                    .map(Map.Entry::getKey);
            if (next.isEmpty()) {
                return;
            }
            deliver(new NodeEvent.TimerFired(next.get()), dueMicrosByTimer.remove(next.get()));
        }
    }

    private void deliver(NodeEvent event, long nowMicros) {
        for (NodeEffect effect : runtime.deliver(event, nowMicros)) {
            if (effect instanceof NodeEffect.SetTimer timer) {
                dueMicrosByTimer.put(timer.name(), nowMicros + timer.delayMicros());
            } else if (effect instanceof NodeEffect.CancelTimer timer) {
                dueMicrosByTimer.remove(timer.name());
            } else if (effect instanceof NodeEffect.Reply sent && reply.isEmpty()) {
                reply = Optional.of(sent.payload());
            }
        }
    }
}
