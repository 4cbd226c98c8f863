// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.Property.DETERMINISM;
import static io.multiraft.grader.check.Property.HANDOVER;
import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.check.Property.PROTOCOL;
import static io.multiraft.grader.check.Property.RPC_BUDGET;
import static io.multiraft.grader.check.Property.SIZE_BUDGET;
import static io.multiraft.grader.check.Violation.require;
import static io.multiraft.grader.check.shard.ShardLimits.ACCESSES_PER_BUCKET;
import static io.multiraft.grader.check.shard.ShardLimits.ACCESSES_PER_COMMAND;
import static io.multiraft.grader.check.shard.ShardLimits.ACCESSES_PER_VERSION;

import com.google.common.collect.Sets;
import io.multiraft.config.Config;
import io.multiraft.grader.check.Efficiency;
import io.multiraft.grader.lab4.spec.GroupUnderTest.Server;
import io.multiraft.grader.lab4.spec.ScriptedReplica.Applied;
import io.multiraft.grader.lab4.spec.ShardSpecification.Expected;
import io.multiraft.grader.lab4.spec.StoreProbe.Execution;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.StatusReply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * Compares the group under test with {@link ShardSpecification}. The judge knows the state that the group must have
 * after each entry of its log. The first server that applies an entry shows what the entry changes. The judge checks
 * that this change is permitted, and all other servers must reach the same state.
 *
 * <p>The specification leaves open when the group does something, in which order it pulls buckets, and how it encodes
 * commands and data. In these cases, the judge accepts what the group does.
 *
 * <p>This class checks the configurations and the status of the servers. {@link ShardCommandJudge} checks the commands
 * of clients, and {@link ShardTransferJudge} the handovers.
 */
final class ShardJudge implements Observer {
    /** A server may keep a cursor for each bucket that it sends. */
    private static final int MAX_OPEN_CURSORS = 10;

    /** A leader should have only one proposal of each configuration in progress. The judge tolerates a second one. */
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

        Text text() {
            return Text.of("shard-spec.status", version, Text.list(serving));
        }
    }

    private final ShardTestProfile profile;
    private final GroupUnderTest group;
    private final List<Config> history;
    private final ShardTransferJudge transfers;
    private final ShardCommandJudge commands;

    /** The state of the group after each entry, by log index. */
    private final List<GroupModel> states = new ArrayList<>(List.of(GroupModel.initial(GroupUnderTest.GID)));

    private final List<Status> statuses = new ArrayList<>(List.of(new Status(0, new TreeSet<>(), Map.of())));

    /** The entry after which the status of a server was last compared. */
    private final Map<Server, Long> checkedIndices = new HashMap<>();

    /** The requests that a server has received since its last start and has not answered. */
    private final Set<Message> requestsWithoutReply = new LinkedHashSet<>();

    /** The replies that servers have received from their own group, each with its request. */
    private final Set<List<Object>> forwardedReplies = new HashSet<>();

    ShardJudge(ShardTestProfile profile, GroupUnderTest group, List<Config> history, ToIntFunction<String> bucketOf) {
        this.profile = profile;
        this.group = group;
        this.history = history;
        this.transfers = new ShardTransferJudge(group, history, states);
        this.commands = new ShardCommandJudge(profile, group, history, states, bucketOf, transfers);
    }

    // ---- for the test -----------------------------------------------------------------------------------------------

    /** The state after the last entry that a server has applied. */
    GroupModel state() {
        return states.getLast();
    }

    ShardCommandJudge commands() {
        return commands;
    }

    ShardTransferJudge transfers() {
        return transfers;
    }

    /** The buckets that a server reports as {@code FROZEN}. */
    static List<Integer> frozenBuckets(Server server) {
        return server.status(0).getBucketsList().stream()
                .filter(bucket -> bucket.getStatus() == BucketStatus.FROZEN)
                .map(BucketState::getBucket)
                .toList();
    }

    /** Checks the status that a server reports in {@code state}, unless the group has never had the bucket. */
    void checkStatus(Server server, GroupModel state, int bucket) {
        Expected<BucketStatus> expected = ShardSpecification.status(state, history, bucket);
        BucketStatus reported = statusOf(server, bucket);
        require(
                reported == expected.value() || expected.value() == BucketStatus.ABSENT,
                PROTOCOL,
                () -> state.version() == 1
                        ? Text.of("shard-task.first-bucket-not-served", server, 1, bucket, reported, expected.value())
                                .breaking(reported == BucketStatus.PULLING ? "4B.4" : "4A.9")
                        : Text.of(
                                        "shard-task.wrong-status",
                                        server,
                                        state.version(),
                                        bucket,
                                        reported,
                                        expected.value())
                                .breaking(expected.rule()));
    }

    private static BucketStatus statusOf(Server server, int bucket) {
        return server.status(bucket).getBucketsList().stream()
                .filter(each -> each.getBucket() == bucket)
                .map(BucketState::getStatus)
                .findFirst()
                .orElse(BucketStatus.ABSENT);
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
        int pendingConfigs = server.replica().pendingProposalsOfOneConfig();
        Efficiency.require(
                pendingConfigs <= MAX_PENDING_CONFIGS,
                RPC_BUDGET,
                () -> Text.of("shard-spec.too-many-proposals", server, pendingConfigs));
        int openCursors = server.replica().openCursors();
        Efficiency.require(
                openCursors <= MAX_OPEN_CURSORS,
                SIZE_BUDGET,
                () -> Text.of("shard-spec.cursors-not-closed", server, openCursors));
        long accesses = server.replica().mostAccessesPerCommand();
        long maxAccesses = ACCESSES_PER_COMMAND.value()
                + ACCESSES_PER_BUCKET.value() * history.get(0).buckets().size()
                + ACCESSES_PER_VERSION.value() * history.size();
        Efficiency.require(
                ACCESSES_PER_COMMAND.admits("lab4.cost.accesses", accesses, maxAccesses),
                SIZE_BUDGET,
                () -> Text.of("shard-spec.command-too-expensive", server, accesses, maxAccesses));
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
            boolean isLoaded = applied.isEmpty(); // after a restart or a snapshot
            if (isLoaded) {
                transfers.recordLoading(server, states.get((int) index));
            }
            Status expected = statuses.get((int) index);
            require(
                    status.isEquivalentTo(expected),
                    DETERMINISM,
                    () -> index == 0
                            ? Text.of("shard-spec.wrong-initial-status", server, status.text(), expected.text())
                            : Text.of("shard-spec.status-differs", server, index, status.text(), expected.text())
                                    .breaking(isLoaded ? "4A.9" : ruleOfDifference(index, status, expected)));
            status.lastChanges()
                    .forEach((bucket, version) -> checkLastChange(server, status.version(), bucket, version));
        }
    }

    /** Servers that agree on the version but serve other buckets during a handover most likely disagree about its progress. */
    private String ruleOfDifference(long index, Status status, Status expected) {
        boolean hadHandover = !states.get((int) index - 1).awaitedHandovers().isEmpty();
        return hadHandover && status.version() == expected.version() ? "4B.9" : "general.same-state";
    }

    private Status status(Server server) {
        long version = 0;
        Map<Integer, Long> lastChanges = new HashMap<>();
        NavigableSet<Integer> serving = new TreeSet<>();
        int nextBucket = 0;
        do {
            StatusReply page = server.status(nextBucket);
            version = page.getConfigVersion();
            for (BucketState bucket : page.getBucketsList()) {
                if (bucket.getStatus() != BucketStatus.ABSENT) {
                    requireBucket(server, bucket.getBucket());
                }
                if (bucket.getStatus() != BucketStatus.ABSENT && bucket.getStatus() != BucketStatus.GARBAGE) {
                    lastChanges.put(bucket.getBucket(), bucket.getVersion());
                }
                if (bucket.getStatus() == BucketStatus.SERVING) {
                    serving.add(bucket.getBucket());
                }
            }
            int firstBucket = nextBucket;
            require(
                    page.getNextBucket() == 0 || page.getNextBucket() > firstBucket,
                    PROTOCOL,
                    () -> Text.of("shard-spec.status-never-ends", server, firstBucket, page.getNextBucket()));
            nextBucket = page.getNextBucket();
        } while (nextBucket != 0);
        return new Status(version, serving, lastChanges);
    }

    private void requireBucket(Server server, int bucket) {
        int count = history.get(0).buckets().size();
        require(
                bucket >= 0 && bucket < count,
                PROTOCOL,
                () -> Text.of("shard-task.no-such-bucket", count - 1, server, bucket));
    }

    /** Checks the version with which the group has last gained or lost a bucket, as a server reports it. */
    private void checkLastChange(Server server, long currentVersion, int bucket, long reported) {
        long expected = lastChange(currentVersion, bucket);
        Efficiency.require(
                reported == expected,
                PROTOCOL,
                () -> expected == 0
                        ? Text.of("shard-spec.change-of-foreign-bucket", server, bucket, reported)
                        : Text.of("shard-spec.wrong-last-change", server, bucket, reported, expected));
    }

    /** The version with which the group has last gained or lost a bucket; 0 if it has never owned it. */
    long lastChange(long currentVersion, int bucket) {
        return ShardSpecification.lastChange(history, GroupUnderTest.GID, currentVersion, bucket);
    }

    /** Finds out what an entry has changed, and checks that this is permitted. */
    private void follow(Server server, Applied entry, List<Execution> executions, Status status) {
        GroupModel before = state();
        GroupModel next = before;
        for (Execution execution : executions) {
            next = commands.checkExecution(server, entry, execution, next);
        }
        if (executions.isEmpty() && entry.client().isPresent()) {
            commands.checkNotExecuted(server, entry, next);
        }
        if (before.version() > 0) { // at version 0, the group does not know the number of buckets
            entry.client().ifPresent(client -> commands.checkScope(entry, client));
        }
        if (status.version() != next.version()) {
            next = checkAdoption(server, next, status);
        }
        for (int bucket : status.serving()) {
            next = transfers.checkServing(server, next, bucket);
        }
        for (int bucket : next.awaitedHandovers().keySet()) {
            require(
                    !before.awaitedHandovers().containsKey(bucket)
                            || !statuses.getLast().lastChanges().containsKey(bucket)
                            || status.lastChanges().containsKey(bucket),
                    LIVENESS,
                    () -> Text.of("shard-spec.pulling-forgotten", server, bucket, entry.index())
                            .breaking(transfers.orDeletion("4B.4", bucket)));
        }
        for (Handover regained :
                Sets.difference(before.copies().keySet(), next.copies().keySet())) {
            if (statusOf(server, regained.bucket()) == BucketStatus.PULLING) { // it must not pull its own copy
                checkStatus(server, next, regained.bucket());
            }
        }
        states.add(next);
        statuses.add(status);
    }

    // ---- configurations ---------------------------------------------------------------------------------------------

    /**
     * Checks that the group may adopt the version in {@code status}, and returns its state afterwards. One entry may
     * adopt several versions, if the result is the same as with one after the other.
     */
    private GroupModel checkAdoption(Server server, GroupModel before, Status status) {
        long version = status.version();
        Supplier<Text> outOfOrder = () -> Text.sentences(
                Text.of("shard-spec.wrong-version-adopted", server, version, before.version()),
                version >= history.size()
                        ? Text.of("shard.latest-version", history.size() - 1)
                        : Text.of("shard-spec.adopt-in-order"));
        require(version > before.version() && version < history.size(), HANDOVER, outOfOrder);
        boolean isSingleVersion = version == before.version() + 1;
        GroupModel next = before;
        while (next.version() < version) {
            for (int bucket : ShardSpecification.bucketsDelayingNextVersion(next, history)) {
                // the same entry may have installed the last chunk
                require(
                        transfers.mayServe(next, bucket),
                        HANDOVER,
                        isSingleVersion
                                ? () -> Text.of("shard-spec.adopted-while-pulling", server, version, bucket)
                                : outOfOrder);
                next = transfers.checkServing(server, next, bucket);
            }
            next = ShardSpecification.adopt(next, history);
            transfers.recordCopies(next);
        }
        require(isSingleVersion || isPossible(status, next), HANDOVER, outOfOrder);
        return next;
    }

    /**
     * Whether a server in {@code state} may report {@code status}. Before step 4B, it need not report the version in
     * which its group has gained a bucket.
     */
    private boolean isPossible(Status status, GroupModel state) {
        return status.serving().stream().allMatch(bucket -> transfers.mayServe(state, bucket))
                && (!profile.hasMigration()
                        || status.lastChanges().entrySet().stream()
                                .allMatch(change -> change.getValue() == lastChange(state.version(), change.getKey())));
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
            commands.recordArrival(receiver.get(), message);
        }
        if (message.isReply() && group.server(message.from()).isPresent()) {
            forwardedReplies.add(exchange(message.to(), message));
        }
        transfers.recordArrival(
                message, states.get((int) receiver.get().replica().appliedIndex()));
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

            if (forwardedReplies.remove(exchange(message.from(), message))) {
                return; // the server passes on the reply of another one, which has been checked
            }
            GroupModel state = states.get((int) sender.get().replica().appliedIndex());
            switch (message.methodName()) {
                case "DoCommand" -> commands.checkReply(sender.get(), message);
                case "Pull" -> transfers.checkPullReply(sender.get(), message, state);
                case "Push" -> transfers.checkPushReply(sender.get(), message, state);
                case "Delete" -> transfers.checkDeleteReply(sender.get(), message, state);
                default -> {}
            }
        } else if (message.methodName().equals("Delete")
                && group.server(message.to()).isEmpty()) {
            transfers.checkDeleteRequest(sender.get(), message);
        } else if (message.methodName().equals("Push")
                && group.server(message.to()).isEmpty()) {
            transfers.checkPushRequest(sender.get(), message);
        }
    }

    private static List<Object> exchange(Address server, Message reply) {
        return List.of(server, reply.methodName(), reply.request().payload(), reply.payload());
    }

    /** Whether two requests are equal. A sender that repeats a request needs only one reply. */
    private static boolean isRepetition(Message request, Message other) {
        return request.to().equals(other.to())
                && request.methodName().equals(other.methodName())
                && request.payload().equals(other.payload());
    }
}
