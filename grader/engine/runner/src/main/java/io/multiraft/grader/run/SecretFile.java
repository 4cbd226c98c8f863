// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the file that {@code --seed-file} names. */
public final class SecretFile {
    private static final int MIN_BYTES = 16;
    private static final int MAX_MEGABYTES = 16;

    private SecretFile() {}

    /**
     * The content of {@code file}.
     *
     * @throws IllegalArgumentException if it cannot be read, or is too short or too long
     */
    public static byte[] read(Path file) {
        int maxBytes = MAX_MEGABYTES * 1_000_000;
        try (InputStream content = Files.newInputStream(file)) {
            byte[] secret = content.readNBytes(maxBytes + 1);
            if (secret.length < MIN_BYTES) {
                throw refusal(Text.of("run.secret-too-short", file, secret.length, MIN_BYTES));
            } else if (secret.length > maxBytes) {
                throw refusal(Text.of("run.secret-too-long", file, MAX_MEGABYTES));
            }
            return secret;
        } catch (IOException e) {
            throw refusal(Text.of("run.secret-unreadable", file));
        }
    }

    /** The advice names no existing file, because its command would overwrite that file. */
    private static IllegalArgumentException refusal(Text problem) {
        return new IllegalArgumentException(Text.format("run.create-secret", problem));
    }
}
