// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.base.Ascii;
import com.google.common.collect.ContiguousSet;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.GeneratedMessage;
import com.google.protobuf.UnsafeByteOperations;
import io.multiraft.config.Config;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.load.CodeUnderTest;
import io.multiraft.grader.order.TableContent;
import io.multiraft.grader.probe.GivenCollections;
import io.multiraft.grader.text.Language;
import io.multiraft.node.Address;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.Stack;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.Vector;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;

/**
 * Reads objects of the Java library and of protobuf. It goes by their exact class, because a subclass, a wrapper or a
 * view could call the code under test.
 */
final class LibraryValues {
    private static final int MAX_STRING_LENGTH = 60;
    private static final int MAX_BITS = 1_024;
    private static final Pattern SET_OF_PLAIN_VALUES =
            Pattern.compile("Set<(java\\.lang\\.(Long|Integer|String)|io\\.multiraft\\.node\\.Address)>+$");

    private static final Set<Class<?>> PRINTABLE = Set.of(
            Boolean.class,
            Character.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class,
            AtomicBoolean.class,
            AtomicInteger.class,
            AtomicLong.class,
            OptionalInt.class,
            OptionalLong.class,
            OptionalDouble.class,
            Duration.class,
            Instant.class,
            UUID.class,
            Address.class);

    /** Iterating over these calls no method of an element or of a comparator. */
    private static final Set<Class<?>> CONTAINERS = Set.copyOf(List.of(
            ArrayList.class,
            LinkedList.class,
            ArrayDeque.class,
            PriorityQueue.class,
            Vector.class,
            Stack.class,
            HashSet.class,
            LinkedHashSet.class,
            HashMap.class,
            LinkedHashMap.class,
            TreeMap.class,
            EnumMap.class,
            IdentityHashMap.class,
            ConcurrentSkipListMap.class,
            ConcurrentLinkedQueue.class,
            ConcurrentLinkedDeque.class,
            LinkedBlockingQueue.class,
            LinkedBlockingDeque.class,
            CopyOnWriteArrayList.class,
            CopyOnWriteArraySet.class,
            Arrays.asList().getClass(),
            List.of().getClass(),
            List.of(1).getClass(),
            Set.of().getClass(),
            Set.of(1).getClass(),
            Map.of().getClass(),
            Map.of(1, 1).getClass(),
            Collections.emptyList().getClass(),
            Collections.emptySet().getClass(),
            Collections.emptyMap().getClass(),
            Collections.singletonList(1).getClass()));

    private LibraryValues() {}

    /** The text of a value that contains no object of the code under test; empty for all other values. */
    static Optional<String> text(Object value) {
        if (value == null
                || PRINTABLE.contains(value.getClass())
                || hasFewBits(value)
                || (value instanceof Optional<?> optional && optional.isEmpty())) {
            return Optional.of(String.valueOf(value));
        } else if (value instanceof Enum<?> constant) {
            return Optional.of(constant.name());
        } else if (value instanceof String || value instanceof StringBuilder) {
            return Optional.of('"' + Ascii.truncate((CharSequence) value, MAX_STRING_LENGTH, "…") + '"');
        } else if (value instanceof ByteString bytes) {
            return Optional.of(FieldText.describe(bytes).shown());
        } else if (value instanceof byte[] bytes) {
            return text(UnsafeByteOperations.unsafeWrap(bytes));
        } else if (value instanceof GeneratedMessage message && CodeUnderTest.isGiven(value.getClass())) {
            return Optional.of("{" + FieldText.of(message, Language.current()) + "}");
        }
        return Optional.empty();
    }

    /** Whether the value is so short that a list of such values fits into one row. */
    static boolean isScalar(Object value) {
        return value == null || value instanceof Enum || PRINTABLE.contains(value.getClass());
    }

    private static boolean hasFewBits(Object value) {
        return (value.getClass() == BitSet.class && ((BitSet) value).length() <= MAX_BITS)
                || (value.getClass() == BigInteger.class && ((BigInteger) value).bitLength() <= MAX_BITS);
    }

    /** The content of an {@code Optional} that has one, or of an {@code AtomicReference}; otherwise the value itself. */
    static Object unwrap(Object value) {
        if (value instanceof Optional<?> optional && optional.isPresent()) {
            return optional.get();
        }
        return value instanceof AtomicReference<?> reference ? reference.get() : value;
    }

    /**
     * The elements of an array or a collection, or the entries of a map; empty if they cannot be read safely.
     *
     * @param field holds the value, directly or in other collections
     */
    static Optional<Collection<?>> elements(Object value, Field field) {
        if (value.getClass().isArray()) {
            List<Integer> indices =
                    ContiguousSet.closedOpen(0, Array.getLength(value)).asList();
            return Optional.of(
                    Lists.transform(indices, index -> Array.get(value, index))); // a view: the array may be long
        } else if (CONTAINERS.contains(value.getClass())
                || value instanceof EnumSet
                || isSortedByLibrary(value, field)
                || (value.getClass() == TreeSet.class && GivenCollections.includes(field.getDeclaringClass()))
                || (field.getDeclaringClass() == Config.class && value instanceof Map)) {
            return Optional.of(value instanceof Map<?, ?> map ? map.entrySet() : (Collection<?>) value);
        }
        return TableContent.of(value);
    }

    /** A range of a {@code TreeSet} has the same class as a whole one, and compares its elements while it is read. */
    private static boolean isSortedByLibrary(Object value, Field field) {
        return value.getClass() == TreeSet.class
                && ((TreeSet<?>) value).comparator() == null
                && SET_OF_PLAIN_VALUES
                        .matcher(field.getGenericType().getTypeName())
                        .find();
    }
}
