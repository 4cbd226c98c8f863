// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.multiraft.grader.text.Text;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The arguments and results of calls between the grader and a submission. Values are copied: numbers, texts, bytes,
 * collections, records, enums and protobuf messages. All other objects stay on their side, and the other side gets a
 * {@link RemoteObject}.
 */
final class Values {
    private static final int NULL = 0;
    private static final int FALSE = 1;
    private static final int TRUE = 2;
    private static final int INT = 3;
    private static final int LONG = 4;
    private static final int DOUBLE = 5;
    private static final int TEXT = 6;
    private static final int BYTES = 7;
    private static final int EMPTY = 8;
    private static final int PRESENT = 9;
    private static final int LIST = 10;
    private static final int SET = 11;
    private static final int MAP = 12;
    private static final int DURATION = 13;
    private static final int PROCEDURE = 14;
    private static final int NEW_OBJECT = 15;
    private static final int OBJECT_OF_RECEIVER = 16;

    /**
     * The constants above are the tags with which values begin. The tag of a record, enum or message is this constant
     * plus the position of its type in {@link ValueType#ALL}.
     */
    private static final int FIRST_TYPE = 17;

    private static final int MAX_DEPTH = 12;

    /** A test for an interface is slow if it fails, and would fail three times for each callback. */
    private static final ClassValue<Boolean> IS_COLLECTION = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return List.class.isAssignableFrom(type)
                    || Set.class.isAssignableFrom(type)
                    || Map.class.isAssignableFrom(type);
        }
    };

    private Values() {}

    // ---- writing --------------------------------------------------------------------------------------------------

    /**
     * Writes {@code value}, which {@code side} passes to the other side.
     *
     * @param declared the type of the parameter or result; decides which interface of an object the other side gets
     */
    static void write(MessageWriter out, Endpoint side, Object value, Class<?> declared) {
        switch (value) {
            case Boolean flag -> out.writeByte(flag ? TRUE : FALSE);
            case Long number -> {
                out.writeByte(LONG);
                out.writeSigned(number);
            }
            case Integer number -> {
                out.writeByte(INT);
                out.writeSigned(number);
            }
            case ByteString bytes -> {
                out.writeByte(BYTES);
                out.writeBytes(bytes);
            }
            case String text -> {
                out.writeByte(TEXT);
                out.writeText(text);
            }
            case Duration duration -> {
                out.writeByte(DURATION);
                out.writeSigned(duration.getSeconds());
                out.writeSigned(duration.getNano());
            }
            case MethodDescriptor<?, ?> procedure -> {
                out.writeByte(PROCEDURE);
                out.writeNumber(BoundaryTypes.numberOf(procedure));
            }
            case null -> out.writeByte(NULL);
            default -> writeComposite(out, side, value, declared);
        }
    }

    private static void writeComposite(MessageWriter out, Endpoint side, Object value, Class<?> declared) {
        ValueType type = ValueType.of(value);
        if (type != null) {
            out.writeNumber(FIRST_TYPE + type.number());
            type.write(out, side, value);
        } else if (value instanceof Optional<?> optional) {
            out.writeByte(optional.isPresent() ? PRESENT : EMPTY);
            optional.ifPresent(content -> write(out, side, content, Object.class));
        } else if (IS_COLLECTION.get(value.getClass())) {
            writeCollection(out, side, value);
        } else if (value instanceof Double number) {
            out.writeByte(DOUBLE);
            out.writeNumber(Double.doubleToRawLongBits(number));
        } else {
            writeReference(out, side, value, declared);
        }
    }

    private static void writeCollection(MessageWriter out, Endpoint side, Object value) {
        if (value instanceof List<?> list) {
            out.writeByte(LIST);
            writeElements(out, side, list);
        } else if (value instanceof Set<?> set) {
            out.writeByte(SET);
            writeElements(out, side, inOrder(set));
        } else if (value instanceof Map<?, ?> map) {
            out.writeByte(MAP);
            Map<?, ?> sorted = new TreeMap<>(map);
            writeElements(out, side, sorted.keySet());
            writeElements(out, side, sorted.values());
        }
    }

    private static void writeElements(MessageWriter out, Endpoint side, Collection<?> elements) {
        out.writeNumber(elements.size());
        elements.forEach(element -> write(out, side, element, Object.class));
    }

    private static void writeReference(MessageWriter out, Endpoint side, Object value, Class<?> declared) {
        int number = side.numberAtOtherSide(value);
        if (number >= 0) {
            out.writeByte(OBJECT_OF_RECEIVER);
            out.writeNumber(number);
        } else {
            out.writeByte(NEW_OBJECT);
            out.writeNumber(BoundaryTypes.numberOf(BoundaryTypes.interfaceOf(value, declared)));
            side.addPassed(value);
        }
    }

    /** The elements in an order that is the same in all processes. An order that a test has chosen is kept. */
    private static Collection<?> inOrder(Set<?> set) {
        return set instanceof TreeSet || set instanceof LinkedHashSet ? set : new TreeSet<>(set);
    }

    // ---- reading --------------------------------------------------------------------------------------------------

    /** Reads a value that was passed to {@code side}. {@code depth} is its nesting depth, from 0. */
    static Object read(MessageReader in, Endpoint side, int depth) {
        if (depth > MAX_DEPTH) {
            throw new InvalidRecordException(Text.of("run.nested-too-deeply"));
        }
        int kind = in.readNumber(FIRST_TYPE + ValueType.ALL.size() - 1);
        return switch (kind) {
            case NULL -> null;
            case FALSE -> false;
            case TRUE -> true;
            case INT -> (int) in.readSigned();
            case LONG -> in.readSigned();
            case DOUBLE -> Double.longBitsToDouble(in.readNumber());
            case TEXT -> in.readText();
            case BYTES -> in.readBytes();
            case EMPTY -> Optional.empty();
            case PRESENT -> Optional.ofNullable(read(in, side, depth + 1));
            case LIST -> Collections.unmodifiableList(readElements(in, side, depth));
            case SET -> readSet(in, side, depth);
            case MAP -> readMap(in, side, depth);
            case DURATION -> Duration.ofSeconds(in.readSigned(), in.readSigned());
            case PROCEDURE -> BoundaryTypes.PROCEDURES.get(in.readNumber(BoundaryTypes.PROCEDURES.size() - 1));
            case NEW_OBJECT -> side.receive(BoundaryTypes.TYPES.get(in.readNumber(BoundaryTypes.TYPES.size() - 1)));
            case OBJECT_OF_RECEIVER -> side.own(in.readNumber(Integer.MAX_VALUE));
            default -> ValueType.ALL.get(kind - FIRST_TYPE).read(in, side, depth + 1);
        };
    }

    private static List<Object> readElements(MessageReader in, Endpoint side, int depth) {
        int count = in.readCount();
        List<Object> elements = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            elements.add(read(in, side, depth + 1));
        }
        return elements;
    }

    /** Accepts only comparable elements. With others, equal hash codes would make a hash set take quadratic time. */
    private static Object readSet(MessageReader in, Endpoint side, int depth) {
        List<Object> elements = readElements(in, side, depth);
        if (new TreeSet<>(elements).size() < elements.size()) {
            throw new InvalidRecordException(Text.of("run.element-twice"));
        }
        return Collections.unmodifiableSet(new LinkedHashSet<>(elements));
    }

    private static Object readMap(MessageReader in, Endpoint side, int depth) {
        List<Object> keys = readElements(in, side, depth);
        List<Object> values = readElements(in, side, depth);
        if (keys.size() != values.size()) {
            throw new InvalidRecordException(Text.of("run.uneven-map", keys.size(), values.size()));
        }
        SortedMap<Object, Object> map = new TreeMap<>();
        for (int i = 0; i < keys.size(); i++) {
            map.put(keys.get(i), values.get(i));
        }
        return Collections.unmodifiableSortedMap(map);
    }

    // ---- both sides in one process --------------------------------------------------------------------------------

    /**
     * Returns what {@code to} gets when {@code from} passes {@code value}, without serialising it.
     *
     * @param isWritten whether {@link #write} has already written {@code value}, and thus numbered the objects that
     *     {@code from} passes
     */
    static Object passDirectly(Object value, Class<?> declared, Endpoint from, Endpoint to, boolean isWritten) {
        if (value == null || isPlain(value)) {
            return value;
        }
        ValueType type = ValueType.of(value);
        if (type != null) {
            return type.passDirectly(value, from, to, isWritten);
        } else if (value instanceof Optional<?> optional) {
            return optional.map(content -> passDirectly(content, Object.class, from, to, isWritten));
        } else if (IS_COLLECTION.get(value.getClass())) {
            return copyOfCollection(value);
        }
        int number = from.numberAtOtherSide(value);
        if (number >= 0) {
            return to.own(number);
        }
        if (!isWritten) {
            from.addPassed(value);
        }
        return to.receive(BoundaryTypes.interfaceOf(value, declared));
    }

    private static Object copyOfCollection(Object value) {
        return switch (value) {
            case ArrayList<?> list ->
                new ArrayList<>(list); // a copy, so that modifications by the other side are noticed
            case List<?> list -> Collections.unmodifiableList(new ArrayList<>(list));
            case Set<?> set -> Collections.unmodifiableSet(new LinkedHashSet<>(inOrder(set)));
            default -> Collections.unmodifiableSortedMap(new TreeMap<>((Map<?, ?>) value));
        };
    }

    private static boolean isPlain(Object value) {
        return value instanceof Long
                || value instanceof Integer
                || value instanceof Double
                || value instanceof Boolean
                || value instanceof String
                || value instanceof ByteString
                || value instanceof Duration
                || value instanceof MethodDescriptor<?, ?>;
    }
}
