// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.order;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collector;
import java.util.stream.Collectors;

/** Replaces the methods of {@link Collectors} that create a hash table. */
public final class SeededCollectors {
    private SeededCollectors() {}

    private static <U> U refuseDuplicate(U one, U other) {
        throw new IllegalStateException("Duplicate key (attempted merging values " + one + " and " + other + ")");
    }

    public static <T> Collector<T, ?, Set<T>> toSet() {
        return Collectors.toCollection(SeededHashSet::new);
    }

    public static <T> Collector<T, ?, Set<T>> toUnmodifiableSet() {
        return Collectors.collectingAndThen(Collectors.<T>toList(), ImmutableSets::copyOf);
    }

    public static <T, K, U> Collector<T, ?, Map<K, U>> toMap(
            Function<? super T, ? extends K> keys, Function<? super T, ? extends U> values) {
        return toMap(keys, values, SeededCollectors::refuseDuplicate);
    }

    public static <T, K, U> Collector<T, ?, Map<K, U>> toMap(
            Function<? super T, ? extends K> keys, Function<? super T, ? extends U> values, BinaryOperator<U> merge) {
        return Collectors.toMap(keys, values, merge, SeededHashMap::new);
    }

    public static <T, K, U> Collector<T, ?, Map<K, U>> toUnmodifiableMap(
            Function<? super T, ? extends K> keys, Function<? super T, ? extends U> values) {
        return toUnmodifiableMap(keys, values, SeededCollectors::refuseDuplicate);
    }

    public static <T, K, U> Collector<T, ?, Map<K, U>> toUnmodifiableMap(
            Function<? super T, ? extends K> keys, Function<? super T, ? extends U> values, BinaryOperator<U> merge) {
        return Collectors.collectingAndThen(
                SeededCollectors.<T, K, U>toMap(keys, values, merge), ImmutableMaps::copyOf);
    }

    public static <T, K, U> Collector<T, ?, ConcurrentMap<K, U>> toConcurrentMap(
            Function<? super T, ? extends K> keys, Function<? super T, ? extends U> values) {
        return toConcurrentMap(keys, values, SeededCollectors::refuseDuplicate);
    }

    public static <T, K, U> Collector<T, ?, ConcurrentMap<K, U>> toConcurrentMap(
            Function<? super T, ? extends K> keys, Function<? super T, ? extends U> values, BinaryOperator<U> merge) {
        return Collectors.toConcurrentMap(keys, values, merge, SeededConcurrentMap::new);
    }

    public static <T, K> Collector<T, ?, Map<K, List<T>>> groupingBy(Function<? super T, ? extends K> keys) {
        return groupingBy(keys, Collectors.toList());
    }

    public static <T, K, A, D> Collector<T, ?, Map<K, D>> groupingBy(
            Function<? super T, ? extends K> keys, Collector<? super T, A, D> groups) {
        return Collectors.groupingBy(keys, SeededHashMap::new, groups);
    }

    public static <T, K> Collector<T, ?, ConcurrentMap<K, List<T>>> groupingByConcurrent(
            Function<? super T, ? extends K> keys) {
        return groupingByConcurrent(keys, Collectors.toList());
    }

    public static <T, K, A, D> Collector<T, ?, ConcurrentMap<K, D>> groupingByConcurrent(
            Function<? super T, ? extends K> keys, Collector<? super T, A, D> groups) {
        return Collectors.groupingByConcurrent(keys, SeededConcurrentMap::new, groups);
    }
}
