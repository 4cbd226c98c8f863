// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.Property.AVAILABILITY;
import static io.multiraft.grader.check.Property.EXACTLY_ONCE;
import static io.multiraft.grader.check.Property.HANDOVER;
import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.check.Property.PROTOCOL;
import static io.multiraft.grader.check.Property.RPC_BUDGET;
import static io.multiraft.grader.check.Property.SINGLE_OWNER;
import static io.multiraft.grader.check.Property.SIZE_BUDGET;
import static io.multiraft.grader.check.Violation.require;
import static io.multiraft.grader.check.shard.HandoverMessages.errorOf;
import static io.multiraft.grader.check.shard.HandoverMessages.handoverOf;
import static io.multiraft.grader.check.shard.HandoverMessages.isOkReply;
import static io.multiraft.grader.check.shard.HandoverMessages.isRequest;
import static io.multiraft.grader.check.shard.HandoverMessages.validChunkIn;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.grader.check.Efficiency;
import io.multiraft.grader.check.shard.ChunkLog;
import io.multiraft.grader.lab4.spec.GroupUnderTest.Server;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.text.Text;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.PushRequest;
import io.multiraft.shard.rpc.TransferError;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Checks how the group under test sends, receives and deletes buckets (steps 4B and 4D). */
final class ShardTransferJudge {
    private final GroupUnderTest group;
    private final List<Config> history;
    private final List<GroupModel> states;

    /** All frozen copies that the group has ever had. */
    private final Map<Handover, BucketData> frozenCopies = new HashMap<>();

    /** The chunks that the group has received. */
    private final ChunkLog arrivedChunks = new ChunkLog();

    private final Set<Handover> pulledHandovers = new HashSet<>();

    /** The buckets for which a chunk has arrived twice, or has arrived although the group did not wait for it. */
    private final Set<Integer> bucketsWithSurplusChunk = new HashSet<>();

    private final Set<Message> earlyDeletes = new HashSet<>();
    private boolean hasReceivedChunk;

    /** The complete data of the buckets of which neighbours have sent chunks. */
    private final Map<Handover, BucketData> sentBuckets = new HashMap<>();

    /**
     * The handovers whose copies the group may delete, each with the commit index at which it first learned this: from a
     * Delete request, or from the reply OK to the last chunk that it has pushed.
     */
    private final Map<Handover, Long> releasedCopies = new HashMap<>();

    /** The commit index at which each chunk first arrived in a Push request. */
    private final Map<Chunk, Long> pushedChunks = new HashMap<>();

    /** By server: the deletions that it has had to load after a restart or a snapshot, and has not requested since. */
    private final SetMultimap<Server, Handover> loadedDeletions = HashMultimap.create();

    /** {@code states} is the list of {@link ShardJudge}: the state of the group after each entry, by log index. */
    ShardTransferJudge(GroupUnderTest group, List<Config> history, List<GroupModel> states) {
        this.group = group;
        this.history = history;
        this.states = states;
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

    /** The rule that the group breaks if it no longer asks for the deletion of {@code handover}. */
    String ruleOfMissingDelete(Handover handover) {
        boolean hasLaterDeletion = states.getLast().pendingDeletions().stream()
                .anyMatch(other -> other.bucket() == handover.bucket() && other.version() > handover.version());
        return hasLaterDeletion || loadedDeletions.containsEntry(group.leader(), handover) ? "4D.2" : "4D.8";
    }

    /** {@code server} has restarted with this state, or has received it in a snapshot. */
    void recordLoading(Server server, GroupModel state) {
        loadedDeletions.putAll(server, state.pendingDeletions());
    }

    /** Whether a chunk of {@code bucket} has arrived that the group must not install. */
    boolean hasReceivedSurplusChunk(int bucket) {
        return bucketsWithSurplusChunk.contains(bucket);
    }

    /** Whether a Delete request has arrived at a server that had not adopted its version. */
    boolean hasArrivedEarly(Message delete) {
        return earlyDeletes.contains(delete);
    }

    /** {@code rule} demands some data of {@code bucket}. If a Delete for it has arrived, that may have removed too much. */
    String[] orDeletion(String rule, int bucket) {
        boolean hasDeleted = releasedCopies.keySet().stream().anyMatch(handover -> handover.bucket() == bucket);
        return hasDeleted ? new String[] {"4D.3", rule} : new String[] {rule};
    }

    /** Compares a bucket that a neighbour has received completely with the group's frozen copy. */
    void checkReceived(Handover handover, BucketData received) {
        BucketData copy = frozenCopies.get(handover);
        int bucket = handover.bucket();
        long version = handover.version();
        require(copy != null, HANDOVER, () -> Text.of("shard-spec.last-chunk-without-copy", bucket, version));
        require(
                copy.records().equals(received.records()),
                HANDOVER,
                () -> Text.of(
                                "shard-spec.chunks-differ",
                                bucket,
                                version,
                                BucketData.describe(copy.records(), received.records()),
                                BucketData.describe(received.records(), copy.records()))
                        .breaking(orDeletion("4B.7", bucket)));
        require(
                copy.sessions().equals(received.sessions()),
                EXACTLY_ONCE,
                () -> Text.of(
                        "shard-spec.sessions-differ",
                        bucket,
                        version,
                        without(copy.sessions(), received.sessions()),
                        without(received.sessions(), copy.sessions())));
    }

    private static Map<Long, Long> without(Map<Long, Long> sessions, Map<Long, Long> others) {
        return Maps.filterEntries(sessions, session -> !others.entrySet().contains(session));
    }

    /** Whether the group serves a bucket in this state, or has received all of its chunks. */
    boolean mayServe(GroupModel state, int bucket) {
        Handover awaited = state.awaitedHandovers().get(bucket);
        return awaited == null ? ShardSpecification.serves(state, bucket) : hasArrived(awaited);
    }

    /** Checks that the group may serve a bucket. Returns the next state, in which it has received the bucket. */
    GroupModel checkServing(Server server, GroupModel before, int bucket) {
        if (ShardSpecification.serves(before, bucket)) {
            return before;
        }
        Handover handover = before.awaitedHandovers().get(bucket);
        require(
                handover != null,
                SINGLE_OWNER,
                () -> Text.of("shard-spec.serves-foreign-bucket", server, bucket, before.version(), before.gid())
                        .breaking(ShardSpecification.status(before, history, bucket)
                                .rule()));
        require(
                hasArrived(handover),
                HANDOVER,
                () -> Text.of(
                                "shard-spec.served-without-chunks",
                                server,
                                bucket,
                                handover.version(),
                                arrivedChunks.of(handover).stream()
                                        .map(Chunk::getCursor)
                                        .distinct()
                                        .count(),
                                before.gid())
                        .breaking(ruleOfWaiting(before, handover)));
        return ShardSpecification.install(before, handover, sentBuckets.get(handover));
    }

    /** The rule that a group breaks if it serves the bucket of an incomplete {@code handover} in {@code state}. */
    private String ruleOfWaiting(GroupModel state, Handover handover) {
        if (!states.getLast().awaitedHandovers().containsValue(handover)) {
            return ShardSpecification.status(state, history, handover.bucket()).rule(); // it has not waited at all
        }
        Set<Chunk> chunks = arrivedChunks.of(handover);
        boolean hasUnexpectedChunk =
                chunks.isEmpty() ? hasReceivedChunk : chunks.stream().anyMatch(Chunk::getDone);
        return hasUnexpectedChunk ? "4B.10" : "4B.12";
    }

    /** Whether a reply to a Pull of the group has brought it a chunk. */
    boolean wasPulled(Handover handover) {
        return pulledHandovers.contains(handover);
    }

    /** Whether all chunks of a bucket have arrived at some server of the group. */
    boolean hasArrived(Handover handover) {
        return sentBuckets.containsKey(handover) && arrivedChunks.isComplete(handover);
    }

    void checkPullReply(Server server, Message message, GroupModel state) {
        PullReply reply = message.parse(PullReply.parser());
        Handover handover = handoverOf(message.request());
        TransferError error = reply.getError();
        Text facts =
                Text.of("shard-spec.pull-reply", server, state.version(), handover.bucket(), handover.version(), error);
        Efficiency.require(
                error == TransferError.OK
                        || reply.getChunk().getRecordsCount() + reply.getChunk().getSessionsCount() == 0,
                RPC_BUDGET,
                () -> Text.of("shard-spec.data-with-error", facts));
        boolean isTooEarly = ShardSpecification.replyToPull(state, handover) == TransferError.NOT_YET;
        if (error != TransferError.OK && error != TransferError.GONE) {
            require(
                    isTooEarly || error != TransferError.NOT_YET,
                    AVAILABILITY,
                    LIVENESS,
                    () -> Text.of("shard-spec.not-yet-after-adoption", facts, handover.version())
                            .breaking(ShardSpecification.rulesOfRefusal(
                                    message.request().parse(PullRequest.parser()),
                                    !state.awaitedHandovers().isEmpty())));
            return;
        }
        require(
                !isTooEarly || error == TransferError.OK,
                PROTOCOL,
                () -> Text.of("shard-spec.gone-before-adoption", facts));
        require(!isTooEarly, HANDOVER, () -> Text.of("shard-spec.pull-answered-early", facts));
        if (error == TransferError.OK) {
            checkChunk(facts, reply.getChunk(), state, handover);
        } else {
            require(
                    ShardSpecification.replyToPull(state, handover) == TransferError.GONE
                            || releasedCopies.containsKey(handover)
                            || isReplaced(state, handover),
                    HANDOVER,
                    () -> Text.of("shard-spec.copy-gone", facts)
                            .breaking(orDeletion(
                                    ShardSpecification.ruleOfCopy(state, history, handover), handover.bucket())));
        }
    }

    /** Whether a chunk of a later handover may have replaced a frozen copy. */
    private boolean isReplaced(GroupModel state, Handover handover) {
        return Optional.ofNullable(state.awaitedHandovers().get(handover.bucket()))
                .filter(later -> !arrivedChunks.of(later).isEmpty())
                .isPresent();
    }

    private void checkChunk(Text facts, Chunk chunk, GroupModel state, Handover handover) {
        BucketData copy = frozenCopies.get(handover);
        require(copy != null, HANDOVER, () -> Text.of("shard-spec.chunk-without-copy", facts));
        boolean isGone = !state.copies().containsKey(handover) || isReplaced(state, handover);
        chunk.getRecordsList().forEach(record -> {
            String key = BucketData.textOf(record.getKey());
            String value = BucketData.textOf(record.getValue());
            require(
                    value.equals(copy.records().get(key)),
                    HANDOVER,
                    () -> Text.of(
                                    "shard-spec.wrong-record-in-chunk",
                                    facts,
                                    BucketData.showKey(key),
                                    BucketData.abbreviate(value),
                                    BucketData.describe(
                                            copy.records(),
                                            Maps.filterKeys(copy.records(), other -> !other.equals(key))))
                            .breaking(
                                    isGone
                                            ? new String[] {"4B.5"}
                                            : rulesOfWrongRecord(record.getKey(), state, handover)));
        });
        BucketData.sessionsIn(chunk).forEach((client, sequence) -> {
            require(
                    sequence == copy.lastSequence(client),
                    EXACTLY_ONCE,
                    () -> Text.of(
                                    "shard-spec.wrong-session-in-chunk",
                                    facts,
                                    client,
                                    sequence,
                                    copy.lastSequence(client))
                            .breaking(isGone ? "4B.5" : "4B.8"));
        });
    }

    /** The rules that a group breaks if a chunk has another value for {@code key} than the frozen copy. */
    private String[] rulesOfWrongRecord(ByteString key, GroupModel state, Handover handover) {
        if (frozenCopies.get(handover).records().containsKey(BucketData.textOf(key))) {
            return new String[] {"4B.3"};
        } else if (Key2BucketID.of(key, history.get(0).buckets().size()) != handover.bucket()) {
            return new String[] {"4B.7", "4A.2"}; // the key is converted wrongly, or belongs to another bucket
        }
        return new String[] {ShardSpecification.wasReceived(state, history, handover.bucket()) ? "4B.11" : "4B.7"};
    }

    /**
     * Fails if a Push is confirmed too early. Its chunk cannot be installed before the group has committed an entry
     * after its arrival.
     */
    void checkPushReply(Server server, Message message, GroupModel state) {
        PushRequest request = message.request().parse(PushRequest.parser());
        Handover handover = handoverOf(request.getChunk());
        boolean isIncomplete = state.version() < request.getConfigVersion()
                || state.awaitedHandovers().containsValue(handover);
        require(
                errorOf(message) != TransferError.OK
                        || !isIncomplete
                        || group.log().commitIndex() > pushedChunks.get(request.getChunk()),
                HANDOVER,
                () -> Text.of("shard-spec.push-confirmed-early", server, handover.bucket(), handover.version()));
    }

    void checkDeleteReply(Server server, Message message, GroupModel state) {
        Handover handover = handoverOf(message.request());
        if (errorOf(message) != TransferError.OK) {
            return;
        }
        int bucket = handover.bucket();
        Efficiency.require(
                ShardSpecification.replyToDelete(state, handover) == TransferError.OK,
                SIZE_BUDGET,
                () -> Text.of(
                        "shard-spec.delete-confirmed-early", server, bucket, handover.version(), state.version()));
        Efficiency.require(
                group.log().commitIndex() > releasedCopies.get(handover) || !keepsCopy(server, handover),
                SIZE_BUDGET,
                () -> Text.of("shard-spec.confirmed-without-deletion", server, bucket, handover.version()));
    }

    /**
     * Whether the status or the storage of {@code server} shows that it has the frozen copy for {@code handover}. A design
     * may keep several copies of a bucket, so what an earlier copy could explain does not count.
     */
    boolean keepsCopy(Server server, Handover handover) {
        GroupModel state = states.get((int) server.replica().appliedIndex());
        BucketData copy = state.copies().get(handover);
        if (copy == null || isReplaced(state, handover)) {
            return false;
        }
        Collection<BucketData> earlier = Maps.filterKeys(
                        frozenCopies,
                        other -> other.bucket() == handover.bucket() && other.version() < handover.version())
                .values();
        Set<String> ownValues = new HashSet<>(copy.records().values());
        ownValues.remove("");
        earlier.forEach(other -> other.records().values().forEach(ownValues::remove));
        return (earlier.isEmpty() && ShardJudge.frozenBuckets(server).contains(handover.bucket()))
                || storesAny(server, ownValues);
    }

    private static boolean storesAny(Server server, Set<String> values) {
        return !values.isEmpty()
                && server.replica().image().toMap().values().stream()
                        .flatMap(records -> records.values().stream())
                        .map(BucketData::textOf)
                        .anyMatch(stored -> values.stream().anyMatch(stored::contains));
    }

    void checkPushRequest(Server server, Message message) {
        Chunk chunk = message.parse(PushRequest.parser()).getChunk();
        Handover handover = handoverOf(chunk);
        boolean hasEffect = chunk.getDone() || chunk.getRecordsCount() + chunk.getSessionsCount() > 0;
        require(
                !hasEffect || frozenCopies.containsKey(handover),
                HANDOVER,
                () -> Text.of("shard-spec.pushed-without-copy", server, handover.bucket(), handover.version()));
    }

    void checkDeleteRequest(Server server, Message message) {
        Handover handover = handoverOf(message);
        loadedDeletions.remove(server, handover);
        require(
                states.stream().anyMatch(state -> state.pendingDeletions().contains(handover)),
                HANDOVER,
                () -> Text.of("shard-spec.delete-requested-early", server, handover.bucket(), handover.version()));
    }

    /** Records a chunk, or the permission to delete a copy, that has arrived at a server with this {@code state}. */
    void recordArrival(Message message, GroupModel state) {
        validChunkIn(message).ifPresent(chunk -> {
            recordChunk(chunk);
            if (message.isReply() && message.methodName().equals("Pull")) {
                pulledHandovers.add(handoverOf(chunk));
            }
        });
        long commitIndex = group.log().commitIndex();
        if (isRequest(message, "Push")) {
            pushedChunks.putIfAbsent(message.parse(PushRequest.parser()).getChunk(), commitIndex);
        } else if (isRequest(message, "Delete")) {
            releasedCopies.putIfAbsent(handoverOf(message), commitIndex);
            if (handoverOf(message).version() > state.version()) {
                earlyDeletes.add(message);
            }
        } else if (isOkReply(message, "Push")
                && validChunkIn(message.request()).orElseThrow().getDone()) {
            releasedCopies.putIfAbsent(handoverOf(message.request()), commitIndex);
        }
    }

    private void recordChunk(Chunk chunk) {
        Handover handover = handoverOf(chunk);
        if (!states.getLast().awaitedHandovers().containsValue(handover)
                || arrivedChunks.of(handover).stream()
                        .anyMatch(other -> other.getCursor().equals(chunk.getCursor()))) {
            bucketsWithSurplusChunk.add(chunk.getBucket());
        }
        arrivedChunks.add(chunk);
        hasReceivedChunk = true;
    }

    /** The group has adopted a version, and is now in this state. */
    void recordCopies(GroupModel state) {
        frozenCopies.putAll(state.copies());
    }
}
