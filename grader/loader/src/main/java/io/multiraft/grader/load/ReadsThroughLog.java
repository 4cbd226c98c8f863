// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import com.google.protobuf.ByteString;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.raft.RaftStatus;
import io.multiraft.service.ClientRequest;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.ServiceFactory;
import io.multiraft.service.StateReader;
import java.util.function.Consumer;

/**
 * A service on a published Raft that has no read index yet, because step 2D is still to be handed in. Its reads go through
 * the log, as in the skeleton. Otherwise, a student who begins step 2D would lose the points of the other steps.
 */
record ReadsThroughLog(ReplicatedService service) implements ReplicatedService {
    /** The factory for services that run on {@code raft}, which is null in a process without this layer. */
    static ServiceFactory ifNeeded(ServiceFactory services, CompiledPackage raft) {
        return raft == null || !raft.lacks("2D")
                ? services
                : (rafts, members, application, options) ->
                        new ReadsThroughLog(services.create(rafts, members, application, options));
    }

    @Override
    public void read(ClientRequest request, Consumer<Outcome> onOutcome) {
        service.submit(request, onOutcome);
    }

    @Override
    public void start(NodeContext context, Services services) {
        service.start(context, services);
    }

    @Override
    public void submit(ClientRequest request, Consumer<Outcome> onOutcome) {
        service.submit(request, onOutcome);
    }

    @Override
    public void proposeInternal(ByteString command, Consumer<Outcome> onOutcome) {
        service.proposeInternal(command, onOutcome);
    }

    @Override
    public StateReader state() {
        return service.state();
    }

    @Override
    public RaftStatus status() {
        return service.status();
    }
}
