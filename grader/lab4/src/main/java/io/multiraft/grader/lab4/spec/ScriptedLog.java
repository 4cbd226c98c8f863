// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.CommandText;
import io.multiraft.grader.sim.Scripted;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.service.ClientRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The log of the group under test. All its servers share this object, so there is no Raft: the test decides which
 * server is the leader, and when entries are committed.
 */
final class ScriptedLog {

    /**
     * An entry.
     *
     * @param command the command for the application; empty if the entry is a no-op of the replicated service
     * @param client the request of a client that the command belongs to
     */
    record Entry(long term, ByteString command, Optional<ClientRequest> client) {
        Text text() {
            return CommandText.ofApplication(command, ShardKvServiceGrpc.SERVICE_NAME);
        }
    }

    private final List<Entry> entries = new ArrayList<>();
    private final Runnable onAppend;
    private long term;
    private Optional<Address> leader = Optional.empty();
    private long commitIndex;

    /** Creates an empty log in {@code term}; {@code onAppend} is called after each new entry. */
    ScriptedLog(long term, Runnable onAppend) {
        this.term = term;
        this.onAppend = onAppend;
    }

    long term() {
        return term;
    }

    /** The leader of the current term. */
    Optional<Address> leader() {
        return leader;
    }

    long commitIndex() {
        return commitIndex;
    }

    List<Scripted.Entry> shownEntries() {
        return Lists.transform(entries, entry -> new Scripted.Entry(entry.term(), entry.text(), entry.command()));
    }

    long lastIndex() {
        return entries.size();
    }

    Entry entry(long index) {
        return entries.get((int) index - 1);
    }

    /** Appends an entry of the current term, and returns its index. */
    long append(ByteString command, Optional<ClientRequest> client) {
        entries.add(new Entry(term, command, client));
        onAppend.run();
        return lastIndex();
    }

    /** Whether all entries are committed. */
    boolean isCommitted() {
        return commitIndex == lastIndex();
    }

    /** Whether the leader has committed an entry of its term. Only then does it know what is committed. */
    boolean isCommitIndexKnown() {
        return commitIndex > 0 && entry(commitIndex).term() == term;
    }

    /** Commits all entries, if the last one belongs to the current term (Raft §5.4.2). */
    void commit() {
        if (!entries.isEmpty() && entry(lastIndex()).term() == term) {
            commitIndex = lastIndex();
        }
    }

    /** Starts a new term. The new leader has all committed entries, and the first {@code kept} uncommitted ones. */
    void changeLeader(Address newLeader, long kept) {
        term++;
        leader = Optional.of(newLeader);
        while (lastIndex() > commitIndex + kept) {
            entries.removeLast();
        }
    }
}
