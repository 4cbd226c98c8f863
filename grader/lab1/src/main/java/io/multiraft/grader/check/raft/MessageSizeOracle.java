// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.raft;

import io.multiraft.grader.check.Efficiency;
import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.RaftOptions;
import java.util.function.Supplier;

/** Checks that the requests of a leader do not exceed the maximum size of a message. */
final class MessageSizeOracle extends RaftOracle {
    private static final Limit MESSAGE_SIZE = new Limit("1B.16", RaftOptions.MAX_MESSAGE_BYTES >> 20, Limit.Unit.MIB);

    @Override
    void onSentAsLeader(Message message, long term) {
        Supplier<Text> facts = () -> Text.of(
                        "raft.message-too-large",
                        message,
                        message.sizeBytes(),
                        MESSAGE_SIZE.value(),
                        message.from(),
                        message.methodName())
                .breaking(message.methodName().equals("InstallSnapshot") ? "1D.13" : "1B.16");
        Efficiency.require(message.sizeBytes() <= MESSAGE_SIZE.value(), Property.SIZE_BUDGET, facts);
    }
}
