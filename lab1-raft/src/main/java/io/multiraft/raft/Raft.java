// SPDX-License-Identifier: Apache-2.0
package io.multiraft.raft;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.node.TodoException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One server of a Raft group, as the service on the same node uses it. All methods are called on the node's event loop.
 */
public interface Raft extends Node {

    /**
     * Appends {@code command} to the replicated log if this server is the leader. An accepted command can still be lost
     * if the leader crashes or is deposed before the command is committed. In a group of one server, the command is
     * committed immediately: {@link StateMachine#apply} may be called before this method returns.
     *
     * @param command not empty; empty commands are reserved for the no-op entries of a leader
     * @throws IllegalArgumentException if {@code command} is empty
     */
    Proposal propose(ByteString command);

    /** The current state of this server. */
    RaftStatus status();

    /**
     * Allows Raft to remove the log entries up to and including {@code index}, because the state machine has applied
     * them. May be called during {@link StateMachine#apply}. Has no effect if the log is compacted up to {@code index}
     * already.
     *
     * @throws IllegalArgumentException if {@code index > lastApplied}
     */
    void compact(long index);

    /**
     * Requests a read index for a linearizable read (Raft dissertation, section 6.4). Once the log is applied up to
     * this index, the state machine contains every write that was acknowledged before the call. Implemented in step 2D.
     *
     * @param onResult called at most once, during this call or in a later event
     */
    void readIndex(Consumer<ReadIndex> onResult);

    /** Begins to make {@code target} the leader (Raft dissertation, section 3.10). Implemented in optional step 1F. */
    default ChangeResult transferLeadership(Address target) {
        throw new TodoException("1F", "begin to hand the leadership over to the target");
    }

    /** Appends an entry that changes the members (Raft dissertation, chapter 4). Implemented in optional step 1G. */
    default ChangeResult changeMembers(MemberChange change) {
        throw new TodoException("1G", "append an entry with the new members, if the change is safe now");
    }

    /**
     * The latest members in this server's log, committed or not; those of {@link RaftConfig} if they have never
     * changed. Empty unless optional step 1G is implemented.
     */
    default Optional<Members> members() {
        return Optional.empty();
    }
}
