// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions;

import com.google.common.collect.ImmutableList;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.util.List;

/** Reads the results of scans. */
public final class Cursors {
    private Cursors() {}

    /** All records of {@code cursor}, which is then closed. */
    public static List<StoredRecord> readAll(Cursor cursor) {
        try (cursor) {
            return ImmutableList.copyOf(cursor);
        }
    }
}
