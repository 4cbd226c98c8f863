// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.node.Address;
import io.multiraft.raft.rpc.LogEntry;
import java.util.List;

/** What a server finds on its disk when it starts; {@code votedFor} is null if it has not voted. */
record RestoredRaftState(long term, Address votedFor, long snapshotIndex, long snapshotTerm, List<LogEntry> entries) {}
