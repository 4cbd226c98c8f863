// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.harness;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.multiraft.config.rpc.Query;
import io.multiraft.grader.check.history.ValueExcerpt;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import io.multiraft.storage.Keys;
import io.multiraft.txn.rpc.TxnRequest;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/** Describes any protobuf message with the names of its fields. Long values are abbreviated. */
public final class FieldText {
    /** Maximum number of characters of a value, and of elements of a list. */
    private static final int MAX_SHOWN = 24;

    private static final int MAX_ESCAPED = 12;

    /**
     * Maximum length of a value that {@link #fields} returns. Also the maximum number of bytes that {@link #textsIn}
     * searches.
     */
    private static final int MAX_CHARACTERS = 400;

    /** Maximum number of printable strings that are quoted from bytes in an unknown format. */
    private static final int MAX_TEXTS = 4;

    private static final Pattern PRINTABLE_TEXT = Pattern.compile("[ -~]{3,}");

    private FieldText() {}

    /**
     * Describes a message in one line, for example {@code operation=PUT key="k"}. Fields that are not set are left out,
     * unless 0 is an ordinary value.
     */
    public static String of(Message message) {
        return of(message, Language.ENGLISH);
    }

    /** Like {@link #of(Message)}; the remarks on long values are in {@code language}. */
    public static String of(Message message, Language language) {
        return of(message, language, MAX_SHOWN);
    }

    private static String of(Message message, Language language, int maxShown) {
        Optional<TxnRequest> transaction = TxnRequestText.requestIn(message);
        if (transaction.isPresent()) {
            return TxnRequestText.of(transaction.get(), language);
        }
        StringJoiner text = new StringJoiner(" ");
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.isRepeated()
                    ? message.getRepeatedFieldCount(field) > 0
                    : message.hasField(field) || isZeroMeaningful(field)) {
                text.add(field.getName() + "=" + describeValue(message.getField(field), language, maxShown));
            }
        }
        return text.toString();
    }

    /**
     * Whether 0, which protobuf treats as not set, is an ordinary value of {@code field}, such as the number of a
     * bucket.
     */
    private static boolean isZeroMeaningful(FieldDescriptor field) {
        return field.getJavaType() == FieldDescriptor.JavaType.ENUM
                || field.getName().equals("bucket")
                || field.getContainingType().equals(Query.getDescriptor());
    }

    /**
     * Describes bytes: as quoted text if the first {@link #MAX_SHOWN} are printable ASCII, otherwise by their length
     * and the printable strings that they contain. Of a long text, it quotes a {@link ValueExcerpt}.
     */
    public static Text describe(ByteString bytes) {
        return describe(bytes, MAX_SHOWN);
    }

    private static Text describe(ByteString bytes, int maxShown) {
        ByteString shown = bytes.size() > maxShown ? bytes.substring(0, maxShown) : bytes;
        if (!isPrintable(shown) && maxShown > MAX_SHOWN && bytes.size() <= maxShown) {
            return Text.verbatim(escaped(bytes));
        } else if (!isPrintable(shown)) {
            List<String> texts = textsIn(bytes);
            return texts.isEmpty()
                    ? Text.of("sim.bytes", bytes.size())
                    : Text.of("result.bytes-with", bytes.size(), Text.list(texts));
        }
        if (shown.size() == bytes.size()) {
            return Text.verbatim('"' + bytes.toStringUtf8() + '"');
        }
        String excerpt =
                isPrintable(bytes) ? ValueExcerpt.of(bytes.toStringUtf8(), maxShown) : shown.toStringUtf8() + "…";
        return Text.of("result.long-bytes", '"' + excerpt + '"', bytes.size());
    }

    /** The words of {@link #describe(ByteString)}. */
    public static String of(ByteString bytes) {
        return describe(bytes).toString();
    }

    /** A key or value of a client. If it is short, each of its bytes is shown, also one that is not printable. */
    public static String ofData(ByteString bytes) {
        return bytes.size() <= MAX_ESCAPED ? escaped(bytes) : of(bytes);
    }

    /** The first printable texts in bytes of an unknown format: names, keys and addresses usually explain enough. */
    private static List<String> textsIn(ByteString bytes) {
        return PRINTABLE_TEXT
                .matcher(bytes.substring(0, Math.min(bytes.size(), MAX_CHARACTERS))
                        .toString(StandardCharsets.ISO_8859_1))
                .results()
                .limit(MAX_TEXTS)
                .map(text -> '"' + text.group() + '"')
                .toList();
    }

    /**
     * Describes a storage key. Most keys consist of strings and eight-byte numbers, as {@link Keys} encodes them. For
     * example, the string {@code log/} followed by the number 5 is shown as {@code log/5}. A string with digits
     * is in quotes, so that it cannot be taken for such a key.
     */
    public static String ofKey(ByteString key) {
        return ofKey(key, Language.ENGLISH);
    }

    /** The same in another language. */
    public static String ofKey(ByteString key, Language language) {
        StringBuilder text = new StringBuilder();
        boolean afterNumber = false;
        for (int i = 0; i < key.size(); ) {
            boolean isNumber = key.byteAt(i) == 0 && i + Long.BYTES <= key.size();
            if (!isNumber && !isPrintable(key.byteAt(i))) {
                return describe(key).in(language);
            }
            text.append(afterNumber ? "/" : "");
            if (isNumber) {
                text.append(Keys.toLong(key, i));
                i += Long.BYTES;
            } else {
                text.append((char) key.byteAt(i++));
            }
            afterNumber = isNumber;
        }
        boolean looksLikeNumber = isPrintable(key) && text.chars().anyMatch(Character::isDigit);
        return key.isEmpty() || looksLikeNumber ? "\"" + text + "\"" : text.toString();
    }

    /** Like {@link #of(Message)}, but abbreviates only values with hundreds of bytes or elements. */
    public static Text whole(Message message) {
        return Text.verbatim(of(message, Language.ENGLISH, MAX_CHARACTERS));
    }

    /** The same for an encoded message. If it is not valid, its bytes are described. */
    public static Text whole(ByteString encoded, Parser<? extends Message> parser) {
        try {
            return whole(parser.parseFrom(encoded));
        } catch (InvalidProtocolBufferException e) {
            return describe(encoded, MAX_CHARACTERS);
        }
    }

    /** All bytes in quotes, with a hexadecimal escape for each one that is not printable. */
    public static String escaped(ByteString bytes) {
        StringBuilder text = new StringBuilder();
        for (byte each : bytes.toByteArray()) {
            text.append(
                    isPrintable(each)
                            ? String.valueOf((char) each)
                            : "\\x" + HexFormat.of().toHexDigits(each));
        }
        return "\"" + text + "\"";
    }

    /** Whether {@code bytes} are printable ASCII. */
    public static boolean isPrintable(ByteString bytes) {
        for (int i = 0; i < bytes.size(); i++) {
            if (!isPrintable(bytes.byteAt(i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isPrintable(byte character) {
        return character >= ' ' && character <= '~';
    }

    /**
     * The fields of {@code message} that are set, in the order of their declaration. Numbers, flags and enum values
     * are included even if they are 0. The remarks on long values are in {@code language}.
     */
    public static Map<String, String> fields(Message message, Language language) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            Object value = message.getField(field);
            boolean isEmpty = field.isRepeated()
                    ? message.getRepeatedFieldCount(field) == 0
                    : (field.hasPresence() && !message.hasField(field))
                            || value.equals("")
                            || value.equals(ByteString.EMPTY);
            if (!isEmpty) {
                fields.put(
                        field.getName(),
                        abbreviate(value instanceof String text ? text : describeValue(value, language, MAX_SHOWN)));
            }
        }
        return fields;
    }

    private static String abbreviate(String text) {
        return text.length() <= MAX_CHARACTERS ? text : text.substring(0, MAX_CHARACTERS) + "…";
    }

    private static String describeValue(Object value, Language language, int maxShown) {
        return switch (value) {
            case Message message -> "{" + of(message, language, maxShown) + "}";
            case ByteString bytes -> describe(bytes, maxShown).in(language);
            case String text ->
                describe(ByteString.copyFromUtf8(text), maxShown).in(language);
            case List<?> list ->
                list.size() > maxShown
                        ? Text.of("result.values", list.size()).in(language)
                        : list.stream()
                                .map(item -> describeValue(item, language, maxShown))
                                .toList()
                                .toString();
            case null, default -> String.valueOf(value);
        };
    }
}
