// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.order;

import static java.util.Map.entry;

import com.google.common.collect.ForwardingMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** Replaces the factories of {@link Map}. Java gives their results another order in each process, whatever they contain. */
public final class ImmutableMaps {
    private ImmutableMaps() {}

    @SafeVarargs
    @SuppressWarnings("varargs")
    public static <K, V> Map<K, V> ofEntries(Map.Entry<? extends K, ? extends V>... entries) {
        Map<K, V> inOrder = new LinkedHashMap<>();
        for (Map.Entry<? extends K, ? extends V> entry : entries) {
            inOrder.put(entry.getKey(), entry.getValue());
        }
        return inOpenOrder(Map.ofEntries(entries), inOrder);
    }

    public static <K, V> Map<K, V> copyOf(Map<? extends K, ? extends V> content) {
        Map<K, V> inOrder = new LinkedHashMap<>(content);
        return inOpenOrder(Map.copyOf(inOrder), inOrder);
    }

    /** Java has checked the entries when it created {@code checked}. */
    private static <K, V> Map<K, V> inOpenOrder(Map<K, V> checked, Map<K, V> entries) {
        if (checked.size() < 2) {
            return checked;
        }
        SeededHashMap<K, V> map = new SeededHashMap<>();
        map.openOrder();
        map.putAll(entries);
        return new ImmutableMap<>(map);
    }

    static final class ImmutableMap<K, V> extends ForwardingMap<K, V> {
        final Map<K, V> content;
        private final Map<K, V> view;

        ImmutableMap(Map<K, V> content) {
            this.content = content;
            this.view = Collections.unmodifiableMap(content);
        }

        @Override
        protected Map<K, V> delegate() {
            return view;
        }
    }

    public static <K, V> Map<K, V> of() {
        return Map.of();
    }

    public static <K, V> Map<K, V> of(K k1, V v1) {
        return Map.of(k1, v1);
    }

    public static <K, V> Map<K, V> of(K k1, V v1, K k2, V v2) {
        return ofEntries(entry(k1, v1), entry(k2, v2));
    }

    public static <K, V> Map<K, V> of(K k1, V v1, K k2, V v2, K k3, V v3) {
        return ofEntries(entry(k1, v1), entry(k2, v2), entry(k3, v3));
    }

    public static <K, V> Map<K, V> of(K k1, V v1, K k2, V v2, K k3, V v3, K k4, V v4) {
        return ofEntries(entry(k1, v1), entry(k2, v2), entry(k3, v3), entry(k4, v4));
    }

    public static <K, V> Map<K, V> of(K k1, V v1, K k2, V v2, K k3, V v3, K k4, V v4, K k5, V v5) {
        return ofEntries(entry(k1, v1), entry(k2, v2), entry(k3, v3), entry(k4, v4), entry(k5, v5));
    }

    public static <K, V> Map<K, V> of(K k1, V v1, K k2, V v2, K k3, V v3, K k4, V v4, K k5, V v5, K k6, V v6) {
        return ofEntries(entry(k1, v1), entry(k2, v2), entry(k3, v3), entry(k4, v4), entry(k5, v5), entry(k6, v6));
    }

    public static <K, V> Map<K, V> of(
            K k1, V v1, K k2, V v2, K k3, V v3, K k4, V v4, K k5, V v5, K k6, V v6, K k7, V v7) {
        return ofEntries(
                entry(k1, v1),
                entry(k2, v2),
                entry(k3, v3),
                entry(k4, v4),
                entry(k5, v5),
                entry(k6, v6),
                entry(k7, v7));
    }

    public static <K, V> Map<K, V> of(
            K k1, V v1, K k2, V v2, K k3, V v3, K k4, V v4, K k5, V v5, K k6, V v6, K k7, V v7, K k8, V v8) {
        return ofEntries(
                entry(k1, v1),
                entry(k2, v2),
                entry(k3, v3),
                entry(k4, v4),
                entry(k5, v5),
                entry(k6, v6),
                entry(k7, v7),
                entry(k8, v8));
    }

    public static <K, V> Map<K, V> of(
            K k1,
            V v1,
            K k2,
            V v2,
            K k3,
            V v3,
            K k4,
            V v4,
            K k5,
            V v5,
            K k6,
            V v6,
            K k7,
            V v7,
            K k8,
            V v8,
            K k9,
            V v9) {
        return ofEntries(
                entry(k1, v1),
                entry(k2, v2),
                entry(k3, v3),
                entry(k4, v4),
                entry(k5, v5),
                entry(k6, v6),
                entry(k7, v7),
                entry(k8, v8),
                entry(k9, v9));
    }

    public static <K, V> Map<K, V> of(
            K k1,
            V v1,
            K k2,
            V v2,
            K k3,
            V v3,
            K k4,
            V v4,
            K k5,
            V v5,
            K k6,
            V v6,
            K k7,
            V v7,
            K k8,
            V v8,
            K k9,
            V v9,
            K k10,
            V v10) {
        return ofEntries(
                entry(k1, v1),
                entry(k2, v2),
                entry(k3, v3),
                entry(k4, v4),
                entry(k5, v5),
                entry(k6, v6),
                entry(k7, v7),
                entry(k8, v8),
                entry(k9, v9),
                entry(k10, v10));
    }
}
