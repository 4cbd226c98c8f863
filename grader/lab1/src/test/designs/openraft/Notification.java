// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.Address;

/** What a replication stream has learned from a reply. */
record Notification(Address target, long sessionTerm, long replyTerm, Result result) {
    sealed interface Result {}

    record Matched(LogId last) implements Result {}

    record Conflict(long rejectedIndex, long hintTerm, long hintIndex) implements Result {}

    record HeartbeatAnswered(long sentAt) implements Result {}

    record ChunkAnswered() implements Result {}
}
