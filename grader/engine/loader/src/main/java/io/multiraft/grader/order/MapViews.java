// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.order;

import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The keys, values and entries of a map, in its {@link KeyOrder}. */
final class MapViews<K, V> {
    private final Map<K, V> map;
    final Set<Map.Entry<K, V>> javaEntries;
    final KeyOrder order;

    /** {@code javaEntries} is the view that the map inherits from the Java library. */
    MapViews(Map<K, V> map, Set<Map.Entry<K, V>> javaEntries, KeyOrder order) {
        this.map = map;
        this.javaEntries = javaEntries;
        this.order = order;
    }

    void beforeInsertion(K key) {
        if (order.isAffectedBy(key) && !map.containsKey(key)) {
            order.add(key, map.size(), Iterables.transform(javaEntries, Map.Entry::getKey));
        }
    }

    Iterator<Map.Entry<K, V>> iterator() {
        if (map instanceof SeededConcurrentMap) {
            return new CopyIterator<>(copyOfEntries(), this::isPresent, this::remove);
        }
        return order.isOpen() ? new CopyIterator<>(copyOfEntries(), map::size, this::remove) : javaEntries.iterator();
    }

    private boolean isPresent(Map.Entry<K, V> entry) {
        return map.containsKey(entry.getKey());
    }

    private void remove(Map.Entry<K, V> entry) {
        map.remove(entry.getKey());
    }

    /** The entries in the order of the map. Setting the value of one changes the map. */
    private List<Map.Entry<K, V>> copyOfEntries() {
        return order.arrange(Iterators.transform(javaEntries.iterator(), CopiedEntry::new), Map.Entry::getKey);
    }

    private final class CopiedEntry extends AbstractMap.SimpleEntry<K, V> {
        CopiedEntry(Map.Entry<K, V> original) {
            super(original);
        }

        @Override
        public V getValue() {
            return map.getOrDefault(getKey(), super.getValue());
        }

        @Override
        public V setValue(V value) {
            super.setValue(value);
            return map.replace(getKey(), value);
        }
    }

    Set<Map.Entry<K, V>> entries() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<K, V>> iterator() {
                return MapViews.this.iterator();
            }

            @Override
            public boolean contains(Object entry) {
                return javaEntries.contains(entry);
            }

            @Override
            public boolean remove(Object entry) {
                return javaEntries.remove(entry);
            }

            @Override
            public int size() {
                return map.size();
            }
        };
    }

    Collection<V> values() {
        return new AbstractCollection<>() {
            @Override
            public Iterator<V> iterator() {
                return Iterators.transform(MapViews.this.iterator(), Map.Entry::getValue);
            }

            @Override
            public boolean contains(Object value) {
                return map.containsValue(value);
            }

            @Override
            public int size() {
                return map.size();
            }
        };
    }
}
