// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab2.harness.ClientNode;
import io.multiraft.grader.lab2.spec.ScriptedCluster;
import io.multiraft.grader.lab2.spec.TestedClient;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.sim.ScriptedPeer.Incoming;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientFactory;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.KvServiceGrpc;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A client under test, {@code c1}, among scripted servers {@code n1}, {@code n2}, …: a server sends only the replies
 * that the test tells it to send. Messages arrive in order, after half a millisecond.
 */
public final class ClientUnderTest extends SystemUnderTest {
    /** The longest time that a client may wait after an attempt has failed. */
    public static final Duration MAX_PAUSE = TestedClient.MAX_PAUSE.duration();

    private final KvClientOptions options;
    private final Supplier<KvClient> newClient;
    private final ClientNode<KvCommand, KvResult> client;
    private final List<ScriptedPeer> scriptedServers = new ArrayList<>();
    private long requestCount;
    private PendingResult<KvResult> lastResult = new PendingResult<>();

    /** Boots the client in {@code simulation}, whose network must deliver messages in order. */
    ClientUnderTest(Simulation simulation, KvClientFactory factory, int servers, KvClientOptions options) {
        super(simulation);
        this.options = options;
        List<Address> addresses = ScriptedCluster.addresses(servers);
        this.newClient = () -> factory.create(addresses, options);
        addresses.forEach(server -> scriptedServers.add(simulation.addScriptedPeer(server)));
        this.client = ClientNode.ofStore(simulation, new Address("c1"), newClient);
    }

    /** Starts another client of the same servers, {@code c<number>}, and submits a command to it. */
    public PendingResult<KvResult> submitFromNewClient(int number, KvCommand command) {
        return submit(ClientNode.ofStore(simulation, new Address("c" + number), newClient), command);
    }

    /** Crashes the client and starts it again at the same address. */
    public void restart() {
        client.restart();
    }

    /** Submits a command to the client, without waiting for the result. */
    public PendingResult<KvResult> submit(KvCommand command) {
        return submit(client, command);
    }

    private PendingResult<KvResult> submit(ClientNode<KvCommand, KvResult> receiver, KvCommand command) {
        lastResult = new PendingResult<>();
        receiver.execute(command, lastResult::complete);
        return lastResult;
    }

    /** A request that has arrived at {@code n<server>}. */
    public record ReceivedRequest(int server, Incoming<KvRequest> incoming) {
        /** The request message. */
        public KvRequest request() {
            return incoming.request();
        }
    }

    /** Removes and returns a request that has already arrived at one of the servers; empty if there is none. */
    public Optional<ReceivedRequest> pollRequest() {
        for (int server = 1; server <= scriptedServers.size(); server++) {
            Optional<Incoming<KvRequest>> incoming =
                    scriptedServers.get(server - 1).take(KvServiceGrpc.getDoCommandMethod(), any -> true);
            if (incoming.isPresent()) {
                requestCount++;
                return Optional.of(new ReceivedRequest(server, incoming.get()));
            }
        }
        return Optional.empty();
    }

    /** Waits until a request arrives at one of the servers. */
    public ReceivedRequest awaitRequest(Duration timeout) {
        List<ReceivedRequest> received = new ArrayList<>();
        await(timeout, () -> {
            pollRequest().ifPresent(received::add);
            return !received.isEmpty();
        });
        if (received.isEmpty()) {
            Text facts = lastResult.isDone()
                    ? Text.of("kv.client-ends-command", lastResult.text())
                    : Text.of("kv.client-sends-nothing", timeout.toMillis());
            throw new Violation(Property.LIVENESS, facts);
        }
        return received.get(0);
    }

    /** Waits for the next request, at most for two attempt timeouts and the longest pause. */
    public ReceivedRequest awaitRequest() {
        return awaitRequest(options.attemptTimeout().multipliedBy(2).plus(MAX_PAUSE));
    }

    /** The client receives {@code reply} from the server to which it sent {@code request}. */
    public void receiveReply(ReceivedRequest request, KvReply reply) {
        scriptedServers.get(request.server() - 1).reply(request.incoming(), reply);
    }

    /** The client receives the reply that its command was executed, with {@code value}. */
    public void receiveOk(ReceivedRequest request, String value) {
        receiveReply(
                request,
                KvReply.newBuilder().setValue(ByteString.copyFromUtf8(value)).build());
    }

    /** The client receives the reply that the server is not the leader. */
    public void receiveNotLeader(ReceivedRequest request, String leaderHint) {
        receiveReply(
                request,
                KvReply.newBuilder()
                        .setError(ErrorCode.NOT_LEADER)
                        .setLeaderHint(leaderHint)
                        .build());
    }

    /** Number of requests that {@link #pollRequest} and {@link #awaitRequest} have returned so far. */
    public long requestCount() {
        return requestCount;
    }
}
