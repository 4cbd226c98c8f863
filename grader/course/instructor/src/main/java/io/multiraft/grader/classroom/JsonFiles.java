// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The JSON files of a results folder. Each is replaced atomically, so that a reader never sees half of one. */
public final class JsonFiles {
    private JsonFiles() {}

    /** The content of {@code file}; empty if it does not exist. */
    public static <T> Optional<T> read(Path file, Class<T> type) {
        try {
            return Files.exists(file) ? Optional.of(Json.read(file, type)) : Optional.empty();
        } catch (UncheckedIOException e) {
            throw new IllegalArgumentException(
                    file + " is damaged, or a newer version of the labs has written it; restore it from a copy", e);
        }
    }

    /** Writes {@code value}, unless the file has it already. */
    public static void write(Path file, Object value) {
        writeText(file, Json.toIndentedText(value) + "\n");
    }

    /** The same for any {@code text}. */
    public static void writeText(Path file, String text) {
        if (!Files.exists(file) || !Arrays.equals(text.getBytes(StandardCharsets.UTF_8), FileAccess.readBytes(file))) {
            FileAccess.writeDurably(file, text);
        }
    }

    /** The first N for which {@code folder} has no file {@code N.json}. */
    static int nextNumber(Path folder) {
        int number = 1;
        while (Files.exists(folder.resolve(number + ".json"))) {
            number++;
        }
        return number;
    }

    /** The contents of {@code 1.json}, {@code 2.json} and so on. */
    static <T> List<T> numbered(Path folder, Class<T> type) {
        return IntStream.range(1, nextNumber(folder))
                .mapToObj(number -> read(folder.resolve(number + ".json"), type).orElseThrow())
                .toList();
    }
}
