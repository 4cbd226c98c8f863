// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.iq80.leveldb.impl.InternalEntry;
import org.iq80.leveldb.impl.InternalKey;

/** What a rescue can still use of a table: its blocks with valid checksums. */
record DamagedTable(LevelDbFolder folder, Manifest.Table table) {
    /** The keys around each run of damaged blocks; none if the index of the table or its range is lost, too. */
    List<Damage.Span> lostRanges() throws IOException {
        List<Damage.Span> ranges = new ArrayList<>();
        if (table.smallestKey().isEmpty()) {
            return ranges;
        }
        InternalKey lastIntact = new InternalKey(table.smallestKey().toByteArray());
        boolean isInGap = false;
        try (TableFile file = new TableFile(folder.table(table.number()))) {
            for (int block = 0; block < file.blockCount(); block++) {
                List<InternalEntry> entries = file.entriesOf(block);
                if (isInGap && !entries.isEmpty()) {
                    ranges.add(span(lastIntact, entries.get(0).getKey()));
                }
                isInGap = entries.isEmpty();
                lastIntact = isInGap ? lastIntact : entries.getLast().getKey();
            }
        }
        if (isInGap) {
            ranges.add(span(lastIntact, new InternalKey(table.largestKey().toByteArray())));
        }
        return ranges;
    }

    private static Damage.Span span(InternalKey first, InternalKey last) {
        return new Damage.Span(logicalKeyOf(first), logicalKeyOf(last));
    }

    private static ByteString logicalKeyOf(InternalKey key) {
        return PhysicalKey.wrap(key.getUserKey().copyBytes()).logicalKey();
    }

    /** Writes the table anew without its damaged blocks, and updates {@code manifest}. */
    void keepIntactBlocks(Manifest manifest) throws IOException {
        List<InternalEntry> entries = new ArrayList<>();
        try (TableFile file = new TableFile(folder.table(table.number()))) {
            for (int block = 0; block < file.blockCount(); block++) {
                entries.addAll(file.entriesOf(block));
            }
        }
        if (entries.isEmpty()) {
            manifest.remove(table);
        } else {
            manifest.put(TableFile.write(folder, table.level(), table.number(), entries));
        }
    }
}
