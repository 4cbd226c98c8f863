// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import com.google.common.primitives.Ints;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.harness.RaftStatusTask;
import io.multiraft.grader.lab2.campaign.GraderClient;
import io.multiraft.grader.lab2.harness.MeteredStorage;
import io.multiraft.grader.lab2.harness.NodeActions;
import io.multiraft.grader.lab2.spec.GroupMember;
import io.multiraft.grader.lab2.spec.ScriptedCluster;
import io.multiraft.grader.lab2.spec.ServiceLimits;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.kv.KvServer;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.node.Address;
import io.multiraft.node.ForwardingNodeContext;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.service.Application;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.ServiceOptions;
import io.multiraft.storage.Storage;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A server under test, {@code n1}, on top of a scripted Raft. That Raft is always the leader and accepts every command;
 * it applies entries and confirms its leadership only when the test tells it to.
 */
public final class ServerUnderTest extends SystemUnderTest {
    private static final Address SERVER = RaftHarness.address(1);
    private static final int ALL_ENTRIES = Integer.MAX_VALUE;

    private final GroupMember raft = GroupMember.withoutModel(SERVER);
    private final NodeActions actions = new NodeActions();
    private final GraderClient<KvRequest> client;
    private long lastSequenceNumber;
    private ReplicatedService service;
    private MeteredStorage storage;

    /**
     * Boots the server in {@code simulation}, whose network must deliver messages in order.
     *
     * @param application creates the application that the server replicates
     */
    ServerUnderTest(
            Simulation simulation, Implementations implementations, Supplier<? extends Application<?>> application) {
        super(simulation);
        List<Address> members = ScriptedCluster.addresses(3);
        client = new GraderClient<>(
                simulation, new Address("c1"), new GraderClient.SingleGroup(members, Optional::empty), 1, false, 0);
        simulation.addNode(SERVER, report -> {
            service = implementations
                    .service()
                    .create(raft.factory(), members, application.get(), ServiceOptions.DEFAULT);
            return this::start;
        });
        letRaft(() -> {
            raft.becomeLeader();
            raft.commit(ALL_ENTRIES, ALL_ENTRIES); // a no-op, without which it could confirm no read
        });
    }

    private void start(NodeContext context, Services services) {
        storage = new MeteredStorage(context.storage());
        NodeContext metered = new ForwardingNodeContext(context) {
            @Override
            public Storage storage() {
                return storage;
            }
        };
        new KvServer(service).start(metered, services);
        RaftStatusTask.register(services, raft::status);
        actions.register(services);
    }

    private void letRaft(Runnable action) {
        actions.submit(simulation, SERVER, action, () -> {});
        awaitReaction();
    }

    /** Lets as much time pass as a service may take to propose or reply, and the network's delay. */
    public void awaitReaction() {
        runMillis(ServiceLimits.REPLY_DELAY.value() / 1_000 + 1);
    }

    /** Client 1 sends its next command. */
    public PendingResult<KvReply> doCommand(KvCommand command) {
        return doCommand(++lastSequenceNumber, command);
    }

    /** Client 1 sends a command with the given sequence number. */
    public PendingResult<KvReply> doCommand(long sequenceNumber, KvCommand command) {
        PendingResult<KvReply> pending = new PendingResult<>();
        client.send(SERVER, client.request(sequenceNumber, command), pending::complete);
        return pending;
    }

    /** Another client sends its first command, or a copy of it. */
    public PendingResult<KvReply> doFirstCommandOf(long clientId, KvCommand command) {
        PendingResult<KvReply> pending = new PendingResult<>();
        client.send(
                SERVER,
                client.request(1, command).toBuilder().setClientId(clientId).build(),
                pending::complete);
        return pending;
    }

    /** How many bytes the service and its application have read from the storage and written to it. */
    public long bytesAccessed() {
        return storage.bytesRead() + storage.bytesWritten();
    }

    /** The server proposes a command of its own, without a client. */
    public PendingResult<KvReply> propose(KvCommand command) {
        PendingResult<KvReply> pending = new PendingResult<>();
        Consumer<Outcome> onOutcome = outcome -> pending.complete(KvServer.toReply(outcome));
        actions.submit(simulation, SERVER, () -> service.proposeInternal(command.toByteString(), onOutcome), () -> {});
        return pending;
    }

    /** Raft appends a no-op, as a new leader does. */
    public void appendNoOp() {
        letRaft(() -> raft.appendNoOps(1));
    }

    /** Raft appends {@code count} no-ops, and applies its whole log. */
    public void applyNoOps(int count) {
        letRaft(() -> raft.appendNoOps(count));
        applyNext(Long.MAX_VALUE);
    }

    /** Raft applies the next {@code count} entries. */
    public void applyNext(long count) {
        letRaft(() -> raft.commit(ALL_ENTRIES, Ints.saturatedCast(count)));
    }

    /** Raft confirms its leadership for all pending reads. The last index of the log becomes their read index. */
    public void confirmLeadership() {
        letRaft(() -> {
            raft.commit(ALL_ENTRIES, /* applyCount= */ 0);
            raft.confirmReads();
        });
    }
}
