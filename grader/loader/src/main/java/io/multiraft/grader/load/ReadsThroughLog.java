// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import io.multiraft.service.ClientRequest;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.ServiceFactory;
import java.util.function.Consumer;

/**
 * A service on a published Raft that has no read index yet, because step 2D is still to be handed in. Its reads go through
 * the log, as in the skeleton. Otherwise, a student who begins step 2D would lose the points of the other steps.
 */
record ReadsThroughLog(ReplicatedService service) implements ForwardingService {
    /** The factory for services that run on {@code raft}, which is null in a process without this layer. */
    static ServiceFactory ifNeeded(ServiceFactory services, CompiledPackage raft) {
        return raft == null || !raft.lacks("2D")
                ? services
                : (rafts, members, application, options) ->
                        new ReadsThroughLog(services.create(rafts, members, application, options));
    }

    @Override
    public void read(ClientRequest request, Consumer<Outcome> onOutcome) {
        submit(request, onOutcome);
    }
}
