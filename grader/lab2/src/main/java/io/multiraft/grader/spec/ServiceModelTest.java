// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import static io.multiraft.grader.check.Property.DETERMINISM;
import static io.multiraft.grader.check.Property.DURABILITY;
import static io.multiraft.grader.check.Property.EXACTLY_ONCE;
import static io.multiraft.grader.check.Property.LINEARIZABILITY;
import static io.multiraft.grader.check.Property.SIZE_BUDGET;
import static io.multiraft.grader.check.Violation.require;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.GroupMember.TransferredSnapshot;
import io.multiraft.grader.spec.ScopedStore.Change;
import io.multiraft.grader.spec.ServiceRequest.Method;
import io.multiraft.grader.spec.ServiceSpecification.LoggedCommand;
import io.multiraft.grader.spec.ServiceStepGenerator.Kind;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.raft.RaftOptions;
import io.multiraft.service.Application;
import io.multiraft.service.ServiceOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A run of a model-based test: scripted clients and a scripted Raft test the replicated service and the store with a
 * random sequence of events. The service runs on two members of a group, {@code n1} and {@code n2}, or on the only
 * member. After the last step, everything is committed, and in steps 2B and 2C the clients send their last commands
 * again.
 */
public final class ServiceModelTest extends ModelBasedTest<ServiceStep> {
    /** One millisecond. All times are in microseconds. */
    private static final long MILLI = 1_000;

    static final int MAX_COMMAND_BYTES = 2_000;

    /** A value of {@code compactAfterBytes} that a single command can reach. */
    private static final int SMALL_LOG_BYTES = 20;

    static final KvLimits LIMITS = new KvLimits(4, 24);

    /** After this time, relaxed writes are on disk. */
    private static final long FLUSH_TIME = 15 * MILLI;

    /** Keys that are easily confused: two with the same hash code, two that are not valid UTF-8, and the empty one. */
    private static final List<ByteString> KEYS = List.of(
            ByteString.copyFromUtf8("AaAa"),
            ByteString.copyFromUtf8("BBBB"),
            ByteString.copyFrom(new byte[] {(byte) 0x80}),
            ByteString.copyFrom(new byte[] {(byte) 0x81}),
            ByteString.EMPTY);

    private static final List<ByteString> SCOPED_KEYS =
            Stream.of("0a", "1a", "1b", "2a").map(ByteString::copyFromUtf8).toList();

    /** Ids that are easily confused. */
    private static final long[] CLIENT_IDS = {1, (1L << 32) + 1, -1, 0};

    /** A client, which numbers its commands. */
    private static final class Client {
        private final long id;
        private final List<ServiceRequest> sent = new ArrayList<>();
        private long lastSequence;

        Client(long id) {
            this.id = id;
        }
    }

    private final ServiceTestProfile profile;
    private final Implementations implementations;
    private final Simulation simulation;
    private final ServiceOptions options;
    private final ScriptedRaftGroup group;
    private final List<GroupMember> members;
    private final ServiceJudge judge;
    private final List<ByteString> keys;
    private final int finalLeaderIndex;
    private final List<Client> clients;
    private final Map<GroupMember, ServiceNode> nodes = new HashMap<>();
    private final Map<GroupMember, TransferredSnapshot> earlierSnapshots = new HashMap<>();
    private int valueCount;

    private ServiceModelTest(ServiceTestProfile profile, Implementations implementations, long seed) {
        this.profile = profile;
        this.implementations = implementations;
        this.simulation = new Simulation(seed, NetworkModel.IN_ORDER, DiskModel.FAST);
        SimRandom random = SimRandom.of(seed, 0x53455256);
        boolean isAlone = random.chancePermille(200);
        RaftOptions raft = RaftOptions.DEFAULT;
        this.options = new ServiceOptions(
                new RaftOptions(
                        raft.heartbeatInterval(),
                        raft.electionTimeoutMin(),
                        raft.electionTimeoutMax(),
                        raft.maxPayloadBytes(),
                        MAX_COMMAND_BYTES),
                Duration.ofSeconds(SimRandom.of(seed, 0x54494D45).chancePermille(250) ? 5 : 2),
                random.nextBoolean() ? SMALL_LOG_BYTES : 100_000);
        ServiceSpecification specification = new ServiceSpecification(LIMITS, profile.hasScopes());
        this.group = new ScriptedRaftGroup(specification, RaftHarness.address(3));
        boolean failsReadsFirst = random.nextBoolean();
        this.members = IntStream.rangeClosed(1, isAlone ? 1 : 2)
                .mapToObj(number -> new GroupMember(
                        group, RaftHarness.address(number), isAlone, MAX_COMMAND_BYTES, failsReadsFirst))
                .toList();
        this.keys = profile.hasScopes() ? SCOPED_KEYS : KEYS;
        this.finalLeaderIndex = random.nextInt(members.size());
        this.judge = new ServiceJudge(
                simulation,
                specification,
                options,
                profile.hasDuplicates(),
                keys.stream().map(key -> command(Operation.GET, key, "")).toList());
        this.clients = IntStream.range(0, CLIENT_IDS.length)
                .mapToObj(i -> new Client(profile.hasDuplicates() ? CLIENT_IDS[i] : i + 1))
                .toList();
    }

    /** The random steps that belong to {@code seed}. */
    public static RandomSteps<?> random(ServiceTestProfile profile, Implementations implementations, long seed) {
        return new RandomSteps<>(
                ServiceStepGenerator.drawSteps(profile, seed),
                () -> new ServiceModelTest(profile, implementations, seed));
    }

    @Override
    public Optional<Simulation> simulation() {
        return Optional.of(simulation);
    }

    @Override
    public void execute(List<ServiceStep> steps) {
        for (GroupMember member : members) {
            simulation.addNode(member.address(), nodeFactory(member));
        }
        elect(members.get(0));
        steps.forEach(this::execute);
        examine();
    }

    private NodeRuntime.NodeFactory nodeFactory(GroupMember member) {
        List<Address> addresses = members.size() == 1
                ? List.of(member.address())
                : Stream.of(1, 2, 3).map(RaftHarness::address).toList();
        return report -> {
            Application<KvCommand> store = implementations.kvStore().create(LIMITS);
            List<Text> mistakes = new ArrayList<>();
            Application<KvCommand> application = profile.hasScopes()
                    ? new ScopedStore(store, mistakes::add)
                    : new CachingStore(store, mistakes::add);
            ServiceNode node = new ServiceNode(
                    member,
                    implementations.service().create(member.factory(), addresses, application, options),
                    application,
                    mistakes,
                    this::nextCommandOfSameClient,
                    simulation::nowMicros);
            nodes.put(member, node);
            return node;
        };
    }

    // ==== Steps ======================================================================================================

    private void execute(ServiceStep step) {
        if (step instanceof ServiceStep.Command command) {
            Client client = command.client().from(clients);
            client.lastSequence += command.increment();
            send(receiver(command.receiver()), request(client, writeCommand(command.write()), command.followUps()));
        } else if (step instanceof ServiceStep.Repeat copy) {
            repeat(receiver(copy.receiver()), copy.client().from(clients), copy.back());
        } else if (step instanceof ServiceStep.InternalCommand command) {
            send(receiver(command.receiver()), internalCommand(writeCommand(command.write())));
        } else if (step instanceof ServiceStep.ChangeScope change) {
            KvCommand command = ScopedStore.changeCommand(change.change(), change.scope(), change.target());
            send(receiver(change.receiver()), internalCommand(command));
        } else if (step instanceof ServiceStep.Read read) {
            send(receiver(read.receiver()), read(read.client().from(clients), bytesOf(read.key())));
        } else if (step instanceof ServiceStep.Commit commit) {
            commit(commit.entriesToCommit(), commit.entriesToApply());
        } else if (step instanceof ServiceStep.Apply apply) {
            apply(apply.member().from(members), apply.entries());
        } else if (step instanceof ServiceStep.Elect election) {
            if (members.size() > 1) {
                election.member().ifPresentOrElse(pick -> elect(pick.from(members)), this::electOtherMember);
            }
        } else if (step instanceof ServiceStep.Depose depose) {
            depose(depose.member().from(members));
        } else if (step instanceof ServiceStep.ConfirmReads) {
            confirmReads();
        } else if (step instanceof ServiceStep.Restart restart) {
            restart(restart.member().from(members), restart.isFlushed(), restart.survivalPermille());
        } else if (step instanceof ServiceStep.InstallSnapshot install) {
            installSnapshot(install.member().from(members), install.reusesEarlierSnapshot());
        } else {
            waitFor(((ServiceStep.Wait) step).millis());
        }
    }

    /** The latest leader, or sometimes a member that is not the leader or does not know that it has been deposed. */
    private GroupMember receiver(ServiceStep.Receiver receiver) {
        return latestLeader()
                .filter(leader -> receiver.prefersLeader())
                .orElse(receiver.member().from(members));
    }

    private Optional<GroupMember> latestLeader() {
        return members.stream().filter(GroupMember::isLatestLeader).findFirst();
    }

    /** Lets a member do something, and waits until it has completed all requests whose outcome is known. */
    private void act(GroupMember member, Runnable action) {
        boolean[] isDone = {false};
        nodes.get(member).addAction(action);
        simulation.submit(member.address(), ServiceNode.ACTION, ByteString.EMPTY, ignored -> isDone[0] = true);
        simulation.runUntil(simulation.nowMicros() + ServiceJudge.REPLY_DELAY, () -> isDone[0] && judge.isSettled());
        judgeAll();
    }

    private void judgeAll() {
        judge.judgeOutcomes().forEach(this::recordResult);
        if (profile.hasSnapshots()) {
            members.forEach(judge::checkCompaction);
        }
    }

    private void inspect(GroupMember member, Text situation, Property property) {
        judge.inspect(nodes.get(member), member, situation, property);
    }

    // ---- requests ---------------------------------------------------------------------------------------------------

    private static KvCommand command(Operation operation, ByteString key, String value) {
        return KvCommands.command(operation, key, ByteString.copyFromUtf8(value));
    }

    private KvCommand writeCommand(ServiceStep.Write write) {
        String value = write.isNumbered() ? "v" + ++valueCount : "";
        if (write.fillerBytes().isPresent()) {
            value = ".".repeat(write.fillerBytes().getAsInt());
        }
        return command(write.operation(), bytesOf(write.key()), write.operation() == Operation.DELETE ? "" : value);
    }

    private ByteString bytesOf(ServiceStep.Key key) {
        ByteString bytes = key.which().from(keys);
        int padding = key.isTooLong() ? LIMITS.maxKeyBytes() + 1 - bytes.size() : 0;
        return bytes.concat(ByteString.copyFromUtf8(".".repeat(padding)));
    }

    /** What a client sends next, if it does so from within the callback of the previous command. */
    private ServiceRequest nextCommandOfSameClient(ServiceRequest previous) {
        Client client = clients.stream()
                .filter(each -> each.id == previous.command().clientId())
                .findFirst()
                .orElseThrow();
        boolean isRead = profile.kinds().contains(Kind.READ) && previous.followUps() == 1;
        client.lastSequence += isRead ? 0 : 1;
        ServiceRequest next = isRead
                ? read(client, keys.get(0))
                : request(client, command(Operation.APPEND, keys.get(0), "v" + ++valueCount), previous.followUps() - 1);
        judge.watch(next);
        Address server = previous.member().address();
        record(Text.of("kv-spec.follow-up", previous.text(), next.text(), server));
        return next;
    }

    private ServiceRequest request(Client client, KvCommand command, int followUps) {
        ServiceRequest request = numbered(Method.SUBMIT, client, command, followUps);
        client.sent.add(request);
        return request;
    }

    private static ServiceRequest numbered(Method method, Client client, KvCommand command, int followUps) {
        Text text = Text.of("kv-spec.command-of-client", client.lastSequence, client.id, describe(command));
        return new ServiceRequest(method, new LoggedCommand(client.id, client.lastSequence, command), text, followUps);
    }

    private static Text describe(KvCommand command) {
        if (ScopedStore.changesScope(command)) {
            return ScopedStore.describe(command);
        }
        String value = command.getValue().isEmpty() ? "" : " " + FieldText.of(command.getValue());
        return Text.of("kv-spec.command", command.getOperation(), FieldText.of(command.getKey()), value);
    }

    /** Sends an earlier command of the client again: the last one if {@code back} is 0, the one before it if 1. */
    private void repeat(GroupMember member, Client client, int back) {
        if (client.sent.size() > back) {
            ServiceRequest earlier = client.sent.get(client.sent.size() - 1 - back);
            Text copy = Text.of("kv-spec.copy-of", earlier.text());
            send(member, new ServiceRequest(Method.SUBMIT, earlier.command(), copy, 0));
        }
    }

    private static ServiceRequest internalCommand(KvCommand command) {
        Text text = Text.of("kv-spec.internal-command", describe(command));
        return new ServiceRequest(Method.PROPOSE, new LoggedCommand(0, 0, command), text, 0);
    }

    private static ServiceRequest read(Client client, ByteString key) {
        client.lastSequence++;
        return numbered(Method.READ, client, KvCommands.command(Operation.GET, key, ByteString.EMPTY), 0);
    }

    private void send(GroupMember member, ServiceRequest request) {
        record(Text.of("kv-spec.receives", member.address(), request.text()));
        act(member, () -> {
            judge.watch(request); // first, so that its outcome is reported before those of its follow-ups
            nodes.get(member).send(request);
        });
        require(
                !profile.forbidsReadsInLog()
                        || request.method() != Method.READ
                        || request.entry().isEmpty(),
                SIZE_BUDGET,
                () -> Text.of("kv-spec.read-proposed", member.address(), request.text()));
    }

    private void waitFor(long millis) {
        recordWait(millis, () -> simulation.runUntil(simulation.nowMicros() + millis * MILLI));
        judgeAll();
    }

    // ---- the group --------------------------------------------------------------------------------------------------

    private void elect(GroupMember member) {
        record(Text.of("kv-spec.becomes-leader", member.address(), group.term() + 1));
        act(member, member::becomeLeader);
    }

    private void electOtherMember() {
        group.electOtherMember();
        record(Text.of("kv-spec.other-becomes-leader", group.term()));
    }

    private void commit(int entriesToCommit, int entriesToApply) {
        latestLeader().ifPresent(leader -> {
            long before = group.committedIndex();
            Consumer<Text> sentence = recordPreliminary(Text.of("kv-spec.commits", leader.address()));
            act(leader, () -> {
                leader.commit(entriesToCommit, entriesToApply);
                Text entries = range(before, group.committedIndex());
                sentence.accept(Text.of("kv-spec.has-committed", leader.address(), entries, leader.appliedIndex()));
            });
            inspect(leader, Text.of("kv-spec.is-leader"), defaultProperty());
        });
    }

    private static Text range(long before, long last) {
        if (last == before) {
            return Text.of("kv-spec.no-other-entry");
        }
        return last == before + 1 ? Text.of("kv-spec.entry", last) : Text.of("kv-spec.entries", before + 1, last);
    }

    private Property defaultProperty() {
        return profile.hasDuplicates() ? EXACTLY_ONCE : LINEARIZABILITY;
    }

    private void apply(GroupMember member, int entries) {
        if (group.leader().isEmpty()) {
            electOtherMember();
        }
        Consumer<Text> sentence = recordPreliminary(Text.of("kv-spec.applies", member.address()));
        act(member, () -> {
            member.receiveEntries(entries);
            sentence.accept(
                    member.isLeader()
                            ? Text.of("kv-spec.leader-has-applied", member.address(), member.appliedIndex())
                            : Text.of("kv-spec.has-applied", member.address(), member.appliedIndex()));
        });
        inspect(member, Text.of("kv-spec.has-leaders-log"), defaultProperty());
    }

    private void depose(GroupMember member) {
        if (members.size() > 1) {
            if (member.isLatestLeader()) {
                group.beginTerm(Optional.empty());
            }
            record(Text.of("kv-spec.is-deposed", member.address(), group.term()));
            act(member, () -> member.follow(Optional.empty()));
        }
    }

    private void confirmReads() {
        latestLeader().ifPresent(leader -> {
            record(Text.of("kv-spec.confirms-reads", leader.address()));
            act(leader, leader::confirmReads);
        });
    }

    // ---- restarts and snapshots -------------------------------------------------------------------------------------

    private void restart(GroupMember member, boolean isFlushed, int survivalPermille) {
        if (isFlushed) {
            simulation.runUntil(simulation.nowMicros() + FLUSH_TIME);
        }
        SimNode node = simulation.node(member.address());
        long applied = member.appliedIndex();
        if (member.isLatestLeader()) {
            group.beginTerm(Optional.empty());
        }
        judge.forgetRequestsTo(member);
        simulation.powerOff(node, survivalPermille);
        member.crash();
        simulation.powerOn(node);
        simulation.runUntil(simulation.nowMicros() + MILLI);
        record(Text.of("kv-spec.restarts", member.address(), member.appliedIndex()));
        require(
                member.appliedIndex() <= applied && (!isFlushed || member.appliedIndex() == applied),
                EXACTLY_ONCE,
                DURABILITY,
                () -> isFlushed
                        ? Text.of("kv-spec.applied-index-lost", member.address(), applied, member.appliedIndex())
                        : Text.of("kv-spec.applied-index-too-high", member.address(), applied, member.appliedIndex()));
        inspect(member, Text.of("kv-spec.has-restarted"), EXACTLY_ONCE);
        if (members.size() == 1) {
            elect(member);
            commit(100, 100);
        }
    }

    private void installSnapshot(GroupMember member, boolean reusesEarlierSnapshot) {
        if (members.size() == 1) {
            return;
        }
        GroupMember source = members.get(member == members.get(0) ? 1 : 0);
        if (source.appliedIndex() == 0) {
            return; // Raft asks for a snapshot only if the log was compacted
        }
        if (!reusesEarlierSnapshot || !earlierSnapshots.containsKey(source)) {
            act(source, () -> earlierSnapshots.put(source, source.takeSnapshot()));
        }
        TransferredSnapshot snapshot = earlierSnapshots.get(source);
        long index = snapshot.lastIncludedIndex();
        require(
                index == snapshot.appliedIndex(),
                DETERMINISM,
                EXACTLY_ONCE,
                () -> Text.of("kv-spec.wrong-snapshot-index", source.address(), snapshot.appliedIndex(), index));
        if (index <= member.appliedIndex() || member.isLatestLeader()) {
            return;
        }
        if (group.leader().isEmpty()) {
            electOtherMember();
        }
        record(Text.of("kv-spec.installs", member.address(), source.address(), index));
        long[] reportedIndex = {0};
        act(member, () -> {
            member.install(snapshot);
            reportedIndex[0] = member.appliedIndexOfStateMachine();
        });
        require(
                reportedIndex[0] == index,
                DETERMINISM,
                EXACTLY_ONCE,
                () -> Text.of(
                        "kv-spec.wrong-index-after-install",
                        member.address(),
                        source.address(),
                        index,
                        reportedIndex[0]));
        inspect(member, Text.of("kv-spec.has-installed"), DETERMINISM);
    }

    // ==== After the last step ========================================================================================

    private void examine() {
        GroupMember leader = members.get(finalLeaderIndex);
        if (members.size() > 1) {
            elect(leader);
        }
        commit(1_000, 1_000);
        confirmReads();
        for (GroupMember member : members) {
            apply(member, 1_000);
        }
        if (profile.hasDuplicates()) {
            repeatLatestCommands(leader);
        }
        if (profile.hasScopes()) {
            mergeAllScopes(leader);
            repeatLatestCommands(leader);
        }
        if (profile.hasSnapshots() && options.compactAfterBytes() == SMALL_LOG_BYTES) {
            fillLogWithDuplicates(leader);
        }
        waitFor(options.requestTimeout().toMillis() + ServiceJudge.TIMEOUT_TOLERANCE / MILLI + 1);
    }

    private void repeatLatestCommands(GroupMember leader) {
        for (Client client : clients) {
            repeat(leader, client, 0);
            repeat(leader, client, 1);
        }
        commit(1_000, 1_000);
    }

    /** 2B 9: each scope gets the sessions of the next one. They replace older sessions that were used just before. */
    private void mergeAllScopes(GroupMember leader) {
        int count = ScopedStore.SCOPES.size();
        for (int scope = 0; scope < count; scope++) {
            int next = new Pick(scope + 1).below(count);
            send(leader, internalCommand(ScopedStore.changeCommand(Change.COPY_SESSIONS, next, scope)));
        }
    }

    /** 2C 3: duplicates are not executed, but they take up space in the log like all other entries. */
    private void fillLogWithDuplicates(GroupMember leader) {
        Client client = clients.get(0);
        client.lastSequence++;
        send(leader, request(client, command(Operation.PUT, keys.get(0), ".".repeat(LIMITS.maxValueBytes())), 0));
        for (int copy = 0; copy < ServiceJudge.MAX_LOG_RATIO; copy++) {
            repeat(leader, client, 0);
        }
        commit(1_000, 1_000);
    }
}
