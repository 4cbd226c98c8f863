// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.shard.rpc.BucketStatus;
import java.nio.ByteBuffer;

/** What a group knows about one bucket. A version or gid of 0 means "none". Only {@link GroupMachine} changes it. */
final class Slot {
    enum Phase {
        FOREIGN,
        RECEIVING,
        ACTIVE
    }

    Phase phase = Phase.FOREIGN;

    /** The version in which this group last gained or lost the bucket. */
    long changedIn;

    /** The version in which any group last lost the bucket. */
    long releasedIn;

    /** The version in which this group froze the copy that it keeps. It may be receiving the bucket again. */
    long frozenIn;

    /** The group that needs the frozen copy, and the version in which it gained the bucket. */
    long receiver;

    long receiverGainedIn;

    /** Where the next chunk begins, while the group is receiving. */
    ByteString expected = ByteString.EMPTY;

    boolean keepsCopyOf(long version) {
        return frozenIn != 0 && frozenIn == version;
    }

    void forgetCopy() {
        frozenIn = 0;
        receiver = 0;
        receiverGainedIn = 0;
    }

    BucketStatus status() {
        return switch (phase) {
            case ACTIVE -> BucketStatus.SERVING;
            case RECEIVING -> BucketStatus.PULLING;
            case FOREIGN -> frozenIn == 0 ? BucketStatus.ABSENT : BucketStatus.FROZEN;
        };
    }

    ByteString encode() {
        ByteBuffer bytes = ByteBuffer.allocate(1 + 5 * Long.BYTES).put((byte) phase.ordinal());
        bytes.putLong(changedIn).putLong(releasedIn);
        bytes.putLong(frozenIn).putLong(receiver).putLong(receiverGainedIn);
        return ByteString.copyFrom(bytes.array()).concat(expected);
    }

    static Slot decode(ByteString encoded) {
        ByteBuffer bytes = ByteBuffer.wrap(encoded.toByteArray());
        Slot slot = new Slot();
        slot.phase = Phase.values()[bytes.get()];
        slot.changedIn = bytes.getLong();
        slot.releasedIn = bytes.getLong();
        slot.frozenIn = bytes.getLong();
        slot.receiver = bytes.getLong();
        slot.receiverGainedIn = bytes.getLong();
        slot.expected = ByteString.copyFrom(bytes);
        return slot;
    }
}
