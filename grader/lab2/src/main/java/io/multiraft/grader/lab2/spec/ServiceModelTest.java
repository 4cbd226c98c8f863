// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import static io.multiraft.grader.check.Property.DETERMINISM;
import static io.multiraft.grader.check.Property.DURABILITY;
import static io.multiraft.grader.check.Property.EXACTLY_ONCE;
import static io.multiraft.grader.check.Property.LINEARIZABILITY;
import static io.multiraft.grader.check.Property.SIZE_BUDGET;
import static io.multiraft.grader.check.Violation.require;

import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.check.Efficiency;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.RunAnalyzer;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.lab1.spec.GroupSize;
import io.multiraft.grader.lab2.harness.KvHarness;
import io.multiraft.grader.lab2.spec.GroupMember.TransferredSnapshot;
import io.multiraft.grader.lab2.spec.ScopedStore.Change;
import io.multiraft.grader.lab2.spec.ServiceRequest.Method;
import io.multiraft.grader.lab2.spec.ServiceStep.Value;
import io.multiraft.grader.lab2.spec.ServiceStepGenerator.Kind;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.SimulatedTest;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.service.Application;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.ServiceOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A run of a model-based test: scripted clients and a scripted Raft test the replicated service and the store with a
 * random sequence of events. The service runs on two members of a group, {@code n1} and {@code n2}, or on the only
 * member. After the last step, everything is committed, and from step 2B on the clients send their last commands
 * again. {@link ServiceInputs} chooses the steps, and creates this test for them.
 */
public final class ServiceModelTest extends SimulatedTest<ServiceStep> {

    /** After this time, relaxed writes are on disk. */
    private static final long FLUSH_TIME = 15 * MILLI;

    private static final long TRAFFIC_PAUSE = 90 * MILLI;

    private static final ServiceStep.Key FIRST_KEY = new ServiceStep.Key(Pick.FIRST, false);

    /** More entries than any log has. */
    private static final int ALL_ENTRIES = 1_000;

    /** The transcript names at most this many outcomes after one step. */
    private static final int MAX_LISTED_OUTCOMES = 12;

    /** How much a run checks. Each constant includes those before it. */
    enum Checks {
        /** The outcomes of requests, the proposals and the length of the log. */
        OUTCOMES,
        /** Also the state of a member, whenever it has applied entries, restarted or installed a snapshot. */
        STATES,
        /** Also the {@linkplain ServiceModelTest#examine examination} after the last step. */
        EXAMINATION
    }

    private final ServiceTestProfile profile;
    private final Optional<ServiceStage> stage;
    private final ServiceSituation situation;
    private final Checks checks;
    private final Implementations implementations;
    private final ServiceOptions options;
    private final ServiceSpecification specification;
    private final ScriptedRaftGroup group;
    private final List<GroupMember> members;
    private final ServiceJudge judge;
    private final int finalLeaderIndex;
    private final ScriptedClients clients;
    private final Map<GroupMember, ServiceNode> nodes = new HashMap<>();
    private final Map<GroupMember, TransferredSnapshot> earlierSnapshots = new HashMap<>();

    /** Without a {@code stage}, the service must handle everything that {@code profile} allows. */
    ServiceModelTest(
            ServiceTestProfile profile,
            Optional<ServiceStage> stage,
            Situation values,
            Checks checks,
            Implementations implementations,
            long seed) {
        super(seed);
        this.profile = profile;
        this.stage = stage;
        this.situation = new ServiceSituation(values);
        this.checks = checks;
        this.implementations = implementations;
        SimRandom random = SimRandom.of(seed, 0x53455256);
        this.options = situation.options(Duration.ofSeconds(random.chancePermille(250) ? 5 : 2));
        this.specification = new ServiceSpecification(situation.limits(), situation.scopes());
        this.group =
                new ScriptedRaftGroup(specification, RaftHarness.address(3), KvDimensions.numberBeforeFirst(values));
        boolean isAlone = situation.get(KvDimensions.SERVERS) == 1;
        boolean failsReadsFirst = random.nextBoolean();
        this.members = IntStream.rangeClosed(1, isAlone ? 1 : 2)
                .mapToObj(number -> new GroupMember(
                        group, RaftHarness.address(number), isAlone, situation.maxCommandBytes(), failsReadsFirst))
                .toList();
        this.finalLeaderIndex = random.nextInt(members.size());
        this.clients = new ScriptedClients(situation);
        this.judge = new ServiceJudge(simulation, specification, options, profile, clients.inspections());
    }

    @Override
    public Optional<RunAnalyzer> newAnalyzer() {
        Simulation unrecorded = new Simulation(0, NetworkModel.IN_ORDER, DiskModel.FAST);
        return Optional.of(new ServiceAnalyzer(
                members,
                new RestartedCopies(
                        group, specification, clients.inspections(), member -> newNode(member, unrecorded))));
    }

    @Override
    public void execute(List<ServiceStep> steps) {
        for (GroupMember member : members) {
            simulation.addNode(member.address(), nodeFactory(member));
        }
        GroupSize.recordIfUnusual(this, situation.get(KvDimensions.SERVERS));
        elect(members.get(0));
        if (isAt(ServiceStage.PROPOSALS)) {
            runUpToGap(() -> steps.forEach(this::execute));
            judgeAll();
            return;
        }
        for (ServiceStep step : steps) {
            if (stage.filter(each -> each.needsTimeoutsBefore(step)).isPresent()) {
                waitForTimeouts();
            }
            execute(step);
        }
        if (checks == Checks.EXAMINATION) {
            examine();
        }
    }

    private boolean isAt(ServiceStage other) {
        return stage.equals(Optional.of(other));
    }

    private NodeRuntime.NodeFactory nodeFactory(GroupMember member) {
        return report -> {
            nodes.put(member, newNode(member, simulation));
            return nodes.get(member);
        };
    }

    private ServiceNode newNode(GroupMember member, Simulation host) {
        List<Address> addresses = ScriptedCluster.addresses(situation.get(KvDimensions.SERVERS));
        Application<KvCommand> store = implementations.kvStore().create(situation.limits());
        List<Text> mistakes = new ArrayList<>();
        Application<KvCommand> scoped =
                situation.hasScopes() ? new ScopedStore(store, situation.scopes(), mistakes::add) : store;
        Application<KvCommand> application =
                judge.observe(new CachingStore(scoped, member, mistakes::add), member, this::recordResult);
        ReplicatedService service = implementations.service().create(member.factory(), addresses, application, options);
        KvHarness.showStore(implementations, () -> service.state());
        return new ServiceNode(member, service, application, mistakes, this::nextCommandOfSameClient, host);
    }

    // ==== Steps ======================================================================================================

    private void execute(ServiceStep step) {
        switch (step) {
            case ServiceStep.Command command ->
                send(
                        receiver(command.receiver()),
                        clients.write(command.client(), command.increment(), command.write(), command.followUps()));
            case ServiceStep.ManyCommands many -> sendMany(many.count(), many.areCommitted());
            case ServiceStep.Repeat copy -> repeat(receiver(copy.receiver()), copy.client(), copy.back());
            case ServiceStep.InternalCommand command ->
                send(receiver(command.receiver()), ScriptedClients.internal(clients.commandOf(command.write())));
            case ServiceStep.ChangeScope change ->
                changeScope(receiver(change.receiver()), change.change(), change.scope(), change.target());
            case ServiceStep.Read read -> send(receiver(read.receiver()), clients.read(read.client(), read.key()));
            case ServiceStep.Commit commit -> commit(commit.entriesToCommit(), commit.entriesToApply());
            case ServiceStep.Apply apply -> apply(apply.member().from(members), apply.entries());
            case ServiceStep.Elect election -> {
                if (members.size() > 1) {
                    election.member().ifPresentOrElse(pick -> elect(pick.from(members)), this::electOtherMember);
                }
            }
            case ServiceStep.Depose depose -> depose(depose.member().from(members));
            case ServiceStep.Traffic steady -> repeatUntilTimeouts(steady.traffic());
            case ServiceStep.ConfirmReads _ -> confirmReads();
            case ServiceStep.Restart restart ->
                restart(restart.member().from(members), restart.isFlushed(), restart.survivalPermille());
            case ServiceStep.InstallSnapshot install ->
                installSnapshot(
                        install.member().from(members), install.reusesEarlierSnapshot(), /* appliesMore= */ false);
            case ServiceStep.InstallAndApply install ->
                installSnapshot(
                        install.member().from(members), /* reusesEarlierSnapshot= */ false, /* appliesMore= */ true);
            case ServiceStep.Wait wait -> waitFor(wait.millis());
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
        nodes.get(member).submit(action, () -> isDone[0] = true);
        judge.awaitSettled(() -> isDone[0]);
        judgeAll();
    }

    private void judgeAll() {
        judge.awaitLatestRequest();
        List<Text> outcomes = judge.judgeOutcomes();
        outcomes.stream().limit(MAX_LISTED_OUTCOMES).forEach(this::recordResult);
        if (outcomes.size() > MAX_LISTED_OUTCOMES) {
            recordResult(Text.of("kv-spec.more-outcomes", outcomes.size() - MAX_LISTED_OUTCOMES));
        }
        members.forEach(judge::checkProposals);
        if (profile.hasSnapshots()) {
            BooleanSupplier areLogsShort = () -> members.stream().noneMatch(judge::isLogTooLong);
            if (!areLogsShort.getAsBoolean()) {
                await(ServiceJudge.COMPACTION_DELAY, areLogsShort);
            }
            members.forEach(judge::checkCompaction);
        }
    }

    private void inspect(GroupMember member, Text occasion, Property property) {
        if (checks == Checks.OUTCOMES) {
            return;
        }
        judge.inspect(nodes.get(member), member, occasion, property);
        boolean canScanSessions = profile.hasDuplicates() && !isAt(ServiceStage.DUPLICATES);
        if (canScanSessions && !situation.get(ServiceSituation.EXAMPLE)) {
            judge.countSessions(nodes.get(member), member);
        }
    }

    // ---- requests ---------------------------------------------------------------------------------------------------

    /** What a client sends next, if it does so from within the callback of the previous command. */
    private ServiceRequest nextCommandOfSameClient(ServiceRequest previous) {
        ServiceRequest next =
                clients.followUp(previous, profile.kinds().contains(Kind.READ) && previous.followUps() == 1);
        judge.watch(next);
        Address server = previous.member().address();
        record(Text.of("kv-spec.follow-up", previous.text(), next.text(), server));
        return next;
    }

    private void repeat(GroupMember member, Pick client, int back) {
        clients.copy(client, back).ifPresent(copy -> send(member, copy));
    }

    private void changeScope(GroupMember member, Change change, Pick scope, Pick target) {
        if (!situation.hasScopes()) {
            return;
        }
        KvCommand command =
                ScopedStore.changeCommand(change, scope.from(situation.scopes()), target.from(situation.scopes()));
        send(member, ScriptedClients.internal(command));
    }

    private void sendMany(int count, boolean areCommitted) {
        if (latestLeader().isEmpty()) {
            elect(members.get(0));
        }
        GroupMember leader = latestLeader().orElseThrow();
        record(Text.of("kv-spec.receives-many", leader.address(), count));
        act(
                leader,
                () -> clients.manyPuts(count).forEach(request -> {
                    judge.watch(request);
                    nodes.get(leader).send(request);
                }));
        if (areCommitted) {
            commit(ALL_ENTRIES, ALL_ENTRIES);
        }
    }

    private void send(GroupMember member, ServiceRequest request) {
        announce(request, member);
        Consumer<Text> sentence = recordPreliminary(Text.of("kv-spec.receives", member.address(), request.text()));
        request.onAccepted(() -> sentence.accept(
                Text.of("kv-spec.receives-and-proposes", member.address(), request.text(), request.index())));
        act(member, () -> {
            judge.watch(request); // first, so that its outcome is reported before those of its follow-ups
            nodes.get(member).send(request);
        });
        Efficiency.require(
                !profile.forbidsReadsInLog()
                        || request.method() != Method.READ
                        || request.entry().isEmpty(),
                SIZE_BUDGET,
                () -> Text.of("kv-spec.read-proposed", member.address(), request.text()));
    }

    private void repeatUntilTimeouts(List<ServiceStep> traffic) {
        long end = nowMicros() + options.requestTimeout().toMillis() * MILLI + ServiceLimits.TIMEOUT_DELAY.value();
        Cases.repeat(
                this,
                () -> traffic.forEach(this::execute),
                TRAFFIC_PAUSE / MILLI,
                () -> run(TRAFFIC_PAUSE),
                rounds -> nowMicros() <= end);
        judgeAll();
    }

    private void waitFor(long millis) {
        recordWait(millis, () -> run(millis * MILLI));
        judgeAll();
    }

    // ---- the group --------------------------------------------------------------------------------------------------

    private void elect(GroupMember member) {
        announce("election", member);
        long term = group.term() + (member.isLeader() ? 2 : 1); // a leader is deposed first

        record(Text.of("kv-spec.becomes-leader", member.address(), term));
        members.stream()
                .filter(other -> other != member && other.isLeader())
                .forEach(deposed -> recordResult(Text.of("kv-spec.does-not-know", deposed.address())));
        act(member, member::becomeLeader);
    }

    private void electOtherMember() {
        group.electOtherMember();
        record(Text.of("kv-spec.other-becomes-leader", group.term()));
    }

    private void commit(int entriesToCommit, int entriesToApply) {
        latestLeader().ifPresent(leader -> {
            long before = group.committedIndex();
            long applied = leader.appliedIndex();
            Consumer<Text> sentence = recordPreliminary(Text.of("kv-spec.commits", leader.address()));
            act(leader, () -> {
                leader.commit(entriesToCommit, entriesToApply);
                Text entries = range(before, group.committedIndex());
                sentence.accept(
                        before < group.committedIndex()
                                        && applied == before
                                        && leader.appliedIndex() == group.committedIndex()
                                ? Text.of("kv-spec.commits-and-applies", leader.address(), entries)
                                : Text.of("kv-spec.has-committed", leader.address(), entries, leader.appliedIndex()));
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
            announce("deposition", member);
            if (member.isLatestLeader()) {
                group.beginTerm(Optional.empty());
            }

            record(Text.of("kv-spec.is-deposed", member.address(), group.term()));
            act(member, () -> member.follow(Optional.empty()));
        }
    }

    private void confirmReads() {
        latestLeader().ifPresent(leader -> {
            if (leader.hasPendingReadIndex()) { // a service need not know read indices before step 2D
                record(Text.of("kv-spec.confirms-reads", leader.address()));
            }
            long before = group.committedIndex();
            act(leader, () -> {
                leader.confirmReads();
                if (group.committedIndex() > before) {
                    record(Text.of(
                            "kv-spec.has-committed",
                            leader.address(),
                            range(before, group.committedIndex()),
                            leader.appliedIndex()));
                }
            });
        });
    }

    // ---- restarts and snapshots -------------------------------------------------------------------------------------

    private void restart(GroupMember member, boolean isFlushed, int survivalPermille) {
        announce("restart", member);
        if (isFlushed) {
            run(FLUSH_TIME);
        }
        SimNode node = simulation.node(member.address());
        long applied = member.appliedIndex();
        long compacted = member.compactedIndex();
        if (member.isLatestLeader()) {
            group.beginTerm(Optional.empty());
        }
        judge.forgetRequestsTo(member);
        simulation.powerOff(node, survivalPermille);
        member.crash();
        simulation.powerOn(node);
        run(MILLI);
        record(Text.of("kv-spec.restarts", member.address(), member.appliedIndex()));
        // 2C.1: the server may go back to an earlier state, as long as its log still has the entries after it
        long recovered = member.appliedIndex();
        require(
                recovered <= applied,
                EXACTLY_ONCE,
                DURABILITY,
                () -> Text.of("kv-spec.applied-index-too-high", member.address(), applied, recovered));
        require(
                !isFlushed || recovered >= compacted,
                EXACTLY_ONCE,
                DURABILITY,
                () -> Text.of("kv-spec.applied-index-lost", member.address(), compacted, recovered));
        inspect(member, Text.of("kv-spec.has-restarted"), EXACTLY_ONCE);
        if (members.size() == 1) {
            elect(member);
            commit(ALL_ENTRIES, ALL_ENTRIES);
        }
    }

    /** 2C.5: a snapshot may be older than the state, but must reach up to the beginning of the log. */
    private void takeSnapshot(GroupMember source) {
        closeSnapshot(source);
        record(Text.of("kv-spec.takes-snapshot", source.address()));
        act(source, () -> earlierSnapshots.put(source, source.takeSnapshot()));
        TransferredSnapshot snapshot = earlierSnapshots.get(source);
        long index = snapshot.lastIncludedIndex();
        require(
                snapshot.compactedIndex() <= index && index <= snapshot.appliedIndex(),
                DETERMINISM,
                EXACTLY_ONCE,
                () -> Text.of(
                        "kv-spec.wrong-snapshot-index",
                        source.address(),
                        snapshot.appliedIndex(),
                        snapshot.compactedIndex(),
                        index));
    }

    /** 2C.5: Raft reads a snapshot while it sends it, and the server applies further entries meanwhile. */
    private void closeSnapshot(GroupMember source) {
        if (source.hasOpenSnapshot()) {
            List<Long> changed = new ArrayList<>();
            act(source, () -> source.closeSnapshot().ifPresent(changed::add));
            require(
                    changed.isEmpty(),
                    DETERMINISM,
                    EXACTLY_ONCE,
                    () -> Text.of("kv-spec.snapshot-changed", source.address(), changed.get(0), source.appliedIndex()));
        }
    }

    private void installSnapshot(GroupMember member, boolean reusesEarlierSnapshot, boolean appliesMore) {
        if (members.size() == 1) {
            return;
        }
        GroupMember source = members.get(member == members.get(0) ? 1 : 0);
        if (source.appliedIndex() == 0) {
            return; // Raft asks for a snapshot only if the log was compacted
        }
        if (!reusesEarlierSnapshot || !earlierSnapshots.containsKey(source)) {
            takeSnapshot(source);
        }
        TransferredSnapshot snapshot = earlierSnapshots.get(source);
        long index = snapshot.lastIncludedIndex();
        if (index <= member.appliedIndex() || member.isLatestLeader()) {
            return;
        }
        if (group.leader().isEmpty()) {
            electOtherMember();
        }
        announce("snapshot", member);
        record(Text.of("kv-spec.installs", member.address(), source.address(), index));
        if (appliesMore) {
            recordResult(Text.of("kv-spec.applies-at-once"));
        }
        long[] reportedIndex = {0};
        act(member, () -> {
            member.install(snapshot);
            reportedIndex[0] = member.appliedIndexOfStateMachine();
            if (appliesMore) {
                member.receiveEntries(Integer.MAX_VALUE);
            }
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
        if (situation.get(KvDimensions.SILENCE)) {
            optionally("wait", this::waitForTimeouts);
        }
        GroupMember leader = members.get(finalLeaderIndex);
        if (members.size() > 1) {
            optionally("elect", () -> elect(leader));
        }
        optionally("commit", () -> commit(ALL_ENTRIES, ALL_ENTRIES));
        if (profile.forbidsReadsInLog()) {
            optionally("read", () -> send(leader, clients.read(Pick.FIRST, FIRST_KEY)));
        }
        optionally("confirm", this::confirmReads);
        if (profile.hasSnapshots()) {
            optionally("snapshot", () -> sendSnapshotWhileWriting(leader));
        }
        applyAll();
        if (profile.hasDuplicates()) {
            optionally("duplicates", () -> repeatLatestCommands(leader));
        }
        if (situation.hasScopes()) {
            optionally("scopes", () -> mergeAllScopes(leader));
            optionally("duplicates", () -> repeatLatestCommands(leader));
        }
        if (profile.hasSnapshots() && situation.commandsThatOverfillLog() > 0) {
            optionally("fill", () -> fillLogWithDuplicates(leader));
        }
        optionally("wait", this::waitForTimeouts);
        if (profile.hasSnapshots()) {
            members.forEach(this::closeSnapshot);
            members.forEach(member -> optionally("restart", () -> restart(member, /* isFlushed= */ true, 0)));
        }
    }

    private void waitForTimeouts() {
        waitFor(options.requestTimeout().toMillis() + ServiceLimits.TIMEOUT_DELAY.value() / MILLI + 1);
    }

    private void applyAll() {
        members.forEach(member -> optionally("apply", () -> apply(member, ALL_ENTRIES)));
    }

    private void put(GroupMember leader, Pick client, Value value) {
        send(leader, clients.write(client, 1, new ServiceStep.Write(Operation.PUT, FIRST_KEY, value), 0));
    }

    /** The other member, if there is one, receives a snapshot that is out of date when it arrives. */
    private void sendSnapshotWhileWriting(GroupMember leader) {
        optionally("put", () -> put(leader, Pick.FIRST, Value.UNIQUE));
        optionally("commit", () -> commit(ALL_ENTRIES, ALL_ENTRIES));
        for (GroupMember follower : members) {
            if (follower != leader) {
                takeSnapshot(leader);
                optionally("put", () -> put(leader, Pick.FIRST, Value.UNIQUE));
                optionally("commit", () -> commit(ALL_ENTRIES, ALL_ENTRIES));
                closeSnapshot(leader);
                installSnapshot(follower, /* reusesEarlierSnapshot= */ true, /* appliesMore= */ false);
            }
        }
    }

    private void repeatLatestCommands(GroupMember leader) {
        for (int client = 0; client < clients.count(); client++) {
            Pick pick = new Pick(client);
            optionally("repeat", () -> repeat(leader, pick, 0));
            optionally("repeat", () -> repeat(leader, pick, 1));
        }
        optionally("commit", () -> commit(ALL_ENTRIES, ALL_ENTRIES));
    }

    /** 2B.9: each scope gets the sessions of the next one. They replace older sessions that were used just before. */
    private void mergeAllScopes(GroupMember leader) {
        for (int scope = 0; scope < situation.scopes().size(); scope++) {
            Pick target = new Pick(scope);
            optionally("merge", () -> changeScope(leader, Change.COPY_SESSIONS, target.plus(1), target));
        }
    }

    /** 2C.3: duplicates are not executed, but they take up space in the log like all other entries. */
    private void fillLogWithDuplicates(GroupMember leader) {
        put(leader, Pick.FIRST, Value.AT_LIMIT);
        for (int copy = 1; copy < situation.commandsThatOverfillLog(); copy++) {
            repeat(leader, Pick.FIRST, 0);
        }
        optionally("commit", () -> commit(ALL_ENTRIES, ALL_ENTRIES));
        applyAll();
    }
}
