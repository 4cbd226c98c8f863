// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.iq80.leveldb.impl.InternalEntry;
import org.iq80.leveldb.impl.InternalKey;
import org.iq80.leveldb.impl.ValueType;
import org.iq80.leveldb.util.Slice;
import org.iq80.leveldb.util.Slices;

/** A record in a log of LevelDB. Its format is defined in LevelDB's {@code write_batch.cc}. */
final class LevelDbBatch {
    private LevelDbBatch() {}

    /** The puts and deletes of a batch, with their sequence numbers. */
    static List<InternalEntry> decode(byte[] record) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(record);
        long firstSequence = in.readRawLittleEndian64();
        int count = in.readRawLittleEndian32();
        List<InternalEntry> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ValueType type =
                    in.readRawByte() == ValueType.VALUE.getPersistentId() ? ValueType.VALUE : ValueType.DELETION;
            InternalKey key = new InternalKey(new Slice(in.readByteArray()), firstSequence + i, type);
            entries.add(new InternalEntry(
                    key, type == ValueType.VALUE ? new Slice(in.readByteArray()) : Slices.EMPTY_SLICE));
        }
        return entries;
    }
}
