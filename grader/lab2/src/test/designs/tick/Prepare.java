// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab2;

import com.google.protobuf.ByteString;
import io.multiraft.storage.Keys;

/** A log entry. The ticket names the waiter on the proposing server, as etcd's request id does. */
record Prepare(long ticket, long client, long sequence, ByteString body) {
    ByteString encode() {
        return Keys.ofLong(ticket)
                .concat(Keys.ofLong(client))
                .concat(Keys.ofLong(sequence))
                .concat(body);
    }

    static Prepare decode(ByteString bytes) {
        return new Prepare(Keys.toLong(bytes, 0), Keys.toLong(bytes, 8), Keys.toLong(bytes, 16), bytes.substring(24));
    }
}
