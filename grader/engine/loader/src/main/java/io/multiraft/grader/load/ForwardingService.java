// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import com.google.protobuf.ByteString;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.raft.RaftStatus;
import io.multiraft.service.ClientRequest;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.StateReader;
import java.util.function.Consumer;

/** Passes all calls on to a service. An implementation overrides the methods that it wants to observe or change. */
public interface ForwardingService extends ReplicatedService {
    ReplicatedService service();

    @Override
    default void read(ClientRequest request, Consumer<Outcome> onOutcome) {
        service().read(request, onOutcome);
    }

    @Override
    default void start(NodeContext context, Services services) {
        service().start(context, services);
    }

    @Override
    default void submit(ClientRequest request, Consumer<Outcome> onOutcome) {
        service().submit(request, onOutcome);
    }

    @Override
    default void proposeInternal(ByteString command, Consumer<Outcome> onOutcome) {
        service().proposeInternal(command, onOutcome);
    }

    @Override
    default StateReader state() {
        return service().state();
    }

    @Override
    default RaftStatus status() {
        return service().status();
    }
}
