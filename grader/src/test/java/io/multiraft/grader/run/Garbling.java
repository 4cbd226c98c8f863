// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.multiraft.grader.sim.SimRandom;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Changes one field of a value. The same seed changes the same field of all values with the same structure. */
final class Garbling {
    enum Way {
        DROP,
        TAKE_EARLIER,
        USE_EXTREME
    }

    private final Way way;
    private final SimRandom random;

    Garbling(Way way, long seed) {
        this.way = way;
        this.random = SimRandom.of(seed);
    }

    /** Returns {@code value} with one other field. {@code earlier} has been in the same place, and may be null. */
    Object of(Object value, Object earlier) {
        boolean isComparable = earlier != null && earlier.getClass() == value.getClass();
        if (value instanceof Message message
                && !message.getDescriptorForType().getFields().isEmpty()) {
            return ofMessage(message, isComparable ? (Message) earlier : message);
        } else if (value instanceof Record && value.getClass().getRecordComponents().length > 0) {
            return ofRecord(value, isComparable ? earlier : value);
        } else if (way == Way.TAKE_EARLIER) {
            return earlier == null ? value : earlier;
        } else if (value instanceof Optional<?> optional) {
            return way == Way.DROP ? Optional.empty() : optional.map(content -> of(content, null));
        } else if (value instanceof List<?> list && !list.isEmpty()) {
            return ofList(list);
        }
        return way == Way.DROP ? emptyLike(value) : extremeLike(value);
    }

    private Message ofMessage(Message message, Message earlier) {
        // a message with alternatives has mostly empty fields, so those with a value are preferred
        FieldDescriptor field = pick(Stream.concat(
                        message.getDescriptorForType().getFields().stream(), message.getAllFields().keySet().stream())
                .toList());
        return way == Way.DROP && random.chancePermille(300)
                ? message.toBuilder().clearField(field).build()
                : message.toBuilder()
                        .setField(field, of(message.getField(field), earlier.getField(field)))
                        .build();
    }

    private Object ofRecord(Object record, Object earlier) {
        RecordComponent[] components = record.getClass().getRecordComponents();
        try {
            Object[] values = new Object[components.length];
            for (int i = 0; i < values.length; i++) {
                values[i] = components[i].getAccessor().invoke(record);
            }
            int changed = random.nextInt(values.length);
            values[changed] =
                    of(values[changed], components[changed].getAccessor().invoke(earlier));
            Class<?>[] types =
                    Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
            return record.getClass().getConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException e) {
            return record; // the record is private to the reference, or refuses the value
        }
    }

    private List<?> ofList(List<?> list) {
        List<Object> changed = new ArrayList<>(list);
        int position = random.nextInt(list.size());
        if (random.chancePermille(700)) {
            changed.set(position, of(list.get(position), null));
        } else if (way == Way.DROP) {
            changed.remove(position);
        } else {
            changed.add(list.get(position));
        }
        return changed;
    }

    private static Object emptyLike(Object value) {
        return Stream.of(0L, 0, false, "")
                .<Object>map(empty -> empty)
                .filter(empty -> empty.getClass() == value.getClass())
                .findFirst()
                .orElse(value instanceof ByteString ? ByteString.EMPTY : value);
    }

    private Object extremeLike(Object value) {
        return switch (value) {
            case Long number ->
                pick(List.of(-1L, Long.MIN_VALUE, Long.MAX_VALUE, 1L << 32, number + 1, number + 1_000));
            case Integer number -> pick(List.of(-1, Integer.MIN_VALUE, Integer.MAX_VALUE, number + 1, number + 1_000));
            case Boolean flag -> !flag;
            case String text -> pick(List.of("nobody", text + "x", "x".repeat(10_000)));
            case ByteString bytes -> {
                ByteString ones = ByteString.fromHex("ff".repeat(Math.max(1, bytes.size())));
                yield pick(List.of(ones, bytes.substring(0, bytes.size() / 2), bytes.concat(ones)));
            }
            case EnumValueDescriptor constant -> pick(constant.getType().getValues());
            case Enum<?> constant -> pick(List.of(constant.getDeclaringClass().getEnumConstants()));
            case null, default -> value;
        };
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
