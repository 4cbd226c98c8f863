// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Generates requests of any type: with missing fields and extreme values, and with damaged encodings. */
final class RandomRequests {
    private static final List<Long> NUMBERS = List.of(
            0L,
            1L,
            1L,
            2L,
            3L,
            9L,
            70_000L,
            -1L,
            (long) Integer.MAX_VALUE,
            (long) Integer.MIN_VALUE,
            Long.MAX_VALUE,
            Long.MIN_VALUE);
    private static final List<String> TEXTS =
            List.of("", " ", "\0", "a", "b", "kv", "config", "shard 1", "raft", "[", "𠮷", "x".repeat(2_000));
    private static final Pattern PORT = Pattern.compile(":\\d");

    private final Random random;

    RandomRequests(long seed) {
        random = new Random(seed);
    }

    /** The next request. It never contains an address, because a server might connect to it. */
    ByteString next(Descriptor type) {
        ByteString encoded = message(type, pick(List.of(0.3, 0.7, 1.0))).toByteString();
        ByteString request = random.nextInt(3) == 0 ? damage(encoded) : encoded;
        return PORT.matcher(request.toString(StandardCharsets.ISO_8859_1)).find() ? next(type) : request;
    }

    private Message message(Descriptor type, double shareOfFields) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        List<FieldDescriptor> fields = new ArrayList<>(type.getFields());
        Collections.shuffle(fields, random); // the last field of a oneof wins
        fields.removeIf(field -> random.nextDouble() >= shareOfFields);
        for (FieldDescriptor field : fields) {
            message.setField(
                    field,
                    field.isRepeated()
                            ? Stream.generate(() -> value(field, shareOfFields))
                                    .limit(random.nextInt(1, 3))
                                    .toList()
                            : value(field, shareOfFields));
        }
        return message.build();
    }

    private Object value(FieldDescriptor field, double shareOfFields) {
        return switch (field.getJavaType()) {
            case INT -> pick(NUMBERS).intValue();
            case LONG -> pick(NUMBERS);
            case FLOAT -> pick(NUMBERS).floatValue();
            case DOUBLE -> pick(NUMBERS).doubleValue();
            case BOOLEAN -> random.nextBoolean();
            case STRING -> pick(TEXTS);
            case BYTE_STRING -> bytes(pick(List.of(0, 1, 1, 8, 30, 5_000)));
            case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt(-1, 5));
            case MESSAGE -> message(field.getMessageType(), shareOfFields);
        };
    }

    private ByteString damage(ByteString encoded) {
        int position = random.nextInt(encoded.size() + 1);
        ByteString head = encoded.substring(0, position);
        return switch (random.nextInt(4)) {
            case 0 -> head;
            case 1 -> head.concat(bytes(1)).concat(encoded.substring(Math.min(position + 1, encoded.size())));
            case 2 -> encoded.concat(nestedUnknownFields(random.nextInt(97, 103)));
            default -> bytes(random.nextInt(20));
        };
    }

    /** Groups with the field number 15. Protobuf accepts 100 levels. */
    private static ByteString nestedUnknownFields(int depth) {
        return ByteString.fromHex("7b".repeat(depth) + "7c".repeat(depth));
    }

    private ByteString bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
