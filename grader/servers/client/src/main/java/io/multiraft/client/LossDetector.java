// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the requests that a server has dropped. A stream delivers its messages in order. So the reply to a
 * {@code Describe} request shows that all earlier requests have arrived, and that no earlier reply is still on its way.
 */
final class LossDetector {
    /** A server answers each request within two seconds, if only with {@code TIMEOUT}. */
    private static final long MAX_SERVICE_MICROS = 3_000_000;

    private final Map<PendingRequest, Long> sentAtMicros = new HashMap<>();

    /** The time by which a request is known to have reached the server. */
    private final Map<PendingRequest, Long> arrivedByMicros = new HashMap<>();

    void recordSent(PendingRequest request, long nowMicros) {
        sentAtMicros.put(request, nowMicros);
    }

    boolean isInFlight(PendingRequest request) {
        return sentAtMicros.containsKey(request);
    }

    void remove(PendingRequest request) {
        sentAtMicros.remove(request);
        arrivedByMicros.remove(request);
    }

    /** The requests that are lost, given that a {@code Describe} request of {@code askedMicros} now has its reply. */
    List<PendingRequest> findLost(long askedMicros, long nowMicros) {
        List<PendingRequest> lost = new ArrayList<>();
        for (PendingRequest request : sentAtMicros.keySet()) {
            if (sentAtMicros.get(request) < askedMicros) {
                arrivedByMicros.putIfAbsent(request, nowMicros);
                if (askedMicros - arrivedByMicros.get(request) > MAX_SERVICE_MICROS) {
                    lost.add(request);
                }
            }
        }
        return lost;
    }
}
