// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotRequest;

/** Checks that the requests of a leader do not exceed the maximum size of a message. */
final class MessageSizeOracle extends RaftOracle {

    @Override
    void onSent(Message message, AppendEntriesRequest request) {
        checkSize(message);
    }

    @Override
    void onSent(Message message, InstallSnapshotRequest request) {
        checkSize(message);
    }

    private static void checkSize(Message message) {
        Violation.unless(
                message.sizeBytes() <= RaftOptions.MAX_MESSAGE_BYTES,
                Property.SIZE_BUDGET,
                () -> message + " has " + message.sizeBytes() + " bytes. The limit is " + RaftOptions.MAX_MESSAGE_BYTES
                        + " bytes.");
    }
}
