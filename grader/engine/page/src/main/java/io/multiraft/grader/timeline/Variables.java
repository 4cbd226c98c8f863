// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.base.Ascii;
import com.google.common.collect.Iterators;
import com.google.common.collect.MapMaker;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.multiraft.config.Config;
import io.multiraft.grader.load.CodeUnderTest;
import io.multiraft.grader.probe.GivenCollections;
import io.multiraft.node.Address;
import io.multiraft.raft.RaftConfig;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the fields of objects under test, as rows such as {@code Replica.waiters[3]} with a value each. It runs none of
 * their code, and never looks into an object of the grader. The number, depth and length of the rows are limited.
 */
public final class Variables {
    static final int MAX_ROWS = 200;
    static final int MAX_LENGTH = 240;
    private static final int MAX_DEPTH = 5;

    /** Of a longer collection, only the first and the last elements are shown. */
    private static final int FIRST_ELEMENTS = 4;

    private static final int LAST_ELEMENTS = 8;

    /** The last elements are not shown if it takes more steps than this to reach them. */
    private static final int MAX_SKIPPED = 2_000;

    private static final Pattern SETTINGS = Pattern.compile("(Options|Limits)$");
    static final String MORE = "…";

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            try {
                return Stream.of(type.getDeclaredFields())
                        .filter(field -> !Modifier.isStatic(field.getModifiers()) && !field.isSynthetic())
                        .filter(Field::trySetAccessible)
                        .toList();
            } catch (LinkageError e) {
                return List.of(); // the type of a field is not available to the code under test
            }
        }
    };

    /** The lines of immutable values, by identity. Most of them, such as log entries, are read at every event. */
    private static final Map<Object, String> LINES = new MapMaker().weakKeys().makeMap();

    private final Predicate<Class<?>> isShown;
    private final Map<String, String> rows = new LinkedHashMap<>();

    /** The objects whose fields have rows, with the name of each. */
    private final IdentityHashMap<Object, String> names = new IdentityHashMap<>();

    /** For each row, the objects and collections whose content it shows. */
    private final Map<String, List<Object>> partsOfRows = new HashMap<>();

    private List<Object> partsOfNextRow = new ArrayList<>();

    private Variables(Predicate<Class<?>> isShown) {
        this.isShown = isShown;
    }

    /** The rows of those {@code objects} whose fields {@linkplain CodeUnderTest#showsFields may be shown}. */
    public static Map<String, String> of(List<Object> objects) {
        return of(objects, CodeUnderTest::showsFields);
    }

    static Map<String, String> of(List<Object> objects, Predicate<Class<?>> isShown) {
        return read(objects, isShown, root -> true).rows;
    }

    /** Like {@link #of(List)}, but also tells which objects the rows come from. */
    static Variables read(List<Object> objects) {
        return read(objects, CodeUnderTest::showsFields, root -> true);
    }

    /** Reads only those {@code objects} that belong to the lab with this number. */
    static Variables readOfLab(List<Object> objects, int lab) {
        return read(
                objects,
                CodeUnderTest::showsFields,
                root -> root.getClass().getName().contains(".lab" + lab + "."));
    }

    private static Variables read(List<Object> objects, Predicate<Class<?>> isShown, Predicate<Object> isWanted) {
        Variables variables = new Variables(isShown);
        List<Object> roots = objects.stream().filter(variables::isOwn).toList();
        roots.forEach(root -> variables.names.put(root, nameOf(root.getClass())));
        roots.stream()
                .filter(isWanted)
                .forEach(root -> variables.addFields(nameOf(root.getClass()), root, 0, /* isFixed= */ true));
        return variables;
    }

    Map<String, String> rows() {
        return rows;
    }

    /** What the rows for the fields of {@code object} begin with; null if they have no rows of their own. */
    String nameOfObject(Object object) {
        return names.get(object);
    }

    /** What the rows of an object begin with, by the name of its class without the package, unless there are several. */
    Map<String, String> namesByClass() {
        Map<String, String> byClass = new HashMap<>();
        names.forEach((object, name) -> {
            String type = object.getClass().getName();
            byClass.merge(type.substring(type.lastIndexOf('.') + 1), name, (one, other) -> "");
        });
        byClass.values().removeIf(String::isEmpty);
        return byClass;
    }

    @SuppressWarnings("ReferenceEquality") // equals could be code under test
    boolean isPartOf(String row, Object object) {
        return partsOfRows.getOrDefault(row, List.of()).stream().anyMatch(part -> part == object);
    }

    boolean showsAllElements(String collection) {
        return !rows.containsKey(collection + "[" + MORE + "]") && !rows.containsKey(MORE);
    }

    private boolean isOwn(Object value) {
        return value != null
                && !(value instanceof Enum)
                && !value.getClass().isArray()
                && !value.getClass().isHidden()
                && isShown.test(value.getClass());
    }

    private static boolean isGivenRecord(Class<?> type) {
        return type.isRecord() && CodeUnderTest.isGiven(type);
    }

    private static String nameOf(Class<?> type) {
        return type.isAnonymousClass()
                ? type.getName().substring(type.getName().lastIndexOf('.') + 1)
                : type.getSimpleName();
    }

    private void forEachField(Object object, BiConsumer<Field, Object> action) {
        for (Class<?> type = object.getClass();
                isShown.test(type) || isGivenRecord(type);
                type = type.getSuperclass()) {
            forEachDeclaredField(object, type, (field, value) -> action.accept(field, LibraryValues.unwrap(value)));
        }
    }

    static void forEachDeclaredField(Object object, Class<?> type, BiConsumer<Field, Object> action) {
        for (Field field : FIELDS.get(type)) {
            try {
                action.accept(field, field.get(object));
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** An object {@code isFixed} if only final fields lead to it. Constants within it are left out. */
    private void addFields(String name, Object object, int depth, boolean isFixed) {
        forEachField(
                object,
                (field, value) -> add(
                        name + "." + field.getName(),
                        value,
                        field,
                        depth + 1,
                        isFixed && Modifier.isFinal(field.getModifiers())));
    }

    private void add(String name, Object value, Field field, int depth, boolean isFixed) {
        if (rows.size() > MAX_ROWS
                || isCollaborator(value, field)
                || isSetting(field)
                || (isFixed && isImmutable(value, field))) {
            return;
        }
        if (value != null && GivenCollections.includes(value.getClass())) {
            Map<Field, Object> parts = GivenCollections.contentOf(value);
            parts.forEach((part, content) ->
                    add(parts.size() == 1 ? name : name + "." + part.getName(), content, part, depth + 1, isFixed));
            return;
        }
        Collection<?> elements = value == null || value instanceof byte[]
                ? List.of()
                : LibraryValues.elements(value, field).orElse(List.of());
        if (isOwn(value) && depth < MAX_DEPTH && names.putIfAbsent(value, name) == null) {
            if (value.getClass() != field.getType()
                    || FIELDS.get(value.getClass()).isEmpty()) {
                put(name, nameOf(value.getClass()));
            }
            addFields(name, value, depth, isFixed);
        } else if (elements.isEmpty()
                || (!(value instanceof Map)
                        && LibraryValues.isScalar(elements.iterator().next()))) {
            put(name, line(value, field));
        } else {
            partsOfNextRow.add(value);
            put(name, "size=" + elements.size());
            forSome(
                    elements,
                    (element, position) -> {
                        if (value instanceof Map && element instanceof Map.Entry<?, ?> entry) {
                            put(name + "[" + line(entry.getKey(), field) + "]", line(entry.getValue(), field));
                        } else {
                            put(name + "[" + position + "]", line(element, field));
                        }
                    },
                    () -> put(name + "[" + MORE + "]", MORE));
        }
    }

    /** Options and limits never change during a run. */
    private static boolean isSetting(Field field) {
        return isGivenRecord(field.getType())
                && SETTINGS.matcher(field.getType().getName()).find();
    }

    /** Whether nothing within the value of {@code field} can change. */
    private boolean isImmutable(Object value, Field field) {
        return field.getType().isPrimitive()
                || List.of(Duration.class, Address.class, RaftConfig.class).contains(field.getType())
                || (isOwn(value)
                        && value.getClass().getSuperclass() == Object.class
                        && FIELDS.get(value.getClass()).isEmpty());
    }

    /** Whether the field only connects the object to another layer or to the framework, such as its context. */
    private boolean isCollaborator(Object value, Field field) {
        return value != null
                && field.getType().isInterface()
                && CodeUnderTest.isGiven(field.getType())
                && (names.containsKey(value)
                        || !(isOwn(value) || value instanceof Enum || isGivenRecord(value.getClass())));
    }

    private void put(String name, String text) {
        if (rows.size() >= MAX_ROWS) {
            rows.put(MORE, MORE);
        } else if (rows.putIfAbsent(name, text) != null) {
            put(name + "'", text); // different keys can look the same
        } else {
            partsOfRows.put(name, partsOfNextRow);
            partsOfNextRow = new ArrayList<>();
        }
    }

    private static void forSome(Collection<?> elements, ObjIntConsumer<Object> action, Runnable onGap) {
        int size = elements.size();
        Iterator<?> iterator = elements.iterator();
        for (int position = 0; position < size; position++) {
            if (position == FIRST_ELEMENTS && size > FIRST_ELEMENTS + LAST_ELEMENTS) {
                onGap.run();
                position = size - LAST_ELEMENTS;
                if (elements instanceof List<?> list) {
                    iterator = list.listIterator(position);
                } else if (size <= MAX_SKIPPED) {
                    Iterators.advance(iterator, position - FIRST_ELEMENTS);
                } else {
                    return;
                }
            }
            action.accept(iterator.next(), position);
        }
    }

    private String line(Object value, Field field) {
        boolean isImmutable = value instanceof MessageLite
                || value instanceof ByteString
                || value instanceof Config
                || value instanceof RaftConfig
                || (value != null
                        && isGivenRecord(value.getClass())
                        && value.getClass().getName().endsWith("Options"));
        return isImmutable ? LINES.computeIfAbsent(value, key -> newLine(value, field)) : newLine(value, field);
    }

    private String newLine(Object value, Field field) {
        StringBuilder line = new StringBuilder();
        append(line, value, field, 0);
        return Ascii.truncate(line, MAX_LENGTH, MORE);
    }

    private void append(StringBuilder line, Object wrapped, Field field, int depth) {
        if (line.length() > MAX_LENGTH) {
            return;
        }
        Object value = LibraryValues.unwrap(wrapped);
        partsOfNextRow.add(value);
        Optional<String> text = LibraryValues.text(value);
        if (text.isPresent()) {
            line.append(text.get());
        } else if (names.containsKey(value)) {
            line.append("→ ").append(names.get(value));
        } else if (depth == MAX_DEPTH) {
            line.append(MORE);
        } else if (GivenCollections.includes(value.getClass())) {
            int start = line.length();
            GivenCollections.contentOf(value)
                    .forEach((part, content) -> append(separated(line, start), content, part, depth + 1));
        } else if (isOwn(value) || isGivenRecord(value.getClass())) {
            int start = line.append(nameOf(value.getClass())).append('{').length();
            forEachField(value, (inner, content) -> {
                if (!isCollaborator(content, inner) && !isSetting(inner)) {
                    append(separated(line, start).append(inner.getName()).append('='), content, inner, depth + 1);
                }
            });
            line.append('}');
        } else {
            // the declared type, because the name of the actual class could tell something about the test
            LibraryValues.elements(value, field)
                    .ifPresentOrElse(
                            elements -> appendElements(line, elements, value instanceof Map, field, depth + 1),
                            () -> line.append('<')
                                    .append(field.getType().isInstance(value) ? nameOf(field.getType()) : MORE)
                                    .append('>'));
        }
    }

    private void appendElements(StringBuilder line, Collection<?> elements, boolean isMap, Field field, int depth) {
        int start = line.append(isMap ? '{' : '[').length();
        forSome(
                elements,
                (element, position) -> {
                    if (isMap && element instanceof Map.Entry<?, ?> entry) {
                        append(separated(line, start), entry.getKey(), field, depth);
                        append(line.append('='), entry.getValue(), field, depth);
                    } else {
                        append(separated(line, start), element, field, depth);
                    }
                },
                () -> separated(line, start).append(MORE));
        line.append(isMap ? '}' : ']');
        if (elements.size() > FIRST_ELEMENTS + LAST_ELEMENTS) {
            line.append(" size=").append(elements.size());
        }
    }

    private static StringBuilder separated(StringBuilder line, int start) {
        return line.length() > start ? line.append(", ") : line;
    }

    /** The name of the object to which a row belongs. */
    static String objectOf(String row) {
        return row.substring(0, Math.max(0, row.indexOf('.')));
    }
}
