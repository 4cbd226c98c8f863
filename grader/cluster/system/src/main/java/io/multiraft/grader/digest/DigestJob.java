// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.digest;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.multiraft.grader.load.CodeUnderTest;
import io.multiraft.host.rpc.DigestReply;
import io.multiraft.host.rpc.DigestReply.State;
import io.multiraft.host.storage.StorageException;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The digest of the records at one index. They are read in short slices, between which the server does its work. */
final class DigestJob {
    private static final int MAX_SLICE_BYTES = 512 << 10;
    private static final int MAX_SLICE_RECORDS = 1_000;

    private final long index;
    private final Hasher hasher = Hashing.sha256().newHasher();
    private final DigestReply.Builder reply = DigestReply.newBuilder();
    private Optional<Cursor> records = Optional.empty();

    DigestJob(long index) {
        this.index = index;
    }

    boolean isReading() {
        return reply.getState() == State.READING;
    }

    DigestReply.Builder reply() {
        return reply.clone();
    }

    /** Opens a cursor if the server has just reached the index, and returns whether there is something to read. */
    boolean beginIfDue(long appliedIndex, Supplier<Cursor> reader) {
        if (reply.getState() != State.WAITING || appliedIndex < index) {
            return false;
        } else if (appliedIndex > index) {
            reply.setState(State.MISSED);
            return false;
        }
        reply.setState(State.READING);
        runGuarded(() -> records = Optional.of(reader.get()));
        return isReading();
    }

    void readSlice() {
        runGuarded(() -> {
            Cursor cursor = records.orElseThrow();
            long bytes = 0;
            for (int count = 0; count < MAX_SLICE_RECORDS && bytes < MAX_SLICE_BYTES && cursor.hasNext(); count++) {
                StoredRecord record = cursor.next();
                add(record.key());
                add(record.value());
                bytes += record.key().size() + record.value().size();
            }
            if (!cursor.hasNext()) {
                reply.setState(State.DONE)
                        .setDigest(ByteString.copyFrom(hasher.hash().asBytes()));
                close();
            }
        });
    }

    private void add(ByteString bytes) {
        hasher.putInt(bytes.size()).putBytes(bytes.asReadOnlyByteBuffer());
    }

    /** A check must not stop a server whose code cannot scan all its state. A failing disk still does. */
    private void runGuarded(Runnable step) {
        try {
            step.run();
        } catch (StorageException e) {
            throw e;
        } catch (RuntimeException e) {
            reply.setState(State.FAILED).setFailure(e.toString() + CodeUnderTest.place(List.of(e.getStackTrace())));
            close();
        }
    }

    void close() {
        records.ifPresent(Cursor::close);
        records = Optional.empty();
    }
}
