// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.export;

import com.google.protobuf.ByteString;
import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.listing.IncompleteException;
import io.multiraft.grader.text.Text;
import io.multiraft.host.HostLimits;
import io.multiraft.host.storage.DataDirectoryException;
import io.multiraft.host.storage.LevelDbStorage;
import io.multiraft.host.storage.NodeIdentity;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.StoredRecord;
import io.multiraft.storage.WriteBatch;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * The keys and values of an import file whose lines are all valid. They are kept in a temporary store, because the input
 * may be larger than the memory, may be a pipe, and may change. Only the last value of a key is kept, so an interrupted
 * import leaves no value that its repetition would take for a later write.
 */
public final class CheckedImport implements AutoCloseable {
    /** The number of concurrent commands, which lets many Puts share a sync. */
    public static final int SESSIONS = 256;

    private static final int MAX_PENDING_COMMANDS = 2 * SESSIONS;
    private static final int MAX_PENDING_BYTES = 4 << 20;
    private static final int MAX_NAMED_KEYS = 3;
    private static final String KEYSPACE = "import";

    private final TemporaryFolder folder = new TemporaryFolder("lab-import-");
    private final Thread cleanupAtExit = new Thread(folder::close);
    private final LevelDbStorage entries;
    private long size;

    /** The cluster that gets the keys. */
    public interface Target {
        /** Starts a command. */
        CompletableFuture<KvResult> start(KvCommand command);

        /** Waits for the result of a command on {@code key}. */
        KvResult await(ByteString key, Future<KvResult> result);
    }

    private record Pending(ByteString key, int bytes, Future<KvResult> result) {}

    /** Creates an import without keys. */
    public CheckedImport() throws IOException {
        try {
            entries = LevelDbStorage.open(folder.path(), new NodeIdentity(KEYSPACE, "1"), notice -> {});
        } catch (DataDirectoryException e) {
            folder.close();
            throw new IOException(e.getMessage(), e);
        }
        Runtime.getRuntime().addShutdownHook(cleanupAtExit);
    }

    /**
     * Adds the lines of the file {@code name}.
     *
     * @param onProgress receives the number of keys so far
     * @throws CannotRunException at the first invalid line
     */
    public void read(String name, InputStream content, LongConsumer onProgress) throws IOException {
        LineInput lines = new LineInput(content);
        try {
            while (lines.hasNext()) {
                String line = lines.next();
                if (!line.isEmpty()) {
                    add(JsonLine.parse(line));
                    onProgress.accept(size);
                }
            }
        } catch (JsonLine.InvalidLineException e) {
            throw new CannotRunException(Text.format("export.invalid-line", name, lines.number(), e.getMessage()), e);
        }
    }

    private void add(KvCommand put) {
        size += entries.get(KEYSPACE, put.getKey()).isPresent() ? 0 : 1;
        entries.write(Durability.RELAXED, WriteBatch.put(KEYSPACE, put.getKey(), put.getValue()));
        if (entries.uncommitted().bytes() >= HostLimits.DEFAULT.maxBatchBytes()) {
            entries.commit(); // until then, the writes stay in memory
        }
    }

    /** The number of different keys. */
    public long size() {
        return size;
    }

    /**
     * Reads all keys from {@code target}.
     *
     * @param onProgress receives the number of keys that have been read
     * @throws IncompleteException if a key has another value there, or cannot be read
     */
    public void requireNoOtherValues(Target target, LongConsumer onProgress) {
        List<String> named = new ArrayList<>();
        LongAdder count = new LongAdder();
        forEachEntry(target, entry -> compare(target, entry), onProgress, (key, result) -> {
            if (result instanceof KvResult.Found) {
                count.increment();
                if (named.size() < MAX_NAMED_KEYS) {
                    named.add(JsonLine.formatKey(key));
                }
            } else if (!(result instanceof KvResult.Done || result instanceof KvResult.NoSuchKey)) {
                throw new IncompleteException(Text.format("export.comparison-stopped", reasonOf(result)));
            }
        });
        if (!named.isEmpty()) {
            throw new IncompleteException(Text.format("export.other-values", count.sum(), Text.list(named)));
        }
    }

    /** Gives {@code Done} for an equal value, and {@code Found} for another one. It drops the value, which may be large. */
    private static Future<KvResult> compare(Target target, StoredRecord entry) {
        return target.start(KvCommands.command(Operation.GET, entry.key(), ByteString.EMPTY))
                .thenApply(result -> {
                    if (result instanceof KvResult.Found found) {
                        return found.value().equals(entry.value())
                                ? new KvResult.Done()
                                : new KvResult.Found(ByteString.EMPTY);
                    }
                    return result;
                });
    }

    /**
     * Puts all keys.
     *
     * @param onProgress receives the number of acknowledged Puts
     * @throws IncompleteException if a Put is not acknowledged
     */
    public void writeTo(Target target, LongConsumer onProgress) {
        LongAdder done = new LongAdder();
        forEachEntry(
                target,
                entry -> target.start(KvCommands.command(Operation.PUT, entry.key(), entry.value())),
                onProgress,
                (key, result) -> {
                    if (!(result instanceof KvResult.Done)) {
                        throw new IncompleteException(
                                Text.format("export.import-stopped", done.sum(), size, reasonOf(result)));
                    }
                    done.increment();
                });
    }

    /** Starts a command for each entry, many at a time, and passes the results on in the order of the keys. */
    private void forEachEntry(
            Target target,
            Function<StoredRecord, Future<KvResult>> command,
            LongConsumer onProgress,
            BiConsumer<ByteString, KvResult> onResult) {
        Deque<Pending> pending = new ArrayDeque<>();
        long pendingBytes = 0;
        try (Cursor cursor = entries.scan(KEYSPACE)) {
            for (long done = 1; done <= size; done++) {
                while (cursor.hasNext() && pending.size() < MAX_PENDING_COMMANDS && pendingBytes < MAX_PENDING_BYTES) {
                    StoredRecord entry = cursor.next();
                    int bytes = entry.key().size() + entry.value().size();
                    pending.add(new Pending(entry.key(), bytes, command.apply(entry)));
                    pendingBytes += bytes;
                }
                Pending oldest = pending.remove();
                pendingBytes -= oldest.bytes();
                onResult.accept(oldest.key(), target.await(oldest.key(), oldest.result()));
                onProgress.accept(done);
            }
        }
    }

    private static String reasonOf(KvResult result) {
        return result instanceof KvResult.GaveUp gaveUp ? gaveUp.reason() : result.toString();
    }

    @Override
    public void close() {
        entries.close();
        Runtime.getRuntime().removeShutdownHook(cleanupAtExit);
        folder.close();
    }
}
