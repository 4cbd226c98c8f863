// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.io.Closeable;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;
import org.iq80.leveldb.impl.InternalEntry;
import org.iq80.leveldb.impl.InternalKey;

/**
 * Reads the entries of many tables in {@link TableFile#ORDER}. A table is open only while the current key is in its
 * range, so memory is needed for about one block of each level, however many tables there are.
 */
final class MergedTables implements Closeable {
    private final LevelDbFolder folder;
    private final Consumer<Manifest.Table> onExhausted;
    private final Queue<Unopened> unopened =
            new PriorityQueue<>(Comparator.comparing(Unopened::firstKey, TableFile.ORDER));
    private final Queue<Head> heads =
            new PriorityQueue<>(Comparator.comparing(head -> head.entry().getKey(), TableFile.ORDER));
    private final Map<Manifest.Table, TableFile> openFiles = new HashMap<>();

    private record Unopened(Manifest.Table table, InternalKey firstKey) {}

    /** The next entry of an open table. */
    private record Head(Manifest.Table table, InternalEntry entry) {}

    /** Reads {@code tables}, and passes each to {@code onExhausted} when its last entry is taken. */
    MergedTables(LevelDbFolder folder, List<Manifest.Table> tables, Consumer<Manifest.Table> onExhausted)
            throws IOException {
        this.folder = folder;
        this.onExhausted = onExhausted;
        for (Manifest.Table table : tables) {
            // The ranges in the manifest are of no use if an earlier migration to format 8 was interrupted.
            try (TableFile file = new TableFile(folder.table(table.number()))) {
                file.next()
                        .ifPresentOrElse(
                                first -> unopened.add(new Unopened(table, first.getKey())),
                                () -> onExhausted.accept(table));
            }
        }
    }

    /** The entry that {@link #take} would return; empty after the last one. */
    Optional<InternalEntry> peek() throws IOException {
        while (!unopened.isEmpty()
                && (heads.isEmpty()
                        || TableFile.ORDER.compare(
                                        unopened.element().firstKey(),
                                        heads.element().entry().getKey())
                                <= 0)) {
            Manifest.Table table = unopened.remove().table();
            openFiles.put(table, new TableFile(folder.table(table.number())));
            advance(table);
        }
        return Optional.ofNullable(heads.peek()).map(Head::entry);
    }

    InternalEntry take() throws IOException {
        InternalEntry entry = peek().orElseThrow();
        advance(heads.remove().table());
        return entry;
    }

    private void advance(Manifest.Table table) throws IOException {
        Optional<InternalEntry> next = openFiles.get(table).next();
        if (next.isPresent()) {
            heads.add(new Head(table, next.get()));
        } else {
            openFiles.remove(table).close();
            onExhausted.accept(table);
        }
    }

    @Override
    public void close() throws IOException {
        for (TableFile file : openFiles.values()) {
            file.close();
        }
    }
}
