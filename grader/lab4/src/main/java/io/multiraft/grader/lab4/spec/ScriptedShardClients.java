// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.shard.ShardLimits.TIME_PER_RECORD;
import static io.multiraft.grader.spec.SimulatedTest.MILLI;

import com.google.common.base.Strings;
import io.multiraft.config.Config;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.check.shard.GarbageChecker;
import io.multiraft.grader.lab4.campaign.ShardDimensions;
import io.multiraft.grader.lab4.spec.BucketData.BucketCommand;
import io.multiraft.grader.lab4.spec.GroupUnderTest.Server;
import io.multiraft.grader.lab4.spec.ShardStep.AdvanceNeighbour;
import io.multiraft.grader.lab4.spec.ShardStep.Command;
import io.multiraft.grader.lab4.spec.ShardStep.Retry;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.ShardRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Plays the clients of a {@link ShardModelTest}, which send commands to the group under test and to its neighbours. */
final class ScriptedShardClients {
    /** A client. It has at most one command in progress. */
    private static final class Client {
        private final long id;
        /** Null before the first command. */
        private BucketCommand last;

        Client(long id) {
            this.id = id;
        }
    }

    private final ShardModelTest test;
    private final GroupUnderTest group;
    private final ShardJudge judge;
    private final ShardKeys keys;
    private final List<Config> history;
    private final List<NeighbourGroup> neighbours;
    private final List<Client> clients;
    private final long numberBase;
    private final int valueBytes;

    /** The client that reads and writes in all buckets after the last step. The transcript omits its commands. */
    private final Client examiner = new Client(104);

    private final List<ErrorCode> replies = new ArrayList<>();
    private ScriptedPeer clientEndpoint;
    private int valueCount;
    private long highestKnownVersion = Long.MAX_VALUE;

    ScriptedShardClients(ShardModelTest test, Situation situation) {
        this.test = test;
        this.group = test.group;
        this.judge = test.judge;
        this.keys = test.keys;
        this.history = test.history;
        this.neighbours = test.neighbours.groups();
        this.numberBase = situation.get(ShardDimensions.NUMBER_BASE);
        this.valueBytes = situation.get(ShardDimensions.VALUE_BYTES);
        List<Long> ids = numberBase == 0 ? List.of(101L, 102L, 103L) : List.of(numberBase + 1, numberBase + 2, -1L);
        this.clients = ids.stream().map(Client::new).toList();
    }

    void addTo(Simulation simulation) {
        clientEndpoint = simulation.addScriptedPeer(new Address("client"));
        clientEndpoint.onReply(this::recordReply);
    }

    void keepConfig() {
        highestKnownVersion = history.size() - 1L;
        test.record(Text.of("shard-spec.clients-keep-config", highestKnownVersion));
    }

    /** Sends a new command, and returns it. */
    BucketCommand sendCommand(Command step) {
        String key = step.key().from(keys.inBucket(step.bucket().from(keys.usedBuckets())));
        String padding = step.operation() == Operation.PUT ? ".".repeat(valueBytes) : "";
        String value = step.hasValue() ? newValue() + padding : "";
        BucketCommand command = newCommand(step.client().from(clients), step.operation(), key, value);
        send(command, receiver(step.server()));
        test.run(step.pauseMillis() * MILLI);
        return command;
    }

    void sendEqualCommand() {
        BucketCommand model = clients.get(0).last;
        if (model != null) {
            send(newCommand(clients.get(1), model.operation(), model.key(), model.value()), group.leader());
            test.run(3 * MILLI);
        }
    }

    private Server receiver(Optional<Pick> server) {
        return server.map(pick -> pick.from(group.servers())).orElseGet(group::leader);
    }

    private String newValue() {
        return "v" + ++valueCount + ";";
    }

    /** A pick that varies between runs, for the checks after the last step. */
    Pick varyingPick() {
        return new Pick(valueCount);
    }

    private BucketCommand newCommand(Client client, Operation operation, String key, String value) {
        long sequence = client.last == null ? numberBase + 1 : client.last.sequence() + 1;
        client.last = new BucketCommand(client.id, sequence, operation, key, value);
        judge.commands().learn(client.last);
        return client.last;
    }

    private void send(BucketCommand command, Server server) {
        ShardRequest request = ShardRequest.newBuilder()
                .setClientId(command.clientId())
                .setSequence(command.sequence())
                .setCommand(KvCommand.newBuilder()
                        .setOperation(command.operation())
                        .setKey(BucketData.bytesOf(command.key()))
                        .setValue(BucketData.bytesOf(command.value())))
                .setConfigVersion(Math.min(history.size() - 1, highestKnownVersion))
                .build();
        if (command.clientId() != examiner.id) {
            test.record(
                    Text.of("shard-spec.client-sends", server.address(), command.text(), keys.bucketOf(command.key())));
        }
        clientEndpoint.send(server.address(), ShardKvServiceGrpc.getDoCommandMethod(), request);
    }

    /** The error codes of all replies so far. */
    List<ErrorCode> replies() {
        return replies;
    }

    private void recordReply(Message reply) {
        ErrorCode error = reply.parse(KvReply.parser()).getError();
        replies.add(error);
        ShardRequest request = reply.request().parse(ShardRequest.parser());
        if (request.getClientId() != examiner.id) {
            test.record(Text.of(
                    "shard-spec.replies-to-client", reply.from(), error, request.getSequence(), request.getClientId()));
        }
    }

    /**
     * A client repeats its last command, unless this was a Get. If a neighbour serves the bucket, the neighbour may
     * execute the command.
     */
    void retry(Retry step) {
        BucketCommand last = step.client().from(clients).last;
        if (last == null || last.operation() == Operation.GET) {
            return;
        }
        Optional<NeighbourGroup> owner = ownerOf(keys.bucketOf(last.key()));
        if (owner.isPresent() && step.prefersNeighbour()) {
            test.record(Text.of(
                    "shard-spec.client-repeats", last.text(), owner.get().gid()));
            execute(owner.get(), last);
        } else {
            send(last, receiver(step.server()));
            test.run(step.pauseMillis() * MILLI);
        }
    }

    // ==== Commands for the neighbours ================================================================================

    void append(AdvanceNeighbour step) {
        NeighbourGroup neighbour = step.neighbour().from(neighbours);
        List<Integer> served = List.copyOf(neighbour.state().servedBuckets().keySet());
        for (int i = step.appends(); i > 0 && !served.isEmpty(); i--) {
            String key = step.keys().plus(i).from(keys.inBucket(step.bucket().from(served)));
            executeNew(neighbour, newCommand(step.clients().plus(i).from(clients), Operation.APPEND, key, newValue()));
        }
    }

    /** Changes each bucket that a neighbour serves, and deletes all keys of one. */
    void changeBucketsOfNeighbours() {
        // group 1 may still have old records of this bucket
        int emptiedBucket = new Pick(history.size()).from(keys.usedBuckets());
        for (NeighbourGroup neighbour : neighbours) {
            for (int bucket : neighbour.state().servedBuckets().keySet()) {
                List<String> ofBucket = keys.inBucket(bucket);
                if (bucket == emptiedBucket) {
                    ofBucket.forEach(key -> write(neighbour, clients.get(0), Operation.DELETE, key, ""));
                } else {
                    write(neighbour, clients.get(0), Operation.APPEND, ofBucket.get(1), newValue());
                    write(neighbour, clients.get(1), Operation.PUT, ofBucket.get(2), "");
                }
            }
        }
    }

    private void write(NeighbourGroup neighbour, Client client, Operation operation, String key, String value) {
        test.optionally("write", () -> executeNew(neighbour, newCommand(client, operation, key, value)));
    }

    void fill(ShardStep.Fill step) {
        ownerOf(step.bucket()).ifPresent(neighbour -> {
            fill(neighbour, step.bucket(), step.records(), step.valueBytes());
            test.extraTime += 2L * step.records() * TIME_PER_RECORD.value();
        });
    }

    /** The neighbour that serves {@code bucket}. */
    private Optional<NeighbourGroup> ownerOf(int bucket) {
        return neighbours.stream()
                .filter(neighbour -> ShardSpecification.serves(neighbour.state(), bucket))
                .findFirst();
    }

    /**
     * At a neighbour that serves {@code bucket}, {@code count} new clients write one new key each. Each value is padded to
     * {@code length} with bytes that are not valid UTF-8.
     */
    void fill(NeighbourGroup neighbour, int bucket, int count, int length) {
        test.record(Text.of("shard-spec.bucket-filled", neighbour.gid(), bucket, count));
        long id = 1_000;
        for (String key : keys.addKeys(bucket, count)) {
            String value = Strings.padEnd(newValue(), length, '\u00ff');
            execute(neighbour, newCommand(new Client(++id), Operation.PUT, key, value));
        }
    }

    private void executeNew(NeighbourGroup neighbour, BucketCommand command) {
        test.record(Text.of("shard-spec.neighbour-executes", neighbour.gid(), command.text()));
        execute(neighbour, command);
    }

    private void execute(NeighbourGroup neighbour, BucketCommand command) {
        int bucket = keys.bucketOf(command.key());
        if (!ShardSpecification.isDuplicate(neighbour.state().servedBuckets().get(bucket), command)) {
            neighbour.become(ShardSpecification.execute(neighbour.state(), bucket, command));
            judge.commands().executedElsewhere(command);
        }
    }

    // ==== After the last step ========================================================================================

    /**
     * Reads and writes a key in each served bucket. The first write to a bucket shows its whole content to the judge.
     */
    void useAllBuckets() {
        if (!judge.state().servedBuckets().isEmpty()) {
            test.record(Text.of("shard-spec.all-buckets-used"));
        }
        for (int bucket : judge.state().servedBuckets().keySet()) {
            String key = keys.inBucket(bucket).get(0);
            sendAsExaminer(Operation.GET, key, "");
            sendAsExaminer(Operation.APPEND, key, newValue());
        }
        test.run(10 * MILLI);
    }

    /** Tries to read and write in the buckets that the group has not received, or only in part. */
    void useAwaitedBuckets() {
        for (int bucket : judge.state().awaitedHandovers().keySet()) {
            String key = keys.inBucket(bucket).get(0);
            sendAsExaminer(Operation.APPEND, key, newValue());
            sendAsExaminer(Operation.GET, key, "");
        }
    }

    /** Writes to one of {@code buckets}. The size reveals an old copy of it, however a server encodes the copy. */
    void writeLargeValue(List<Integer> buckets) {
        int bucket = varyingPick().from(buckets);
        String value = SimRandom.of(valueCount).nextLetters(GarbageChecker.LARGE_VALUE_BYTES);
        test.record(Text.of("shard-spec.large-value", value.length(), bucket));
        sendAsExaminer(Operation.PUT, keys.inBucket(bucket).get(1), value);
        test.run(10 * MILLI);
    }

    /** Sends the leader a Get or a Put that the transcript omits. */
    void sendInBackground(Operation operation, int bucket) {
        sendAsExaminer(operation, keys.inBucket(bucket).get(0), operation == Operation.PUT ? newValue() : "");
    }

    private void sendAsExaminer(Operation operation, String key, String value) {
        send(newCommand(examiner, operation, key, value), group.leader());
    }
}
