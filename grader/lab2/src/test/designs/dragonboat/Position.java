// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab2;

import com.google.protobuf.ByteString;
import io.multiraft.storage.Keys;

/** A position in the log: an index, and the total size of the entries up to that index. */
record Position(long index, long bytes) {
    static final Position START = new Position(0, 0);

    static Position decode(ByteString encoded) {
        return new Position(Keys.toLong(encoded, 0), Keys.toLong(encoded, Long.BYTES));
    }

    ByteString encode() {
        return Keys.ofLong(index).concat(Keys.ofLong(bytes));
    }
}
