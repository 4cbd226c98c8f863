// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.export;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.protobuf.ByteString;
import io.multiraft.grader.listing.rpc.KeyAndValue;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.io.JsonStringEncoder;
import tools.jackson.core.json.JsonFactory;

/** A line of an export: {@code {"key":"…","value":"…"}}. Bytes that are not UTF-8 go into fields for Base64. */
public final class JsonLine {
    private static final JsonFactory JSON = new JsonFactory();
    private static final String KEY = "key";
    private static final String VALUE = "value";
    private static final String BASE64 = "Base64";
    private static final Set<String> FIELDS = Set.of(KEY, VALUE, KEY + BASE64, VALUE + BASE64);
    private static final int MAX_SHOWN_CHARACTERS = 40;

    /** Characters that a terminal or an editor obeys: controls, line separators, and changes of the writing direction. */
    private static final Pattern CONTROL_CHARACTER =
            Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\x{202A}-\\x{202E}\\x{2066}-\\x{2069}]");

    /** Keys that would not be one visible line, or could be taken for the JSON of another key. */
    private static final Pattern NEEDS_JSON = Pattern.compile("^$|^\\{\"key|" + CONTROL_CHARACTER);

    /** The message says what is wrong with a line. */
    static final class InvalidLineException extends Exception {
        InvalidLineException(String message) {
            super(message);
        }
    }

    private JsonLine() {}

    /** The line for {@code entry}, without a line break. */
    public static String format(KeyAndValue entry) {
        return formatRead(entry.getKey(), Optional.of(entry.getValue()));
    }

    /** Like {@link #format}; the line of a missing key has no value. */
    public static String formatRead(ByteString key, Optional<ByteString> value) {
        return "{" + field(KEY, key)
                + value.map(bytes -> "," + field(VALUE, bytes)).orElse("") + "}";
    }

    /** The key itself if it is a line of plain text; otherwise its JSON. */
    public static String formatKey(ByteString key) {
        String text = key.toStringUtf8();
        return key.isValidUtf8() && !NEEDS_JSON.matcher(text).find() ? text : formatRead(key, Optional.empty());
    }

    private static String field(String name, ByteString bytes) {
        return bytes.isValidUtf8()
                ? quote(name) + ":" + quote(bytes.toStringUtf8())
                : quote(name + BASE64) + ":" + quote(Base64.getEncoder().encodeToString(bytes.toByteArray()));
    }

    private static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        JsonStringEncoder.getInstance().quoteAsString(text, quoted);
        quoted.append("\"");
        // JSON itself demands an escape only below U+0020
        return CONTROL_CHARACTER
                .matcher(quoted)
                .replaceAll(
                        found -> String.format("\\\\u%04X", (int) found.group().charAt(0)));
    }

    /** The Put for a line. */
    static KvCommand parse(String line) throws InvalidLineException {
        Map<String, ByteString> fields = new HashMap<>();
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), line)) {
            boolean isObject = parser.nextToken() == JsonToken.START_OBJECT;
            while (isObject && parser.nextToken() == JsonToken.PROPERTY_NAME) {
                readField(parser, fields);
            }
            if (!isObject || parser.nextToken() != null) {
                throw new InvalidLineException(Text.format("export.not-an-object"));
            }
        } catch (JacksonException e) {
            throw new InvalidLineException(Text.format("export.not-an-object"));
        }
        return KvCommands.command(
                Operation.PUT,
                required(fields, KEY, KvLimits.DEFAULT.maxKeyBytes()),
                required(fields, VALUE, KvLimits.DEFAULT.maxValueBytes()));
    }

    private static void readField(JsonParser parser, Map<String, ByteString> fields) throws InvalidLineException {
        String name = parser.currentName();
        if (!FIELDS.contains(name)) {
            throw new InvalidLineException(
                    Text.format("export.unknown-field", quote(Ascii.truncate(name, MAX_SHOWN_CHARACTERS, "…"))));
        } else if (parser.nextToken() != JsonToken.VALUE_STRING) {
            throw new InvalidLineException(Text.format("export.not-a-string", name));
        }
        String plainName = name.replace(BASE64, "");
        if (fields.put(plainName, decode(name, parser.getString())) != null) {
            throw new InvalidLineException(Text.format("export.field-twice", plainName));
        }
    }

    private static ByteString decode(String name, String text) throws InvalidLineException {
        try {
            return name.endsWith(BASE64)
                    ? ByteString.copyFrom(
                            Base64.getDecoder().decode(CharMatcher.anyOf("\r\n").removeFrom(text)))
                    : ByteString.copyFrom(
                            StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text.toCharArray())));
        } catch (IllegalArgumentException e) {
            throw new InvalidLineException(Text.format("export.not-base64", name));
        } catch (CharacterCodingException e) {
            throw new InvalidLineException(Text.format("export.not-unicode", name));
        }
    }

    private static ByteString required(Map<String, ByteString> fields, String name, int maxBytes)
            throws InvalidLineException {
        ByteString bytes = fields.get(name);
        if (bytes == null) {
            throw new InvalidLineException(Text.format("export.field-missing", name));
        } else if (bytes.size() > maxBytes) {
            throw new InvalidLineException(Text.format("export.field-too-large", name, bytes.size(), maxBytes));
        }
        return bytes;
    }
}
