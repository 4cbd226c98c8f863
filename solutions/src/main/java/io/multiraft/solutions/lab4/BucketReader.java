// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.util.Optional;

/** Read access to a single bucket of the group's state. Callers see only the keys of this bucket. */
class BucketReader implements StateReader {
    private final StateReader state;
    private final int bucket;

    BucketReader(StateReader state, int bucket) {
        this.state = state;
        this.bucket = bucket;
    }

    @Override
    public Optional<ByteString> get(ByteString key) {
        return state.get(BucketKeys.of(bucket, key));
    }

    @Override
    public Cursor scan(ByteString from, ByteString to) {
        ByteString end = to.isEmpty() ? BucketKeys.end(bucket) : BucketKeys.of(bucket, to);
        return new ClientKeyCursor(state.scan(BucketKeys.of(bucket, from), end));
    }

    @Override
    public Cursor sessions(long scope, ByteString from) {
        return state.sessions(scope, from);
    }

    /** Replaces the storage keys of the records by the keys that clients use. */
    private record ClientKeyCursor(Cursor delegate) implements Cursor {
        @Override
        public boolean hasNext() {
            return delegate.hasNext();
        }

        @Override
        public StoredRecord next() {
            StoredRecord next = delegate.next();
            return new StoredRecord(BucketKeys.clientKey(next.key()), next.value());
        }

        @Override
        public void close() {
            delegate.close();
        }
    }
}
