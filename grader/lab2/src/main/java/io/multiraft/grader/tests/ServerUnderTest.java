// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.lab2.campaign.GraderClient;
import io.multiraft.grader.lab2.harness.ClientNode;
import io.multiraft.grader.lab2.harness.MeteredStorage;
import io.multiraft.grader.lab2.harness.ScriptedRaft;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.node.Address;
import io.multiraft.service.Application;
import io.multiraft.service.ServiceOptions;
import io.multiraft.storage.Keys;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A server under test, {@code n1}, on top of a scripted Raft. That Raft is always the leader and accepts every command;
 * it applies entries and confirms its leadership only when the test tells it to.
 */
public final class ServerUnderTest extends SystemUnderTest {
    private static final Address SERVER = RaftHarness.address(1);

    private final GraderClient<KvRequest> client;
    private long lastSequenceNumber;
    private MeteredStorage storage;

    /**
     * Boots the server in {@code simulation}, whose network must deliver messages in order.
     *
     * @param application creates the application that the server replicates
     */
    ServerUnderTest(
            Simulation simulation, Implementations implementations, Supplier<? extends Application<?>> application) {
        super(simulation);
        List<Address> members = List.of(SERVER, RaftHarness.address(2), RaftHarness.address(3));
        client = new GraderClient<>(
                simulation, new Address("c1"), new GraderClient.SingleGroup(members, Optional::empty), 1, false, 0);
        simulation.addNode(
                SERVER,
                ScriptedRaft.serverFactory(
                        implementations.service(),
                        members,
                        application,
                        ServiceOptions.DEFAULT,
                        plain -> storage = new MeteredStorage(plain)));
        awaitReaction();
    }

    /** Lets as much time pass as a service may take to propose or reply: 20 ms (rule 2A.6), and the network's delay. */
    public void awaitReaction() {
        runMillis(21);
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
        simulation.submit(
                SERVER,
                ScriptedRaft.PROPOSE,
                command.toByteString(),
                reply -> pending.complete(ClientNode.decode(KvReply.parser(), reply)));
        return pending;
    }

    /** Raft appends a no-op, as a new leader does. */
    public void appendNoOp() {
        runTask(ScriptedRaft.NO_OP_ENTRY, 0);
    }

    /** Raft appends {@code count} no-ops, and applies its whole log. */
    public void applyNoOps(int count) {
        runTask(ScriptedRaft.NO_OP_ENTRY, count);
        applyNext(Long.MAX_VALUE);
    }

    /** Raft applies the next {@code count} entries. */
    public void applyNext(long count) {
        runTask(ScriptedRaft.APPLY, count);
    }

    /** Raft confirms its leadership for all pending reads. The last index of the log becomes their read index. */
    public void confirmLeadership() {
        runTask(ScriptedRaft.CONFIRM, 0);
    }

    private void runTask(String name, long argument) {
        simulation.submit(SERVER, name, Keys.ofLong(argument), (ByteString nothing) -> {});
        awaitReaction();
    }
}
