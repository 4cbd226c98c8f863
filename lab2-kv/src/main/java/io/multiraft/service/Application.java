// SPDX-License-Identifier: Apache-2.0
package io.multiraft.service;

import com.google.protobuf.ByteString;

/**
 * The application that a {@link ReplicatedService} replicates. All members of the group execute the same commands in
 * the same order, so the application must be deterministic: its changes and replies depend only on the command and the
 * state. It is called on the node's event loop.
 *
 * @param <C> a decoded command
 */
public interface Application<C> {

    /** Decodes a command. Called once for each command, before it is passed to another method. */
    C decode(ByteString command);

    /**
     * Executes a committed command. An invalid command must get an error reply, because an exception stops the node.
     *
     * @param state the state after all previous commands. Changes are visible immediately. After a crash, either all
     *     changes of this command are there, or none of them are there and the command is executed again.
     */
    ExecutionResult execute(C command, State state);

    /**
     * Executes a read-only command that is not in the log, and returns the reply.
     *
     * @param state the state after all commands that this member has executed
     */
    ByteString read(C command, StateReader state);

    /**
     * Returns the session scope of a command. A client has a separate session in each scope, and the sessions of one
     * scope can be transferred to another group. Only the sharded service uses more than one scope: one per bucket.
     */
    default long sessionScope(C command) {
        return 0;
    }

    /**
     * Called after the state was loaded at startup or replaced by a snapshot. The application must refresh everything
     * that it has cached in memory. In lab 4, the key-value store gets this call before each command, with the bucket
     * of that command.
     */
    default void stateReplaced(StateReader state) {}
}
