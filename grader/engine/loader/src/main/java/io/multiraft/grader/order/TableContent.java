// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.order;

import com.google.common.collect.Collections2;
import com.google.common.collect.Lists;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the tables of this package for a page, without running any code under test. */
public final class TableContent {
    /** The code under test can extend some of them, and override their methods. */
    private static final Set<Class<?>> CLASSES = Set.of(
            SeededHashMap.class,
            SeededHashSet.class,
            SeededIdentityMap.class,
            SeededConcurrentMap.class,
            ImmutableSets.ImmutableSet.class,
            ImmutableMaps.ImmutableMap.class,
            KeyView.class);

    private TableContent() {}

    /** The elements of a set or the entries of a map; empty if {@code value} is no table of this package. */
    public static Optional<Collection<?>> of(Object value) {
        if (!CLASSES.contains(value.getClass())) {
            return Optional.empty();
        }
        return switch (value) {
            case SeededHashMap<?, ?> map -> Optional.of(map.javaEntries());
            case SeededIdentityMap<?, ?> map -> Optional.of(map.javaEntries());
            case SeededHashSet<?> set -> Optional.of(Lists.newArrayList(set.inJavaOrder()));
            case ImmutableSets.ImmutableSet<?> set -> of(set.content);
            case ImmutableMaps.ImmutableMap<?, ?> map -> of(map.content);
            case KeyView<?, ?> keys ->
                of(keys.map).map(entries -> Collections2.transform(entries, each -> ((Map.Entry<?, ?>) each).getKey()));
            default -> Optional.empty();
        };
    }
}
