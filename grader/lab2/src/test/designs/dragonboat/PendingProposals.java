// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab2;

import io.multiraft.service.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The proposals of this server that have no outcome yet, by the random key that their entries carry. */
final class PendingProposals {
    private record Pending(long clientId, long seriesId, RequestState request) {}

    private final RandomGenerator random;
    private final Map<Long, Pending> byKey = new LinkedHashMap<>();
    private final NavigableMap<Long, List<Long>> keysByIndex = new TreeMap<>();

    PendingProposals(RandomGenerator random) {
        this.random = random;
    }

    /** Registers a request before it is proposed, and returns its key. */
    long add(long clientId, long seriesId, RequestState request) {
        long key = random.nextLong();
        while (byKey.containsKey(key)) {
            key++;
        }
        byKey.put(key, new Pending(clientId, seriesId, request));
        return key;
    }

    void accepted(long key, long index) {
        Pending pending = byKey.get(key);
        if (pending != null) {
            pending.request().waitFor(index);
            keysByIndex.computeIfAbsent(index, unused -> new ArrayList<>()).add(key);
        }
    }

    void applied(Entry entry, Outcome outcome) {
        Pending pending = byKey.get(entry.key());
        if (pending != null && pending.clientId() == entry.clientId() && pending.seriesId() == entry.seriesId()) {
            complete(entry.key(), outcome);
        }
    }

    /** Completes the proposals that still wait for an index up to {@code index}, which the log has passed. */
    void dropUpTo(long index, Supplier<Outcome> outcome) {
        while (!keysByIndex.isEmpty() && keysByIndex.firstKey() <= index) {
            complete(keysByIndex.firstEntry().getValue().get(0), outcome.get());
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
        Pending pending = byKey.remove(key);
        if (pending == null) {
            return;
        }
        keysByIndex.computeIfPresent(pending.request().index(), (index, keys) -> {
            keys.remove(Long.valueOf(key));
            return keys.isEmpty() ? null : keys;
        });
        pending.request().complete(outcome);
    }
}
