// SPDX-License-Identifier: Apache-2.0
package io.multiraft.service;

import com.google.protobuf.ByteString;
import io.multiraft.node.Node;
import io.multiraft.raft.RaftStatus;
import java.util.function.Consumer;

/**
 * One member of the group that replicates an {@link Application}. The service creates its Raft node, starts that node
 * during {@code start}, and acts as Raft's state machine. The methods of the service are called on the node's event
 * loop, after {@code start}. Callbacks run on the event loop too, during the call or in a later event.
 */
public interface ReplicatedService extends Node {

    /**
     * Submits a client's command. The group executes it at most once, even if the client retries the request.
     *
     * @param onOutcome called exactly once, unless the node stops first
     */
    void submit(ClientRequest request, Consumer<Outcome> onOutcome);

    /**
     * Proposes an internal command, which belongs to no client session. It is executed each time it is committed.
     *
     * @param onOutcome called exactly once, unless the node stops first
     */
    void proposeInternal(ByteString command, Consumer<Outcome> onOutcome);

    /**
     * Executes a read-only command. The read is linearizable: it observes every write that was acknowledged before the
     * call. Up to step 2C it goes through the log like {@link #submit}; from step 2D on it does not.
     *
     * @param onOutcome called exactly once, unless the node stops first
     */
    void read(ClientRequest request, Consumer<Outcome> onOutcome);

    /** The state after all commands that this member has executed. It may be behind the other members. */
    StateReader state();

    /** The status of this member's Raft node. */
    RaftStatus status();
}
