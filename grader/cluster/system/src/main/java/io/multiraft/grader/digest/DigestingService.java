// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.digest;

import com.google.protobuf.ByteString;
import io.multiraft.grader.load.ForwardingService;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.raft.RaftFactory;
import io.multiraft.service.Application;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.ServiceFactory;
import io.multiraft.service.ServiceOptions;
import java.util.List;
import java.util.Optional;

/**
 * A replicated service of lab 2 that also answers requests for a digest of its application's records. What else the
 * service stores may differ between correct servers.
 */
public final class DigestingService implements ForwardingService {
    private final ReplicatedService service;
    private Optional<DigestingStateMachine> stateMachine = Optional.empty();

    private DigestingService(
            ServiceFactory factory,
            RaftFactory raft,
            List<Address> members,
            Application<?> application,
            ServiceOptions options) {
        RaftFactory observed = (config, machine, roleListener) -> {
            stateMachine = Optional.of(
                    new DigestingStateMachine(machine, () -> state().scan(ByteString.EMPTY, ByteString.EMPTY)));
            return raft.create(config, stateMachine.get(), roleListener);
        };
        service = factory.create(observed, members, application, options);
    }

    /** Creates the services of {@code factory}, with digests. */
    public static ServiceFactory around(ServiceFactory factory) {
        return (raft, members, application, options) ->
                new DigestingService(factory, raft, members, application, options);
    }

    @Override
    public void start(NodeContext context, Services services) {
        service.start(context, services);
        stateMachine.ifPresent(machine -> machine.serve(context, services));
    }

    @Override
    public ReplicatedService service() {
        return service;
    }
}
