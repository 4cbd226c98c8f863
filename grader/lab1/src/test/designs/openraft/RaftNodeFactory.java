// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RoleListener;
import io.multiraft.raft.StateMachine;

/** Creates the Raft servers of this package. The framework finds this class by its interface. */
public final class RaftNodeFactory implements RaftFactory {

    @Override
    public Raft create(RaftConfig config, StateMachine stateMachine, RoleListener roleListener) {
        return new RaftCore(config, stateMachine, roleListener);
    }
}
