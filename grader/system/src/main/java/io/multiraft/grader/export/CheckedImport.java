// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.export;

import io.multiraft.client.KeyValueStore;
import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.grader.listing.IncompleteException;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;

/**
 * The Puts of an import file whose lines are all valid. They are kept in a temporary file, because the input may be
 * larger than the memory, may be a pipe, and may change.
 */
public final class CheckedImport implements AutoCloseable {
    /** The number of concurrent Puts, which lets many of them share a sync. */
    public static final int SESSIONS = 256;

    private static final int MAX_PENDING_PUTS = 2 * SESSIONS;
    private static final int MAX_PENDING_BYTES = 4 << 20;

    private final FileChannel puts;
    private long size;

    private record PendingPut(KvCommand put, Future<KvResult> result) {}

    /** Creates an import without keys. */
    public CheckedImport() throws IOException {
        puts = FileChannel.open(
                Files.createTempFile("lab-import-", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    /**
     * Adds the lines of the file {@code name}.
     *
     * @param onProgress receives the number of keys so far
     * @throws CannotRunException at the first invalid line
     */
    public void read(String name, InputStream content, LongConsumer onProgress) throws IOException {
        LineInput lines = new LineInput(content);
        OutputStream out = new BufferedOutputStream(Channels.newOutputStream(puts));
        try {
            while (lines.hasNext()) {
                String line = lines.next();
                if (!line.isEmpty()) {
                    JsonLine.parse(line).writeDelimitedTo(out);
                    onProgress.accept(++size);
                }
            }
        } catch (JsonLine.InvalidLineException e) {
            throw new CannotRunException(Text.format("export.invalid-line", name, lines.number(), e.getMessage()), e);
        }
        out.flush();
    }

    /** The number of Puts. */
    public long size() {
        return size;
    }

    /**
     * Executes all Puts. The library keeps the order of those with the same key.
     *
     * @param await waits for a result
     * @param onProgress receives the number of acknowledged Puts
     * @throws IncompleteException if a Put is not acknowledged
     */
    public void writeTo(
            KeyValueStore store, BiFunction<KvCommand, Future<KvResult>, KvResult> await, LongConsumer onProgress)
            throws IOException {
        InputStream in = new BufferedInputStream(Channels.newInputStream(puts.position(0)));
        Deque<PendingPut> pending = new ArrayDeque<>();
        long pendingBytes = 0;
        for (long done = 0; done < size; done++) {
            while (done + pending.size() < size
                    && pending.size() < MAX_PENDING_PUTS
                    && pendingBytes < MAX_PENDING_BYTES) {
                KvCommand put = KvCommand.parseDelimitedFrom(in);
                pending.add(new PendingPut(put, store.execute(put)));
                pendingBytes += put.getSerializedSize();
            }
            PendingPut oldest = pending.remove();
            pendingBytes -= oldest.put().getSerializedSize();
            requireDone(await.apply(oldest.put(), oldest.result()), done);
            onProgress.accept(done + 1);
        }
    }

    private void requireDone(KvResult result, long done) {
        if (!(result instanceof KvResult.Done)) {
            throw new IncompleteException(Text.format(
                    "export.import-stopped",
                    done,
                    size,
                    result instanceof KvResult.GaveUp gaveUp ? gaveUp.reason() : result));
        }
    }

    @Override
    public void close() throws IOException {
        puts.close();
    }
}
