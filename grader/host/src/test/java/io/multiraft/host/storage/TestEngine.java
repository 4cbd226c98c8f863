// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.iq80.leveldb.DBFactory;

/** The two implementations of LevelDB. */
enum TestEngine {
    NATIVE,
    JAVA;

    DBFactory factory() {
        return this == JAVA ? LevelDb.pureJavaFactory() : LevelDb.chooseFactory(warning -> {});
    }

    /** Opens a storage whose flushes end before the commits that start them. */
    LevelDbStorage open(Path folder, LevelDbStorage.Limits limits) throws DataDirectoryException {
        Background inline = new Background(Runnable::run, Runnable::run, Duration.ZERO);
        return LevelDbStorage.open(folder, new NodeIdentity("test", "1"), warning -> {}, factory(), limits, inline);
    }

    /** Opens a storage that also frees space before its calls return, on a disk with {@code freeBytes}. */
    LevelDbStorage open(Path folder, LevelDbStorage.Limits limits, LongSupplier freeBytes, Consumer<String> notices)
            throws DataDirectoryException {
        DataDirectory directory =
                DataDirectory.open(folder, new NodeIdentity("test", "1"), new FreeSpace(folder, freeBytes));
        Background inline = new Background(Runnable::run, Runnable::run, Duration.ofNanos(1));
        return LevelDbStorage.open(directory, Migrations.STEPS, notices, factory(), limits, inline);
    }

    static Path manifestFile(Path folder) throws IOException {
        return folder.resolve("db")
                .resolve(Files.readString(folder.resolve("db/CURRENT")).strip());
    }

    static Manifest manifestOf(Path folder) throws IOException {
        return Manifest.of(LogFile.read(manifestFile(folder)).records());
    }

    /** The files of {@code db} with a suffix, in the order of their numbers. */
    static List<Path> filesOf(Path folder, String suffix) throws IOException {
        return TestFiles.filesIn(folder.resolve("db"), suffix);
    }
}
