// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.order;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.multiraft.node.Address;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Computes hash codes from values alone. It gives Java's result wherever that is the same in all processes. For enums and
 * protobuf messages, whose hash codes vary in Java, it uses the name and the content.
 */
final class ValueHash {
    private enum Kind {
        /** The class has a method {@code hashCode} that can be trusted, or one that calls this class for its parts. */
        OWN_METHOD,
        /** A record with the method that the compiler generates. */
        COMPONENTS,
        IDENTITY
    }

    private record Shape(Kind kind, List<Field> fields, boolean isLibraryType) {}

    private static final ClassValue<Shape> SHAPES = new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
            Method method = hashMethodOf(type);
            boolean isLibraryType = method.getDeclaringClass().getName().startsWith("java.");
            if (method.getDeclaringClass() == Object.class) {
                return new Shape(Kind.IDENTITY, List.of(), isLibraryType);
            } else if (type.isRecord() && !isLibraryType && Modifier.isFinal(method.getModifiers())) {
                List<Field> fields = Stream.of(type.getDeclaredFields())
                        .filter(field -> !Modifier.isStatic(field.getModifiers()))
                        .toList();
                fields.forEach(field -> field.setAccessible(true));
                return new Shape(Kind.COMPONENTS, fields, false);
            }
            return new Shape(Kind.OWN_METHOD, List.of(), isLibraryType);
        }
    };

    private static final ThreadLocal<ValueHash> OF_THREAD = ThreadLocal.withInitial(ValueHash::new);

    /** Increases whenever a result has needed the identity of an object. */
    private long identityUses;

    private ValueHash() {}

    static ValueHash current() {
        return OF_THREAD.get();
    }

    long identityUses() {
        return identityUses;
    }

    /** Whether Java's hash code of {@code key} is the same in all processes. */
    static boolean isRepeatable(Object key) {
        if (isPlain(key)) {
            return true;
        }
        ValueHash hashes = current();
        long before = hashes.identityUses;
        int hash = hashes.of(key);
        return hashes.identityUses == before && hash == key.hashCode();
    }

    private static boolean isPlain(Object value) {
        return value == null
                || value instanceof Long
                || value instanceof Integer
                || value instanceof String
                || value instanceof Address
                || value instanceof ByteString;
    }

    int of(Object value) {
        if (value == null) {
            return 0;
        } else if (isPlain(value)) {
            return value.hashCode();
        } else if (value instanceof Enum<?> constant) {
            return constant.name().hashCode();
        } else if (value instanceof MessageLite message) {
            return message.toByteString().hashCode();
        }
        Shape shape = SHAPES.get(value.getClass());
        if (shape.kind() == Kind.IDENTITY || isProxy(value)) {
            identityUses++;
            return System.identityHashCode(value);
        } else if (shape.kind() == Kind.COMPONENTS) {
            return ofRecord(value, shape.fields());
        }
        return shape.isLibraryType() ? ofLibraryValue(value) : value.hashCode();
    }

    /** In an isolated grading, the objects of the framework are proxies, which are compared by identity. */
    private static boolean isProxy(Object value) {
        return value instanceof Proxy;
    }

    /** The interfaces of the containers specify these formulas. */
    private int ofLibraryValue(Object value) {
        return switch (value) {
            case List<?> list -> ofSequence(list);
            case Set<?> set -> sumOf(set);
            case Map<?, ?> map -> sumOf(map.entrySet());
            case Map.Entry<?, ?> entry -> of(entry.getKey()) ^ of(entry.getValue());
            case Optional<?> optional -> of(optional.orElse(null));
            default -> value.hashCode();
        };
    }

    int ofSequence(List<?> elements) {
        int hash = 1;
        for (Object element : elements) {
            hash = 31 * hash + of(element);
        }
        return hash;
    }

    private int sumOf(Collection<?> elements) {
        int hash = 0;
        for (Object element : elements) {
            hash += of(element);
        }
        return hash;
    }

    private int ofRecord(Object value, List<Field> fields) {
        int hash = 0;
        for (Field field : fields) {
            try {
                hash = 31 * hash + of(field.get(value));
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }
        return hash;
    }

    private static Method hashMethodOf(Class<?> type) {
        try {
            return type.getMethod("hashCode");
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(e);
        }
    }
}
