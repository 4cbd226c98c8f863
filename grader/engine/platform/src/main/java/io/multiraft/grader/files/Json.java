// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.json.JsonMapper;

/** Reads and writes JSON, in the same way everywhere in the grader. */
public final class Json {
    private static final JsonMapper MAPPER = builder(new JsonFactory()).build();

    private Json() {}

    /**
     * A mapper for stored files, reports and pages. They rely on the defaults of Jackson 2: keys are
     * written in the order of their declaration, enums by their names, and an unknown key is an error.
     */
    public static JsonMapper.Builder builder(JsonFactory factory) {
        return JsonMapper.builder(factory).configureForJackson2();
    }

    /** {@code value} as JSON in a single line. */
    public static String toSingleLine(Object value) {
        return MAPPER.writeValueAsString(value);
    }

    /** Like {@link #read}, for a text. */
    public static <T> T parse(String text, Class<T> type) {
        return reading(() -> MAPPER.readValue(text, type));
    }

    /** {@code value} as indented JSON. */
    public static String toIndentedText(Object value) {
        return MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(value);
    }

    /** Writes {@code value} as indented JSON. Creates the folder if it does not exist. */
    public static void write(Path file, Object value) {
        FileAccess.write(file, toIndentedText(value) + "\n");
    }

    /** Like {@link #write}, for state that later commands need; see {@link FileAccess#writeDurably}. */
    public static void writeDurably(Path file, Object value) {
        FileAccess.writeDurably(file, toIndentedText(value) + "\n");
    }

    /**
     * Reads a file.
     *
     * @throws UncheckedIOException if the file cannot be read; a {@link DamagedFileException} if its content is not a
     *     {@code type} in JSON
     */
    public static <T> T read(Path file, Class<T> type) {
        byte[] content = FileAccess.readBytes(file);
        try {
            return reading(() -> MAPPER.readValue(content, type));
        } catch (UncheckedIOException e) {
            throw new DamagedFileException(file, e.getCause());
        }
    }

    /** Lets damaged content fail like a file that cannot be read, because callers treat both alike. */
    private static <T> T reading(Supplier<T> content) {
        try {
            return Optional.ofNullable(content.get())
                    .orElseThrow(() -> new UncheckedIOException(new IOException("null")));
        } catch (JacksonException e) {
            throw new UncheckedIOException(new IOException(e.getMessage(), e));
        }
    }
}
