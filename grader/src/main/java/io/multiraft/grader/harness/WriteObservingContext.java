// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.harness;

import com.google.protobuf.ByteString;
import io.multiraft.node.ForwardingNodeContext;
import io.multiraft.node.NodeContext;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Storage;
import io.multiraft.storage.StorageView;
import io.multiraft.storage.WriteBatch;
import java.util.Optional;
import java.util.function.Consumer;

/** A context that shows each write to an observer before it passes the write on. */
public final class WriteObservingContext extends ForwardingNodeContext {
    private final Storage storage;

    /** Wraps {@code context}. */
    public WriteObservingContext(NodeContext context, Consumer<WriteBatch> beforeWrite) {
        super(context);
        this.storage = new ObservedStorage(context.storage(), beforeWrite);
    }

    @Override
    public Storage storage() {
        return storage;
    }

    private static final class ObservedStorage implements Storage {
        private final Storage delegate;
        private final Consumer<WriteBatch> beforeWrite;

        ObservedStorage(Storage delegate, Consumer<WriteBatch> beforeWrite) {
            this.delegate = delegate;
            this.beforeWrite = beforeWrite;
        }

        @Override
        public void write(Durability durability, WriteBatch batch) {
            beforeWrite.accept(batch);
            delegate.write(durability, batch);
        }

        @Override
        public StorageView view() {
            return delegate.view();
        }

        @Override
        public Optional<ByteString> get(String keyspace, ByteString key) {
            return delegate.get(keyspace, key);
        }

        @Override
        public Cursor scan(String keyspace, ByteString from, ByteString to) {
            return delegate.scan(keyspace, from, to);
        }
    }
}
