// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.campaign;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.multiraft.grader.lab2.spec.ClientSpecification;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.KvServiceGrpc;
import io.multiraft.node.Address;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A key-value client that belongs to the grader. It sends requests directly to the servers, so that the servers can be
 * tested without the client under test. It either sends each command only once, as in step 2A, or retries it with the
 * same sequence number. Some requests go to a random server, which may be the wrong one. A client that retries also
 * sends late copies of some commands. When a copy arrives, the leader or the owner of the bucket may have changed.
 *
 * @param <R> type of the requests
 */
public final class GraderClient<R extends MessageLite> implements KvCaller {
    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x53574952;

    /** In a random run, how many of 1,000 requests are sent to a random server although the leader is known. */
    public static final int MISROUTED_PERMILLE = 200;

    /** A client that does not retry gives up after this time. */
    private static final long TIMEOUT_MICROS = 3_000_000;

    /** A command is retried after a random time between a third and three times this interval. */
    private static final long RETRY_INTERVAL_MICROS = 150_000;

    /** A late copy of a command is sent at most this long after the request that it repeats. */
    private static final long LATE_COPY_MAX_MICROS = 6_000_000;

    private final Simulation simulation;
    private final ScriptedPeer peer;
    private final StoreServers<R> store;
    private final long clientId;
    private final boolean retries;
    private final int misroutedPermille;
    private final SimRandom random;
    private final Map<Message, Consumer<KvReply>> pendingRequests = new HashMap<>();
    private long sequence;

    /**
     * The servers of a key-value store, and how to call them.
     *
     * @param <R> type of the requests
     */
    public interface StoreServers<R extends MessageLite> {

        /** All servers that accept commands. */
        List<Address> servers();

        /** The leader of the group that stores the key of {@code command}, if it is known. */
        Optional<Address> leaderFor(KvCommand command);

        /** The RPC that executes a command. */
        MethodDescriptor<R, KvReply> method();

        /** Creates a request. */
        R request(long clientId, long sequenceNumber, KvCommand command);
    }

    /**
     * The plain key-value store: one group stores all keys.
     *
     * @param leader returns the current leader, if it is known
     */
    public record SingleGroup(List<Address> servers, Supplier<Optional<Address>> leader)
            implements StoreServers<KvRequest> {
        @Override
        public Optional<Address> leaderFor(KvCommand command) {
            return leader.get();
        }

        @Override
        public MethodDescriptor<KvRequest, KvReply> method() {
            return KvServiceGrpc.getDoCommandMethod();
        }

        @Override
        public KvRequest request(long clientId, long sequenceNumber, KvCommand command) {
            return KvRequest.newBuilder()
                    .setClientId(clientId)
                    .setSequence(sequenceNumber)
                    .setCommand(command)
                    .build();
        }
    }

    /**
     * Creates a client.
     *
     * @param retries whether the client retries commands, with the same sequence number, until it receives a result
     * @param misroutedPermille how many of 1,000 requests are sent to a random server although the leader is known
     */
    public GraderClient(
            Simulation simulation,
            Address address,
            StoreServers<R> store,
            long clientId,
            boolean retries,
            int misroutedPermille) {
        this.simulation = simulation;
        this.peer = simulation.addScriptedPeer(address);
        this.store = store;
        this.clientId = clientId;
        this.retries = retries;
        this.misroutedPermille = misroutedPermille;
        this.random = SimRandom.of(clientId, RANDOM_STREAM);
        peer.onReply(reply -> Optional.ofNullable(pendingRequests.remove(reply.request()))
                .ifPresent(onReply -> onReply.accept(reply.parse(KvReply.parser()))));
    }

    /** Increases the sequence number of the next command by {@code count}. */
    public void skipSequenceNumbers(long count) {
        sequence += count;
    }

    /** Sends a request once. */
    public void send(Address server, R request, Consumer<KvReply> onReply) {
        pendingRequests.put(peer.send(server, store.method(), request).request(), onReply);
    }

    /** Creates a request of this client. */
    public R request(long sequenceNumber, KvCommand command) {
        return store.request(clientId, sequenceNumber, command);
    }

    @Override
    public void execute(KvCommand command, Consumer<KvResult> onResult) {
        new PendingCommand(command, request(++sequence, command), onResult).send();
    }

    private Address receiver(KvCommand command, int randomPermille) {
        return store.leaderFor(command)
                .filter(leader -> !random.chancePermille(randomPermille))
                .orElseGet(
                        () -> store.servers().get(random.nextInt(store.servers().size())));
    }

    /** A command of this client. Late copies of it may be sent even after its result has arrived. */
    private final class PendingCommand {
        private final KvCommand command;
        private final R request;
        private final Consumer<KvResult> onResult;
        private boolean done;

        PendingCommand(KvCommand command, R request, Consumer<KvResult> onResult) {
            this.command = command;
            this.request = request;
            this.onResult = onResult;
        }

        void send() {
            if (done) {
                return;
            }
            Address server = receiver(command, misroutedPermille);
            GraderClient.this.send(server, request, this::onReply);
            if (retries) {
                simulation.after(random.nextLong(RETRY_INTERVAL_MICROS / 3, RETRY_INTERVAL_MICROS * 3), this::send);
                if (random.chancePermille(300)) {
                    simulation.after(random.nextLong(1_000, LATE_COPY_MAX_MICROS), this::sendLateCopy);
                }
            } else {
                simulation.after(
                        TIMEOUT_MICROS,
                        () -> finish(new KvResult.GaveUp(Text.english("kv.server-did-not-reply", server))));
            }
        }

        /** Sends a delayed duplicate of the request, and ignores the reply. */
        private void sendLateCopy() {
            GraderClient.this.send(receiver(command, /* randomPermille= */ 300), request, reply -> {});
        }

        private void onReply(KvReply reply) {
            KvResult result = ClientSpecification.result(command.getOperation(), reply)
                    .orElseGet(() -> new KvResult.GaveUp(Text.english("kv.server-replied", reply.getError())));
            if (!retries || !(result instanceof KvResult.GaveUp)) {
                finish(result);
            }
        }

        private void finish(KvResult result) {
            if (!done) {
                done = true;
                onResult.accept(result);
            }
        }
    }
}
