// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import static io.multiraft.grader.check.shard.GarbageChecker.MAX_EMPTY_GROUP_BYTES;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.multiraft.config.Config;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Quantity;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.shard.ChunkSizeOracle;
import io.multiraft.grader.check.shard.GarbageChecker;
import io.multiraft.grader.check.shard.LastConfigQueries;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.BucketData.BucketCommand;
import io.multiraft.grader.spec.GroupUnderTest.Server;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.DeleteReply;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.shard.rpc.TransferError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A run of a model-based test of a shard group with a random sequence of events. The config server, the clients and two
 * other groups (the neighbours) are scripted. After the last step, all servers run and reply, and all groups must
 * receive their buckets.
 */
public final class ShardModelTest extends ModelBasedTest<ScriptedStep<ShardStep>> {
    /** One millisecond. All times are in microseconds. */
    private static final long MILLI = 1_000;

    private static final long SECOND = 1_000 * MILLI;

    /** In milliseconds. */
    private static final long[] WAITS = {3, 20, 60, 110, 110, 250, 1_100, 2_100};

    /** Position in {@link #WAITS} of a wait that is long enough for a leader to poll for the next configuration. */
    static final int POLL_WAIT_INDEX = 3;

    /** Position in {@link #WAITS} of a wait that is long enough for a leader to repeat a request without a reply. */
    static final int RETRY_WAIT_INDEX = 6;

    /** Position in {@link #WAITS} of a wait that is long enough for a proposal to time out. */
    static final int TIMEOUT_WAIT_INDEX = 7;

    /** How soon all groups must serve all of their buckets after the last fault. */
    private static final long SETTLE_TIMEOUT = 15 * SECOND;

    /** How soon a group must serve a bucket if the previous owner replies. */
    private static final long MOVED_BUCKET_TIMEOUT = 4 * SECOND;

    /** How soon a server must reply to each request. A command can take 2 s to fail. */
    private static final long REPLY_TIMEOUT = 3 * SECOND;

    /** How soon a group adopts a new configuration. */
    private static final long CONFIG_TIME = 220 * MILLI;

    /** How soon all frozen copies must be deleted after all groups have received their buckets. */
    private static final long DELETION_TIMEOUT = 20 * SECOND;

    /** In each of these rounds, a leader would repeat a Delete request if it ignored the reply. */
    private static final int IDLE_ROUNDS = 5;

    private static final long IDLE_TIME = 110 * MILLI;

    /** A leader may miss OK replies, so it may repeat a Delete request if at most this many were sent. */
    private static final int MAX_CONFIRMATIONS = 2;

    private static final int[] CHUNK_BYTES = {1, 40, 40, 400};
    private static final int KEYS_PER_BUCKET = 3;

    /** Keys can be long, and can begin with the highest byte. */
    private static final List<String> KEY_PREFIXES = List.of("k", "\u00ff\u00ff", "a-long-key-of-a-client-");

    private static final int FIRST_PRINTABLE = '!';
    private static final int PRINTABLE_CHARACTERS = '~' - '!' + 1;

    private static final NetworkModel IN_ORDER = new NetworkModel(300, 300, 0, 0, 0, 0);

    /** A client. It has at most one command in progress. */
    private static final class Client {
        private final long id;
        private long lastSequence;
        private Optional<BucketCommand> last = Optional.empty();

        Client(long id) {
            this.id = id;
        }
    }

    /** A reply of a neighbour that has not arrived yet. */
    private record LateReply(ScriptedPeer peer, Message request, MessageLite reply, String text) {}

    /** A request of a neighbour that can arrive again. */
    private record SentRequest(NeighbourGroup sender, MessageLite request) {}

    private final ShardTestProfile profile;
    private final Simulation simulation;
    private final int buckets;
    private final List<Config> history = new ArrayList<>();
    private final LastConfigQueries lastConfigQueries;
    private final Map<Integer, List<String>> keys = new TreeMap<>();
    private final GroupUnderTest group;
    private final ShardJudge judge;
    private final int chunkBytes;
    private final List<NeighbourGroup> neighbours = new ArrayList<>();
    private final List<Client> clients = List.of(new Client(101), new Client(102), new Client(103));

    /** The client that reads and writes in all buckets after the last step. The transcript omits its commands. */
    private final Client examiner = new Client(104);

    private final List<SentRequest> sentRequests = new ArrayList<>();
    private final List<LateReply> lateReplies = new ArrayList<>();

    /** How often the group received OK to a Delete request after the last step, by the content of the request. */
    private final Map<ByteString, Integer> confirmations = new HashMap<>();

    /** After the last step, the neighbours refuse no Delete requests. */
    private boolean isAfterLastStep;

    private boolean deletionsAwaited;
    private ScriptedPeer clientEndpoint;
    private int valueCount;

    ShardModelTest(ShardTestProfile profile, Implementations implementations, long seed) {
        this.profile = profile;
        this.simulation = new Simulation(seed, IN_ORDER, DiskModel.FAST);
        SimRandom random = SimRandom.of(seed, 0x53434F4E);
        this.buckets = 2 + random.nextInt(4);
        this.chunkBytes = CHUNK_BYTES[random.nextInt(CHUNK_BYTES.length)];
        this.history.add(Config.initial(buckets));
        this.lastConfigQueries = new LastConfigQueries(simulation, List.of(ScriptedConfigServer.ADDRESS));
        for (int number = 0;
                keys.size() < buckets || keys.values().stream().anyMatch(each -> each.size() < KEYS_PER_BUCKET);
                number++) {
            String key = number == 0 ? "" : newKey(number, random);
            List<String> ofBucket = keys.computeIfAbsent(bucketOf(key), bucket -> new ArrayList<>());
            if (ofBucket.size() < KEYS_PER_BUCKET) {
                ofBucket.add(key);
            }
        }
        this.group = new GroupUnderTest(
                simulation,
                implementations,
                ShardOptions.DEFAULT.withChunkBytes(chunkBytes),
                List.of(ScriptedConfigServer.ADDRESS),
                random.nextBoolean(),
                this::keysOfSameBucket);
        this.judge = new ShardJudge(profile, group, history, this::bucketOf);
    }

    /**
     * Half of the keys contain a random character twice, in case the code under test treats that character specially,
     * for example as a separator.
     */
    private static String newKey(int number, SimRandom random) {
        if (number % 2 == 0) {
            return KEY_PREFIXES.get(number / 2 % KEY_PREFIXES.size()) + number;
        }
        char special = (char) (FIRST_PRINTABLE + random.nextInt(PRINTABLE_CHARACTERS));
        return special + "" + number + special + "x";
    }

    /** The random steps that belong to {@code seed}. */
    public static RandomSteps<ScriptedStep<ShardStep>> random(
            ShardTestProfile profile, Implementations implementations, long seed) {
        return new RandomSteps<>(
                profile.drawSteps(SimRandom.of(seed, 0x53544550)),
                () -> new ShardModelTest(profile, implementations, seed));
    }

    private int bucketOf(String key) {
        return Key2BucketID.of(BucketData.bytesOf(key), buckets);
    }

    private Collection<String> keysOfSameBucket(String key) {
        return keys.get(bucketOf(key));
    }

    @Override
    public Optional<Simulation> simulation() {
        return Optional.of(simulation);
    }

    @Override
    public void execute(List<ScriptedStep<ShardStep>> steps) {
        simulation.addObserver(judge);
        simulation.addObserver(new ChunkSizeOracle(chunkBytes));
        simulation.addObserver(new RequestCollector());
        new ScriptedConfigServer(simulation, history);
        simulation.addObserver(lastConfigQueries);
        clientEndpoint = simulation.addScriptedPeer(new Address("client"));
        clientEndpoint.onReply(this::recordReply);
        for (long gid = 2; gid <= 3; gid++) {
            neighbours.add(addNeighbour(gid));
        }
        group.boot();
        group.changeLeader(group.servers().get(0), 0, true);
        run(MILLI);
        steps.forEach(this::execute);
        examine();
    }

    private NeighbourGroup addNeighbour(long gid) {
        List<ScriptedPeer> servers = IntStream.rangeClosed(1, 2)
                .mapToObj(number -> simulation.addScriptedPeer(new Address("g" + gid + "-" + number)))
                .toList();
        NeighbourGroup neighbour = new NeighbourGroup(gid, servers);
        servers.forEach(server -> server.onReply(reply -> receive(neighbour, reply)));
        return neighbour;
    }

    /** Hands each request of the group to the neighbour that will reply to it. */
    private final class RequestCollector implements Observer {
        @Override
        public void onSend(Message message) {
            if (message.isReply() || group.server(message.from()).isEmpty()) {
                return;
            }
            if (!message.to().equals(ScriptedConfigServer.ADDRESS)) {
                checkRepeatedDelete(message);
                neighbours.stream()
                        .filter(neighbour -> neighbour.servers().stream()
                                .anyMatch(server -> server.address().equals(message.to())))
                        .findFirst()
                        .orElseThrow(() -> new Violation(
                                Property.PROTOCOL,
                                message.from() + " sends a request to " + message.to()
                                        + ", which is not a server of another group"))
                        .requests()
                        .add(message);
            }
        }
    }

    // ==== Steps ======================================================================================================

    private void run(long micros) {
        simulation.runUntil(simulation.nowMicros() + micros);
    }

    private static <T> T choose(List<T> options, int choice) {
        return options.get(choice % options.size());
    }

    private void execute(ScriptedStep<ShardStep> step) {
        switch (step.kind()) {
            case CONFIGURE -> configure(step);
            case COMMAND -> sendCommand(step);
            case RETRY -> retry(step);
            case ADVANCE_NEIGHBOUR -> advanceNeighbour(choose(neighbours, step.selector()), step);
            case REPLY -> reply(choose(neighbours, step.selector()), step);
            case REPLY_TO_ALL -> replyToAll(step);
            case DELIVER_LATE_REPLY -> deliverLateReply(step);
            case PULL -> pullChunks(step);
            case DELETE -> delete(choose(neighbours, step.selector()), chooseForDelete(step));
            case REPEAT_REQUEST -> repeatRequest(step);
            case WAIT -> waitFor(WAITS[step.amount() % WAITS.length]);
            case CHANGE_LEADER -> changeLeader(step);
            case ELECT_LAGGING_SERVER ->
                group.servers().stream()
                        .filter(Server::isLagging)
                        .findFirst()
                        .ifPresent(server -> electLaggingServer(server, step));
            case TOGGLE_COMMIT_DELAY -> delayCommits();
            case TOGGLE_LAG -> lag(step);
            case RESTART -> restart(step);
        }
    }

    private void waitFor(long millis) {
        recordWait(millis, () -> run(millis * MILLI));
    }

    // ---- configurations ---------------------------------------------------------------------------------------------

    private void configure(ScriptedStep<ShardStep> step) {
        if (!profile.hasMigration() && history.size() > 1) {
            return;
        }
        Config last = latest();
        List<Long> joinedGids = List.copyOf(last.groups().keySet());
        List<Long> others =
                Stream.of(1L, 2L, 3L).filter(gid -> !joinedGids.contains(gid)).toList();
        int kind = step.choice() % 4;
        if (joinedGids.isEmpty() || (kind == 0 && !others.isEmpty())) {
            long gid = choose(others, step.selector());
            List<Long> joining = profile.hasMigration() ? List.of(gid) : others;
            Map<Long, List<Address>> joined = new HashMap<>(last.groups());
            joining.forEach(each -> joined.put(each, addresses(each)));
            addBalanced(
                    joining.size() == 1 ? "group " + joining.get(0) + " joins" : "groups " + joining + " join",
                    joined,
                    last.buckets());
        } else if (kind == 1) {
            long gid = choose(joinedGids, step.selector());
            Map<Long, List<Address>> remaining = new HashMap<>(last.groups());
            remaining.remove(gid);
            if (step.amount() % 3 == 0) {
                addBalanced("all groups leave", Map.of(), last.buckets());
            } else {
                addBalanced("group " + gid + " leaves", remaining, last.buckets());
            }
        } else {
            int bucket = step.amount() % buckets;
            long gid = choose(joinedGids, step.selector());
            List<Long> owners = new ArrayList<>(last.buckets());
            if (owners.get(bucket) != gid) {
                owners.set(bucket, gid);
                add(owners, last.groups(), "bucket " + bucket + " moves to group " + gid);
            }
        }
        run(step.amount() % 3 * MILLI);
    }

    private Config latest() {
        return history.get(history.size() - 1);
    }

    private List<Address> addresses(long gid) {
        return gid == GroupUnderTest.GID
                ? group.addresses()
                : neighbours.get((int) gid - 2).servers().stream()
                        .map(ScriptedPeer::address)
                        .toList();
    }

    private void addBalanced(String change, Map<Long, List<Address>> groups, List<Long> owners) {
        add(balance(owners, groups), groups, change);
    }

    private void add(List<Long> owners, Map<Long, List<Address>> groups, String change) {
        Config next = new Config(history.size(), owners, new TreeMap<>(groups));
        history.add(next);
        record("Version " + next.version() + " of the configuration: " + change + ". The owners of the buckets are "
                + owners + ".");
    }

    /** Distributes the buckets evenly, and moves only as many as necessary. */
    private static List<Long> balance(List<Long> owners, Map<Long, List<Address>> groups) {
        List<Long> balanced = new ArrayList<>(owners);
        balanced.replaceAll(gid -> groups.containsKey(gid) ? gid : Config.UNASSIGNED);
        if (groups.isEmpty()) {
            return balanced;
        }
        Comparator<Long> bySize =
                Comparator.<Long>comparingLong(gid -> count(balanced, gid)).thenComparing(Comparator.naturalOrder());
        while (true) {
            long smallest = groups.keySet().stream().min(bySize).orElseThrow();
            long largest = groups.keySet().stream().max(bySize).orElseThrow();
            int unassigned = balanced.indexOf(Config.UNASSIGNED);
            if (unassigned >= 0) {
                balanced.set(unassigned, smallest);
            } else if (count(balanced, largest) - count(balanced, smallest) > 1) {
                balanced.set(balanced.indexOf(largest), smallest);
            } else {
                return balanced;
            }
        }
    }

    private static long count(List<Long> owners, long gid) {
        return owners.stream().filter(owner -> owner == gid).count();
    }

    // ---- clients ----------------------------------------------------------------------------------------------------

    private void sendCommand(ScriptedStep<ShardStep> step) {
        Client client = choose(clients, step.selector());
        Operation[] operations = {Operation.APPEND, Operation.APPEND, Operation.PUT, Operation.GET, Operation.DELETE};
        Operation operation = operations[step.choice() % operations.length];
        String key = choose(keys.get(step.amount() % buckets), step.choice() / 10);
        boolean isEmpty = operation == Operation.PUT && step.choice() % 3 == 0;
        boolean hasValue = (operation == Operation.APPEND || operation == Operation.PUT) && !isEmpty;
        String value = hasValue ? "v" + ++valueCount + ";" : "";
        BucketCommand command = newCommand(client, operation, key, value);
        Server server = step.choice() / 100 < 8 ? group.leader() : choose(group.servers(), step.choice());
        send(command, server);
        run(step.amount() % 3 * MILLI);
    }

    private void send(BucketCommand command, Server server) {
        ShardRequest request = ShardRequest.newBuilder()
                .setClientId(command.clientId())
                .setSequence(command.sequence())
                .setCommand(KvCommand.newBuilder()
                        .setOperation(command.operation())
                        .setKey(BucketData.bytesOf(command.key()))
                        .setValue(BucketData.bytesOf(command.value())))
                .setConfigVersion(history.size() - 1)
                .build();
        if (command.clientId() != examiner.id) {
            record("A client sends " + server.address() + " " + command + " (bucket " + bucketOf(command.key()) + ").");
        }
        clientEndpoint.send(server.address(), ShardKvServiceGrpc.getDoCommandMethod(), request);
    }

    private void recordReply(Message reply) {
        ShardRequest request = reply.request().parse(ShardRequest.parser());
        if (request.getClientId() != examiner.id) {
            record(reply.from() + " replies " + reply.parse(KvReply.parser()).getError() + " to command "
                    + request.getSequence() + " of client " + request.getClientId() + ".");
        }
    }

    /**
     * A client repeats its last command, unless this was a Get. If a neighbour serves the bucket, the neighbour may
     * execute the command.
     */
    private void retry(ScriptedStep<ShardStep> step) {
        Optional<BucketCommand> last = choose(clients, step.selector()).last;
        if (last.filter(command -> command.operation() != Operation.GET).isEmpty()) {
            return;
        }
        Optional<NeighbourGroup> owner = neighbours.stream()
                .filter(neighbour -> neighbour
                        .state()
                        .servedBuckets()
                        .containsKey(bucketOf(last.get().key())))
                .findFirst();
        if (owner.isPresent() && step.choice() % 2 == 0) {
            record("A client repeats " + last.get() + " at group " + owner.get().gid() + ".");
            execute(owner.get(), last.get());
        } else {
            send(last.get(), step.choice() % 5 == 0 ? choose(group.servers(), step.amount()) : group.leader());
            run(step.amount() % 3 * MILLI);
        }
    }

    private void executeNew(NeighbourGroup neighbour, BucketCommand command) {
        record("Group " + neighbour.gid() + " executes " + command + ".");
        execute(neighbour, command);
    }

    private void execute(NeighbourGroup neighbour, BucketCommand command) {
        int bucket = bucketOf(command.key());
        if (!ShardSpecification.isDuplicate(neighbour.state().servedBuckets().get(bucket), command)) {
            neighbour.become(ShardSpecification.execute(neighbour.state(), bucket, command));
            judge.executedElsewhere(command);
        }
    }

    // ---- neighbours -------------------------------------------------------------------------------------------------

    /** A neighbour adopts configurations and receives buckets from the other neighbour, and a client writes to it. */
    private void advanceNeighbour(NeighbourGroup neighbour, ScriptedStep<ShardStep> step) {
        long before = neighbour.state().version();
        for (int i = 0; i <= step.amount() % 3 && neighbour.adoptNext(history); i++) {
            neighbours.forEach(neighbour::pullFrom);
        }
        neighbours.forEach(neighbour::pullFrom);
        if (neighbour.state().version() > before) {
            record("Group " + neighbour.gid() + " adopts all versions up to "
                    + neighbour.state().version() + ".");
        }
        List<Integer> served = List.copyOf(neighbour.state().servedBuckets().keySet());
        for (int i = step.choice() % 4; i > 0 && !served.isEmpty(); i--) {
            Client client = choose(clients, step.choice() / 4 + i);
            String key = choose(keys.get(choose(served, step.amount())), step.choice() / 10 + i);
            BucketCommand command = newAppend(client, key);
            executeNew(neighbour, command);
        }
    }

    private BucketCommand newAppend(Client client, String key) {
        return newCommand(client, Operation.APPEND, key, "v" + ++valueCount + ";");
    }

    private BucketCommand newCommand(Client client, Operation operation, String key, String value) {
        BucketCommand command = new BucketCommand(client.id, ++client.lastSequence, operation, key, value);
        client.last = Optional.of(command);
        judge.learn(command);
        return command;
    }

    /** A neighbour requests some chunks, one after the other. */
    private void pullChunks(ScriptedStep<ShardStep> step) {
        for (int i = 0; i <= step.amount() % 6; i++) {
            pull(choose(neighbours, step.selector()), choose(group.servers(), step.choice()));
        }
    }

    private void pull(NeighbourGroup neighbour, Server server) {
        neighbour.state().awaitedHandovers().values().stream()
                .filter(handover -> isFromGroupUnderTest(handover))
                .findFirst()
                .ifPresent(handover -> {
                    PullRequest request = PullRequest.newBuilder()
                            .setGid(neighbour.gid())
                            .setBucket(handover.bucket())
                            .setVersion(handover.version())
                            .setCursor(neighbour.partialBucket(handover).cursor())
                            .build();
                    send(neighbour, server, request);
                    sentRequests.add(new SentRequest(neighbour, request));
                    run(MILLI);
                });
    }

    private boolean isFromGroupUnderTest(Handover handover) {
        return ShardSpecification.lastOwner(history, handover.version(), handover.bucket())
                .filter(owner -> owner.gid() == GroupUnderTest.GID)
                .isPresent();
    }

    private void delete(NeighbourGroup neighbour, Server server) {
        neighbour.state().pendingDeletions().stream().findFirst().ifPresent(handover -> {
            DeleteRequest request = DeleteRequest.newBuilder()
                    .setGid(neighbour.gid())
                    .setBucket(handover.bucket())
                    .setVersion(handover.version())
                    .build();
            send(neighbour, server, request);
            sentRequests.add(new SentRequest(neighbour, request));
            run(2 * MILLI);
        });
    }

    /**
     * Chooses the receiver of a Delete request. This is often a lagging server, which must not confirm a deletion of
     * which it knows nothing.
     */
    private Server chooseForDelete(ScriptedStep<ShardStep> step) {
        return group.servers().stream()
                .filter(server -> server.isLagging() && step.amount() % 2 == 0)
                .findFirst()
                .orElseGet(() -> choose(group.servers(), step.choice()));
    }

    private void repeatRequest(ScriptedStep<ShardStep> step) {
        if (!sentRequests.isEmpty()) {
            repeat(choose(sentRequests, step.amount()), choose(group.servers(), step.choice()));
        }
    }

    private void repeat(SentRequest sent, Server server) {
        record("An earlier request arrives again:");
        send(sent.sender(), server, sent.request());
        run(2 * MILLI);
    }

    private void send(NeighbourGroup neighbour, Server server, MessageLite request) {
        ScriptedPeer sender = neighbour.servers().get(0);
        if (request instanceof PullRequest pull) {
            record("Group " + neighbour.gid() + " requests a chunk of bucket " + pull.getBucket() + " (version "
                    + pull.getVersion() + ") from " + server.address() + ".");
            sender.send(server.address(), ShardKvServiceGrpc.getPullMethod(), pull);
        } else if (request instanceof DeleteRequest delete) {
            record("Group " + neighbour.gid() + " asks " + server.address() + " to delete bucket " + delete.getBucket()
                    + " (version " + delete.getVersion() + ").");
            sender.send(server.address(), ShardKvServiceGrpc.getDeleteMethod(), delete);
        }
    }

    /** A neighbour receives a reply of the group. */
    private void receive(NeighbourGroup neighbour, Message message) {
        if (message.methodName().equals("Delete")) {
            TransferError error = message.parse(DeleteReply.parser()).getError();
            record(message.from() + " replies " + error + ".");
            if (error == TransferError.OK) {
                DeleteRequest request = message.request().parse(DeleteRequest.parser());
                neighbour.completeDeletion(new Handover(request.getBucket(), request.getVersion()));
            }
            return;
        }
        PullReply reply = message.parse(PullReply.parser());
        record(message.from() + " replies "
                + (reply.getError() == TransferError.OK
                        ? reply.getChunk().getDone() ? "with the last chunk" : "with a chunk"
                        : reply.getError())
                + ".");
        if (isAfterLastStep && reply.getError() == TransferError.NOT_YET && removeRepetition(2)) {
            record("(From here on, repeated requests with the reply NOT_YET are left out.)");
            removeRepetition(1);
        }
        if (reply.getError() == TransferError.OK) {
            neighbour
                    .receive(reply.getChunk())
                    .ifPresent(bucket -> judge.checkReceived(
                            new Handover(
                                    reply.getChunk().getBucket(),
                                    reply.getChunk().getVersion()),
                            bucket));
        }
    }

    // ---- replies to the group ---------------------------------------------------------------------------------------

    private void reply(NeighbourGroup neighbour, ScriptedStep<ShardStep> step) {
        List<Message> requests = neighbour.requests();
        if (!requests.isEmpty()) {
            int[] positions = {0, requests.size() - 1, requests.size() / 2};
            Message request = requests.remove(positions[step.choice() % positions.length]);
            reply(neighbour, request, 1 + step.amount() % 3, step.amount() % 4 == 0);
            run(2 * MILLI);
        }
    }

    private void replyToAll(ScriptedStep<ShardStep> step) {
        int leftOut = step.selector() % 4;
        for (int i = 0; i < neighbours.size(); i++) {
            if (i != leftOut) {
                NeighbourGroup neighbour = neighbours.get(i);
                for (int round = step.choice() % 5;
                        round >= 0 && !neighbour.requests().isEmpty();
                        round--) {
                    replyToRequests(neighbour, 1 + step.amount() % 3);
                    run(2 * MILLI);
                }
            }
        }
    }

    private void replyToRequests(NeighbourGroup neighbour, int maxItems) {
        List<Message> requests = List.copyOf(neighbour.requests());
        neighbour.requests().clear();
        requests.forEach(request -> reply(neighbour, request, maxItems, false));
    }

    private void reply(NeighbourGroup neighbour, Message request, int maxItems, boolean isLate) {
        if (request.methodName().equals("Pull")) {
            PullRequest pull = request.parse(PullRequest.parser());
            Handover handover = new Handover(pull.getBucket(), pull.getVersion());
            Optional.ofNullable(neighbour.state().copies().get(handover))
                    .ifPresent(data -> judge.learnBucket(handover, data));
        }
        // maxItems is random here, so it also decides whether a Delete request is refused
        boolean isRefused =
                !isAfterLastStep && maxItems == 3 && request.methodName().equals("Delete");
        MessageLite reply =
                isRefused ? NeighbourGroup.refuseDelete(transcript().size()) : neighbour.handle(request, maxItems);
        String text = request.to() + " replies to the " + describe(request) + " of " + request.from() + ": "
                + describe(reply) + ".";
        record(text + (isLate && !isRefused ? " The reply does not arrive now." : ""));
        ScriptedPeer server = neighbour.server(request.to());
        if (deletionsAwaited && reply instanceof DeleteReply delete && delete.getError() == TransferError.OK) {
            confirmations.merge(request.payload(), 1, Integer::sum);
        }
        if (isLate && !isRefused) {
            lateReplies.add(new LateReply(server, request, reply, text));
        } else {
            server.reply(new ScriptedPeer.Incoming<>(request, null), reply);
        }
    }

    private static String describe(Message request) {
        if (request.methodName().equals("Pull")) {
            PullRequest pull = request.parse(PullRequest.parser());
            return "Pull for bucket " + pull.getBucket() + " (version " + pull.getVersion() + ")";
        } else if (request.methodName().equals("Delete")) {
            DeleteRequest delete = request.parse(DeleteRequest.parser());
            return "Delete for bucket " + delete.getBucket() + " (version " + delete.getVersion() + ")";
        }
        return request.methodName();
    }

    private static String describe(MessageLite reply) {
        if (reply instanceof PullReply pull) {
            return pull.getError() != TransferError.OK
                    ? pull.getError().name()
                    : pull.getChunk().getDone() ? "the last chunk" : "a chunk";
        }
        return reply instanceof DeleteReply delete ? delete.getError().name() : "REFUSED";
    }

    private void deliverLateReply(ScriptedStep<ShardStep> step) {
        if (!lateReplies.isEmpty()) {
            LateReply late = lateReplies.remove(step.choice() % lateReplies.size());
            record("A late reply arrives: " + late.text());
            late.peer().reply(new ScriptedPeer.Incoming<>(late.request(), null), late.reply());
            run(2 * MILLI);
        }
    }

    // ---- the group under test ---------------------------------------------------------------------------------------

    private void changeLeader(ScriptedStep<ShardStep> step) {
        Server next = choose(group.servers(), step.selector());
        long uncommitted = group.log().lastIndex() - group.log().commitIndex();
        long kept = uncommitted == 0 ? 0 : step.amount() % (uncommitted + 1);
        boolean previousKnows = step.choice() % 3 != 0;
        record(next.address() + " becomes the leader of group 1"
                + (uncommitted == kept
                        ? ""
                        : ", and its log loses " + Quantity.of(uncommitted - kept, "uncommitted entry"))
                + (previousKnows ? "." : ". The previous leader does not know this yet."));
        group.changeLeader(next, kept, previousKnows);
        run(MILLI);
    }

    /**
     * A new leader has all committed entries, but it need not have applied them. So it can propose commands based on
     * an outdated state, and the group must check them again when it executes them.
     */
    private void electLaggingServer(Server server, ScriptedStep<ShardStep> step) {
        record(server.address() + " becomes the leader of group 1, but does not apply its log yet.");
        group.changeLeader(server, group.log().lastIndex(), true);
        group.setLagging(server, true);
        run(MILLI);
        sentRequests.stream()
                .filter(sent -> sent.request() instanceof DeleteRequest)
                .distinct()
                .forEach(sent -> repeat(sent, server));
        if (step.amount() % 2 == 0) {
            waitFor(WAITS[POLL_WAIT_INDEX]);
            neighbours.forEach(neighbour -> replyToOutdatedPulls(neighbour, server));
        }
        record(server.address() + " applies all missing entries.");
        group.setLagging(server, false);
        run(2 * MILLI);
    }

    /** A lagging leader may pull a bucket that its group has already received. The whole bucket fits into one chunk. */
    private void replyToOutdatedPulls(NeighbourGroup neighbour, Server leader) {
        List<Message> pulls = neighbour.requests().stream()
                .filter(request -> request.from().equals(leader.address())
                        && request.methodName().equals("Pull"))
                .toList();
        neighbour.requests().removeAll(pulls);
        pulls.forEach(request -> reply(neighbour, request, Integer.MAX_VALUE, false));
        run(2 * MILLI);
    }

    private void delayCommits() {
        boolean delayed = !group.areCommitsDelayed();
        record(delayed ? "From now on, group 1 commits no entries." : "Group 1 commits entries again.");
        group.delayCommits(delayed);
        run(2 * MILLI);
    }

    private void lag(ScriptedStep<ShardStep> step) {
        Server server = choose(group.servers(), step.selector());
        if (server.isLagging()) {
            boolean snapshot = step.choice() % 2 == 0;
            record(server.address() + (snapshot ? " receives a snapshot." : " applies all missing entries."));
            if (snapshot) {
                group.installSnapshot(server);
            }
            group.setLagging(server, false);
        } else if (server != group.leader()) {
            record(server.address() + " falls behind: it applies no entries.");
            group.setLagging(server, true);
        }
        run(2 * MILLI);
    }

    private void restart(ScriptedStep<ShardStep> step) {
        List<Server> restarted =
                step.selector() % 3 == 0 ? group.servers() : List.of(choose(group.servers(), step.choice()));
        record(String.join(
                        ", ",
                        restarted.stream()
                                .map(server -> server.address().text())
                                .toList())
                + (restarted.size() == 1 ? " restarts." : " restart."));
        restarted.forEach(server -> group.restart(server, step.amount() % 3));
        run(MILLI);
    }

    // ==== After the last step ========================================================================================

    /** Lets all groups receive their buckets, and then moves everything away from the group under test. */
    private void examine() {
        isAfterLastStep = true;
        record("Now the test checks whether all groups receive their buckets. It no longer delays commits or servers,"
                + " and " + group.leader().address() + " becomes the leader of a new term.");
        group.servers().forEach(server -> group.setLagging(server, false));
        group.delayCommits(false);
        group.changeLeader(group.leader(), group.log().lastIndex(), true);
        if (history.size() == 1) {
            configure(new ScriptedStep<>(ShardStep.CONFIGURE, 0, 0, 0));
        }
        if (profile.hasAvailability()) {
            awaitBucketsFrom(neighbours.get(buckets % neighbours.size()));
            useAllBuckets();
        }
        awaitSettled();
        useAllBuckets();
        if (profile.hasMigration()) {
            moveEverythingToGroupUnderTest();
            awaitSettled();
            useAllBuckets();
            if (profile.hasDeletion()) {
                writeLargeValue();
            }
            removeGroupUnderTest();
        }
        if (profile.hasDeletion()) {
            awaitDeletions();
        }
        awaitReplies();
        if (profile.hasDeletion()) {
            checkDeletionsSurviveRestart();
        }
    }

    /** Each request must get a reply. Otherwise, its sender waits until the timeout. */
    private void awaitReplies() {
        if (!judge.requestsWithoutReply().isEmpty()) {
            run(REPLY_TIMEOUT);
        }
        judge.requestsWithoutReply().stream().findFirst().ifPresent(request -> {
            throw new Violation(
                    Property.LIVENESS,
                    request.to() + " has not replied to the " + describe(request) + " of " + request.from() + " within "
                            + REPLY_TIMEOUT / SECOND + " s");
        });
    }

    /** Only one neighbour replies. The group must receive and serve all buckets that this neighbour has for it. */
    private void awaitBucketsFrom(NeighbourGroup neighbour) {
        long start = simulation.nowMicros();
        while (simulation.nowMicros() < start + CONFIG_TIME || isWaitingFor(neighbour)) {
            Violation.unless(
                    simulation.nowMicros() < start + MOVED_BUCKET_TIMEOUT,
                    Property.AVAILABILITY,
                    () -> "Group " + neighbour.gid() + " has replied to all requests for "
                            + MOVED_BUCKET_TIMEOUT / SECOND + " s, but group 1 does not serve all buckets that group "
                            + neighbour.gid() + " has for it. Group 1 does not yet serve buckets "
                            + judge.state().awaitedHandovers().keySet());
            replyToRequests(neighbour, 3);
            run(2 * MILLI);
        }
    }

    private boolean isWaitingFor(NeighbourGroup neighbour) {
        return judge.state().awaitedHandovers().values().stream()
                .anyMatch(handover -> ShardSpecification.replyToPull(neighbour.state(), handover) == TransferError.OK);
    }

    private boolean isSettled() {
        return isSettled(judge.state())
                && neighbours.stream().allMatch(neighbour -> isSettled(neighbour.state()))
                && (!profile.hasMigration() || hasAppliedLog());
    }

    /**
     * Whether all servers have applied the whole log. Step 4A does not require this: until a new leader gets a command,
     * it need not commit the entries of earlier leaders.
     */
    private boolean hasAppliedLog() {
        return group.servers().stream()
                .filter(server -> !server.isLagging())
                .allMatch(
                        server -> server.replica().appliedIndex() == group.log().lastIndex());
    }

    private boolean isSettled(GroupModel state) {
        return state.version() == history.size() - 1L
                && state.awaitedHandovers().isEmpty();
    }

    private void awaitSettled() {
        long end = simulation.nowMicros() + SETTLE_TIMEOUT;
        for (int round = 0; !isSettled(); round++) {
            Violation.unless(simulation.nowMicros() < end, Property.LIVENESS, this::describeStall);
            for (NeighbourGroup neighbour : neighbours) {
                while (neighbour.adoptNext(history)) {
                    neighbours.forEach(neighbour::pullFrom);
                }
                neighbours.forEach(neighbour::pullFrom);
                replyToRequests(neighbour, 1 + round % 3);
                pull(neighbour, choose(group.servers(), round));
            }
            run(2 * MILLI);
        }
    }

    private String describeStall() {
        GroupModel state = judge.state();
        StringBuilder facts = new StringBuilder("All servers have been running and the other groups replying for "
                + SETTLE_TIMEOUT / SECOND
                + " s, but not all groups are ready. The latest configuration is version " + (history.size() - 1)
                + ", group 1 is at version " + state.version() + ".");
        if (state.version() < history.size() - 1 && state.awaitedHandovers().isEmpty()) {
            facts.append(lastConfigQueries.explainDelay(group.addresses()));
        }
        state.awaitedHandovers()
                .forEach((bucket, handover) -> facts.append(" Group 1 does not yet serve bucket ")
                        .append(bucket)
                        .append(", which its previous owner lost with version ")
                        .append(handover.version())
                        .append('.'));
        group.servers().stream()
                .filter(server -> profile.hasMigration()
                        && !server.isLagging()
                        && server.replica().appliedIndex() < group.log().lastIndex())
                .forEach(server -> facts.append(' ')
                        .append(server.address())
                        .append(" has applied only the entries up to index ")
                        .append(server.replica().appliedIndex())
                        .append(", but the log of group 1 ends at index ")
                        .append(group.log().lastIndex())
                        .append('.'));
        if (profile.hasMigration() && !hasAppliedLog()) {
            facts.append(" A leader commits entries of earlier terms only with an entry of its own term."
                    + " This test uses a Raft that appends no entry after an election.");
        }
        neighbours.forEach(neighbour -> neighbour
                .state()
                .awaitedHandovers()
                .forEach((bucket, handover) -> facts.append(" Group ")
                        .append(neighbour.gid())
                        .append(" waits for bucket ")
                        .append(bucket)
                        .append(", which its previous owner lost with version ")
                        .append(handover.version())
                        .append('.')));
        return facts.toString();
    }

    /** The first write to a bucket shows its whole content to the judge. */
    private void useAllBuckets() {
        if (!judge.state().servedBuckets().isEmpty()) {
            record("A client reads and writes a key in each bucket that group 1 serves.");
        }
        for (int bucket : judge.state().servedBuckets().keySet()) {
            String key = keys.get(bucket).get(0);
            sendAsExaminer(Operation.GET, key, "");
            sendAsExaminer(Operation.APPEND, key, "v" + ++valueCount + ";");
        }
        run(10 * MILLI);
    }

    /** The size of this value reveals an old copy of its bucket, however a server encodes the copy. */
    private void writeLargeValue() {
        int bucket = valueCount % buckets;
        String value = SimRandom.of(valueCount).nextLetters(GarbageChecker.LARGE_VALUE_BYTES);
        record("A client writes a value of " + value.length() + " bytes to bucket " + bucket + ".");
        sendAsExaminer(Operation.PUT, keys.get(bucket).get(1), value);
        run(10 * MILLI);
    }

    private void sendAsExaminer(Operation operation, String key, String value) {
        BucketCommand command = new BucketCommand(examiner.id, ++examiner.lastSequence, operation, key, value);
        judge.learn(command);
        send(command, group.leader());
    }

    private void moveEverythingToGroupUnderTest() {
        int emptiedBucket = history.size() % buckets; // group 1 may still have old records of this bucket
        for (NeighbourGroup neighbour : neighbours) {
            for (int bucket : neighbour.state().servedBuckets().keySet()) {
                List<String> ofBucket = keys.get(bucket);
                if (bucket == emptiedBucket) {
                    ofBucket.forEach(
                            key -> executeNew(neighbour, newCommand(clients.get(0), Operation.DELETE, key, "")));
                } else {
                    executeNew(neighbour, newAppend(clients.get(0), ofBucket.get(1)));
                    executeNew(neighbour, newCommand(clients.get(1), Operation.PUT, ofBucket.get(2), ""));
                }
            }
        }
        join(GroupUnderTest.GID);
        addBalanced("only group 1 remains", Map.of(GroupUnderTest.GID, group.addresses()), latest().buckets());
    }

    /**
     * Moves all buckets to group 2. From step 4D on, one server of group 1 lags meanwhile, and must not confirm
     * deletions of which it knows nothing.
     */
    private void removeGroupUnderTest() {
        Server follower = group.servers().stream()
                .filter(server -> server != group.leader())
                .findFirst()
                .orElseThrow();
        if (profile.hasDeletion()) {
            record(follower.address() + " falls behind: it applies no entries.");
        }
        group.setLagging(follower, profile.hasDeletion());
        join(2);
        addBalanced("only group 2 remains", Map.of(2L, addresses(2)), latest().buckets());
        awaitSettled();
        if (profile.hasDeletion()) {
            neighbours.forEach(neighbour -> delete(neighbour, follower));
            record(follower.address() + " applies all missing entries.");
            group.setLagging(follower, false);
        }
    }

    private void join(long gid) {
        if (!latest().groups().containsKey(gid)) {
            Map<Long, List<Address>> groups = new HashMap<>(latest().groups());
            groups.put(gid, addresses(gid));
            addBalanced("group " + gid + " joins", groups, latest().buckets());
        }
    }

    // ---- deletion ---------------------------------------------------------------------------------------------------

    /** All groups have received their buckets, and group 1 owns no bucket any more. So nothing may remain. */
    private void awaitDeletions() {
        deletionsAwaited = true;
        long end = simulation.nowMicros() + DELETION_TIMEOUT;
        for (int round = 0; true; round++) {
            Optional<String> garbage = findGarbage();
            if (garbage.isEmpty()) {
                break;
            }
            Violation.unless(
                    simulation.nowMicros() < end,
                    Property.SIZE_BUDGET,
                    () -> "Group 1 has lost all buckets, and all groups have received theirs. But "
                            + DELETION_TIMEOUT / SECOND + " s later, " + garbage.get());
            for (NeighbourGroup neighbour : neighbours) {
                replyToRequests(neighbour, 1);
                delete(neighbour, choose(group.servers(), round));
            }
            run(round < 20 ? 2 * MILLI : 100 * MILLI);
        }
        for (int round = 0; round < IDLE_ROUNDS; round++) {
            run(IDLE_TIME);
            neighbours.forEach(neighbour -> replyToRequests(neighbour, 1));
        }
    }

    private void checkDeletionsSurviveRestart() {
        Server server = choose(group.servers(), valueCount);
        record("All frozen copies have been deleted. " + server.address() + " restarts.");
        group.restart(server, 0);
        run(10 * MILLI);
        List<Integer> frozen = ShardJudge.frozenBuckets(server);
        Violation.unless(
                frozen.isEmpty(),
                Property.PROTOCOL,
                () -> "After a restart, " + server.address() + " reports buckets " + frozen
                        + " as FROZEN, although its group has deleted their frozen copies");
    }

    /** Describes something that the groups should have deleted by now; empty if nothing is left. */
    private Optional<String> findGarbage() {
        for (NeighbourGroup neighbour : neighbours) {
            GroupModel state = neighbour.state();
            if (!state.copies().isEmpty()) {
                Handover handover = state.copies().firstKey();
                return Optional.of("group " + neighbour.gid() + " still has its frozen copy of bucket "
                        + handover.bucket() + ", which it lost with version " + handover.version()
                        + ". Group 1 must send Delete requests until the reply is OK");
            } else if (!state.pendingDeletions().isEmpty()) {
                Handover handover = state.pendingDeletions().first();
                return Optional.of("no server of group 1 has replied OK to the Delete requests for bucket "
                        + handover.bucket() + ", which group 1 lost with version " + handover.version()
                        + ". The new owner repeats its request after any other reply");
            }
        }
        return group.servers().stream()
                .flatMap(server -> findGarbage(server).stream())
                .findFirst();
    }

    private Optional<String> findGarbage(Server server) {
        Map<String, Map<ByteString, ByteString>> content =
                server.replica().image().toMap();
        long bytes = content.values().stream()
                .flatMap(records -> records.entrySet().stream())
                .mapToLong(record -> record.getKey().size() + record.getValue().size())
                .sum();
        if (content.keySet().stream().anyMatch(ScriptedState::containsSessions)) {
            return Optional.of(server.address() + " still stores sessions of clients");
        }
        return content.values().stream()
                .flatMap(records -> records.values().stream())
                .map(ByteString::toStringUtf8)
                .filter(stored -> judge.lostValues().anyMatch(stored::contains))
                .findFirst()
                .map(stored ->
                        server.address() + " still stores the value " + BucketData.abbreviate(stored) + " of a client")
                .or(() -> bytes <= MAX_EMPTY_GROUP_BYTES
                        ? Optional.empty()
                        : Optional.of(server.address() + " still stores " + bytes + " bytes. The limit is "
                                + MAX_EMPTY_GROUP_BYTES));
    }

    /** A leader that has received OK must record this, and not repeat the request. */
    private void checkRepeatedDelete(Message message) {
        int confirmed = confirmations.getOrDefault(message.payload(), 0);
        Violation.unless(
                confirmed <= MAX_CONFIRMATIONS,
                Property.RPC_BUDGET,
                () -> message.from() + " repeats the " + describe(message) + ", to which its group has received OK"
                        + " at least " + confirmed + " times");
    }
}
