// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.harness;

import com.google.protobuf.ByteString;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StorageView;
import java.util.Optional;
import java.util.function.IntConsumer;

/** A view that is counted until it is closed, so that a test can find snapshots that were never closed. */
public final class CountedView implements StorageView {
    private final StorageView view;
    private final IntConsumer changeCount;
    private boolean open = true;

    /**
     * Wraps {@code view}.
     *
     * @param changeCount is called with 1 now, and with -1 when the view is closed for the first time
     */
    public CountedView(StorageView view, IntConsumer changeCount) {
        this.view = view;
        this.changeCount = changeCount;
        changeCount.accept(1);
    }

    @Override
    public Optional<ByteString> get(String keyspace, ByteString key) {
        return view.get(keyspace, key);
    }

    @Override
    public Cursor scan(String keyspace, ByteString from, ByteString to) {
        return view.scan(keyspace, from, to);
    }

    @Override
    public void close() {
        if (open) {
            open = false;
            changeCount.accept(-1);
        }
        view.close();
    }
}
