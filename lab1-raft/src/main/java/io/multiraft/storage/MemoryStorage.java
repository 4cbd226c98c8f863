// SPDX-License-Identifier: Apache-2.0
package io.multiraft.storage;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.TreeMap;
import org.pcollections.TreePMap;

/**
 * A storage engine in memory. Its content is an immutable {@link Image}, so that views and copies are cheap. The
 * engine does not distinguish durable from relaxed writes; the simulator separately keeps the image that a crash would
 * leave on disk.
 */
public class MemoryStorage implements Storage {

    private static final Comparator<ByteString> KEY_ORDER = MemoryStorage::compareUnsigned;
    private static final TreePMap<ByteString, ByteString> NO_RECORDS = TreePMap.empty(KEY_ORDER);

    private Image image;

    /** Creates an engine with the content of {@code image}. */
    public MemoryStorage(Image image) {
        this.image = image;
    }

    /** The complete content of a storage engine at one point in time. Immutable. */
    public static final class Image implements StorageView {
        /** An image without records. */
        public static final Image EMPTY = new Image(Map.of());

        private final Map<String, TreePMap<ByteString, ByteString>> keyspaces;

        private Image(Map<String, TreePMap<ByteString, ByteString>> keyspaces) {
            this.keyspaces = keyspaces;
        }

        @Override
        public Optional<ByteString> get(String keyspace, ByteString key) {
            return Optional.ofNullable(records(keyspace).get(key));
        }

        @Override
        public Cursor scan(String keyspace, ByteString from, ByteString to) {
            return new MapCursor(range(records(keyspace), from, to).entrySet().iterator());
        }

        @Override
        public void close() {
            // an image holds no resources other than memory
        }

        /** Whether both images share their content, which shows cheaply that nothing was written in between. */
        @SuppressWarnings("ReferenceEquality")
        public boolean sameAs(Image other) {
            return keyspaces == other.keyspaces;
        }

        /** Total size of all keys and values in {@code keyspace}, in bytes. */
        public long sizeBytes(String keyspace) {
            long size = 0;
            for (Map.Entry<ByteString, ByteString> record : records(keyspace).entrySet()) {
                size += record.getKey().size() + record.getValue().size();
            }
            return size;
        }

        /** The records by keyspace and key; for tests and messages. */
        public Map<String, Map<ByteString, ByteString>> toMap() {
            Map<String, Map<ByteString, ByteString>> content = new TreeMap<>();
            keyspaces.forEach((name, records) -> {
                if (!records.isEmpty()) {
                    content.put(name, records);
                }
            });
            return content;
        }

        private TreePMap<ByteString, ByteString> records(String keyspace) {
            return keyspaces.getOrDefault(keyspace, NO_RECORDS);
        }

        private Image with(WriteBatch batch) {
            Map<String, TreePMap<ByteString, ByteString>> updated = new HashMap<>(keyspaces);
            batch.operations().forEach(operation -> apply(updated, operation));
            return new Image(updated);
        }

        private static void apply(
                Map<String, TreePMap<ByteString, ByteString>> keyspaces, WriteBatch.Operation operation) {
            if (operation instanceof WriteBatch.Put put) {
                keyspaces.put(
                        put.keyspace(), recordsOf(keyspaces, put.keyspace()).plus(put.key(), put.value()));
            } else if (operation instanceof WriteBatch.Delete delete) {
                keyspaces.put(
                        delete.keyspace(),
                        recordsOf(keyspaces, delete.keyspace()).minus(delete.key()));
            } else if (operation instanceof WriteBatch.DeleteRange delete) {
                keyspaces.put(
                        delete.keyspace(),
                        without(recordsOf(keyspaces, delete.keyspace()), delete.from(), delete.to()));
            } else if (operation instanceof WriteBatch.Replace replace) {
                keyspaces.put(replace.target(), recordsOf(keyspaces, replace.source()));
                keyspaces.remove(replace.source());
            }
        }

        private static TreePMap<ByteString, ByteString> recordsOf(
                Map<String, TreePMap<ByteString, ByteString>> keyspaces, String keyspace) {
            return keyspaces.getOrDefault(keyspace, NO_RECORDS);
        }

        private static TreePMap<ByteString, ByteString> range(
                TreePMap<ByteString, ByteString> records, ByteString from, ByteString to) {
            if (to.isEmpty()) {
                return from.isEmpty() ? records : records.tailMap(from, true);
            }
            return compareUnsigned(from, to) >= 0 ? NO_RECORDS : records.subMap(from, true, to, false);
        }

        private static TreePMap<ByteString, ByteString> without(
                TreePMap<ByteString, ByteString> records, ByteString from, ByteString to) {
            if (from.isEmpty() && to.isEmpty()) {
                return NO_RECORDS;
            }
            return records.minusAll(range(records, from, to).keySet());
        }
    }

    /** The current content. */
    public Image image() {
        return image;
    }

    @Override
    public void write(Durability durability, WriteBatch batch) {
        image = image.with(batch);
    }

    @Override
    public Optional<ByteString> get(String keyspace, ByteString key) {
        return image.get(keyspace, key);
    }

    @Override
    public Cursor scan(String keyspace, ByteString from, ByteString to) {
        return image.scan(keyspace, from, to);
    }

    @Override
    public StorageView view() {
        return new ImageView(image);
    }

    private static int compareUnsigned(ByteString left, ByteString right) {
        int common = Math.min(left.size(), right.size());
        for (int i = 0; i < common; i++) {
            int difference = (left.byteAt(i) & 0xff) - (right.byteAt(i) & 0xff);
            if (difference != 0) {
                return difference;
            }
        }
        return left.size() - right.size();
    }

    /** A view of an image. As in other storage engines, it cannot be used after it was closed. */
    private static final class ImageView implements StorageView {
        private final Image content;
        private boolean closed;

        ImageView(Image content) {
            this.content = content;
        }

        @Override
        public Optional<ByteString> get(String keyspace, ByteString key) {
            requireOpen();
            return content.get(keyspace, key);
        }

        @Override
        public Cursor scan(String keyspace, ByteString from, ByteString to) {
            requireOpen();
            return content.scan(keyspace, from, to);
        }

        private void requireOpen() {
            if (closed) {
                throw new IllegalStateException("the view is closed");
            }
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    private static final class MapCursor implements Cursor {
        private final Iterator<Map.Entry<ByteString, ByteString>> records;
        private boolean closed;

        MapCursor(Iterator<Map.Entry<ByteString, ByteString>> records) {
            this.records = records;
        }

        @Override
        public boolean hasNext() {
            if (closed) {
                throw new IllegalStateException("the cursor is closed");
            }
            return records.hasNext();
        }

        @Override
        public StoredRecord next() {
            if (!hasNext()) {
                throw new NoSuchElementException("the cursor has no more records");
            }
            Map.Entry<ByteString, ByteString> record = records.next();
            return new StoredRecord(record.getKey(), record.getValue());
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
