// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab2;

import com.google.protobuf.ByteString;
import io.multiraft.service.Outcome;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** The reads that wait for their read index, or for the log to be applied up to it. */
final class PendingReads {
    private record Pending(ByteString query, RequestState request) {}

    private final UnaryOperator<ByteString> lookup;
    private final Map<Long, Pending> byKey = new LinkedHashMap<>();
    private final Map<Long, Pending> confirmed = new LinkedHashMap<>();
    private long lastKey;

    PendingReads(UnaryOperator<ByteString> lookup) {
        this.lookup = lookup;
    }

    long add(ByteString query, RequestState request) {
        byKey.put(++lastKey, new Pending(query, request));
        return lastKey;
    }

    void ready(long key, long readIndex) {
        Pending pending = byKey.get(key);
        if (pending != null) {
            pending.request().waitFor(readIndex);
            confirmed.put(key, pending);
        }
    }

    void applied(long index) {
        for (long key : List.copyOf(confirmed.keySet())) {
            Pending pending = confirmed.get(key);
            if (pending != null && pending.request().index() <= index) {
                complete(key, new Outcome.Replied(lookup.apply(pending.query())));
            }
        }
    }

    void collectExpired(long nowMicros) {
        List<Long> expired = byKey.entrySet().stream()
                .takeWhile(oldest -> oldest.getValue().request().isExpired(nowMicros))
                .map(Map.Entry::getKey)
                .toList();
        expired.forEach(key -> complete(key, new Outcome.TimedOut()));
    }

    void complete(long key, Outcome outcome) {
        confirmed.remove(key);
        Pending pending = byKey.remove(key);
        if (pending != null) {
            pending.request().complete(outcome);
        }
    }
}
