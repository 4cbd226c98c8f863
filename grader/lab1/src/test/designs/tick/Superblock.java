// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.storage.*;

/** The term and the vote, in one record. */
record Superblock(long term, Address vote) {
    private static final String SPACE = "superblock";
    private static final ByteString KEY = Keys.ofText("view");

    static Superblock read(Storage storage) {
        return storage.get(SPACE, KEY).map(Superblock::decode).orElse(new Superblock(0, null));
    }

    private static Superblock decode(ByteString bytes) {
        String vote = bytes.substring(8).toStringUtf8();
        return new Superblock(Keys.toLong(bytes, 0), vote.isEmpty() ? null : new Address(vote));
    }

    void write(Storage storage) {
        ByteString value = Keys.ofLong(term).concat(Keys.ofText(vote == null ? "" : vote.text()));
        storage.write(Durability.DURABLE, WriteBatch.put(SPACE, KEY, value));
    }
}
