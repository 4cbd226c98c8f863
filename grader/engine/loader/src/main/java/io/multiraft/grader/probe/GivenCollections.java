// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.probe;

import com.google.common.collect.Iterables;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The classes of the given code that only hold collections, such as a multimap. They have no probes, so their changes
 * are found by comparison. Nothing here runs code under test.
 */
public final class GivenCollections {
    /** Of a larger collection, only the size and this many elements are compared. */
    private static final int MAX_COMPARED = 32;

    private static final Set<Class<?>> READABLE = Set.of(
            ArrayList.class,
            HashSet.class,
            LinkedHashSet.class,
            TreeSet.class,
            HashMap.class,
            LinkedHashMap.class,
            TreeMap.class);

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            if (!GivenClasses.includes(type.getName())
                    || type.getSuperclass() != Object.class
                    || type.getInterfaces().length > 0) {
                return List.of();
            }
            List<Field> fields = Stream.of(type.getDeclaredFields())
                    .filter(field -> !Modifier.isStatic(field.getModifiers())
                            && !field.getType().isPrimitive())
                    .toList();
            return fields.stream().allMatch(GivenCollections::holdsCollection) ? fields : List.of();
        }
    };

    private GivenCollections() {}

    private static boolean holdsCollection(Field field) {
        Class<?> type = field.getType();
        return Modifier.isFinal(field.getModifiers())
                && type != field.getDeclaringClass()
                && (Map.class.isAssignableFrom(type) || Collection.class.isAssignableFrom(type) || includes(type))
                && field.trySetAccessible();
    }

    /** Whether {@code type} is such a class. */
    public static boolean includes(Class<?> type) {
        return !FIELDS.get(type).isEmpty();
    }

    /** The same for a name in a class file. */
    static boolean includes(String internalName) {
        String name = internalName.replace('/', '.');
        try {
            return GivenClasses.includes(name)
                    && includes(Class.forName(name, /* initialize= */ false, GivenCollections.class.getClassLoader()));
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    /** The fields of {@code holder} that have collections, with their values. */
    public static Map<Field, Object> contentOf(Object holder) {
        Map<Field, Object> content = new LinkedHashMap<>();
        for (Field field : FIELDS.get(holder.getClass())) {
            try {
                content.put(field, field.get(holder));
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }
        return content;
    }

    /** A collection within a given one, as it was at some time. */
    record Snapshot(Object collection, long hash) {
        boolean hasChanged() {
            return hashOf(collection, 0) != hash;
        }
    }

    static void addSnapshots(Object holder, List<Snapshot> snapshots) {
        for (Object part : contentOf(holder).values()) {
            if (includes(part.getClass())) {
                addSnapshots(part, snapshots);
            } else {
                snapshots.add(new Snapshot(part, hashOf(part, 0)));
            }
        }
    }

    private static long hashOf(Object value, int depth) {
        if (value == null || depth > 1 || !READABLE.contains(value.getClass())) {
            return System.identityHashCode(value);
        } else if (value instanceof Map<?, ?> map) {
            return 31 * hashOfAll(map.keySet(), depth) + hashOfAll(map.values(), depth);
        }
        return hashOfAll((Collection<?>) value, depth);
    }

    private static long hashOfAll(Collection<?> elements, int depth) {
        long hash = elements.size();
        for (Object element : Iterables.limit(elements, MAX_COMPARED)) {
            hash = 31 * hash + hashOf(element, depth + 1);
        }
        return hash;
    }
}
