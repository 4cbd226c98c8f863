// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.MemoryState;
import io.multiraft.grader.harness.TxnRequestText;
import io.multiraft.grader.lab2.harness.ClientNode;
import io.multiraft.grader.lab2.harness.KvHarness;
import io.multiraft.grader.lab2.harness.StoreWrapper;
import io.multiraft.grader.lab4.spec.TxnStep.Fate;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.txn.TxnParticipant;
import io.multiraft.txn.layer.TxnCommands;
import io.multiraft.txn.layer.TxnStore;
import io.multiraft.txn.rpc.Leftovers;
import io.multiraft.txn.rpc.TxnRecord;
import io.multiraft.txn.rpc.TxnRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Buckets without Raft and without groups. Each is one node, with the participant under test. */
final class ScriptedBuckets {
    static final Duration GIVE_UP_TIME = Duration.ofMillis(2);

    final Simulation simulation;
    final int count;

    final Map<Integer, TxnSender.Exchange> lastRequests = new TreeMap<>();

    private final Implementations code;
    private final List<TxnSender> leaders = new ArrayList<>();
    private final Map<Long, String> attempts = new HashMap<>();
    private final BitSet down = new BitSet();

    /** What the store of lab 2 has at present, and all that it has ever had after a request. */
    private final Map<ByteString, ByteString> values = new HashMap<>();

    private final SetMultimap<ByteString, ByteString> everStored = LinkedHashMultimap.create();
    /** By bucket, until it handles its next request. */
    private final Map<Integer, Leftovers> knownLeftovers = new HashMap<>();

    private Optional<Consumer<TxnSender.Exchange>> interceptor = Optional.empty();
    private Optional<TxnAnalyzer> analyzer = Optional.empty();
    private Duration giveUpTime = GIVE_UP_TIME;
    private long lastId;
    private long lastTimerNumber;
    private boolean hasHadMishap;
    private boolean needsRecovery;

    ScriptedBuckets(Simulation simulation, Implementations code, int count) {
        this.simulation = simulation;
        this.code = code;
        this.count = count;
    }

    Stream<Integer> numbers() {
        return IntStream.range(0, count).boxed();
    }

    int bucketOf(ByteString key) {
        return Key2BucketID.of(key, count);
    }

    static Address addressOf(int bucket) {
        return new Address("b" + bucket);
    }

    void call(NodeContext from, KvCommand command, Consumer<KvReply> onReply) {
        ShardRequest request = ShardRequest.newBuilder().setCommand(command).build();
        from.call(
                addressOf(bucketOf(command.getKey())),
                ShardKvServiceGrpc.getDoCommandMethod(),
                request,
                CallOptions.DEFAULT,
                onReply);
    }

    void boot() {
        for (int bucket : numbers().toList()) {
            TxnSender leader = new TxnSender(this, addressOf(bucket));
            leaders.add(leader);
            leader.node.boot((context, services) -> {
                serve(bucket, new MemoryState(context.storage()), services);
                leader.start(code.transactions());
            });
        }
    }

    private void serve(int bucket, State state, Services services) {
        TxnParticipant participant = code.transactions().transactions().participant(KvLimits.DEFAULT);
        TxnStore store =
                new TxnStore(new ObservedStore(code.kvStore().create(KvLimits.DEFAULT)), () -> participant, key -> {});
        store.stateReplaced(state);
        KvHarness.showStore(code, () -> state);
        services.handle(ShardKvServiceGrpc.getDoCommandMethod(), request -> {
            Optional<Consumer<KvReply>> check =
                    analyzer.map(each -> each.participants.observe(bucket, request.getCommand()));
            KvReply reply = ClientNode.decode(
                    KvReply.parser(), store.execute(request.getCommand(), state).reply());
            TxnCommands.requestIn(request.getCommand()).ifPresent(handled -> knownLeftovers.remove(bucket));
            check.ifPresent(each -> each.accept(reply));
            values.forEach(everStored::put);
            return reply;
        });
    }

    private final class ObservedStore extends StoreWrapper {
        ObservedStore(Application<KvCommand> store) {
            super(store);
        }

        @Override
        public ExecutionResult execute(KvCommand command, State state) {
            switch (command.getOperation()) {
                case PUT -> values.put(command.getKey(), command.getValue());
                case APPEND -> values.merge(command.getKey(), command.getValue(), ByteString::concat);
                case DELETE -> values.remove(command.getKey());
                case GET, UNRECOGNIZED -> {}
            }
            return super.execute(command, state);
        }
    }

    /** Adds a server that recovers the records of all buckets. */
    void useOneLeader() {
        if (!haveOneLeader()) {
            TxnSender leader = new TxnSender(this, new Address("s1"));
            leaders.add(leader);
            leader.node.boot((context, services) -> leader.start(code.transactions()));
        }
    }

    boolean haveOneLeader() {
        return leaders.size() > count;
    }

    /** The server that recovers the records of {@code bucket}. */
    TxnSender leaderOf(int bucket) {
        return leaders.get(haveOneLeader() ? count : bucket);
    }

    /** All servers, beginning with that of each bucket. */
    List<TxnSender> leaders() {
        return leaders;
    }

    Optional<ByteString> valueOf(ByteString key) {
        return Optional.ofNullable(values.get(key));
    }

    /** A copy of the committed values of all buckets. */
    Map<ByteString, ByteString> values() {
        return new HashMap<>(values);
    }

    Set<ByteString> everStored(ByteString key) {
        return everStored.get(key);
    }

    List<TxnRecord> records(int bucket) {
        return leftovers(bucket).getRecordsList();
    }

    Leftovers leftovers(int bucket) {
        return knownLeftovers.computeIfAbsent(bucket, this::readLeftovers);
    }

    Leftovers readLeftovers(int bucket) {
        State state = new MemoryState(
                new MemoryStorage(simulation.node(addressOf(bucket)).currentImage()));
        Leftovers.Builder all = Leftovers.newBuilder();
        do {
            Leftovers page = TxnStore.leftoversOf(state, all.getNextCursor());
            all.clearNextCursor().mergeFrom(page);
        } while (!all.getNextCursor().isEmpty());
        return all.build();
    }

    boolean isDown(int bucket) {
        return down.get(bucket);
    }

    void setDown(int bucket, boolean isDown) {
        down.set(bucket, isDown);
        needsRecovery |= isDown;
    }

    /** If present, it gets all requests, and decides what happens to them. */
    Optional<Consumer<TxnSender.Exchange>> interceptor() {
        return interceptor;
    }

    void setInterceptor(Optional<Consumer<TxnSender.Exchange>> newInterceptor) {
        interceptor = newInterceptor;
    }

    /** How long it takes until a sender gets {@code NO_REPLY}. */
    Duration giveUpTime() {
        return giveUpTime;
    }

    void setGiveUpTime(Duration time) {
        giveUpTime = time;
    }

    void noteMishap(Fate fate) {
        hasHadMishap = true;
        needsRecovery |= fate != Fate.DELAYED;
    }

    boolean hasHadMishap() {
        return hasHadMishap;
    }

    /** Whether a fault may have kept a coordinator from cleaning up. */
    boolean needsRecovery() {
        return needsRecovery;
    }

    /** The id of a new attempt, which stories and pages call {@code name}. */
    long newId(String name) {
        attempts.put(++lastId, name);
        return lastId;
    }

    String nameOf(long id) {
        return attempts.getOrDefault(id, "(" + id + ")");
    }

    /** For example {@code FINISH T1 abort}. */
    String nameOf(TxnRequest request) {
        return TxnRequestText.nameOf(request, nameOf(request.getId()));
    }

    /** From now on, {@code observer} sees all requests, replies and results. */
    void analyzeWith(TxnAnalyzer observer) {
        analyzer = Optional.of(observer);
    }

    /** Lets the analyzer see what a coordinator does or gets, if the run has one. */
    void analyze(Consumer<CoordinatorModel> observation) {
        analyzer.ifPresent(each -> observation.accept(each.coordinators));
    }

    long newTimerNumber() {
        return ++lastTimerNumber;
    }
}
