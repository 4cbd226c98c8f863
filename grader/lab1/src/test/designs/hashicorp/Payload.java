// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.SnapshotRecord;

/** Size calculations for the entries or records of a request. */
final class Payload {
    private static final int FRAMING_BYTES = 4;
    private static final int HEADER_RESERVE_BYTES = 4 << 10;

    private Payload() {}

    static int limit(RaftOptions options) {
        return Math.min(options.maxPayloadBytes(), RaftOptions.MAX_MESSAGE_BYTES - HEADER_RESERVE_BYTES);
    }

    static int size(LogEntry entry) {
        return entry.getSerializedSize() + FRAMING_BYTES;
    }

    static int size(SnapshotRecord record) {
        return record.getSerializedSize() + FRAMING_BYTES;
    }
}
