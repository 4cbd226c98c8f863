// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.shard.HandoverMessages.handoverOf;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.multiraft.config.Config;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.Role;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.DeleteReply;
import io.multiraft.shard.rpc.KeyValue;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.PushReply;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import io.multiraft.shard.rpc.TransferError;
import io.multiraft.storage.Keys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A group other than the one under test, with scripted servers. It follows {@link ShardSpecification}, but acts only
 * when the test says so. Therefore all its messages are possible in a real cluster.
 */
final class NeighbourGroup {

    /** The part of a bucket that has arrived. */
    private static final class PartialBucket {
        private final SortedMap<String, String> records = new TreeMap<>();
        private final SortedMap<Long, Long> sessions = new TreeMap<>();
        private final Set<ByteString> installedCursors = new HashSet<>();
        private ByteString cursor = ByteString.EMPTY;
    }

    private List<ScriptedPeer> servers;
    private Optional<Address> crashedServer = Optional.empty();

    /** The current servers, and those that they have replaced. */
    private final Set<Address> allServers = new HashSet<>();

    /** The handovers with which this group has received a whole bucket from the group under test. */
    private final List<Handover> received = new ArrayList<>();

    /** Requests of the group under test that are not lost and have no reply yet, oldest first. */
    private final List<Message> requests = new ArrayList<>();

    private final Map<Handover, PartialBucket> partialBuckets = new HashMap<>();

    /** The cursors that this group has put into its chunks. */
    private final SetMultimap<Handover, ByteString> issuedCursors = HashMultimap.create();

    private GroupModel state;

    /** Why the last chunk of the group under test was of no use; empty if it was. */
    private Text complaint = Text.EMPTY;

    NeighbourGroup(long gid) {
        this.state = GroupModel.initial(gid);
    }

    long gid() {
        return state.gid();
    }

    List<Address> addresses() {
        return servers.stream().map(ScriptedPeer::address).toList();
    }

    /** The group keeps its data, but gets other addresses. The requests to the old ones are lost. */
    void moveTo(List<ScriptedPeer> newServers) {
        servers = newServers;
        allServers.addAll(addresses());
        requests.clear();
    }

    /** From now on, one server neither sends nor receives, instead of one that has crashed before. Returns it. */
    Address crash(Pick server) {
        crashedServer = Optional.of(server.from(addresses()));
        return crashedServer.get();
    }

    boolean hasCrashed(Address server) {
        return crashedServer.equals(Optional.of(server));
    }

    /** The server that sends the requests of this group. */
    ScriptedPeer sender() {
        return servers.get(hasCrashed(servers.get(0).address()) ? 1 : 0);
    }

    boolean hasServer(Address address) {
        return allServers.contains(address);
    }

    List<Handover> received() {
        return received;
    }

    List<Message> requests() {
        return requests;
    }

    /** Removes the {@link #requests} that match, and returns them. */
    List<Message> takeRequests(Predicate<Message> matches) {
        List<Message> taken = requests.stream().filter(matches).toList();
        requests.removeIf(matches);
        return taken;
    }

    GroupModel state() {
        return state;
    }

    void become(GroupModel next) {
        state = next;
    }

    /** Adopts up to {@code maxVersions} configurations, and receives the buckets that {@code neighbours} have for it. */
    void advance(List<Config> history, int maxVersions, List<NeighbourGroup> neighbours) {
        for (int i = 0; i < maxVersions && mayAdoptNext(history); i++) {
            state = ShardSpecification.adopt(state, history);
            neighbours.forEach(this::pullFrom);
        }
        neighbours.forEach(this::pullFrom);
    }

    private boolean mayAdoptNext(List<Config> history) {
        return state.version() + 1 < history.size() && state.awaitedHandovers().isEmpty();
    }

    /** Receives all buckets that {@code other} can hand over, and lets {@code other} delete its frozen copies. */
    private void pullFrom(NeighbourGroup other) {
        for (Handover handover : List.copyOf(state.awaitedHandovers().values())) {
            if (ShardSpecification.replyToPull(other.state, handover) == TransferError.OK) {
                state = ShardSpecification.install(
                        state, handover, other.state.copies().get(handover));
                completeDeletion(handover);
                other.state = ShardSpecification.delete(other.state, handover);
            }
        }
    }

    void completeDeletion(Handover handover) {
        state = state.with(next -> next.pendingDeletions.remove(handover));
    }

    // ==== Requests of the group under test ===========================================================================

    /**
     * Handles a Pull or a Delete request.
     *
     * @param maxItems how many records and sessions a chunk may contain
     */
    MessageLite handle(Message request, int maxItems) {
        return request.methodName().equals("Pull")
                ? pull(request.from(), request.parse(PullRequest.parser()), maxItems)
                : delete(handoverOf(request));
    }

    /** The reply to a Status request, in one page. The first server is the leader. */
    StatusReply status(Message request, List<Config> history) {
        Address leader = sender().address();
        int buckets = state.version() == 0 ? 0 : history.get(0).buckets().size();
        StatusReply.Builder reply = StatusReply.newBuilder()
                .setGid(gid())
                .setConfigVersion(state.version())
                .setBucketCount(buckets)
                .setRole((request.to().equals(leader) ? Role.LEADER : Role.FOLLOWER).name())
                .setLeader(leader.text());
        for (int bucket = Math.max(0, request.parse(StatusRequest.parser()).getFirstBucket());
                bucket < buckets;
                bucket++) {
            BucketStatus status =
                    ShardSpecification.status(state, history, bucket).value();
            if (status != BucketStatus.ABSENT) {
                reply.addBuckets(BucketState.newBuilder()
                        .setBucket(bucket)
                        .setStatus(status)
                        .setVersion(ShardSpecification.lastChange(history, gid(), state.version(), bucket)));
            }
        }
        return reply.build();
    }

    /** The reply of a server that lags, or is not the leader, or could not commit the deletion in time. */
    static DeleteReply refuseDelete(Pick reason) {
        List<TransferError> errors = List.of(TransferError.NOT_YET, TransferError.NOT_LEADER, TransferError.TIMEOUT);
        return DeleteReply.newBuilder().setError(reason.from(errors)).build();
    }

    /** The reply of a server that lags. */
    static MessageLite notYet(Message request) {
        return switch (request.methodName()) {
            case "Pull" ->
                PullReply.newBuilder().setError(TransferError.NOT_YET).build();
            case "Delete" ->
                DeleteReply.newBuilder().setError(TransferError.NOT_YET).build();
            default -> PushReply.newBuilder().setError(TransferError.NOT_YET).build();
        };
    }

    private PullReply pull(Address sender, PullRequest request, int maxItems) {
        Handover handover = new Handover(request.getBucket(), request.getVersion());
        TransferError error = ShardSpecification.replyToPull(state, handover);
        PullReply.Builder reply = PullReply.newBuilder().setError(error);
        if (error == TransferError.OK) {
            ByteString cursor = request.getCursor();
            Violation.require(
                    cursor.isEmpty() || issuedCursors.containsEntry(handover, cursor),
                    Property.HANDOVER,
                    Property.LIVENESS,
                    () -> Text.of(
                                    "shard-spec.unknown-cursor",
                                    sender,
                                    handover.bucket(),
                                    handover.version(),
                                    FieldText.ofData(cursor),
                                    gid())
                            .breaking(issuedCursors.containsValue(cursor) ? "4B.10" : "4B.7"));
            reply.setChunk(chunk(handover, cursor, maxItems));
        }
        return reply.build();
    }

    private DeleteReply delete(Handover handover) {
        TransferError error = ShardSpecification.replyToDelete(state, handover);
        if (error == TransferError.OK) {
            state = ShardSpecification.delete(state, handover);
        }
        return DeleteReply.newBuilder().setError(error).build();
    }

    /** The cursor is the position in the list of all records and sessions. */
    Chunk chunk(Handover handover, ByteString cursor, int maxItems) {
        BucketData data = state.copies().get(handover);
        List<KeyValue> items = new ArrayList<>();
        data.records().forEach((key, value) -> items.add(item(BucketData.bytesOf(key), BucketData.bytesOf(value))));
        data.sessions()
                .forEach((client, sequence) -> items.add(
                        item(Keys.ofLong(client), new ScriptedState.Session(sequence, ByteString.EMPTY).encode())));
        int recordCount = data.records().size();
        int from = cursor.isEmpty() ? 0 : (int) Keys.toLong(cursor, 0);
        int to = endOfChunk(items, from, maxItems);
        boolean done = to == items.size();
        issuedCursors.put(handover, Keys.ofLong(to));
        return Chunk.newBuilder()
                .setBucket(handover.bucket())
                .setVersion(handover.version())
                .setCursor(cursor)
                .addAllRecords(items.subList(Math.min(from, recordCount), Math.min(to, recordCount)))
                .addAllSessions(items.subList(Math.max(from, recordCount), Math.max(to, recordCount)))
                .setNextCursor(done ? ByteString.EMPTY : Keys.ofLong(to))
                .setDone(done)
                .build();
    }

    private static int endOfChunk(List<KeyValue> items, int from, int maxItems) {
        long bytes = 0;
        int to = from;
        for (; to < items.size() && to - from < maxItems; to++) {
            bytes += items.get(to).getSerializedSize();
            if (to > from && bytes > ShardOptions.DEFAULT.chunkBytes()) {
                break;
            }
        }
        return to;
    }

    private static KeyValue item(ByteString key, ByteString value) {
        return KeyValue.newBuilder().setKey(key).setValue(value).build();
    }

    // ==== Requests to the group under test ===========================================================================

    /** The cursor of the next chunk of a bucket that this group is waiting for. */
    ByteString nextCursor(Handover handover) {
        return partialBucket(handover).cursor;
    }

    private PartialBucket partialBucket(Handover handover) {
        return partialBuckets.computeIfAbsent(handover, key -> new PartialBucket());
    }

    /** Whether this group has installed {@code chunk}. */
    boolean hasInstalled(Chunk chunk) {
        return partialBucket(handoverOf(chunk)).installedCursors.contains(chunk.getCursor());
    }

    Text complaint() {
        return complaint;
    }

    /** Like {@link #receive(Chunk)}, for the reply to {@code request}. */
    Optional<BucketData> receive(Chunk chunk, PullRequest request) {
        Optional<BucketData> bucket = receive(chunk);
        if (chunk.equals(Chunk.getDefaultInstance())) {
            complaint = Text.of("shard-spec.no-chunk-in-reply", gid());
        } else if (chunk.getBucket() != request.getBucket() && bucket.isEmpty()) {
            complaint = wrongField("bucket", chunk.getBucket(), request.getBucket());
        }
        return bucket;
    }

    private Text wrongField(String field, Object found, Object wanted) {
        return Text.of("shard-spec.chunk-discarded", gid(), field, found, wanted);
    }

    /** Installs a chunk if it is the next one. Returns the whole bucket after the last chunk. */
    Optional<BucketData> receive(Chunk chunk) {
        Handover handover = handoverOf(chunk);
        PartialBucket partial = partialBucket(handover);
        if (!state.awaitedHandovers().containsValue(handover)) {
            Handover awaited = state.awaitedHandovers().get(chunk.getBucket());
            complaint = awaited == null ? Text.EMPTY : wrongField("version", chunk.getVersion(), awaited.version());
            return Optional.empty();
        } else if (!partial.cursor.equals(chunk.getCursor())) {
            complaint = wrongField("cursor", FieldText.ofData(chunk.getCursor()), FieldText.ofData(partial.cursor));
            return Optional.empty();
        }
        for (KeyValue record : chunk.getRecordsList()) {
            partial.records.put(BucketData.textOf(record.getKey()), BucketData.textOf(record.getValue()));
        }
        partial.sessions.putAll(BucketData.sessionsIn(chunk));
        partial.installedCursors.add(chunk.getCursor());
        partial.cursor = chunk.getNextCursor();
        complaint = !chunk.getDone() && partial.installedCursors.contains(partial.cursor)
                ? Text.of("shard-spec.cursor-leads-back", FieldText.ofData(partial.cursor))
                : Text.EMPTY;
        if (!chunk.getDone()) {
            return Optional.empty();
        }
        BucketData data = new BucketData(partial.records, partial.sessions);
        state = ShardSpecification.install(state, handover, data);
        received.add(handover);
        return Optional.of(data);
    }
}
