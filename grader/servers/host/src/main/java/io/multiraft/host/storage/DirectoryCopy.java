// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.common.io.MoreFiles;
import com.google.protobuf.ByteString;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Copies the data directory of a stopped server. Opening the original would change it, and perhaps migrate it. */
public final class DirectoryCopy {
    private DirectoryCopy() {}

    /**
     * Copies {@code source} to {@code target}, which must not exist, and returns the node that owns both.
     *
     * @throws DataDirectoryException if the source is in use, is no data directory of a known format, or cannot be copied
     */
    public static NodeIdentity create(Path source, Path target) throws DataDirectoryException {
        NodeIdentity owner = LevelDbStorage.ownerOf(source)
                .orElseThrow(() -> new DataDirectoryException(source, "has no FORMAT file"));
        try {
            Closeable lock = DataDirectory.lockForReading(source);
            try (lock) {
                copy(source, target);
            }
            return owner;
        } catch (IOException e) {
            throw new DataDirectoryException(source, "cannot be copied to " + target + ": " + e, e);
        }
    }

    /**
     * Opens a copy even if it is damaged, and removes from it what cannot be read. No server may use it afterwards.
     *
     * @param placeholder what a read returns for a key whose value is lost
     * @param onDamage is called for each damaged file before this method returns
     * @throws DataDirectoryException if the copy cannot be opened for another reason
     */
    public static LevelDbStorage open(
            Path copy, NodeIdentity owner, Consumer<String> warnings, ByteString placeholder, Consumer<Damage> onDamage)
            throws DataDirectoryException {
        DataDirectory directory = DataDirectory.open(copy, owner);
        directory.beginRescue(new DataDirectory.Rescue(placeholder, onDamage));
        return LevelDbStorage.open(
                directory,
                Migrations.STEPS,
                warnings,
                LevelDb.chooseFactory(warnings),
                LevelDbStorage.Limits.DEFAULT,
                Background.THREADS);
    }

    /** Copies no permissions, because a backup may be read-only. Reading the lock file would release the lock. */
    private static void copy(Path from, Path to) throws IOException {
        if (Files.isDirectory(from)) {
            Files.createDirectory(to);
            for (Path entry : MoreFiles.listFiles(from)) {
                String name = entry.getFileName().toString();
                if (!DataDirectory.SYSTEM_FILE.matcher(name).matches()) {
                    copy(entry, to.resolve(name));
                }
            }
        } else if (!from.endsWith("LOCK")) {
            try (InputStream content = Files.newInputStream(from)) {
                Files.copy(content, to);
            }
        }
    }
}
