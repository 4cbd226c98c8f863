// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import com.google.protobuf.ByteString;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;

/** Passes all calls on to an application. A subclass overrides the methods that it wants to observe or change. */
public abstract class ForwardingApplication<C> implements Application<C> {
    private final Application<C> application;

    protected ForwardingApplication(Application<C> application) {
        this.application = application;
    }

    @Override
    public C decode(ByteString command) {
        return application.decode(command);
    }

    @Override
    public ExecutionResult execute(C command, State state) {
        return application.execute(command, state);
    }

    @Override
    public ByteString read(C command, StateReader state) {
        return application.read(command, state);
    }

    @Override
    public long sessionScope(C command) {
        return application.sessionScope(command);
    }

    @Override
    public void stateReplaced(StateReader state) {
        application.stateReplaced(state);
    }
}
