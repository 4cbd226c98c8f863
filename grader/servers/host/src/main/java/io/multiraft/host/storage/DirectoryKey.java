// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/**
 * Tells a data directory from its copies, which have the same content, and may take its place at its path. The file
 * system gives the key to the directory and to its lock file. It cannot reuse the key while a server has that file open.
 */
public final class DirectoryKey {
    private DirectoryKey() {}

    /** The key of the directory that is at {@code path} now. It is ASCII, and the same in all processes of a machine. */
    public static String of(Path path) {
        try {
            return keyOf(path) + keyOf(path.resolve("LOCK"));
        } catch (IOException e) {
            return "missing";
        }
    }

    /** Windows has no keys of files, but it cannot move a directory that is in use. */
    private static String keyOf(Path file) throws IOException {
        Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        return key == null ? file.toRealPath().toUri().toASCIIString() : key.toString();
    }
}
