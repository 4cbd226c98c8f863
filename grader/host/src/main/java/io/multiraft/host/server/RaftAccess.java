// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RoleListener;
import io.multiraft.raft.StateMachine;
import java.util.Optional;

/**
 * Lets the host reach the Raft of a server, which the server's replicated service creates and keeps to itself. The
 * service is given this factory instead of the real one, and needs no code for transfers and membership changes.
 */
public final class RaftAccess implements RaftFactory {
    private final RaftFactory factory;
    private final GroupPosition position;
    private Optional<Raft> created = Optional.empty();

    /** Wraps {@code factory} for the one server at {@code position}. */
    public RaftAccess(RaftFactory factory, GroupPosition position) {
        this.factory = factory;
        this.position = position;
    }

    @Override
    public Raft create(RaftConfig config, StateMachine stateMachine, RoleListener roleListener) {
        RaftConfig actual = position.joins() ? new RaftConfig(position.members(), config.options()) : config;
        created = Optional.of(factory.create(actual, stateMachine, roleListener));
        return created.get();
    }

    GroupPosition position() {
        return position;
    }

    /** The server's Raft; present once the service has started. */
    Optional<Raft> raft() {
        return created;
    }
}
