// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.common.collect.Multiset;
import com.google.common.reflect.Reflection;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.DBFactory;
import org.iq80.leveldb.DBIterator;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.impl.Iq80DBFactory;

/** The two implementations of LevelDB. */
enum TestEngine {
    NATIVE,
    JAVA;

    static final NodeIdentity SELF = new NodeIdentity("test", "1");

    /** Ends each flush before the commit that starts it. */
    static final Background INLINE = new Background(Runnable::run, Runnable::run, Duration.ZERO);

    /** Like {@link #INLINE}, and also frees space. */
    static final Background RECLAIMING = new Background(Runnable::run, Runnable::run, Duration.ofNanos(1));

    DBFactory factory() {
        return this == JAVA ? LevelDb.pureJavaFactory() : LevelDb.chooseFactory(warning -> {});
    }

    /** Opens a storage whose flushes end before the commits that start them. */
    LevelDbStorage open(Path folder, LevelDbStorage.Limits limits) throws DataDirectoryException {
        return open(folder, limits, INLINE);
    }

    LevelDbStorage open(Path folder, LevelDbStorage.Limits limits, Background background)
            throws DataDirectoryException {
        return LevelDbStorage.open(folder, SELF, warning -> {}, factory(), limits, background);
    }

    /** Opens a storage that also frees space before its calls return, on a disk with {@code freeBytes}. */
    LevelDbStorage open(Path folder, LevelDbStorage.Limits limits, LongSupplier freeBytes, Consumer<String> notices)
            throws DataDirectoryException {
        DataDirectory directory = DataDirectory.open(folder, SELF, new FreeSpace(folder, freeBytes));
        return LevelDbStorage.open(directory, Migrations.STEPS, notices, factory(), limits, RECLAIMING);
    }

    /** Opens a pure-Java storage that adds the name of each call to LevelDB or to an iterator to {@code calls}. */
    static LevelDbStorage openCounting(Path folder, LevelDbStorage.Limits limits, Multiset<String> calls)
            throws DataDirectoryException {
        // The library decides once for the whole JVM whether it maps files, when its factory is first used.
        LevelDb.pureJavaFactory();
        DBFactory factory = new Iq80DBFactory() {
            @Override
            public DB open(File path, Options options) throws IOException {
                return counting(DB.class, super.open(path, options), calls);
            }
        };
        return LevelDbStorage.open(folder, SELF, warning -> {}, factory, limits, INLINE);
    }

    private static <T> T counting(Class<T> type, T target, Multiset<String> calls) {
        return Reflection.newProxy(type, (proxy, method, arguments) -> {
            calls.add(method.getName());
            Object result = method.invoke(target, arguments);
            return result instanceof DBIterator iterator ? counting(DBIterator.class, iterator, calls) : result;
        });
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
