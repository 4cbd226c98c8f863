// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.export;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.rpc.ConfigRecord;
import io.multiraft.grader.cluster.BucketNumbers;
import io.multiraft.grader.harness.MemoryState;
import io.multiraft.grader.listing.IncompleteException;
import io.multiraft.grader.listing.KeyLister;
import io.multiraft.grader.listing.ListingStore;
import io.multiraft.grader.listing.LostValues;
import io.multiraft.grader.listing.UnfinishedTransactions;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.text.Text;
import io.multiraft.host.HostLimits;
import io.multiraft.host.server.GroupPosition;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.host.storage.DurableStorage;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvLayers;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.KvServer;
import io.multiraft.kv.KvStoreFactory;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.KvServiceGrpc;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.TodoException;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import io.multiraft.service.Application;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.ServiceFactory;
import io.multiraft.service.ServiceOptions;
import io.multiraft.service.State;
import io.multiraft.shard.ShardLayers;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import io.multiraft.shard.rpc.TransferError;
import io.multiraft.storage.Storage;
import io.multiraft.txn.layer.TxnStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/** The store of one server after it has applied its whole log, read through the server's own code. */
final class RecoveredStore {
    private static final List<Address> NO_CONFIG_SERVERS = List.of(new Address("config"));
    private static final int MAX_ATTEMPTS = 10;

    /** What is known about the directory. */
    enum Condition {
        INTACT,
        DAMAGED,
        /** Damaged, and the stored state was removed, because the log begins with the first entry. */
        REBUILT,
        /** Damaged, and Raft cannot apply its log. Only the stored state is read. */
        WITHOUT_LOG
    }

    private final ReadTrackingStorage storage;
    private final OptionalLong gid;
    private final KvStoreFactory stores;
    private final Consumer<String> notices;
    private final OfflineNode node;
    private final SortedMap<Integer, BucketState> buckets = new TreeMap<>();
    private final long clientId = ThreadLocalRandom.current().nextLong();
    private ReplicatedService service;
    private long lastSequence;
    private int bucketCount = 1;

    /** Runs the server on {@code data}, and changes it. {@code gid} is empty for a server of lab 2. */
    RecoveredStore(
            Storage data,
            GroupPosition position,
            OptionalLong gid,
            Implementations code,
            Condition condition,
            Consumer<String> notices) {
        this.storage = new ReadTrackingStorage(data);
        this.gid = gid;
        this.stores =
                ListingStore.around(condition == Condition.INTACT ? code.kvStore() : LostValues.around(code.kvStore()));
        this.notices = notices;
        RaftFactory raft = condition == Condition.WITHOUT_LOG
                ? (config, machine, roleListener) -> new RaftWithoutLog(machine, roleListener)
                : code.raft();
        this.node = new OfflineNode(define(position, raft, code), storage, () -> commitIfLarge(data));
        if (condition == Condition.WITHOUT_LOG) {
            notices.accept(Text.format("export.damaged-log", service.status().lastApplied()));
        } else {
            RaftStatus stored = service.status();
            applyWholeLog(stored);
            notices.accept(
                    condition == Condition.REBUILT
                            ? Text.format("export.state-rebuilt")
                            : Text.format("export.end-of-log", stored.term(), stored.lastIndex()));
        }
        if (storage.hasReturnedLostValue()) {
            notices.accept(Text.format("export.lost-value-used"));
        }
        if (gid.isPresent()) {
            queryBuckets();
        }
    }

    /** Uncommitted writes stay in memory, and those of a whole log may not fit. */
    private static void commitIfLarge(Storage data) {
        if (data instanceof DurableStorage durable
                && durable.uncommitted().bytes() >= HostLimits.DEFAULT.maxRelaxedBytes()) {
            durable.commit();
        }
    }

    private ServerDefinition define(GroupPosition position, RaftFactory raftFactory, Implementations code) {
        ServiceFactory observed = (raft, members, application, options) -> {
            service = code.service().create(raft, members, application, options);
            return service;
        };
        return gid.isPresent()
                ? new ShardLayers(
                                raftFactory,
                                observed,
                                stores,
                                code.transactions().around(code.shard()))
                        .define(gid.getAsLong(), position, NO_CONFIG_SERVERS, ShardOptions.DEFAULT)
                : new KvLayers(raftFactory, observed, stores)
                        .define(position, ServiceOptions.DEFAULT, KvLimits.DEFAULT);
    }

    /** The stored state lags the log, whose last entries may have been acknowledged. */
    private void applyWholeLog(RaftStatus stored) {
        if (stored.term() == 0 || stored.lastIndex() == 0) {
            throw new IncompleteException(Text.format("export.empty-log", Text.of("export.choose-code")));
        } else if (!node.runUntil(() -> service.status().role() == Role.LEADER)) {
            throw new IncompleteException(Text.format("export.not-a-voter"));
        }
        // A linearizable read makes a leader commit the entries of earlier terms.
        execute(KvCommands.command(Operation.GET, "", ""));
        if (!node.runUntil(() -> service.status().lastApplied() >= stored.lastIndex())) {
            throw new IncompleteException(
                    Text.format("export.log-not-applied", service.status().lastApplied(), stored.lastIndex()));
        }
    }

    private void queryBuckets() {
        int first = 0;
        do {
            StatusReply page = node.call(
                    ShardKvServiceGrpc.getStatusMethod(),
                    StatusRequest.newBuilder().setFirstBucket(first).build());
            page.getBucketsList().forEach(state -> buckets.put(state.getBucket(), state));
            bucketCount = Math.max(1, page.getBucketCount());
            first = page.getNextBucket();
        } while (first > 0);
    }

    /** Whether the log has never been compacted. */
    boolean hasWholeLog() {
        return service.status().firstIndex() == 1;
    }

    int bucketCount() {
        return bucketCount;
    }

    /** See {@link KeySource#list}. */
    List<String> list(SortedSet<Integer> chosen, KeyLister lister) {
        List<String> gaps = new ArrayList<>();
        if (gid.isEmpty()) {
            lister.list(0, this::execute);
        } else if (chosen.isEmpty()) {
            gaps.addAll(listServedBuckets(lister));
        } else {
            gaps.addAll(listChosenBuckets(chosen, lister));
        }
        findUnreadRecords().ifPresent(gaps::add);
        return gaps;
    }

    private List<String> listServedBuckets(KeyLister lister) {
        LongAdder keys = new LongAdder();
        KeyLister counting = lister.counting(keys);
        List<Integer> served = new ArrayList<>();
        List<String> gaps = new ArrayList<>();
        buckets.forEach((bucket, state) -> {
            if (state.getStatus() == BucketStatus.SERVING) {
                gaps.addAll(listServedBucket(bucket, counting));
                served.add(bucket);
            } else if (state.getStatus() == BucketStatus.PULLING) {
                gaps.add(Text.format("export.bucket-not-received", bucket, state.getFromGid()));
            }
        });
        notices.accept(
                served.isEmpty()
                        ? Text.format("export.no-served-buckets", gid.getAsLong(), bucketCount)
                        : Text.format(
                                "export.served-buckets",
                                gid.getAsLong(),
                                served.size(),
                                bucketCount,
                                BucketNumbers.ranges(served)));
        reportFrozenCopies(keys.sum()).ifPresent(gaps::add);
        return gaps;
    }

    /** Frozen copies may be outdated, so they are left out. That is a gap if the directory has no other keys. */
    private Optional<String> reportFrozenCopies(long listedKeys) {
        List<Integer> frozen = buckets.keySet().stream()
                .filter(bucket -> hasFrozenCopy(buckets.get(bucket)))
                .toList();
        if (listedKeys == 0 && mayHaveKeys(frozen)) {
            return Optional.of(
                    Text.format("export.only-frozen-copies", BucketNumbers.name(frozen), BucketNumbers.ranges(frozen)));
        } else if (!frozen.isEmpty()) {
            notices.accept(Text.format(
                    "export.frozen-copy-left-out", BucketNumbers.name(frozen), BucketNumbers.ranges(frozen)));
        }
        return Optional.empty();
    }

    private boolean mayHaveKeys(List<Integer> frozen) {
        LongAdder keys = new LongAdder();
        KeyLister counting = new KeyLister(bucketCount, false, page -> keys.add(page.size()));
        try {
            return frozen.stream()
                    .anyMatch(bucket -> !listFrozenCopy(bucket, counting).isEmpty() || keys.sum() > 0);
        } catch (IncompleteException e) {
            return true; // an export of these buckets will say why they cannot be read
        }
    }

    private List<String> listServedBucket(int bucket, KeyLister lister) {
        lister.list(bucket, this::execute);
        return gapsOf(bucket, lister.unfinishedIn(bucket, this::execute));
    }

    /** Only a running cluster can finish a transaction, because its decision may lie in another group. */
    private static List<String> gapsOf(int bucket, UnfinishedTransactions unfinished) {
        if (unfinished.isEmpty()) {
            return List.of();
        }
        List<String> keys =
                unfinished.lockedKeys().stream().map(JsonLine::formatKey).toList();
        return List.of(
                keys.isEmpty()
                        ? Text.format("export.unfinished-records", bucket)
                        : Text.format("export.unfinished-locks", bucket, Text.list(keys)));
    }

    /** A missing bucket is only a gap, because the administrator cannot know which ones had arrived. */
    private List<String> listChosenBuckets(SortedSet<Integer> chosen, KeyLister lister) {
        List<String> gaps = new ArrayList<>();
        List<Integer> missing = new ArrayList<>();
        for (int bucket : chosen) {
            BucketState state = buckets.getOrDefault(bucket, BucketState.getDefaultInstance());
            if (state.getStatus() == BucketStatus.SERVING) {
                gaps.addAll(listServedBucket(bucket, lister));
            } else if (hasFrozenCopy(state)) {
                notices.accept(Text.format("export.frozen-copy", bucket, frozenVersionOf(state)));
                gaps.addAll(listFrozenCopy(bucket, lister));
            } else {
                missing.add(bucket);
            }
        }
        if (missing.size() == chosen.size()) {
            throw new IncompleteException(Text.format("export.bucket-not-here", BucketNumbers.name(missing)));
        } else if (!missing.isEmpty()) {
            gaps.add(Text.format("export.other-buckets-only", BucketNumbers.name(missing)));
        }
        return gaps;
    }

    private static long frozenVersionOf(BucketState state) {
        return state.getFrozenCopyVersion() > 0 ? state.getFrozenCopyVersion() : state.getVersion();
    }

    private static boolean hasFrozenCopy(BucketState state) {
        return state.getStatus() == BucketStatus.FROZEN || state.getFrozenCopyVersion() > 0;
    }

    /** No Get reaches a frozen copy, so it is pulled as its next owner would. */
    private List<String> listFrozenCopy(int bucket, KeyLister lister) {
        PullRequest.Builder request = PullRequest.newBuilder()
                .setGid(buckets.get(bucket).getFrozenCopyNextGid())
                .setBucket(bucket)
                .setVersion(frozenVersionOf(buckets.get(bucket)));
        Application<KvCommand> store = stores.create(KvLimits.DEFAULT);
        List<String> gaps = new ArrayList<>();
        PullReply reply;
        do {
            reply = node.call(ShardKvServiceGrpc.getPullMethod(), request.build());
            if (reply.getError() != TransferError.OK) {
                throw new IncompleteException(Text.format("export.pull-refused", bucket, reply.getError()));
            }
            State chunk = new MemoryState();
            reply.getChunk().getRecordsList().forEach(record -> chunk.put(record.getKey(), record.getValue()));
            gaps.addAll(gapsOf(bucket, UnfinishedTransactions.ofPages(cursor -> TxnStore.leftoversOf(chunk, cursor))));
            State values = TxnStore.valuesOf(chunk);
            store.stateReplaced(values);
            lister.list(
                    bucket,
                    get -> resultOf(KvServer.toReply(
                            new Outcome.Replied(store.execute(get, values).reply()))));
            request.setCursor(reply.getChunk().getNextCursor());
        } while (!reply.getChunk().getDone());
        return gaps;
    }

    /** The start, the status and the listing have asked for everything that the code knows, except the sessions. */
    private Optional<String> findUnreadRecords() {
        try {
            for (int scope = 0; scope < bucketCount; scope++) {
                service.state().sessions(scope, ByteString.EMPTY).close();
            }
        } catch (TodoException e) {
            // before step 2B, there are no sessions
        }
        long unread = storage.countUnreadRecords(this::isConfiguration);
        return unread == 0
                ? Optional.empty()
                : Optional.of(Text.format("export.unread-records", unread, Text.of("export.choose-code")));
    }

    /** A group may store an earlier configuration and never read it, as in a directory of format 3. */
    private boolean isConfiguration(ByteString value) {
        try {
            return gid.isPresent() && ConfigRecord.parseFrom(value).getBucketsCount() == bucketCount;
        } catch (InvalidProtocolBufferException e) {
            return false;
        }
    }

    private KvResult execute(KvCommand get) {
        KvReply reply = send(get);
        for (int attempt = 1; attempt < MAX_ATTEMPTS && reply.getError() == ErrorCode.TIMEOUT; attempt++) {
            reply = send(get);
        }
        return resultOf(reply);
    }

    private KvReply send(KvCommand get) {
        lastSequence++;
        return gid.isPresent()
                ? node.call(
                        ShardKvServiceGrpc.getDoCommandMethod(),
                        ShardRequest.newBuilder()
                                .setClientId(clientId)
                                .setSequence(lastSequence)
                                .setCommand(get)
                                .build())
                : node.call(
                        KvServiceGrpc.getDoCommandMethod(),
                        KvRequest.newBuilder()
                                .setClientId(clientId)
                                .setSequence(lastSequence)
                                .setCommand(get)
                                .build());
    }

    private static KvResult resultOf(KvReply reply) {
        return switch (reply.getError()) {
            case OK -> new KvResult.Found(reply.getValue());
            case NO_SUCH_KEY -> new KvResult.NoSuchKey();
            default -> new KvResult.GaveUp(reply.getError().name());
        };
    }
}
