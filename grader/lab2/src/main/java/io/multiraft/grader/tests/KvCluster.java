// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.KvHistoryChecker;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.kv.ChangeOracle;
import io.multiraft.grader.check.kv.ReadChecker;
import io.multiraft.grader.check.kv.StateOracle;
import io.multiraft.grader.lab2.campaign.GraderClient;
import io.multiraft.grader.lab2.campaign.KvCaller;
import io.multiraft.grader.lab2.harness.ClientNode;
import io.multiraft.grader.lab2.harness.KvHarness;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.service.ServiceOptions;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A replicated key-value store under the control of a scenario. It has two kinds of clients: the client under test, and
 * the grader's own client, which sends requests directly. The commands of all {@link StoreClient}s and their results
 * form one history, which must be linearizable.
 */
public final class KvCluster extends ServerGroup {

    private final Implementations implementations;
    private final KvHistoryChecker historyChecker = new KvHistoryChecker();
    private final ReadChecker readChecker;
    private int clientCount;
    private int compactions;
    private final Map<Address, Long> appliedIndexAtBoot = new HashMap<>();

    /** Boots {@code size} servers. */
    KvCluster(
            Simulation simulation,
            Implementations implementations,
            int size,
            ServiceOptions options,
            boolean persistenceRequired) {
        super(simulation, size, persistenceRequired);
        this.implementations = implementations;
        this.readChecker = new ReadChecker(simulation, members);
        simulation.addObserver(readChecker);
        simulation.addObserver(new StateOracle());
        simulation.addObserver(new ChangeOracle(simulation));
        simulation.addObserver(new Observer() {
            @Override
            public void onEffect(SimNode node, NodeEffect effect) {
                if (effect instanceof NodeEffect.Report report) {
                    if (report.kind().equals("compacted")) {
                        compactions++;
                    } else if (report.kind().equals("booted")) {
                        appliedIndexAtBoot.put(node.address(), report.number());
                    }
                }
            }
        });
        members.forEach(member -> simulation.addNode(
                member, KvHarness.serverFactory(implementations, members, options, KvLimits.DEFAULT)));
    }

    // ---- clients --------------------------------------------------------------------------------------------------

    /** Starts a new client under test, {@code c1}, {@code c2}, … */
    public StoreClient client() {
        return client(KvClientOptions.DEFAULT);
    }

    /** Starts a new client under test with the given options. */
    public StoreClient client(KvClientOptions clientOptions) {
        Address address = new Address("c" + ++clientCount);
        var node = ClientNode.ofStore(
                simulation, address, () -> implementations.kvClient().create(members, clientOptions));
        return newClient(node::execute);
    }

    /** A new client of the grader that sends each command once, to the leader if one is known. */
    public StoreClient nonRetryingClient() {
        return newClient(graderClient(random().nextLong()));
    }

    /**
     * A new client of the grader that retries each command until it receives a result. Unlike a client under test, it
     * cannot remember values that the servers have lost.
     */
    public StoreClient retryingClient() {
        return newClient(graderClient(random().nextLong(), /* retries= */ true));
    }

    /**
     * A new client of the grader for single requests: the test chooses each request and its receiver. These requests
     * are not part of the history. No other client may have the same {@code clientId}.
     */
    public GraderClient<KvRequest> graderClient(long clientId) {
        return graderClient(clientId, /* retries= */ false);
    }

    private GraderClient<KvRequest> graderClient(long clientId, boolean retries) {
        return new GraderClient<>(
                simulation,
                new Address("c" + ++clientCount),
                new GraderClient.SingleGroup(group.servers(), group::leader),
                clientId,
                retries,
                0);
    }

    /** The current leader; {@code fallback} if there is none. */
    public int leaderOrElse(int fallback) {
        return leader().orElse(fallback);
    }

    /** Sends a request to {@code n<node>} and waits for the reply; empty if none arrives within {@code timeout}. */
    public Optional<KvReply> call(GraderClient<KvRequest> client, int node, KvRequest request, Duration timeout) {
        List<KvReply> replies = new ArrayList<>();
        client.send(address(node), request, replies::add);
        await(timeout, () -> !replies.isEmpty());
        return replies.stream().findFirst();
    }

    /** Wraps the client that was added last. */
    private StoreClient newClient(KvCaller caller) {
        Address address = new Address("c" + clientCount);
        return new StoreClient(
                this, historyChecker, clientCount, address, caller, key -> Text.of("kv.key", key.toStringUtf8()));
    }

    @Override
    void requestNewEntry() {
        int leader = awaitLeader();
        GraderClient<KvRequest> graderClient = graderClient(random().nextLong());
        graderClient.send(
                address(leader), graderClient.request(1, KvCommands.command(Operation.PUT, "nudge", "")), reply -> {});
    }

    // ---- expectations ---------------------------------------------------------------------------------------------

    /** Fails the run unless the history so far is linearizable. */
    public void expectLinearizable() {
        historyChecker.checkLinearizable();
    }

    /** Fails the run unless a majority has confirmed each read so far. */
    public void expectReadsConfirmed() {
        readChecker.checkReadsAreConfirmed();
    }

    /**
     * Fails the run unless the server's applied index was at least {@code index} directly after its latest boot. Before
     * its crash, the server must have applied this index, and then have saved another entry.
     */
    public void expectStateRecovered(int node, long index) {
        long recovered = appliedIndexAtBoot.getOrDefault(address(node), 0L);
        require(
                recovered >= index,
                Property.EXACTLY_ONCE,
                Text.of("kv.applied-index-not-recovered", address(node), index, recovered));
    }

    /**
     * Like {@link #expectStateRecovered}, but only if the server's stored state contains {@code value}, which was
     * written after {@code index}. A server may also store its state rarely, and apply the log again after a restart.
     */
    public void expectIndexRecoveredWith(ByteString value, int node, long index) {
        String written = value.toString(StandardCharsets.ISO_8859_1);
        if (data(node).values().stream()
                .anyMatch(stored -> stored.toString(StandardCharsets.ISO_8859_1).contains(written))) {
            expectStateRecovered(node, index);
        }
    }

    private Map<ByteString, ByteString> data(int node) {
        return simulation.node(address(node)).currentImage().toMap().getOrDefault("data", Map.of());
    }

    /** Number of log compactions so far on all servers together. */
    public int compactions() {
        return compactions;
    }

    /** All keys that a server's storage holds in the {@code data} keyspace. */
    public List<ByteString> dataKeys(int node) {
        return List.copyOf(data(node).keySet());
    }

    /** Bytes that a server's storage holds in the {@code data} keyspace. */
    public long dataBytes(int node) {
        return simulation.node(address(node)).currentImage().sizeBytes("data");
    }
}
