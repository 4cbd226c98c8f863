// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.order;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Replaces {@link HashMap}, also as a superclass. It differs only in its {@link KeyOrder}. */
@SuppressWarnings("this-escape")
public class SeededHashMap<K, V> extends HashMap<K, V> {
    private MapViews<K, V> views = new MapViews<>(this, super.entrySet(), new KeyOrder());

    public SeededHashMap() {}

    public SeededHashMap(int capacity) {
        super(capacity);
    }

    public SeededHashMap(int capacity, float loadFactor) {
        super(capacity, loadFactor);
    }

    public SeededHashMap(Map<? extends K, ? extends V> content) {
        insertAll(content);
    }

    @SuppressWarnings("NonApiType") // the type of the method that it replaces
    public static <K, V> HashMap<K, V> newHashMap(int size) {
        return new SeededHashMap<>(capacityFor(size));
    }

    /** The capacity that Java chooses, on which its order depends. */
    static int capacityFor(int size) {
        return (int) Math.ceil(size / 0.75);
    }

    /** Opens the order of this map, which must be empty. */
    final void openOrder() {
        views = new MapViews<>(this, super.entrySet(), KeyOrder.alwaysOpen());
    }

    @Override
    public void putAll(Map<? extends K, ? extends V> content) {
        insertAll(content);
    }

    private void insertAll(Map<? extends K, ? extends V> content) {
        if (content.keySet().stream().noneMatch(views.order::isAffectedBy)) {
            super.putAll(content); // it chooses the capacity, on which Java's order depends
            return;
        }
        content.forEach((key, value) -> {
            views.beforeInsertion(key);
            super.put(key, value);
        });
    }

    @Override
    public V put(K key, V value) {
        views.beforeInsertion(key);
        return super.put(key, value);
    }

    @Override
    public V putIfAbsent(K key, V value) {
        views.beforeInsertion(key);
        return super.putIfAbsent(key, value);
    }

    @Override
    public V computeIfAbsent(K key, Function<? super K, ? extends V> function) {
        views.beforeInsertion(key);
        return super.computeIfAbsent(key, function);
    }

    @Override
    public V compute(K key, BiFunction<? super K, ? super V, ? extends V> function) {
        views.beforeInsertion(key);
        return super.compute(key, function);
    }

    @Override
    public V merge(K key, V value, BiFunction<? super V, ? super V, ? extends V> function) {
        views.beforeInsertion(key);
        return super.merge(key, value, function);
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

    @Override
    @SuppressWarnings("unchecked")
    public Object clone() {
        SeededHashMap<K, V> copy = (SeededHashMap<K, V>) super.clone();
        copy.views = new MapViews<>(copy, copy.javaEntries(), views.order.copy());
        return copy;
    }

    final Set<Map.Entry<K, V>> javaEntries() {
        return super.entrySet();
    }
}
