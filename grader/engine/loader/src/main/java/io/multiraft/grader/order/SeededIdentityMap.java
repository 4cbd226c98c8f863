// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.order;

import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/** Replaces {@link IdentityHashMap}, whose {@link KeyOrder} is always open. */
public final class SeededIdentityMap<K, V> extends IdentityHashMap<K, V> {
    private final MapViews<K, V> views = new MapViews<>(this, super.entrySet(), KeyOrder.alwaysOpen());

    public SeededIdentityMap() {}

    public SeededIdentityMap(int expectedSize) {
        super(expectedSize);
    }

    public SeededIdentityMap(Map<? extends K, ? extends V> content) {
        content.forEach(this::put);
    }

    @Override
    public V put(K key, V value) {
        views.beforeInsertion(key);
        return super.put(key, value);
    }

    @Override
    public Set<Map.Entry<K, V>> entrySet() {
        return views.entries();
    }

    @Override
    public Set<K> keySet() {
        return new KeyView<>(this, null);
    }

    @Override
    public Collection<V> values() {
        return views.values();
    }

    @Override
    public void forEach(BiConsumer<? super K, ? super V> action) {
        views.iterator().forEachRemaining(entry -> action.accept(entry.getKey(), entry.getValue()));
    }

    @Override
    public void replaceAll(BiFunction<? super K, ? super V, ? extends V> function) {
        views.iterator().forEachRemaining(entry -> entry.setValue(function.apply(entry.getKey(), entry.getValue())));
    }

    Set<Map.Entry<K, V>> javaEntries() {
        return views.javaEntries;
    }

    @Override
    public Object clone() {
        return new SeededIdentityMap<>(this);
    }
}
