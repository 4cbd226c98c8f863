// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.Optional;

/**
 * Rebuilds the memtable from the write-ahead log. A commit can be larger than the heap, so a full memtable is flushed,
 * even within a commit. The checkpoint stays where it is, so after a crash all changes are replayed again.
 */
final class Replay implements ChangeList.Target {
    private final MemtableFlush flush;
    private final long checkpoint;
    private final ValueFiles valueFiles;
    private final LevelDbStorage.Limits limits;
    private final Optional<ByteString> placeholder;
    private Memtable memtable = new Memtable();
    private boolean hasFlushed;

    Replay(
            MemtableFlush flush,
            long checkpoint,
            ValueFiles valueFiles,
            LevelDbStorage.Limits limits,
            Optional<ByteString> placeholder) {
        this.flush = flush;
        this.checkpoint = checkpoint;
        this.valueFiles = valueFiles;
        this.limits = limits;
        this.placeholder = placeholder;
    }

    /** The changes that have not been flushed. */
    Memtable memtable() {
        return memtable;
    }

    @Override
    public void set(PhysicalKey key, Optional<ByteString> value) {
        memtable.set(key, value);
        if (memtable.memoryBytes() > limits.flushBytes() + limits.segmentBytes()) {
            flush.write(memtable, TreeRangeSet.create(), checkpoint);
            flush.collect(CollectionPolicy.UNDER_LOAD);
            memtable = memtable.recycle();
            hasFlushed = true;
        }
    }

    @Override
    public void copy(PhysicalKey key, PhysicalKey source, int length) throws IOException {
        Optional<ByteString> value = memtable.get(
                        source, absent -> hasFlushed ? valueFiles.get(source) : Optional.empty())
                .filter(whole -> whole.size() >= length)
                .map(whole -> whole.substring(whole.size() - length))
                .or(() -> placeholder);
        if (value.isEmpty()) {
            throw new IOException("the write-ahead log refers to a value that it does not contain");
        }
        set(key, value);
    }

    @Override
    public void deleteRange(KeyRange range) {
        memtable.deleteRange(range);
    }
}
