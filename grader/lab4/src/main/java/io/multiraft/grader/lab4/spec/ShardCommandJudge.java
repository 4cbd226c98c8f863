// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.Property.AVAILABILITY;
import static io.multiraft.grader.check.Property.EXACTLY_ONCE;
import static io.multiraft.grader.check.Property.HANDOVER;
import static io.multiraft.grader.check.Property.LINEARIZABILITY;
import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.check.Property.PROTOCOL;
import static io.multiraft.grader.check.Property.SINGLE_OWNER;
import static io.multiraft.grader.check.Violation.require;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab4.spec.BucketData.BucketCommand;
import io.multiraft.grader.lab4.spec.GroupUnderTest.Server;
import io.multiraft.grader.lab4.spec.ScriptedReplica.Applied;
import io.multiraft.grader.lab4.spec.StoreProbe.Execution;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.service.ClientRequest;
import io.multiraft.service.ExecutionResult;
import io.multiraft.shard.rpc.ShardRequest;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/** Checks how the group under test executes and answers the commands of clients (steps 4A and 4C). */
final class ShardCommandJudge {
    private final ShardTestProfile profile;
    private final GroupUnderTest group;
    private final List<Config> history;
    private final List<GroupModel> states;
    private final ToIntFunction<String> bucketOf;
    private final ShardTransferJudge transfers;

    /** The server's applied index and {@link ShardCommandJudge#acknowledgedIndex} at the time when a request arrived. */
    private record Arrival(long appliedIndex, long acknowledgedIndex) {}

    /** All commands that clients have sent, by client and sequence number. */
    private final Map<List<Long>, BucketCommand> commands = new HashMap<>();

    /** The commands that clients have sent while the group served their bucket. */
    private final Set<BucketCommand> sentWhileServed = new HashSet<>();

    /** The index of the entry with which a command took effect; 0 if another group executed it. */
    private final Map<BucketCommand, Long> executedAt = new HashMap<>();

    /** What the store of the group has returned for each command that it has executed. */
    private final Map<BucketCommand, ErrorCode> storeResults = new HashMap<>();

    /** The session scope that the group has chosen for each bucket. */
    private final Map<Integer, Long> scopes = new TreeMap<>();

    private final Map<Message, Arrival> arrivals = new HashMap<>();

    /** By receiver: the commands that got a valid WRONG_GROUP. A follower that forwarded one may relay the reply. */
    private final SetMultimap<Address, BucketCommand> wrongGroupReplies = HashMultimap.create();

    /** Index of the last entry whose effect a client has seen. */
    private long acknowledgedIndex;

    /** {@code states} is the list of {@link ShardJudge}: the state of the group after each entry, by log index. */
    ShardCommandJudge(
            ShardTestProfile profile,
            GroupUnderTest group,
            List<Config> history,
            List<GroupModel> states,
            ToIntFunction<String> bucketOf,
            ShardTransferJudge transfers) {
        this.profile = profile;
        this.group = group;
        this.history = history;
        this.states = states;
        this.bucketOf = bucketOf;
        this.transfers = transfers;
    }

    /** A client sends this command for the first time. */
    void learn(BucketCommand command) {
        commands.put(List.of(command.clientId(), command.sequence()), command);
        if (ShardSpecification.serves(state(), bucketOf.applyAsInt(command.key()))) {
            sentWhileServed.add(command);
        }
    }

    /** A leader has accepted this command earlier, when the group served its bucket. */
    void learnAcceptedEarlier(BucketCommand command) {
        learn(command);
        sentWhileServed.add(command);
    }

    /** The rule that a group breaks if it executes {@code command} on a bucket that it does not own. */
    private String ruleOfRejection(BucketCommand command) {
        return sentWhileServed.contains(command) ? "4A.4" : "4A.5";
    }

    /** Another group has executed this command. */
    void executedElsewhere(BucketCommand command) {
        executedAt.putIfAbsent(command, 0L);
    }

    private BucketCommand commandOf(ClientRequest client) {
        return commandOf(client.clientId(), client.sequence());
    }

    private BucketCommand commandOf(long clientId, long sequence) {
        BucketCommand command = commands.get(List.of(clientId, sequence));
        require(command != null, EXACTLY_ONCE, () -> Text.of("shard-spec.invented-command", sequence, clientId));
        return command;
    }

    /**
     * The error code in the {@code reply} of an application; {@code isServed} says whether the store must have made it.
     */
    static ErrorCode errorIn(ByteString reply, boolean isServed) {
        return Violation.decoded(
                () -> KvReply.parseFrom(reply).getError(),
                PROTOCOL,
                () -> Text.of("shard-spec.invalid-reply").breaking(isServed ? "4A.8" : "4A.5"));
    }

    GroupModel checkExecution(Server server, Applied entry, Execution execution, GroupModel current) {
        String key = BucketData.textOf(execution.command().getKey());
        int bucket = bucketOf.applyAsInt(key);
        GroupModel before = current.awaitedHandovers().containsKey(bucket)
                        && transfers.hasArrived(current.awaitedHandovers().get(bucket))
                ? transfers.checkServing(server, current, bucket)
                : current;
        Operation operation = execution.command().getOperation();
        long version = before.version();
        long index = entry.index();
        Optional<ClientRequest> client = entry.client().filter(each -> each.sequence() != 0);
        require(
                ShardSpecification.serves(before, bucket),
                SINGLE_OWNER,
                () -> before.awaitedHandovers().containsKey(bucket)
                        ? Text.of(
                                "shard-spec.executed-while-pulling",
                                server,
                                operation,
                                BucketData.showKey(key),
                                bucket,
                                index,
                                version)
                        : Text.of(
                                        "shard-spec.executed-without-owning",
                                        server,
                                        operation,
                                        BucketData.showKey(key),
                                        bucket,
                                        index,
                                        version)
                                .breaking(client.map(this::commandOf)
                                        .map(this::ruleOfRejection)
                                        .orElse("4A.5")));
        BucketData data = before.servedBuckets().get(bucket);
        boolean isMissing =
                !execution.before().keySet().containsAll(data.records().keySet());
        require(
                data.records().equals(execution.before()),
                version <= 1 ? LINEARIZABILITY : HANDOVER,
                () -> Text.of(
                                "shard-spec.wrong-content",
                                server,
                                operation,
                                key,
                                bucket,
                                BucketData.describe(data.records(), execution.before()),
                                BucketData.describe(execution.before(), data.records()),
                                version,
                                isMissing)
                        .breaking(rulesOfContent(
                                before,
                                bucket,
                                !data.records()
                                        .keySet()
                                        .containsAll(execution.before().keySet()))));
        execution.missedByScan().ifPresent(missed -> {
            throw new Violation(
                    HANDOVER, Text.of("shard-spec.key-outside-range", server, BucketData.showKey(missed), bucket));
        });

        if (client.isEmpty() || !execution.isRecorded()) {
            return before;
        }
        BucketCommand command = commandOf(client.get());
        long lastSequence = data.lastSequence(command.clientId());
        require(
                !ShardSpecification.isDuplicate(data, command),
                EXACTLY_ONCE,
                () -> Text.of("shard-spec.duplicate-executed", server, command.text(), bucket, lastSequence)
                        .breaking(transfers.orDeletion(wasReceived(before, bucket) ? "4B.8" : "4A.7", bucket)));
        executedAt.putIfAbsent(command, index);
        storeResults.putIfAbsent(command, errorIn(execution.reply(), /* isServed= */ true));
        return ShardSpecification.execute(before, bucket, command);
    }

    /** The rules by which a served bucket must have exactly its records. Nobody sees whether a chunk is installed twice. */
    private String[] rulesOfContent(GroupModel state, int bucket, boolean hasSurplusKey) {
        String rule = ShardSpecification.status(state, history, bucket).rule();
        if (rule.equals("4B.16")) {
            return transfers.orDeletion(rule, bucket);
        } else if (!rule.equals("4B.12")) {
            return new String[] {"4A.1", "4A.8"}; // the keys collide, or the store sees other keys than its own
        }
        String[] ofInstallation = hasSurplusKey ? new String[] {"4B.11"} : transfers.orDeletion(rule, bucket);
        return ofInstallation.length == 1 && transfers.hasReceivedSurplusChunk(bucket)
                ? new String[] {"4B.10", ofInstallation[0]}
                : ofInstallation;
    }

    /** Checks an entry with a client's command that the group has not executed. */
    void checkNotExecuted(Server server, Applied entry, GroupModel state) {
        ClientRequest client = entry.client().orElseThrow();
        if (client.sequence() == 0) {
            entry.result().ifPresent(result -> checkNotRecorded(server, entry, result, /* isServed= */ false));
            return;
        }
        BucketCommand command = commandOf(client);
        int bucket = bucketOf.applyAsInt(command.key());
        boolean isServed = ShardSpecification.serves(state, bucket);
        entry.result().ifPresent(result -> {
            checkNotRecorded(server, entry, result, isServed);
            require(
                    isServed
                            || !sentWhileServed.contains(command)
                            || errorIn(result.reply(), isServed) == ErrorCode.WRONG_GROUP,
                    SINGLE_OWNER,
                    () -> Text.of(
                            "shard-spec.not-rejected-after-loss",
                            BucketData.showKey(command.key()),
                            server,
                            entry.index()));
        });
        BucketData data = state.servedBuckets().get(bucket);
        if (!isServed || ShardSpecification.isDuplicate(data, command)) {
            return;
        }
        long lastSequence = data.lastSequence(command.clientId());
        require(
                !entry.duplicate(),
                EXACTLY_ONCE,
                () -> Text.of("shard-spec.taken-for-duplicate", server, command.text(), bucket, lastSequence)
                        .breaking(wasReceived(state, bucket) ? "4B.11" : "4A.7"));
        require(
                mayRefuse(state),
                AVAILABILITY,
                LIVENESS,
                () -> Text.of(
                                "shard-spec.not-executed",
                                server,
                                command.text(),
                                entry.index(),
                                bucket,
                                state.version(),
                                !state.awaitedHandovers().isEmpty())
                        .breaking(ShardSpecification.ruleOfService(state, history, bucket)));
    }

    private static void checkNotRecorded(Server server, Applied entry, ExecutionResult result, boolean isServed) {
        long clientId = entry.client().orElseThrow().clientId();
        require(
                errorIn(result.reply(), isServed) != ErrorCode.WRONG_GROUP || !result.isRecorded(),
                EXACTLY_ONCE,
                LIVENESS,
                () -> Text.of("shard-spec.wrong-group-recorded", server, clientId, entry.index()));
    }

    private boolean wasReceived(GroupModel state, int bucket) {
        return ShardSpecification.wasReceived(state, history, bucket);
    }

    /** Whether the group may refuse all commands. Before step 4C, it may while it is waiting for a bucket. */
    private boolean mayRefuse(GroupModel state) {
        return !profile.hasAvailability() && !state.awaitedHandovers().isEmpty();
    }

    void checkScope(Applied entry, ClientRequest client) {
        if (client.sequence() == 0) {
            return;
        }
        int bucket = bucketOf.applyAsInt(commandOf(client).key());
        long scope = scopes.computeIfAbsent(bucket, first -> entry.scope());
        require(
                scope == entry.scope(),
                EXACTLY_ONCE,
                () -> Text.of("shard-spec.scope-varies", scope, bucket, entry.scope()));
        scopes.forEach((other, otherScope) -> require(
                other == bucket || otherScope != scope,
                EXACTLY_ONCE,
                () -> Text.of("shard-spec.scope-shared", scope, bucket, other)));
    }

    void checkReply(Server server, Message message) {
        Arrival arrival = arrivals.remove(message.request());
        ShardRequest request = message.request().parse(ShardRequest.parser());
        KvReply reply = message.parse(KvReply.parser());
        BucketCommand command = commandOf(request.getClientId(), request.getSequence());
        int bucket = bucketOf.applyAsInt(command.key());
        switch (reply.getError()) {
            case OK, NO_SUCH_KEY -> {
                if (command.operation() == Operation.GET) {
                    checkRead(server, command, bucket, reply, arrival);
                } else {
                    checkAcknowledgement(server, command, bucket, reply);
                }
            }
            case WRONG_GROUP -> checkWrongGroup(server, message, command, bucket, arrival);
            // these promise nothing, and the client retries; a step in which they have no reason must check for them
            case NOT_LEADER, TIMEOUT -> {}
            default -> {
                boolean isSuperseded = reply.getError() == ErrorCode.SUPERSEDED
                        && commands.containsKey(List.of(command.clientId(), command.sequence() + 1));
                require(
                        isSuperseded,
                        PROTOCOL,
                        LIVENESS,
                        () -> Text.of(
                                "shard-spec.valid-command-refused", server, reply.getError(), command.text(), bucket));
            }
        }
    }

    private void checkWrongGroup(Server server, Message message, BucketCommand command, int bucket, Arrival arrival) {
        long appliedIndex = server.replica().appliedIndex();
        GroupModel current = states.get((int) appliedIndex);
        boolean alwaysServed = statesBetween(arrival.appliedIndex(), appliedIndex)
                .allMatch(state -> ShardSpecification.serves(state, bucket) && !mayRefuse(state));
        // the client finds the new owner if the group rejects a command on a bucket that it is about to lose
        require(
                !alwaysServed
                        || wrongGroupReplies.containsEntry(message.from(), command)
                        || ShardSpecification.losesWithNextVersion(current, history, bucket),
                AVAILABILITY,
                LIVENESS,
                () -> Text.of(
                                "shard-spec.own-bucket-rejected",
                                server,
                                command.text(),
                                bucket,
                                current.version(),
                                !state().awaitedHandovers().isEmpty())
                        .breaking(ShardSpecification.ruleOfService(current, history, bucket)));
        wrongGroupReplies.put(message.to(), command);
    }

    /** The states after these two entries, and after all entries between them. */
    private Stream<GroupModel> statesBetween(long firstIndex, long lastIndex) {
        return states.subList((int) firstIndex, (int) lastIndex + 1).stream();
    }

    private void checkAcknowledgement(Server server, BucketCommand command, int bucket, KvReply reply) {
        Long index = executedAt.get(command);
        require(
                index != null,
                LINEARIZABILITY,
                EXACTLY_ONCE,
                () -> Text.of("shard-spec.acknowledged-without-execution", server, reply.getError(), command.text())
                        .breaking(ShardSpecification.serves(state(), bucket) ? "4A.8" : "4A.5"));
        acknowledgedIndex = Math.max(acknowledgedIndex, index);
        ErrorCode result = storeResults.getOrDefault(command, reply.getError());
        // the sessions that come back from a scripted group have lost their replies
        require(
                reply.getError() == result
                        || !statesBetween(index, states.size() - 1L)
                                .allMatch(state -> ShardSpecification.serves(state, bucket)),
                LINEARIZABILITY,
                PROTOCOL,
                () -> Text.of("shard-spec.reply-differs-from-store", server, reply.getError(), command.text(), result));
    }

    /** Checks the result of a Get, which must see all writes that were acknowledged before it arrived. */
    private void checkRead(Server server, BucketCommand get, int bucket, KvReply reply, Arrival arrival) {
        boolean wasServed = states.stream()
                .skip(arrival.acknowledgedIndex())
                .anyMatch(state -> state.servedBuckets().containsKey(bucket));
        require(
                !wasServed || group.hasRead(get.key()),
                PROTOCOL,
                () -> Text.of("shard-spec.read-bypasses-store", server, get.text(), bucket));
        Optional<String> found =
                reply.getError() == ErrorCode.OK ? Optional.of(BucketData.textOf(reply.getValue())) : Optional.empty();
        Set<Optional<String>> permitted = new HashSet<>();
        for (long index = arrival.acknowledgedIndex(); index < states.size(); index++) {
            BucketData data = states.get((int) index).servedBuckets().get(bucket);
            if (data != null) {
                Optional<String> value = Optional.ofNullable(data.records().get(get.key()));
                permitted.add(value);
                if (value.equals(found)) {
                    acknowledgedIndex = Math.max(acknowledgedIndex, index);
                    return;
                }
            }
        }
        require(
                !permitted.isEmpty(),
                SINGLE_OWNER,
                LINEARIZABILITY,
                () -> state().awaitedHandovers().containsKey(bucket)
                        ? Text.of("shard-spec.read-while-pulling", server, reply.getError(), get.text(), bucket)
                        : Text.of(
                                        "shard-spec.read-not-served",
                                        server,
                                        reply.getError(),
                                        get.text(),
                                        bucket,
                                        state().version())
                                .breaking(ruleOfRejection(get)));
        List<Text> values = permitted.stream()
                .sorted(Comparator.comparing(value -> value.orElse("missing")))
                .map(value -> value.map(BucketData::abbreviate).orElse(Text.of("shard.missing")))
                .toList();
        throw new Violation(
                state().version() <= 1 ? LINEARIZABILITY : HANDOVER,
                LINEARIZABILITY,
                Text.of(
                                "shard-spec.wrong-read",
                                server,
                                get.text(),
                                found.map(BucketData::abbreviate).orElse(Text.verbatim("NO_SUCH_KEY")),
                                Text.join("text.join.or", values),
                                bucket)
                        .breaking(
                                isStale(get, found, bucket, arrival) && !transfers.hasReceivedSurplusChunk(bucket)
                                        ? new String[] {"4A.4"}
                                        : rulesOfContent(
                                                lastServing(bucket),
                                                bucket,
                                                permitted.equals(Set.of(Optional.empty())))));
    }

    /** Whether the key had the value {@code found} earlier, and the group has served its bucket ever since. */
    private boolean isStale(BucketCommand get, Optional<String> found, int bucket, Arrival arrival) {
        return Lists.reverse(states.subList(0, (int) arrival.acknowledgedIndex() + 1)).stream()
                .takeWhile(state -> ShardSpecification.serves(state, bucket))
                .map(state -> state.servedBuckets().get(bucket).records().get(get.key()))
                .anyMatch(value -> found.equals(Optional.ofNullable(value)));
    }

    private GroupModel lastServing(int bucket) {
        return Iterables.find(states.reversed(), state -> ShardSpecification.serves(state, bucket));
    }

    void recordArrival(Server server, Message request) {
        arrivals.put(request, new Arrival(server.replica().appliedIndex(), acknowledgedIndex));
    }

    private GroupModel state() {
        return states.getLast();
    }
}
