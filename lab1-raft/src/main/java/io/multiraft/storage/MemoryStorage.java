// SPDX-License-Identifier: Apache-2.0
package io.multiraft.storage;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A storage engine in memory. Its content is an immutable {@link Image}, so that views and copies are cheap. The
 * engine does not distinguish durable from relaxed writes; the simulator separately keeps the image that a crash would
 * leave on disk.
 */
public class MemoryStorage implements Storage {

    private Image image;

    /** Creates an engine with the content of {@code image}. */
    public MemoryStorage(Image image) {
        this.image = image;
    }

    /** The complete content of a storage engine at one point in time. Immutable. */
    public static final class Image implements StorageView {
        /** An image without records. */
        public static final Image EMPTY = new Image(new String[0], new RecordTree[0]);

        /** The keyspaces, and the records of each. There are only a few, and each write copies the second array. */
        private final String[] names;

        private final RecordTree[] keyspaces;

        private Image(String[] names, RecordTree[] keyspaces) {
            this.names = names;
            this.keyspaces = keyspaces;
        }

        @Override
        public Optional<ByteString> get(String keyspace, ByteString key) {
            return Optional.ofNullable(records(keyspace).get(Objects.requireNonNull(key, "key")));
        }

        @Override
        public Cursor scan(String keyspace, ByteString from, ByteString to) {
            return new MapCursor(records(keyspace).range(from, to));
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
            Iterator<StoredRecord> all = records(keyspace).range(ByteString.EMPTY, ByteString.EMPTY);
            while (all.hasNext()) {
                StoredRecord record = all.next();
                size += record.key().size() + record.value().size();
            }
            return size;
        }

        /** The records by keyspace and key; for tests and messages. */
        public Map<String, Map<ByteString, ByteString>> toMap() {
            Map<String, Map<ByteString, ByteString>> content = new TreeMap<>();
            for (int i = 0; i < names.length; i++) {
                if (!keyspaces[i].isEmpty()) {
                    content.put(names[i], keyspaces[i]);
                }
            }
            return content;
        }

        /** The position of a keyspace; the number of keyspaces if it is new. */
        private int positionOf(String keyspace) {
            int position = 0;
            while (position < names.length && !names[position].equals(keyspace)) {
                position++;
            }
            return position;
        }

        private RecordTree records(String keyspace) {
            int position = positionOf(keyspace);
            return position < names.length ? keyspaces[position] : RecordTree.EMPTY;
        }

        private Image with(WriteBatch.Operation operation) {
            if (operation instanceof WriteBatch.Put put) {
                return with(put.keyspace(), records(put.keyspace()).plus(put.key(), put.value()));
            } else if (operation instanceof WriteBatch.Delete delete) {
                return with(delete.keyspace(), records(delete.keyspace()).minus(delete.key()));
            } else if (operation instanceof WriteBatch.DeleteRange delete) {
                return with(delete.keyspace(), records(delete.keyspace()).minusRange(delete.from(), delete.to()));
            }
            WriteBatch.Replace replace = (WriteBatch.Replace) operation;
            return with(replace.target(), records(replace.source())).with(replace.source(), RecordTree.EMPTY);
        }

        private Image with(String keyspace, RecordTree records) {
            int position = positionOf(keyspace);
            String[] newNames = names;
            if (position == names.length) {
                int unused = 0;
                while (unused < names.length && !keyspaces[unused].isEmpty()) {
                    unused++;
                }
                position = unused;
                newNames = Arrays.copyOf(names, Math.max(names.length, position + 1));
                newNames[position] = keyspace;
            }
            RecordTree[] updated = new RecordTree[newNames.length];
            System.arraycopy(keyspaces, 0, updated, 0, keyspaces.length);
            updated[position] = records;
            return new Image(newNames, updated);
        }
    }

    /** The current content. */
    public Image image() {
        return image;
    }

    @Override
    public void write(Durability durability, WriteBatch batch) {
        Image updated = image;
        List<WriteBatch.Operation> operations = batch.operations();
        for (int i = 0; i < operations.size(); i++) {
            updated = updated.with(operations.get(i));
        }
        image = updated;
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
        private final Iterator<StoredRecord> records;
        private boolean closed;

        MapCursor(Iterator<StoredRecord> records) {
            this.records = records;
        }

        @Override
        public boolean hasNext() {
            return openRecords().hasNext();
        }

        @Override
        public StoredRecord next() {
            return openRecords().next();
        }

        private Iterator<StoredRecord> openRecords() {
            if (closed) {
                throw new IllegalStateException("the cursor is closed");
            }
            return records;
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
