// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.order;

import com.google.common.collect.Iterators;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Map;

/** The keys of a map, in the order of its entries. It also replaces {@code ConcurrentHashMap.KeySetView}. */
public final class KeyView<K, V> extends AbstractSet<K> {
    final Map<K, V> map;

    /** The value of each key that is added through this view; null if none can be added. */
    private final V mappedValue;

    KeyView(Map<K, V> map, V mappedValue) {
        this.map = map;
        this.mappedValue = mappedValue;
    }

    @Override
    public Iterator<K> iterator() {
        return Iterators.transform(map.entrySet().iterator(), Map.Entry::getKey);
    }

    @Override
    public int size() {
        return map.size();
    }

    @Override
    public boolean contains(Object key) {
        return map.containsKey(key);
    }

    @Override
    public boolean add(K key) {
        if (mappedValue == null) {
            throw new UnsupportedOperationException();
        }
        return map.putIfAbsent(key, mappedValue) == null;
    }

    @Override
    public boolean remove(Object key) {
        boolean isPresent = map.containsKey(key);
        map.remove(key);
        return isPresent;
    }

    @Override
    public void clear() {
        map.clear();
    }

    public SeededConcurrentMap<K, V> getMap() {
        return (SeededConcurrentMap<K, V>) map;
    }

    public V getMappedValue() {
        return mappedValue;
    }
}
