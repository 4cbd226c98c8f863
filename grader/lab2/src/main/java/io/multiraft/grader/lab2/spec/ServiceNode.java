// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import io.multiraft.grader.lab2.harness.NodeActions;
import io.multiraft.grader.lab2.harness.ReadOnlyState;
import io.multiraft.grader.lab2.spec.ServiceSpecification.LoggedCommand;
import io.multiraft.grader.sim.RunningCommand;
import io.multiraft.grader.sim.Scripted;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.service.Application;
import io.multiraft.service.ClientRequest;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import io.multiraft.storage.Cursor;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** A node with the replicated service under test on top of a {@link GroupMember}. */
final class ServiceNode implements Node {

    private final GroupMember member;
    private final ReplicatedService service;
    private final Application<KvCommand> application;

    /** The mistakes that the service has made in its use of the application. */
    private final List<Text> mistakes;

    /** Given a completed request, returns the next request, which the caller sends from within the callback. */
    private final Function<ServiceRequest, ServiceRequest> followUp;

    private final Simulation simulation;

    private final NodeActions actions = new NodeActions();
    private long requestCount;

    ServiceNode(
            GroupMember member,
            ReplicatedService service,
            Application<KvCommand> application,
            List<Text> mistakes,
            Function<ServiceRequest, ServiceRequest> followUp,
            Simulation simulation) {
        this.member = member;
        this.service = service;
        this.application = application;
        this.mistakes = mistakes;
        this.followUp = followUp;
        this.simulation = simulation;
    }

    @Override
    public void start(NodeContext context, Services services) {
        actions.register(services);
        simulation.recordScripted(() -> new Scripted.RaftLayer(member::shownState));
        for (String keyPart : List.of(CachingStore.WRITES, ScopedStore.CLOSED, GroupMember.SNAPSHOT_KEYSPACE)) {
            simulation.recordScripted(() -> new Scripted.Records(keyPart));
        }
        service.start(context, services);
    }

    /** Schedules {@code action} on the node's event loop; {@code onDone} runs after its event. */
    void submit(Runnable action, Runnable onDone) {
        actions.submit(simulation, member.address(), action, onDone);
    }

    /** Passes a request to the service. If the request has follow-ups, its callback sends the next one. */
    void send(ServiceRequest request) {
        request.recordSent(member, simulation.nowMicros());
        long number = ++requestCount;
        LoggedCommand command = request.command();
        simulation.recordScripted(() -> new Scripted.Request(
                request,
                clientOf(request),
                request.text(),
                KvRequest.newBuilder()
                        .setClientId(command.clientId())
                        .setSequence(command.sequence())
                        .setCommand(command.command())
                        .build()));
        ByteString encoded = command.command().toByteString();
        Consumer<Outcome> onOutcome = outcome -> {
            simulation.addToHash(number);
            simulation.recordScripted(() -> new Scripted.Result(request, request.text(), request.describe(outcome)));
            request.complete(outcome, simulation.nowMicros());
            if (request.followUps() > 0) {
                send(followUp.apply(request));
            }
        };
        ClientRequest clientRequest = new ClientRequest(command.clientId(), command.sequence(), encoded);
        Runnable call = () -> {
            switch (request.method()) {
                case SUBMIT -> service.submit(clientRequest, onOutcome);
                case PROPOSE -> service.proposeInternal(encoded, onOutcome);
                case READ -> service.read(clientRequest, onOutcome);
            }
        };
        RunningCommand.receive(request.text(), () -> member.proposals().receive(request, call));
    }

    private static String clientOf(ServiceRequest request) {
        return request.method() == ServiceRequest.Method.PROPOSE
                ? "app"
                : "c" + request.command().clientId();
    }

    /** The mistakes that the service has made in its use of the application; empty if there are none. */
    List<Text> mistakes() {
        return mistakes;
    }

    /** Number of stored client sessions in {@code scope}. */
    long countSessions(long scope) {
        try (Cursor sessions = service.state().sessions(scope, ByteString.EMPTY)) {
            return Iterators.size(sessions);
        }
    }

    /** The reply of the application to a Get, without a request. */
    ByteString inspect(KvCommand get) {
        return application.execute(get, new ReadOnlyState(service.state())).reply();
    }
}
