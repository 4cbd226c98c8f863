// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.order;

import java.util.Collections;
import java.util.Enumeration;
import java.util.Map;
import java.util.concurrent.ConcurrentMap;

/**
 * Replaces {@code ConcurrentHashMap} and {@code Hashtable}. A node has only one thread, so all that it can notice of the
 * former is that the map may change during an iteration.
 */
public final class SeededConcurrentMap<K, V> extends SeededHashMap<K, V> implements ConcurrentMap<K, V> {
    public SeededConcurrentMap() {}

    public SeededConcurrentMap(int size) {
        super(capacityFor(size));
    }

    public SeededConcurrentMap(int size, float loadFactor) {
        super(capacityFor(size), loadFactor);
    }

    public SeededConcurrentMap(int size, float loadFactor, int threads) {
        this(Math.max(size, threads), loadFactor);
    }

    public SeededConcurrentMap(Map<? extends K, ? extends V> content) {
        super(content);
    }

    public static <K> KeyView<K, Boolean> newKeySet() {
        return new SeededConcurrentMap<K, Boolean>().keySet(true);
    }

    public static <K> KeyView<K, Boolean> newKeySet(int size) {
        return new SeededConcurrentMap<K, Boolean>(size).keySet(true);
    }

    @Override
    public KeyView<K, V> keySet() {
        return new KeyView<>(this, null);
    }

    public KeyView<K, V> keySet(V mappedValue) {
        return new KeyView<>(this, mappedValue);
    }

    public long mappingCount() {
        return size();
    }

    public boolean contains(Object value) {
        return containsValue(value);
    }

    public Enumeration<K> keys() {
        return Collections.enumeration(keySet());
    }

    public Enumeration<V> elements() {
        return Collections.enumeration(values());
    }
}
