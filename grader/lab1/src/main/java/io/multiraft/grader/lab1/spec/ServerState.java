// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import com.google.protobuf.ByteString;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.LogEntry;
import java.util.Optional;

/**
 * What the specification knows about a server: the state in Figure 2.
 *
 * @param votedFor the candidate that received the server's vote in {@code term}
 * @param leader the leader of {@code term}, if the server has heard of it
 */
public record ServerState(
        Role role, long term, Optional<String> votedFor, Optional<String> leader, LogModel log, long commitIndex) {

    /** A server that has never received a message. */
    static final ServerState INITIAL =
            new ServerState(Role.FOLLOWER, 0, Optional.empty(), Optional.empty(), LogModel.EMPTY, 0);

    ServerState withVote(String candidate) {
        return new ServerState(role, term, Optional.of(candidate), leader, log, commitIndex);
    }

    ServerState withLog(LogModel newLog) {
        return new ServerState(role, term, votedFor, leader, newLog, commitIndex);
    }

    /** The same leader after it has appended {@code command} to its log. */
    ServerState withNewEntry(ByteString command) {
        return withLog(log.plus(LogEntry.newBuilder().setTerm(term).setCommand(command)));
    }

    ServerState withCommitIndex(long index) {
        return new ServerState(role, term, votedFor, leader, log, index);
    }

    /** The same server in another role of the same term. */
    ServerState as(Role newRole, Optional<String> newLeader) {
        return new ServerState(newRole, term, votedFor, newLeader, log, commitIndex);
    }
}
