// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.Config;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Quantity;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.spec.BucketData.BucketCommand;
import io.multiraft.grader.spec.GroupUnderTest.Server;
import io.multiraft.grader.spec.ScriptedReplica.Applied;
import io.multiraft.grader.spec.StoreProbe.Execution;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.service.ClientRequest;
import io.multiraft.service.ExecutionResult;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.DeleteReply;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import io.multiraft.shard.rpc.TransferError;
import io.multiraft.storage.Keys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Compares the group under test with {@link ShardSpecification}. The judge knows the state that the group must have
 * after each entry of its log. The first server that applies an entry shows what the entry changes. The judge checks
 * that this change is permitted, and all other servers must reach the same state.
 *
 * <p>The specification leaves open when the group does something, in which order it pulls buckets, and how it encodes
 * commands and data. In these cases, the judge accepts what the group does.
 *
 * <p>Justification: longer than 600 lines, because all checks share what the judge knows about the group.
 */
final class ShardJudge implements Observer {
    /** A server may keep a cursor for each bucket that it sends. */
    private static final int MAX_OPEN_CURSORS = 10;

    /** A leader should have only one proposal of a configuration in progress. The judge tolerates a second one. */
    private static final int MAX_PENDING_CONFIGS = 2;

    /**
     * What a server says about itself after an entry.
     *
     * @param lastChanges by bucket: the version with which the group has last gained or lost it
     */
    private record Status(long version, NavigableSet<Integer> serving, Map<Integer, Long> lastChanges) {
        boolean isEquivalentTo(Status other) {
            return version == other.version && serving.equals(other.serving);
        }

        @Override
        public String toString() {
            return "version " + version + ", serving buckets " + serving;
        }
    }

    /** The server's applied index and {@link ShardJudge#acknowledgedIndex} at the time when a request arrived. */
    private record Arrival(long appliedIndex, long acknowledgedIndex) {}

    private final ShardTestProfile profile;
    private final GroupUnderTest group;
    private final List<Config> history;
    private final ToIntFunction<String> bucketOf;

    /** The state of the group after each entry, by log index. */
    private final List<GroupModel> states = new ArrayList<>(List.of(GroupModel.initial(GroupUnderTest.GID)));

    private final List<Status> statuses = new ArrayList<>(List.of(new Status(0, new TreeSet<>(), Map.of())));

    /** All frozen copies that the group has ever had. */
    private final Map<Handover, BucketData> frozenCopies = new HashMap<>();

    /** All commands that clients have sent, by client and sequence number. */
    private final Map<List<Long>, BucketCommand> commands = new HashMap<>();

    /** The index of the entry with which a command took effect; 0 if another group executed it. */
    private final Map<BucketCommand, Long> executedAt = new HashMap<>();

    /** The entry after which the status of a server was last compared. */
    private final Map<Server, Long> checkedIndices = new HashMap<>();

    /** The session scope that the group has chosen for each bucket. */
    private final Map<Integer, Long> scopes = new TreeMap<>();

    private final Map<Message, Arrival> arrivals = new HashMap<>();

    /** The requests that a server has received since its last start and has not answered. */
    private final Set<Message> requestsWithoutReply = new LinkedHashSet<>();

    /** Index of the last entry whose effect a client has seen. */
    private long acknowledgedIndex;

    /**
     * The chunks that the group has received. For each handover, maps the cursor of a chunk to its next cursors. The
     * next cursor of the last chunk is empty.
     */
    private final Map<Handover, Map<ByteString, Set<ByteString>>> arrivedChunks = new HashMap<>();

    /** The complete data of the buckets of which neighbours have sent chunks. */
    private final Map<Handover, BucketData> sentBuckets = new HashMap<>();

    /** The handovers for which a Delete request has arrived, each with the commit index at the first request. */
    private final Map<Handover, Long> requestedDeletions = new HashMap<>();

    ShardJudge(ShardTestProfile profile, GroupUnderTest group, List<Config> history, ToIntFunction<String> bucketOf) {
        this.profile = profile;
        this.group = group;
        this.history = history;
        this.bucketOf = bucketOf;
    }

    // ---- for the test -----------------------------------------------------------------------------------------------

    /** The state after the last entry that a server has applied. */
    GroupModel state() {
        return states.get(states.size() - 1);
    }

    /** A client sends this command for the first time. */
    void learn(BucketCommand command) {
        commands.put(List.of(command.clientId(), command.sequence()), command);
    }

    /** Another group has executed this command. */
    void executedElsewhere(BucketCommand command) {
        executedAt.putIfAbsent(command, 0L);
    }

    /** A neighbour sends a chunk of this bucket. */
    void learnBucket(Handover handover, BucketData data) {
        sentBuckets.put(handover, data);
    }

    /** All values that were in buckets when the group lost them. */
    Stream<String> lostValues() {
        return frozenCopies.values().stream()
                .flatMap(copy -> copy.records().values().stream())
                .filter(value -> !value.isEmpty());
    }

    /** Compares a bucket that a neighbour has received completely with the group's frozen copy. */
    void checkReceived(Handover handover, BucketData received) {
        BucketData copy = frozenCopies.get(handover);
        Violation.unless(
                copy.records().equals(received.records()),
                Property.HANDOVER,
                () -> "Group 1 lost bucket " + handover.bucket() + " with version " + handover.version()
                        + ". At that time, the bucket had to contain " + BucketData.describe(copy.records())
                        + ", but the chunks contain "
                        + BucketData.describe(received.records()));
        Violation.unless(
                copy.sessions().equals(received.sessions()),
                Property.EXACTLY_ONCE,
                () -> "Group 1 lost bucket " + handover.bucket() + " with version " + handover.version()
                        + ". At that time, the last commands of its clients were " + copy.sessions()
                        + " (client=sequence number), but the sessions in the chunks are " + received.sessions());
    }

    /** The buckets that a server reports as {@code FROZEN}. */
    static List<Integer> frozenBuckets(Server server) {
        return server.member().status(StatusRequest.getDefaultInstance()).getBucketsList().stream()
                .filter(bucket -> bucket.getStatus() == BucketStatus.FROZEN)
                .map(BucketState::getBucket)
                .toList();
    }

    /** The requests that a server has received since its last start and has not answered. */
    Set<Message> requestsWithoutReply() {
        return requestsWithoutReply;
    }

    // ==== After each event ===========================================================================================

    @Override
    public void onBoot(SimNode node) {
        group.server(node.address()).ifPresent(checkedIndices::remove);
        requestsWithoutReply.removeIf(request -> request.to().equals(node.address()));
    }

    @Override
    public void afterDurabilityBarrier(SimNode node) {
        group.server(node.address()).ifPresent(this::observe);
    }

    private void observe(Server server) {
        if (server.member() == null) {
            return;
        }
        int pendingConfigs = server.replica().pendingConfigs();
        Violation.unless(
                pendingConfigs <= MAX_PENDING_CONFIGS,
                Property.RPC_BUDGET,
                () -> server.address() + " has " + pendingConfigs + " proposals of configurations in progress. It must"
                        + " wait for the outcome of one before it makes the next");
        int openCursors = server.replica().openCursors();
        Violation.unless(
                openCursors <= MAX_OPEN_CURSORS,
                Property.SIZE_BUDGET,
                () -> server.address() + " has not closed " + openCursors
                        + " cursors. A cursor holds resources of the storage engine until it is closed");
        long index = server.replica().appliedIndex();
        if (checkedIndices.getOrDefault(server, -1L) == index) {
            return;
        }
        checkedIndices.put(server, index);
        List<Applied> applied = server.replica().takeApplied();
        List<Execution> executions = server.store().takeExecutions();
        Status status = status(server);
        for (Applied entry : applied) {
            if (entry.index() == states.size()) {
                follow(server, entry, executions, status);
            }
        }
        if (index < statuses.size()) {
            Status expected = statuses.get((int) index);
            Violation.unless(
                    status.isEquivalentTo(expected),
                    Property.DETERMINISM,
                    () -> server.address() + " has applied the log up to index " + index + " and is at " + status
                            + (index == 0
                                    ? ". A group must begin at " + expected
                                    : ". Another server, or the same one earlier, was at " + expected
                                            + " after this entry"));
            status.lastChanges()
                    .forEach((bucket, version) -> checkLastChange(server, status.version(), bucket, version));
        }
    }

    private static Status status(Server server) {
        long version = 0;
        Map<Integer, Long> lastChanges = new HashMap<>();
        NavigableSet<Integer> serving = new TreeSet<>();
        int nextBucket = 0;
        do {
            StatusReply page = server.member()
                    .status(StatusRequest.newBuilder()
                            .setFirstBucket(nextBucket)
                            .build());
            version = page.getConfigVersion();
            page.getBucketsList().forEach(bucket -> lastChanges.put(bucket.getBucket(), bucket.getVersion()));
            page.getBucketsList().stream()
                    .filter(bucket -> bucket.getStatus() == BucketStatus.SERVING)
                    .map(BucketState::getBucket)
                    .forEach(serving::add);
            nextBucket = page.getNextBucket();
        } while (nextBucket != 0);
        return new Status(version, serving, lastChanges);
    }

    /** Checks the version with which the group has last gained or lost a bucket, as a server reports it. */
    private void checkLastChange(Server server, long currentVersion, int bucket, long reported) {
        long changed = currentVersion;
        while (changed > 0 && !changesOwnership(changed, bucket)) {
            changed--;
        }
        long expected = changed;
        Violation.unless(
                reported == expected,
                Property.PROTOCOL,
                () -> "According to the Status of " + server.address()
                        + ", its group has last gained or lost bucket " + bucket + " with version " + reported
                        + (expected == 0
                                ? ". But it has never owned this bucket"
                                : ". But this was version " + expected));
    }

    /** Whether the group under test gains or loses a bucket with this version. */
    private boolean changesOwnership(long version, int bucket) {
        boolean owned = ShardSpecification.owner(history, version - 1, bucket) == GroupUnderTest.GID;
        return owned != (ShardSpecification.owner(history, version, bucket) == GroupUnderTest.GID);
    }

    /** Finds out what an entry has changed, and checks that this is permitted. */
    private void follow(Server server, Applied entry, List<Execution> executions, Status status) {
        GroupModel before = state();
        GroupModel next = before;
        for (Execution execution : executions) {
            next = checkExecution(server, entry, execution, next);
        }
        if (executions.isEmpty() && entry.client().isPresent()) {
            checkNotExecuted(server, entry, next);
        }
        if (before.version() > 0) { // at version 0, the group does not know the number of buckets
            entry.client().ifPresent(client -> checkScope(entry, client));
        }
        if (status.version() != next.version()) {
            next = checkAdoption(server, next, status.version());
        }
        for (int bucket : status.serving()) {
            next = checkServing(server, next, bucket);
        }
        states.add(next);
        statuses.add(status);
    }

    // ---- configurations ---------------------------------------------------------------------------------------------

    private GroupModel checkAdoption(Server server, GroupModel before, long version) {
        Violation.unless(
                ShardSpecification.mayAdopt(before, version) && version < history.size(),
                Property.HANDOVER,
                () -> server.address() + " adopts version " + version
                        + " of the configuration. Its group was at version "
                        + before.version()
                        + (before.awaitedHandovers().isEmpty()
                                ? ""
                                : " and did not yet serve its new buckets "
                                        + before.awaitedHandovers().keySet())
                        + (version >= history.size()
                                ? ". The latest configuration is version " + (history.size() - 1)
                                : ". It must adopt the versions one by one, and none while it is waiting for a bucket"));
        GroupModel next = ShardSpecification.adopt(before, history);
        frozenCopies.putAll(next.copies());
        return next;
    }

    /** Checks that the group may serve a bucket. Returns the next state, in which it has received the bucket. */
    private GroupModel checkServing(Server server, GroupModel before, int bucket) {
        if (ShardSpecification.serves(before, bucket)) {
            return before;
        }
        Handover handover = before.awaitedHandovers().get(bucket);
        Violation.unless(
                handover != null,
                Property.SINGLE_OWNER,
                () -> server.address() + " serves bucket " + bucket + ", which group 1 does not own in version "
                        + before.version());
        Violation.unless(
                hasArrived(handover),
                Property.HANDOVER,
                () -> server.address() + " serves bucket " + bucket + ", which its previous owner lost with version "
                        + handover.version() + ". For this handover, group 1 has received "
                        + Quantity.of(
                                arrivedChunks.getOrDefault(handover, Map.of()).size(), "chunk")
                        + ", and at least one is missing");
        return ShardSpecification.install(before, handover, sentBuckets.get(handover));
    }

    /** Whether all chunks of a bucket have arrived at some server of the group. */
    private boolean hasArrived(Handover handover) {
        return isComplete(arrivedChunks.getOrDefault(handover, Map.of()), ByteString.EMPTY);
    }

    /** Whether the chunks from {@code cursor} on have arrived, up to the last one. */
    private static boolean isComplete(Map<ByteString, Set<ByteString>> chunks, ByteString cursor) {
        return chunks.getOrDefault(cursor, Set.of()).stream()
                .anyMatch(next -> next.isEmpty() || isComplete(chunks, next));
    }

    // ---- commands of clients ----------------------------------------------------------------------------------------

    private BucketCommand commandOf(ClientRequest client) {
        BucketCommand command = commands.get(List.of(client.clientId(), client.sequence()));
        Violation.unless(
                command != null,
                Property.EXACTLY_ONCE,
                () -> "A server of group 1 submits a command as number " + client.sequence() + " of client "
                        + client.clientId() + ", but no client has sent such a command");
        return command;
    }

    private static boolean isWrongGroup(Optional<ExecutionResult> result) {
        return result.isPresent() && decode(result.get().reply()).getError() == ErrorCode.WRONG_GROUP;
    }

    private static KvReply decode(ByteString reply) {
        try {
            return KvReply.parseFrom(reply);
        } catch (InvalidProtocolBufferException e) {
            throw new Violation(Property.PROTOCOL, "The reply to a client's command is not an encoded KvReply");
        }
    }

    private GroupModel checkExecution(Server server, Applied entry, Execution execution, GroupModel current) {
        String key = BucketData.textOf(execution.command().getKey());
        int bucket = bucketOf.applyAsInt(key);
        GroupModel before = current.awaitedHandovers().containsKey(bucket)
                        && hasArrived(current.awaitedHandovers().get(bucket))
                ? checkServing(server, current, bucket)
                : current;
        Violation.unless(
                ShardSpecification.serves(before, bucket),
                Property.SINGLE_OWNER,
                () -> server.address() + " executes " + execution.command().getOperation() + " " + key + " in bucket "
                        + bucket + " when it applies entry " + entry.index() + ". At this entry, group 1 "
                        + (before.awaitedHandovers().containsKey(bucket)
                                ? "owns the bucket, but has not received all of its data"
                                : "does not own the bucket")
                        + " (version " + before.version() + ")");
        BucketData data = before.servedBuckets().get(bucket);
        Violation.unless(
                data.records().equals(execution.before()),
                before.version() <= 1 ? Property.LINEARIZABILITY : Property.HANDOVER,
                () -> server.address() + " executes " + execution.command().getOperation() + " " + key + " in bucket "
                        + bucket + ". Before this command, the bucket must contain "
                        + BucketData.describe(data.records())
                        + ", but it contains " + BucketData.describe(execution.before()));
        Optional<ClientRequest> client = entry.client().filter(each -> each.sequence() != 0);
        if (client.isEmpty() || !execution.isRecorded()) {
            return before;
        }
        BucketCommand command = commandOf(client.get());
        Violation.unless(
                !ShardSpecification.isDuplicate(data, command),
                Property.EXACTLY_ONCE,
                () -> server.address() + " executes " + command + ", although the last command of this client in"
                        + " bucket " + bucket + " was number " + data.lastSequence(command.clientId())
                        + ". Only a command with a higher number may be executed");
        executedAt.putIfAbsent(command, entry.index());
        return ShardSpecification.execute(before, bucket, command);
    }

    /** Checks an entry with a client's command that the group has not executed. */
    private void checkNotExecuted(Server server, Applied entry, GroupModel state) {
        if (isWrongGroup(entry.result())) {
            Violation.unless(
                    !entry.result().orElseThrow().isRecorded(),
                    Property.EXACTLY_ONCE,
                    Property.LIVENESS,
                    () -> server.address() + " records WRONG_GROUP in the session of client "
                            + entry.client().orElseThrow().clientId()
                            + ". The client will send the command again, and then it must be executed");
        }
        Optional<ClientRequest> client = entry.client().filter(each -> each.sequence() != 0);
        if (client.isEmpty()) {
            return;
        }
        BucketCommand command = commandOf(client.get());
        int bucket = bucketOf.applyAsInt(command.key());
        if (!ShardSpecification.serves(state, bucket)
                || ShardSpecification.isDuplicate(state.servedBuckets().get(bucket), command)) {
            return;
        }
        Violation.unless(
                !entry.duplicate(),
                Property.EXACTLY_ONCE,
                () -> server.address() + " does not execute " + command + ", because it has a session of this client"
                        + " with this or a higher number. But the client's last command in bucket " + bucket
                        + " was number " + state.servedBuckets().get(bucket).lastSequence(command.clientId()));
        Violation.unless(
                mayRefuse(state),
                Property.AVAILABILITY,
                Property.LIVENESS,
                () -> server.address() + " does not execute " + command + " when it applies entry " + entry.index()
                        + ", although group 1 must serve bucket " + bucket + " in version " + state.version());
    }

    /** Before step 4C, a group may refuse all commands while it is waiting for a bucket. */
    private boolean mayRefuse(GroupModel state) {
        return !profile.hasAvailability() && !state.awaitedHandovers().isEmpty();
    }

    private void checkScope(Applied entry, ClientRequest client) {
        if (client.sequence() == 0) {
            return;
        }
        int bucket = bucketOf.applyAsInt(commandOf(client).key());
        long scope = scopes.computeIfAbsent(bucket, first -> entry.scope());
        Violation.unless(
                scope == entry.scope(),
                Property.EXACTLY_ONCE,
                () -> "sessionScope returns " + scope + " for a command on bucket " + bucket + ", and " + entry.scope()
                        + " for another command on the same bucket");
        scopes.forEach((other, otherScope) -> Violation.unless(
                other == bucket || otherScope != scope,
                Property.EXACTLY_ONCE,
                () -> "sessionScope returns " + scope + " for commands on bucket " + bucket + " and on bucket " + other
                        + ", but each bucket must have its own sessions"));
    }

    // ==== Messages ===================================================================================================

    @Override
    public void onDeliver(Message message) {
        Optional<Server> receiver = group.server(message.to());
        if (receiver.isEmpty()) {
            return;
        }
        if (!message.isReply()) {
            requestsWithoutReply.add(message);
            arrivals.put(message, new Arrival(receiver.get().replica().appliedIndex(), acknowledgedIndex));
            if (message.methodName().equals("Delete")) {
                requestedDeletions.putIfAbsent(
                        handover(message.parse(DeleteRequest.parser())),
                        group.log().commitIndex());
            }
        } else if (message.methodName().equals("Pull")) {
            PullReply reply = message.parse(PullReply.parser());
            if (reply.getError() == TransferError.OK) {
                Chunk chunk = reply.getChunk();
                arrivedChunks
                        .computeIfAbsent(new Handover(chunk.getBucket(), chunk.getVersion()), key -> new HashMap<>())
                        .computeIfAbsent(chunk.getCursor(), key -> new HashSet<>())
                        .add(chunk.getNextCursor());
            }
        }
    }

    private static Handover handover(DeleteRequest request) {
        return new Handover(request.getBucket(), request.getVersion());
    }

    @Override
    public void onSend(Message message) {
        Optional<Server> sender = group.server(message.from());
        if (sender.isEmpty()) {
            return;
        }
        observe(sender.get());
        if (message.isReply()) {
            requestsWithoutReply.removeIf(request -> isRepetition(request, message.request()));
            Arrival arrival = arrivals.remove(message.request());
            GroupModel state = states.get((int) sender.get().replica().appliedIndex());
            switch (message.methodName()) {
                case "DoCommand" -> checkReply(sender.get(), message, arrival);
                case "Pull" -> checkPullReply(sender.get(), message, state);
                case "Delete" -> checkDeleteReply(sender.get(), message, state);
                default -> {}
            }
        } else if (message.methodName().equals("Delete")) {
            checkDeleteRequest(sender.get(), handover(message.parse(DeleteRequest.parser())));
        }
    }

    /** Whether two requests are equal. A sender that repeats a request needs only one reply. */
    private static boolean isRepetition(Message request, Message other) {
        return request.to().equals(other.to())
                && request.methodName().equals(other.methodName())
                && request.payload().equals(other.payload());
    }

    private void checkReply(Server server, Message message, Arrival arrival) {
        ShardRequest request = message.request().parse(ShardRequest.parser());
        KvReply reply = message.parse(KvReply.parser());
        BucketCommand command = commands.get(List.of(request.getClientId(), request.getSequence()));
        int bucket = bucketOf.applyAsInt(command.key());
        switch (reply.getError()) {
            case OK, NO_SUCH_KEY -> {
                if (command.operation() == Operation.GET) {
                    checkRead(server, command, bucket, reply, arrival);
                } else {
                    checkAcknowledgement(server, command, reply);
                }
            }
            case WRONG_GROUP -> {
                long appliedIndex = server.replica().appliedIndex();
                boolean alwaysServed = states.subList((int) arrival.appliedIndex(), (int) appliedIndex + 1).stream()
                        .allMatch(state -> ShardSpecification.serves(state, bucket) && !mayRefuse(state));
                Violation.unless(
                        !alwaysServed,
                        Property.AVAILABILITY,
                        Property.LIVENESS,
                        () -> server.address() + " replies WRONG_GROUP to " + command
                                + ", although group 1 must serve bucket " + bucket + " in version "
                                + states.get((int) appliedIndex).version());
            }
            default -> {}
        }
    }

    private void checkAcknowledgement(Server server, BucketCommand command, KvReply reply) {
        Long index = executedAt.get(command);
        Violation.unless(
                index != null,
                Property.LINEARIZABILITY,
                Property.EXACTLY_ONCE,
                () -> server.address() + " replies " + reply.getError() + " to " + command
                        + ", but no group's store has executed it from a log entry with this client id and sequence"
                        + " number and returned a recorded result");
        acknowledgedIndex = Math.max(acknowledgedIndex, index);
    }

    /** A read must see all writes that were acknowledged before it arrived. */
    private void checkRead(Server server, BucketCommand get, int bucket, KvReply reply, Arrival arrival) {
        Violation.unless(
                group.hasRead(get.key()),
                Property.PROTOCOL,
                () -> server.address() + " replies to " + get
                        + ", but has not executed it with the store that ShardFactory.create has received");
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
        Violation.unless(
                !permitted.isEmpty(),
                Property.SINGLE_OWNER,
                Property.LINEARIZABILITY,
                () -> server.address() + " replies " + reply.getError() + " to " + get
                        + ", but group 1 does not serve bucket " + bucket + " in version " + state().version());
        throw new Violation(
                state().version() <= 1 ? Property.LINEARIZABILITY : Property.HANDOVER,
                Property.LINEARIZABILITY,
                server.address() + " replies to " + get + " with " + found.orElse("NO_SUCH_KEY")
                        + ". The value must be "
                        + String.join(
                                " or ",
                                permitted.stream()
                                        .map(value -> value.orElse("missing"))
                                        .sorted()
                                        .toList()));
    }

    private void checkPullReply(Server server, Message message, GroupModel state) {
        PullRequest request = message.request().parse(PullRequest.parser());
        PullReply reply = message.parse(PullReply.parser());
        Handover handover = new Handover(request.getBucket(), request.getVersion());
        String facts = server.address() + " has adopted version " + state.version()
                + ". It replies to a Pull for bucket " + handover.bucket() + " and version " + handover.version()
                + " with " + reply.getError();
        boolean isTooEarly = ShardSpecification.replyToPull(state, handover) == TransferError.NOT_YET;
        if (reply.getError() != TransferError.OK && reply.getError() != TransferError.GONE) {
            Violation.unless(
                    isTooEarly || reply.getError() != TransferError.NOT_YET,
                    Property.AVAILABILITY,
                    Property.LIVENESS,
                    () -> facts + ", but it must reply NOT_YET only until it has adopted version "
                            + handover.version());
            return;
        }
        Violation.unless(
                !isTooEarly,
                Property.HANDOVER,
                () -> facts + ", but the bucket can still change before the server has adopted this version");
        if (reply.getError() == TransferError.OK) {
            checkChunk(facts, reply.getChunk(), frozenCopies.get(handover));
        } else {
            Violation.unless(
                    ShardSpecification.replyToPull(state, handover) == TransferError.GONE
                            || requestedDeletions.containsKey(handover)
                            || isReplaced(state, handover),
                    Property.HANDOVER,
                    () -> facts + ", but the group must keep the frozen copy until the new owner has all data");
        }
    }

    /** Whether a chunk of a later handover may have replaced a frozen copy. */
    private boolean isReplaced(GroupModel state, Handover handover) {
        return Optional.ofNullable(state.awaitedHandovers().get(handover.bucket()))
                .filter(arrivedChunks::containsKey)
                .isPresent();
    }

    private static void checkChunk(String facts, Chunk chunk, BucketData copy) {
        chunk.getRecordsList().forEach(record -> {
            String key = BucketData.textOf(record.getKey());
            String value = BucketData.textOf(record.getValue());
            Violation.unless(
                    value.equals(copy.records().get(key)),
                    Property.HANDOVER,
                    () -> facts + ". The chunk contains " + key + "=" + BucketData.abbreviate(value)
                            + ", but when the group lost the bucket, the bucket had to contain "
                            + BucketData.describe(copy.records()));
        });
        chunk.getSessionsList().forEach(session -> {
            long client = Keys.toLong(session.getKey(), 0);
            long sequence = ScriptedState.Session.decode(session.getValue()).sequence();
            Violation.unless(
                    sequence == copy.lastSequence(client),
                    Property.EXACTLY_ONCE,
                    () -> facts + ". The chunk contains a session of client " + client + " with number " + sequence
                            + ". When the group lost the bucket, the client's last command in it was number "
                            + copy.lastSequence(client));
        });
    }

    private void checkDeleteReply(Server server, Message message, GroupModel state) {
        Handover handover = handover(message.request().parse(DeleteRequest.parser()));
        if (message.parse(DeleteReply.parser()).getError() != TransferError.OK) {
            return;
        }
        Violation.unless(
                ShardSpecification.replyToDelete(state, handover) == TransferError.OK,
                Property.SIZE_BUDGET,
                () -> server.address() + " replies OK to a Delete for bucket " + handover.bucket() + " and version "
                        + handover.version() + ", but it has adopted only version " + state.version()
                        + ". So it does not know whether the group has a frozen copy");
        Violation.unless(
                ShardSpecification.replyToPull(state, handover) == TransferError.GONE
                        || isReplaced(state, handover)
                        || group.log().commitIndex() > requestedDeletions.get(handover),
                Property.SIZE_BUDGET,
                () -> server.address() + " replies OK to a Delete for bucket " + handover.bucket() + " and version "
                        + handover.version() + ", but the frozen copy still exists: the group has committed no entry"
                        + " since the first Delete request for this copy arrived");
    }

    private void checkDeleteRequest(Server server, Handover handover) {
        Violation.unless(
                states.stream().anyMatch(state -> state.pendingDeletions().contains(handover)),
                Property.HANDOVER,
                () -> server.address() + " sends a Delete request for bucket " + handover.bucket() + " and version "
                        + handover.version() + ", but group 1 has not begun to serve this bucket after a handover"
                        + " with this version. The version of a handover is the one with which the previous owner lost"
                        + " the bucket");
    }
}
