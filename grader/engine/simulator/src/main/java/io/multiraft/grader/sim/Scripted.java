// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.function.Supplier;

/** What a test does inside a node, where no message shows it. It matters only to the diagram of a run. */
public sealed interface Scripted {
    /**
     * A client passes a command to the node.
     *
     * @param id identifies the request by its identity
     * @param client the name of the client's lane
     * @param content the message that a real client would have sent
     */
    record Request(Object id, String client, Text command, MessageLite content) implements Scripted {}

    /** The node completes the request {@code id}. */
    record Result(Object id, Text command, Text outcome) implements Scripted {}

    /** The test plays the node's Raft; {@code current} returns its state at any time. */
    record RaftLayer(Supplier<RaftState> current) implements Scripted {}

    /** The test itself writes the records whose keys contain {@code keyPart}, or whose keyspace has this name. */
    record Records(String keyPart) implements Scripted {}

    /** The state of a Raft that the test plays. The log begins with index 1; {@code snapshotIndex} is that of the last installed snapshot. */
    record RaftState(
            boolean isLeader, long term, long commitIndex, long lastApplied, long snapshotIndex, List<Entry> log) {}

    /** An entry of such a log, with its command in words and as bytes. */
    record Entry(long term, Text command, ByteString bytes) {}
}
