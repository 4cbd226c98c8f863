// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.Address;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.LogEntry;
import java.util.List;

/** An effect that the engine asks for. The runtime executes commands in order. */
sealed interface Command {
    record SaveVote(Vote vote) implements Command {}

    record ReportRole(long term, Role role) implements Command {}

    record SendVote(Vote vote, LogId lastLogId) implements Command {}

    record AppendLog(long firstIndex, List<LogEntry> entries) implements Command {}

    record TruncateLog(long since) implements Command {}

    record PurgeLog(LogId upTo) implements Command {}

    record Apply(long upTo) implements Command {}

    record InstallFullSnapshot(LogId last) implements Command {}

    record RebuildStreams(long term) implements Command {}

    record CloseStreams() implements Command {}

    record Heartbeat(Address target, LogId matching, long committed) implements Command {}

    record Replicate(Address target, Inflight data, long committed) implements Command {}

    record EndSnapshot(Address target) implements Command {}
}
