// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.files;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/** Reads and writes JSON, in the same way everywhere in the grader. */
public final class Json {
    private static final ObjectMapper LINE = new ObjectMapper();
    private static final ObjectMapper PRETTY = new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

    private Json() {}

    /** {@code value} as JSON in a single line. */
    public static String toSingleLine(Object value) {
        return FileAccess.unchecked(() -> LINE.writeValueAsString(value));
    }

    public static <T> T parse(String text, Class<T> type) {
        return FileAccess.unchecked(() -> LINE.readValue(text, type));
    }

    /** {@code value} as indented JSON. */
    public static String toIndentedText(Object value) {
        return FileAccess.unchecked(() -> PRETTY.writeValueAsString(value));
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
     * @throws UncheckedIOException if the file cannot be read or its content is not a {@code type} in JSON
     */
    public static <T> T read(Path file, Class<T> type) {
        return FileAccess.unchecked(() -> LINE.readValue(FileAccess.readBytes(file), type));
    }
}
