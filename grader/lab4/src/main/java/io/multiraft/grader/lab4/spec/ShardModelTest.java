// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import io.multiraft.config.Config;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.check.shard.ChunkSizeOracle;
import io.multiraft.grader.check.shard.LastConfigQueries;
import io.multiraft.grader.course.Warning;
import io.multiraft.grader.lab1.spec.GroupSize;
import io.multiraft.grader.lab2.campaign.KvDimensions;
import io.multiraft.grader.lab2.spec.ClientModelTest;
import io.multiraft.grader.lab2.spec.ClientPartitionTest;
import io.multiraft.grader.lab2.spec.ClientStepGenerator;
import io.multiraft.grader.lab4.campaign.ShardDimensions;
import io.multiraft.grader.lab4.spec.GroupUnderTest.Server;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.Folding;
import io.multiraft.grader.spec.ModelBasedTest;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.PlainValues;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.shard.ShardClientFactory;
import io.multiraft.shard.ShardOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A run of a model-based test of a shard group with a random sequence of events. The config server, the clients and the
 * other groups (the neighbours) are scripted. After the last step, all servers run and reply, and all groups must
 * receive their buckets. This class injects the faults of the group under test, and hands the other steps to the
 * actors that they concern.
 */
public final class ShardModelTest extends ModelBasedTest<ShardStep> {
    /** One millisecond. All times are in microseconds. */
    static final long MILLI = 1_000;

    static final long SECOND = 1_000 * MILLI;

    private static final NetworkModel IN_ORDER = new NetworkModel(300, 300, 0, 0, 0, 0);

    /** The number of records, and of sessions, in a large bucket. */
    private static final int LARGE_BUCKET_RECORDS = 300;

    /** With more versions, a group that keeps all configurations could exceed the limit for its storage. */
    private static final int MAX_VERSIONS_WITH_SIZE_LIMIT = 25;

    private static final PlainValues<?> PLAIN_KEYS =
            PlainValues.of(ShardDimensions.KEYS, ShardDimensions.KeyShape.PLAIN).called("spec.plain-keys");
    private static final PlainValues<?> FEW_VERSIONS =
            PlainValues.of(ShardDimensions.EARLIER_VERSIONS, 0).called("spec.few-versions");
    private static final PlainValues<?> SMALL_GIDS =
            PlainValues.lowest(ShardDimensions.GID_BASE).called(PlainValues.SMALL_NUMBERS);
    private static final PlainValues<?> FEW_BUCKETS =
            new PlainValues<>(ShardDimensions.BUCKETS, List.of(1, 2, 3, 5), Text.EMPTY);
    private static final PlainValues<?> THREE_SERVERS = PlainValues.of(ShardDimensions.SERVERS, 3);

    /** What makes a run expensive comes first. The length stays, because the timeouts after an outage depend on it. */
    private static final List<PlainValues<?>> PLAIN_VALUES = List.of(
            FEW_VERSIONS,
            PlainValues.of(ShardDimensions.LARGE_BUCKET, false),
            PlainValues.lowest(ShardDimensions.VALUE_BYTES).called("spec.short-values"),
            FEW_BUCKETS,
            PLAIN_KEYS,
            SMALL_GIDS,
            PlainValues.lowest(ShardDimensions.NUMBER_BASE).called(PlainValues.SMALL_NUMBERS),
            PlainValues.lowest(ShardDimensions.GROUPS),
            THREE_SERVERS,
            PlainValues.of(ShardDimensions.CHUNK_BYTES, 512 << 10).called("spec.large-messages"));

    private final ShardTestProfile profile;
    private final Situation situation;
    private final Optional<ShardTask> task;
    private final boolean isCase;
    private final Simulation simulation;
    final List<Config> history = new ArrayList<>();
    private final LastConfigQueries lastConfigQueries;
    private final int rareSituation;
    private final ShardKeys keys;
    private final GroupUnderTest group;
    final ShardJudge judge;
    private final List<NeighbourGroup> neighbours = new ArrayList<>();
    private final SortedMap<Long, List<Address>> addresses = new TreeMap<>();
    private final ScriptedAdministrator administrator;
    private final ScriptedShardClients clients;
    private final ScriptedNeighbours scriptedNeighbours;
    private final ShardHandoverChecks handovers;
    private boolean hasReachedGap;
    private ScriptedConfigServer configServer;
    private Consumer<Warning> onWarning = warning -> {};

    private ShardModelTest(
            ShardTestProfile profile,
            Situation situation,
            Optional<ShardTask> task,
            boolean isCase,
            Implementations implementations,
            long seed) {
        this.profile = profile;
        this.situation = situation;
        this.task = task;
        this.isCase = isCase;
        this.simulation = new Simulation(seed, IN_ORDER, DiskModel.FAST);
        SimRandom random = SimRandom.of(seed, 0x53434F4E);
        int buckets = situation.get(ShardDimensions.BUCKETS);
        this.history.add(Config.initial(buckets));
        this.lastConfigQueries = new LastConfigQueries(simulation, List.of(ScriptedConfigServer.ADDRESS));
        // the keys are drawn last, so that plainer keys change nothing else
        boolean readsUseLog = random.nextBoolean() && task.isEmpty() && !isCase;
        this.rareSituation = random.nextInt(12);
        this.keys = new ShardKeys(buckets, situation.get(ShardDimensions.KEYS), random);
        this.group = new GroupUnderTest(
                simulation,
                implementations,
                ShardOptions.DEFAULT.withChunkBytes(situation.get(ShardDimensions.CHUNK_BYTES)),
                situation.get(ShardDimensions.SERVERS),
                situation.get(ShardDimensions.NUMBER_BASE) + 1,
                readsUseLog,
                keys::keysOfSameBucket);
        this.judge = new ShardJudge(profile, group, history, keys::bucketOf);
        this.administrator = new ScriptedAdministrator(this, profile, history, keys, addresses);
        this.clients = new ScriptedShardClients(this, group, judge, keys, history, neighbours, situation);
        this.scriptedNeighbours = new ScriptedNeighbours(this, group, judge, history, neighbours);
        this.handovers =
                new ShardHandoverChecks(this, profile, group, judge, history, lastConfigQueries, scriptedNeighbours);
    }

    /** The random steps that belong to {@code seed}. */
    public static RandomSteps<?> random(ShardTestProfile profile, Implementations implementations, long seed) {
        Situation situation = profile.dimensions().draw(seed);
        return new RandomSteps<>(
                new ShardStepGenerator(profile, situation, seed).drawSteps(),
                situation,
                PLAIN_VALUES,
                plainer -> new ShardModelTest(
                        profile, plainer, Optional.empty(), /* isCase= */ false, implementations, seed));
    }

    /** The {@link Cases} that belong to the run with this seed. */
    public static Stream<RandomSteps<?>> cases(ShardTestProfile profile, Implementations implementations, long seed) {
        return ShardCases.ofRun(profile, seed)
                .map(steps -> new RandomSteps<>(
                        steps,
                        () -> new ShardModelTest(
                                profile,
                                ShardCases.SITUATION,
                                Optional.empty(),
                                /* isCase= */ true,
                                implementations,
                                seed)));
    }

    /** The same for the {@link HandoverCases}, which can report warnings. */
    public static Stream<RandomSteps<?>> handoverCases(
            ShardTestProfile profile, Implementations implementations, long seed, Consumer<Warning> onWarning) {
        return HandoverCases.ofRun(profile, seed)
                .map(each -> new RandomSteps<>(each.steps(), () -> {
                    ShardModelTest test = new ShardModelTest(
                            profile, each.situation(), Optional.empty(), /* isCase= */ true, implementations, seed);
                    test.onWarning = onWarning;
                    return test;
                }));
    }

    /** A handover during which the config server crashes. */
    public static RandomSteps<?> withoutConfigServer(Implementations implementations, long seed) {
        HandoverCases.Case input = HandoverCases.aHandoverEndsWithoutTheConfigServer(seed);
        return of(ShardTestProfile.AVAILABILITY, input.situation(), input.steps(), implementations, seed);
    }

    /** Each {@link ClientPartitionTest}, for a client of lab 4 whose only group has all keys. */
    public static List<RandomSteps<?>> partitionsForClient(ShardClientFactory factory, long seed) {
        return ClientPartitionTest.all(
                (servers, options) -> factory.create(new FixedConfigClient(servers), options),
                List.of(ClientPartitionTest.OldLeader.values()),
                seed);
    }

    /** An input of the check of a task. Like a case, it ends with its last step. */
    static RandomSteps<?> of(
            ShardTestProfile profile,
            Situation situation,
            List<ShardStep> steps,
            Implementations implementations,
            long seed) {
        return new RandomSteps<>(
                steps,
                situation,
                List.of(PLAIN_KEYS),
                plainer -> new ShardModelTest(
                        profile, plainer, Optional.empty(), /* isCase= */ true, implementations, seed));
    }

    /** The fixed sequence of events that tests {@code task}. */
    public static RandomSteps<?> of(ShardTask task, Implementations implementations, long seed) {
        return new RandomSteps<ShardStep>(
                List.of(),
                ShardTaskScripts.SITUATION,
                List.of(PLAIN_KEYS),
                situation -> new ShardModelTest(
                        task.profile(), situation, Optional.of(task), /* isCase= */ false, implementations, seed));
    }

    /** Generates random steps from {@code seed} to test a client of lab 4. */
    public static RandomSteps<?> randomForClient(ShardClientFactory factory, long seed) {
        return ClientModelTest.random(
                ClientStepGenerator.SHARD_CLIENT_KINDS,
                seed,
                KvDimensions.PLAIN.with(ShardDimensions.CLIENT.draw(seed)),
                List.of(FEW_VERSIONS, FEW_BUCKETS, SMALL_GIDS, THREE_SERVERS),
                (simulation, situation) ->
                        new ScriptedShardedCluster(factory, simulation, situation, SimRandom.of(seed, 0x434C4E54)));
    }

    @Override
    protected Folding folding() {
        return ShardFolding.of(profile);
    }

    @Override
    public Optional<Simulation> simulation() {
        return Optional.of(simulation);
    }

    @Override
    public void execute(List<ShardStep> steps) {
        GroupSize.recordIfUnusual(this, situation.get(ShardDimensions.SERVERS));
        boot();
        if (task.isPresent()) {
            new ShardTaskScripts(
                            this, group, judge, configServer, administrator, clients, scriptedNeighbours, handovers)
                    .run(task.get());
            return;
        }
        if (isCase) {
            new ShardCaseSteps(this, group, judge, configServer, administrator, clients, scriptedNeighbours, handovers)
                    .execute(steps);
            return;
        }
        int earlierVersions = situation.get(ShardDimensions.EARLIER_VERSIONS);
        if (earlierVersions > 0) {
            administrator.addVersionsWithoutOwners(earlierVersions);
            handovers.awaitSettled(earlierVersions * ShardHandoverChecks.TIME_PER_VERSION);
        }
        steps.forEach(this::execute);
        examine();
    }

    private void boot() {
        simulation.addObserver(judge);
        simulation.addObserver(new ChunkSizeOracle(situation.get(ShardDimensions.CHUNK_BYTES)));
        simulation.addObserver(scriptedNeighbours);
        configServer = new ScriptedConfigServer(simulation, history);
        simulation.addObserver(lastConfigQueries);
        clients.addTo(simulation);
        long base = situation.get(ShardDimensions.GID_BASE);
        scriptedNeighbours.addTo(
                simulation,
                LongStream.rangeClosed(base + 2, base + situation.get(ShardDimensions.GROUPS))
                        .boxed()
                        .toList());
        addresses.put(GroupUnderTest.GID, group.addresses());
        neighbours.forEach(neighbour -> addresses.put(neighbour.gid(), neighbour.addresses()));
        group.boot();
        run(MILLI);
    }

    // ==== Steps ======================================================================================================

    void run(long micros) {
        if (!hasReachedGap) {
            simulation.runUntil(simulation.nowMicros() + micros);
        }
    }

    /** Ends the run, because the code under test has reached the gap of a later task. */
    void endAtGap() {
        hasReachedGap = true;
        judge.requestsWithoutReply().clear();
    }

    /** Runs until {@code condition} holds; false if it does not within {@code micros}. */
    boolean await(long micros, BooleanSupplier condition) {
        return simulation.runUntil(simulation.nowMicros() + micros, condition);
    }

    /** Repeats {@code round} until {@code isDone}; false if that takes longer than {@code timeout}. */
    boolean repeatUntil(BooleanSupplier isDone, long timeout, long pause, Runnable round) {
        for (long end = nowMicros() + timeout; !isDone.getAsBoolean() && nowMicros() < end; run(pause)) {
            round.run();
        }
        return isDone.getAsBoolean();
    }

    void warn(Warning warning) {
        onWarning.accept(warning);
    }

    long nowMicros() {
        return simulation.nowMicros();
    }

    void execute(ShardStep step) {
        if (step instanceof ShardStep.Configure change) {
            administrator.configure(change);
        } else if (step instanceof ShardStep.Command command) {
            clients.sendCommand(command);
        } else if (step instanceof ShardStep.Retry retry) {
            clients.retry(retry);
        } else if (step instanceof ShardStep.AdvanceNeighbour advance) {
            NeighbourGroup neighbour = advance.neighbour().from(neighbours);
            scriptedNeighbours.advance(neighbour, advance.maxVersions());
            clients.appendTo(neighbour, advance);
        } else if (step instanceof ShardStep.Reply reply) {
            scriptedNeighbours.reply(reply);
        } else if (step instanceof ShardStep.ReplyToAll replies) {
            scriptedNeighbours.replyToAll(replies);
        } else if (step instanceof ShardStep.DeliverLateReply late) {
            scriptedNeighbours.deliverLateReply(late.reply());
        } else if (step instanceof ShardStep.Pull pull) {
            scriptedNeighbours.pullChunks(pull);
        } else if (step instanceof ShardStep.Delete delete) {
            scriptedNeighbours.delete(delete);
        } else if (step instanceof ShardStep.RepeatRequest request) {
            scriptedNeighbours.repeatRequest(request);
        } else if (step instanceof ShardStep.Wait wait) {
            waitFor(wait.millis());
        } else if (step instanceof ShardStep.Outage outage) {
            outages().execute(outage);
        } else if (step instanceof ShardStep.ChangeLeader change) {
            changeLeader(change);
        } else if (step instanceof ShardStep.ElectLaggingServer election) {
            group.servers().stream()
                    .filter(Server::isLagging)
                    .findFirst()
                    .ifPresent(server -> electLaggingServer(server, election.mayPull()));
        } else if (step instanceof ShardStep.OfTask ofTask) {
            new ShardTaskSteps(this, group, judge, administrator, clients, scriptedNeighbours, handovers)
                    .execute(ofTask.kind());
        } else if (step instanceof ShardStep.ToggleCommitDelay) {
            delayCommits();
        } else if (step instanceof ShardStep.ToggleLag toggle) {
            lag(toggle);
        } else {
            restart((ShardStep.Restart) step);
        }
    }

    ScriptedOutages outages() {
        return new ScriptedOutages(this, profile, group, judge, configServer, scriptedNeighbours);
    }

    void waitFor(long millis) {
        recordWait(millis, () -> run(millis * MILLI));
    }

    // ---- the group under test ---------------------------------------------------------------------------------------

    private void changeLeader(ShardStep.ChangeLeader step) {
        announce("election", judge.state());
        Server next = step.server().from(group.servers());
        long uncommitted = group.log().lastIndex() - group.log().commitIndex();
        long kept = step.keptEntries().below((int) uncommitted + 1);
        Text change = uncommitted == kept
                ? Text.of("shard-spec.new-leader", next)
                : Text.of("shard-spec.new-leader-loses", next, uncommitted - kept);
        record(step.previousKnows() ? change : Text.sentences(change, Text.of("shard-spec.previous-leader-unaware")));
        group.changeLeader(next, kept, step.previousKnows());
        run(MILLI);
    }

    /**
     * A new leader has all committed entries, but it need not have applied them. So it can propose commands based on
     * an outdated state, and the group must check them again when it executes them.
     */
    private void electLaggingServer(Server server, boolean mayPull) {
        record(Text.of("shard-spec.lagging-leader", server));
        group.changeLeader(server, group.log().lastIndex(), true);
        group.setLagging(server, true);
        run(MILLI);
        scriptedNeighbours.repeatDeleteRequests(server);
        if (mayPull) {
            awaitPoll();
            neighbours.forEach(neighbour -> scriptedNeighbours.replyToOutdatedPulls(neighbour, server));
        }
        record(Text.of("shard-spec.catches-up", server));
        group.setLagging(server, false);
        run(2 * MILLI);
    }

    /** Waits until the leader has sent a query or another request, and a query has had its reply. */
    private void awaitPoll() {
        long before = scriptedNeighbours.queryCount() + scriptedNeighbours.requestCount();
        BooleanSupplier hasPolled = () -> scriptedNeighbours.queryCount() + scriptedNeighbours.requestCount() > before;
        waitFor(ShardStep.Wait.FOR_CONFIG_POLL.millis());
        if (!hasPolled.getAsBoolean() && await(ShardHandoverChecks.REPLY_TIMEOUT, hasPolled)) {
            run(2 * MILLI);
        }
    }

    private void delayCommits() {
        boolean delayed = !group.areCommitsDelayed();
        record(delayed ? Text.of("shard-spec.commits-stop") : Text.of("shard-spec.commits-resume"));
        group.delayCommits(delayed);
        run(2 * MILLI);
    }

    private void lag(ShardStep.ToggleLag step) {
        Server server = step.server().from(group.servers());
        if (server.isLagging()) {
            if (step.catchesUpWithSnapshot()) {
                announce("snapshot", judge.state());
                record(Text.of("shard-spec.receives-snapshot", server));
                group.installSnapshot(server);
            } else {
                record(Text.of("shard-spec.catches-up", server));
            }
            group.setLagging(server, false);
        } else if (server != group.leader()) {
            record(Text.of("shard-spec.lags", server));
            group.setLagging(server, true);
        }
        run(2 * MILLI);
    }

    private void restart(ShardStep.Restart step) {
        announce("restart", judge.state());
        List<Server> restarted =
                step.server().map(pick -> List.of(pick.from(group.servers()))).orElse(group.servers());
        List<Address> servers = restarted.stream().map(Server::address).toList();
        record(Text.of("shard-spec.restart", Text.list(servers), servers.size()));
        restarted.forEach(server -> group.restart(server, step.reappliedEntries()));
        run(MILLI);
    }

    // ==== After the last step ========================================================================================

    /** Lets all groups receive their buckets, and then moves everything away from the group under test. */
    private void examine() {
        boolean isSmall =
                keys.usedBuckets().size() == keys.bucketCount() && history.size() <= MAX_VERSIONS_WITH_SIZE_LIMIT;
        ShardDeletionChecks deletions = new ShardDeletionChecks(this, group, judge, scriptedNeighbours, isSmall);
        boolean isSilent = situation.get(ShardDimensions.SILENCE);
        endFaults(isSilent);
        if (profile.hasAvailability() && !isSilent) {
            handovers.awaitBucketsFrom(
                    new Pick(keys.bucketCount()).from(neighbours),
                    situation.get(ShardDimensions.LENGTH) == ShardDimensions.Length.LONG_OUTAGE);
            optionally("use", clients::useAllBuckets);
        }
        handovers.awaitSettled((history.size() - judge.state().version()) * ShardHandoverChecks.TIME_PER_VERSION);
        if (profile.hasDeletion() && isSilent) {
            deletions.awaitDeleteRequests();
        }
        optionally("use", clients::useAllBuckets);
        if (profile.hasMigration()) {
            moveAllBucketsHereAndAway();
        }
        if (profile.hasDeletion()) {
            deletions.awaitDeletions();
        }
        handovers.awaitReplies();
        if (profile.hasDeletion()) {
            deletions.checkDeletionsSurviveRestart(clients.varyingPick().from(group.servers()));
        }
    }

    private void endFaults(boolean withoutElection) {
        scriptedNeighbours.omitRepetitions();
        record(
                withoutElection
                        ? Text.of("shard-spec.silent-final-checks")
                        : Text.of("shard-spec.final-checks", group.leader().address()));
        group.servers().forEach(server -> group.setLagging(server, false));
        group.delayCommits(false);
        if (!withoutElection) {
            group.changeLeader(group.leader(), group.log().lastIndex(), true);
        }
        if (history.size() == 1) {
            administrator.configure(ShardStep.Configure.NEXT_JOIN);
        }
    }

    private void moveAllBucketsHereAndAway() {
        long extraTime = situation.get(ShardDimensions.LARGE_BUCKET)
                ? 2 * LARGE_BUCKET_RECORDS * ShardHandoverChecks.TIME_PER_CHUNK
                : 0;
        optionally("gain", () -> gainAllBuckets(extraTime));
        removeGroupUnderTest(extraTime);
    }

    private void gainAllBuckets(long extraTime) {
        clients.changeBucketsOfNeighbours();

        if (situation.get(ShardDimensions.LARGE_BUCKET)) {
            administrator.keepOnly(neighbours.get(0).gid());
            handovers.awaitSettled();
            clients.fill(neighbours.get(0), clients.varyingPick().from(keys.usedBuckets()), LARGE_BUCKET_RECORDS);
        }
        administrator.keepOnly(GroupUnderTest.GID);
        if (profile == ShardTestProfile.AVAILABILITY) {
            record(Text.of("shard-spec.awaited-buckets-used"));
            handovers.awaitSettled(extraTime, clients::useAwaitedBuckets);
        } else {
            handovers.awaitSettled(extraTime);
        }
        if (profile == ShardTestProfile.MIGRATION
                && situation.get(ShardDimensions.LENGTH) == ShardDimensions.Length.LONG_OUTAGE) {
            optionally("stall", () -> outages().stallCommits(clients));
        }
        optionally("use", clients::useAllBuckets);
        if (profile.hasDeletion()) {
            optionally("large-value", () -> clients.writeLargeValue(keys.usedBuckets()));
        }
        if (profile == ShardTestProfile.MIGRATION) {
            optionally("rare", this::createRareSituation);
        }
    }

    /** In some runs, creates a situation to which random steps lead too seldom. The group serves all buckets. */
    private void createRareSituation() {

        if (rareSituation == 0) {
            administrator.leaveAll(); // the next owner then asks before the group has heard of it
            handovers.awaitSettled();
        } else if (rareSituation == 1 && !situation.get(ShardDimensions.LARGE_BUCKET)) {
            OutdatedChunkScript script =
                    new OutdatedChunkScript(this, group, administrator, clients, scriptedNeighbours, handovers);
            group.servers().stream()
                    .filter(server -> server != group.leader())
                    .findFirst()
                    .ifPresent(follower -> script.run(keys.usedBuckets().get(0), follower));
        }
    }

    /**
     * Moves all buckets to the first neighbour. From step 4D on, a follower of group 1 lags meanwhile, and must not
     * confirm deletions of which it knows nothing.
     */
    private void removeGroupUnderTest(long extraTime) {
        Optional<Server> lagging = group.servers().stream()
                .filter(server -> profile.hasDeletion() && server != group.leader())
                .findFirst();
        optionally(
                "lag",
                () -> lagging.ifPresent(follower -> {
                    record(Text.of("shard-spec.lags", follower));
                    group.setLagging(follower, true);
                }));
        administrator.keepOnly(neighbours.get(0).gid());
        handovers.awaitSettled(extraTime);
        lagging.filter(Server::isLagging).ifPresent(follower -> {
            neighbours.forEach(neighbour -> scriptedNeighbours.delete(neighbour, follower));
            record(Text.of("shard-spec.catches-up", follower));
            group.setLagging(follower, false);
        });
    }
}
