// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The data directory of one node, which only one process can use at a time.
 *
 * <pre>
 * LOCK     locked while a process uses the directory; contains the id of that process
 * FORMAT   name and version of the format, and the node that owns the directory
 * db/      LevelDB, and the files with large values
 * log/     the write-ahead log
 * </pre>
 */
final class DataDirectory implements AutoCloseable {
    /** Name of the directory of LevelDB. */
    static final String DATABASE = "db";

    /** Name of the directory of the write-ahead log. */
    static final String LOG = "log";

    /** Hidden files, and what operating systems put into a new volume or a folder that somebody has looked at. */
    static final Pattern SYSTEM_FILE = Pattern.compile(
            "(?i)\\..*|lost\\+found|System Volume Information|\\$RECYCLE\\.BIN|Thumbs\\.db|desktop\\.ini|@eaDir|#recycle");

    /**
     * The open lock files of this process, by the real path of their directory. Such a file must not be opened again:
     * closing any of its descriptors would release the lock of the operating system.
     */
    private static final Map<Path, FileChannel> LOCK_FILES = new HashMap<>();

    private final Path path;
    private final NodeIdentity identity;
    private final FileChannel lockFile;
    private final FreeSpace freeSpace;
    private final String key;
    private int dataFormat;
    private Optional<Rescue> rescue = Optional.empty();
    private boolean isDamaged;

    /** See {@link DirectoryCopy#open}. */
    record Rescue(ByteString placeholder, Consumer<Damage> onDamage) {}

    private DataDirectory(Path path, NodeIdentity identity, FileChannel lockFile, FreeSpace freeSpace, int dataFormat) {
        this.freeSpace = freeSpace;
        this.path = path;
        this.identity = identity;
        this.dataFormat = dataFormat;
        this.lockFile = lockFile;
        this.key = DirectoryKey.of(path);
    }

    /**
     * Opens and locks the directory, and creates it with its parents if it does not exist.
     *
     * @throws DataDirectoryException if it cannot be used, for example because it is in use or belongs to another node
     */
    static DataDirectory open(Path path, NodeIdentity identity) throws DataDirectoryException {
        return open(path, identity, new FreeSpace(path));
    }

    static DataDirectory open(Path path, NodeIdentity identity, FreeSpace freeSpace) throws DataDirectoryException {
        try {
            SyncedFiles.createFolder(path);
            requireOwnOrEmpty(path);
            if (FormatFile.read(path).isEmpty()) { // refuses a newer format before the lock is written
                freeSpace.requireAtStart(); // a used directory may have leftovers, which must go first
            }
            FileChannel channel = lock(path);
            try {
                return new DataDirectory(path, identity, channel, freeSpace, checkOrWriteFormatFile(path, identity));
            } catch (IOException | DataDirectoryException e) {
                channel.close();
                throw e;
            }
        } catch (IOException e) {
            throw new DataDirectoryException(path, "cannot be used: " + describe(e), e);
        }
    }

    /** Path of the directory. */
    Path path() {
        return path;
    }

    /** The node that owns the directory. */
    NodeIdentity identity() {
        return identity;
    }

    /** The format of the data, which is an older one until all {@link Migrations} have run. */
    int dataFormat() {
        return dataFormat;
    }

    /** Records the format of the data. From now on, the directory needs a program that knows the current format. */
    void setDataFormat(int format) throws IOException {
        new FormatFile(Migrations.CURRENT_FORMAT, identity.toString(), format).write(path);
        dataFormat = format;
    }

    /** The directory of LevelDB. */
    Path databasePath() {
        return path.resolve(DATABASE);
    }

    /** The directory of the write-ahead log. */
    Path logPath() {
        return path.resolve(LOG);
    }

    /** Syncs the directory of LevelDB, so that newly created files are found after a power failure. */
    void syncDatabaseDirectory() {
        try {
            SyncedFiles.syncFolder(databasePath());
        } catch (IOException e) {
            throw new StorageException("cannot sync the directory of LevelDB", e);
        }
    }

    /**
     * Fails if the directory is no longer at its path. The next start would not find further writes, and new files would
     * damage the directory that has taken its place.
     */
    void requireInPlace() {
        if (!key.equals(DirectoryKey.of(path))) {
            throw new StorageException(
                    "the data directory is gone",
                    new DataDirectoryException(
                            path, "was moved, replaced or deleted while in use. Stop the servers before you do this."));
        }
    }

    FreeSpace freeSpace() {
        return freeSpace;
    }

    /** From now on, damage is passed to {@code newRescue}, and what is damaged is dropped. Only for a copy. */
    void beginRescue(Rescue newRescue) {
        rescue = Optional.of(newRescue);
    }

    /** What a read returns in place of a damaged value; empty unless this is a rescue. */
    Optional<ByteString> placeholder() {
        return rescue.map(Rescue::placeholder);
    }

    /**
     * Refuses the directory. Returns only in a rescue; the caller then goes on with what is intact.
     *
     * @throws DataDirectoryException unless this is a rescue
     */
    void report(Damage damage) throws DataDirectoryException {
        rescue.orElseThrow(() -> corrupt(damage.problem())).onDamage().accept(damage);
        isDamaged = true;
    }

    /**
     * Like {@link #report}, for the {@code evidence} that a {@link HistoryCheck} has found. Writes that other damage has
     * destroyed leave the same gaps, so a rescue ignores it then.
     */
    void reportTwoHistories(String evidence) throws DataDirectoryException {
        if (rescue.isEmpty()) {
            throw hasTwoHistories(path, evidence);
        } else if (!isDamaged) {
            report(Damage.ofWrites("the directory has files from two different times, and " + evidence));
        }
    }

    static DataDirectoryException hasTwoHistories(Path path, String evidence) {
        return new DataDirectoryException(
                path,
                "has files from two different times (" + evidence + "), as if a backup had been unpacked or copied over"
                        + " it. Nothing was changed. To restore a backup, stop all servers, move all their directories"
                        + " or the cluster's folder aside, and only then unpack the backup.");
    }

    /** An exception that says that the content of this directory is corrupt. */
    DataDirectoryException corrupt(String problem) {
        return new DataDirectoryException(path, "is corrupt: " + problem);
    }

    /** An exception that says why this directory cannot be used. */
    DataDirectoryException unusable(String problem, Throwable cause) {
        return new DataDirectoryException(path, problem, cause);
    }

    /** Unlocks the directory; does nothing if it is already closed. */
    @Override
    public void close() {
        try {
            lockFile.close(); // also releases the lock
        } catch (IOException e) {
            throw new StorageException("cannot unlock data directory " + path, e);
        }
    }

    /**
     * Rejects a directory with files of another program. Called first, so that nothing is ever written to such a
     * directory.
     */
    private static void requireOwnOrEmpty(Path path) throws IOException, DataDirectoryException {
        if (Files.exists(path.resolve(FormatFile.NAME))) {
            return;
        }
        try (Stream<Path> files = Files.list(path)) {
            List<String> foreign = files.map(file -> file.getFileName().toString())
                    .filter(name -> !name.equals("LOCK") && !name.equals(FormatFile.TEMPORARY_NAME))
                    .filter(name -> !SYSTEM_FILE.matcher(name).matches())
                    .sorted()
                    .toList();
            if (!foreign.isEmpty()) {
                throw new DataDirectoryException(
                        path,
                        "is not a data directory of the labs: it has no FORMAT file, but contains " + foreign.get(0));
            }
        }
    }

    /** Keeps servers out of the directory until the result is closed, without writing to it. */
    static synchronized Closeable lockForReading(Path path) throws IOException, DataDirectoryException {
        Path realPath = requireUnusedByThisProcess(path);
        Path file = path.resolve("LOCK");
        if (!Files.exists(file)) {
            return () -> {};
        }
        String owner = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
        FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
        if (channel.tryLock(Long.MAX_VALUE - 1, 1, true) == null) {
            channel.close();
            throw inUse(path, owner);
        }
        LOCK_FILES.put(realPath, channel);
        return channel;
    }

    /** Returns the real path. */
    private static Path requireUnusedByThisProcess(Path path) throws IOException, DataDirectoryException {
        Path realPath = path.toRealPath();
        LOCK_FILES.values().removeIf(file -> !file.isOpen());
        if (LOCK_FILES.containsKey(realPath)) {
            throw inUse(path, Long.toString(ProcessHandle.current().pid()));
        }
        return realPath;
    }

    private static synchronized FileChannel lock(Path path) throws IOException, DataDirectoryException {
        Path realPath = requireUnusedByThisProcess(path);
        FileChannel channel = FileChannel.open(
                path.resolve("LOCK"), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try {
            // A byte after the content, because on Windows others cannot read what is locked.
            FileLock lock = channel.tryLock(Long.MAX_VALUE - 1, 1, false);
            if (lock != null) {
                // Overwriting needs no new block, so it also works on a full disk.
                channel.write(
                        StandardCharsets.US_ASCII.encode(ProcessHandle.current().pid() + "\n"));
                channel.truncate(channel.position());
                LOCK_FILES.put(realPath, channel);
                return channel;
            }
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        String owner = Files.readString(path.resolve("LOCK"), StandardCharsets.US_ASCII)
                .strip();
        channel.close();
        throw inUse(path, owner.isEmpty() ? "?" : owner);
    }

    private static DataDirectoryException inUse(Path path, String processId) {
        return new DataDirectoryException(path, "is in use by process " + processId);
    }

    /** Checks the {@code FORMAT} file, or creates it. Returns the format of the data. */
    private static int checkOrWriteFormatFile(Path path, NodeIdentity identity)
            throws IOException, DataDirectoryException {
        Optional<FormatFile> stored = FormatFile.read(path);
        if (stored.isEmpty()) {
            makePrivate(path);
            new FormatFile(Migrations.CURRENT_FORMAT, identity.toString(), Migrations.CURRENT_FORMAT).write(path);
            return Migrations.CURRENT_FORMAT;
        }
        if (!stored.get().owner().equals(identity.toString())) {
            throw new DataDirectoryException(
                    path, "belongs to node " + stored.get().owner() + ", not to node " + identity);
        }
        return stored.get().dataVersion();
    }

    private static void makePrivate(Path path) {
        try {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
        } catch (IOException | UnsupportedOperationException e) {
            // the directory is somebody else's, or its file system has no such permissions, as on Windows
        }
    }

    private static String describe(IOException e) {
        return (e instanceof DiskFullException ? "" : e.getClass().getSimpleName() + ": ") + e.getMessage();
    }
}
