// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab2;

import com.google.protobuf.ByteString;
import io.multiraft.storage.Keys;

/**
 * The content of a log entry.
 *
 * @param key identifies the proposal that has created this entry; each retry has a key of its own
 */
record Entry(long key, long clientId, long seriesId, ByteString command) {
    static final long NO_SESSION = 0;

    private static final int HEADER_BYTES = 3 * Long.BYTES;

    static Entry decode(ByteString bytes) {
        return new Entry(
                Keys.toLong(bytes, 0),
                Keys.toLong(bytes, Long.BYTES),
                Keys.toLong(bytes, 2 * Long.BYTES),
                bytes.substring(HEADER_BYTES));
    }

    ByteString encode() {
        return Keys.ofLong(key)
                .concat(Keys.ofLong(clientId))
                .concat(Keys.ofLong(seriesId))
                .concat(command);
    }

    boolean isSessionManaged() {
        return seriesId != NO_SESSION;
    }
}
