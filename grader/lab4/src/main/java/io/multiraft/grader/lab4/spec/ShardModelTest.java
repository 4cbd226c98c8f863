// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.shard.ShardLimits.TIME_PER_BUCKET;
import static io.multiraft.grader.check.shard.ShardLimits.TIME_PER_RECORD;
import static io.multiraft.grader.check.shard.ShardLimits.USUAL_BUCKETS;

import io.multiraft.config.Config;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.check.shard.ChunkSizeOracle;
import io.multiraft.grader.check.shard.DelayReasons;
import io.multiraft.grader.course.Warning;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.lab1.spec.GroupSize;
import io.multiraft.grader.lab2.spec.ClientModelTest;
import io.multiraft.grader.lab2.spec.ClientStepGenerator;
import io.multiraft.grader.lab2.spec.KvDimensions;
import io.multiraft.grader.lab4.campaign.ShardDimensions;
import io.multiraft.grader.lab4.spec.GroupUnderTest.Server;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.Folding;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.PlainValues;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.grader.spec.SimulatedTest;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.shard.ShardClientFactory;
import io.multiraft.shard.ShardOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A run of a model-based test of a shard group. The config server, the clients and the other groups (the neighbours) are
 * scripted, and {@link ShardJudge} compares the group with the specification. This class connects these actors, and each
 * {@link ShardStep} calls those that it concerns. After the last step of a random run, all servers run and reply, and all
 * groups must receive their buckets.
 */
public final class ShardModelTest extends SimulatedTest<ShardStep> {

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

    final ShardTestProfile profile;

    /** Whether the steps are a case or the check of a task. These end with their last step. */
    final boolean isFixed;

    final List<Config> history = new ArrayList<>();
    final ShardKeys keys;
    final GroupUnderTest group;
    final ShardJudge judge;
    final DelayReasons delays;

    final ScriptedAdministrator administrator;
    final ScriptedNeighbours neighbours;
    final ScriptedShardClients clients;
    final ScriptedFaults faults;
    final ScriptedOutages outages;
    ScriptedConfigServer configServer;

    final ShardRoutingChecks routing;
    final ShardTransferChecks transfers;
    final ShardHandoverChecks handovers;
    final ShardDeletionChecks deletions;

    /** How much longer the group may take in a fixed case, because of many buckets, records or versions. */
    long extraTime;

    /** See {@link ShardTraffic}. */
    boolean hasTraffic;

    private final Situation situation;
    private final Implementations implementations;
    private final int rareSituation;
    private boolean hasReachedGap;
    Consumer<Warning> onWarning = _ -> {};

    private ShardModelTest(
            ShardTestProfile profile,
            Situation situation,
            boolean isFixed,
            Implementations implementations,
            long seed) {
        super(new Simulation(seed, IN_ORDER, DiskModel.FAST));
        this.profile = profile;
        this.situation = situation;
        this.implementations = implementations;
        this.isFixed = isFixed;
        SimRandom random = SimRandom.of(seed, 0x53434F4E);
        int buckets = situation.get(ShardDimensions.BUCKETS);
        this.history.add(Config.initial(buckets));
        this.delays = new DelayReasons(simulation, List.of(ScriptedConfigServer.ADDRESS));
        // the keys are drawn last, so that plainer keys change nothing else
        boolean readsUseLog = random.nextBoolean() && !isFixed;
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
        this.administrator = new ScriptedAdministrator(this, profile, history, keys, new TreeMap<>());
        this.neighbours = new ScriptedNeighbours(this);
        this.clients = new ScriptedShardClients(this, situation);
        this.faults = new ScriptedFaults(this, group, neighbours);
        this.outages = new ScriptedOutages(this, group, judge, neighbours);
        this.routing = new ShardRoutingChecks(this, group, judge, clients);
        this.transfers = new ShardTransferChecks(this, group, judge, neighbours);
        this.handovers = new ShardHandoverChecks(this, group, judge, neighbours);
        this.deletions = new ShardDeletionChecks(this, group, judge, neighbours);
        this.extraTime = isFixed ? Math.max(0, buckets - USUAL_BUCKETS.value()) * TIME_PER_BUCKET.value() : 0;
    }

    /** The random steps that belong to {@code seed}. */
    public static RandomSteps<?> random(ShardTestProfile profile, Implementations implementations, long seed) {
        Situation situation = profile.dimensions().draw(seed);
        return new RandomSteps<>(
                new ShardStepGenerator(profile, situation, seed).drawSteps(),
                situation,
                PLAIN_VALUES,
                plainer -> new ShardModelTest(profile, plainer, /* isFixed= */ false, implementations, seed));
    }

    /** The {@link Cases} that belong to the run with this seed. */
    public static Stream<RandomSteps<?>> cases(ShardTestProfile profile, Implementations implementations, long seed) {
        return ShardCases.ofRun(profile, seed).map(each -> of(profile, each, implementations, seed));
    }

    /** The same for the {@link HandoverCases}, which can report warnings. */
    public static Stream<RandomSteps<?>> handoverCases(
            ShardTestProfile profile, Implementations implementations, long seed, Consumer<Warning> onWarning) {
        return HandoverCases.ofRun(profile, seed).map(each -> of(profile, each, implementations, seed, onWarning));
    }

    /** A handover during which the config server crashes. */
    public static RandomSteps<?> withoutConfigServer(Implementations implementations, long seed) {
        ShardCase input = HandoverCases.aHandoverEndsWithoutTheConfigServer(seed);
        return of(ShardTestProfile.AVAILABILITY, input, implementations, seed);
    }

    /** A case, or an input of the check of a task. */
    static RandomSteps<?> of(ShardTestProfile profile, ShardCase input, Implementations code, long seed) {
        return of(profile, input, code, seed, _ -> {});
    }

    private static RandomSteps<?> of(
            ShardTestProfile profile, ShardCase input, Implementations code, long seed, Consumer<Warning> onWarning) {
        return new RandomSteps<>(input.steps(), input.situation(), List.of(PLAIN_KEYS), plainer -> {
            ShardModelTest test = new ShardModelTest(profile, plainer, /* isFixed= */ true, code, seed);
            test.onWarning = onWarning;
            return test;
        });
    }

    /** Generates random steps from {@code seed} to test a client of lab 4. */
    public static RandomSteps<?> randomForClient(ShardClientFactory factory, long seed) {
        return ClientModelTest.random(
                ClientStepGenerator.SHARD_CLIENT_KINDS,
                seed,
                KvDimensions.PLAIN.with(ShardDimensions.CLIENT.draw(seed)),
                List.of(FEW_VERSIONS, FEW_BUCKETS, SMALL_GIDS, THREE_SERVERS),
                (simulation, situation) -> new ScriptedShardedCluster(
                        factory, simulation, situation, RaftHarness::address, SimRandom.of(seed, 0x434C4E54)));
    }

    @Override
    protected Folding folding() {
        return ShardFolding.of(profile);
    }

    @Override
    public void execute(List<ShardStep> steps) {
        GroupSize.recordIfUnusual(this, situation.get(ShardDimensions.SERVERS));
        boot();
        if (isFixed) {
            neighbours.omitRepetitions();
            steps.forEach(this::execute);
            faults.endTraffic();
            run(20 * MILLI);
            handovers.awaitReplies();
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
        simulation.addObserver(neighbours);
        configServer = new ScriptedConfigServer(simulation, history);

        clients.addTo(simulation);
        long base = situation.get(ShardDimensions.GID_BASE);
        administrator.allGroups().put(GroupUnderTest.GID, group.addresses());
        for (long gid = base + 2; gid <= base + situation.get(ShardDimensions.GROUPS); gid++) {
            administrator.allGroups().put(gid, neighbours.add(gid));
        }
        group.boot();
        run(MILLI);
    }

    /** Starts a separate run with the same group, which no report shows. */
    ShardModelTest bootTwin() {
        ShardModelTest twin = new ShardModelTest(profile, situation, isFixed, implementations, simulation.seed());
        twin.boot();
        return twin;
    }

    // ==== Steps ======================================================================================================

    void execute(ShardStep step) {
        switch (step) {
            case ShardStep.Script script -> script.executeIn(this);
            case ShardStep.Sequence(List<ShardStep> parts) -> parts.forEach(this::execute);
            // configurations
            case ShardStep.Configure change -> administrator.configure(change);
            case ShardStep.Leave(long gid) -> administrator.leave(gid);
            case ShardStep.KeepOnly(long gid) -> administrator.keepOnly(gid);
            case ShardStep.Rejoin(long gid, int servers) -> administrator.rejoin(gid, servers);
            case ShardStep.AddVersions(int count) -> administrator.addVersionsWithoutMoves(count);
            // clients
            case ShardStep.Command command -> clients.sendCommand(command);
            case ShardStep.Retry retry -> clients.retry(retry);
            case ShardStep.Fill fill -> clients.fill(fill);
            case ShardStep.UseForeignBucket(Operation operation) -> routing.useForeignBucket(operation);
            case ShardStep.UseOwnBucket(Operation operation) -> routing.useOwnBucket(operation);
            // neighbours
            case ShardStep.AdvanceNeighbour advance -> {
                neighbours.advance(neighbours.pick(advance.neighbour()), advance.maxVersions());
                clients.append(advance);
            }
            case ShardStep.Reply reply -> neighbours.reply(reply);
            case ShardStep.ReplyToAll replies -> neighbours.replyToAll(replies);
            case ShardStep.DeliverLateReply(Pick reply) -> neighbours.deliverLateReply(reply);
            case ShardStep.Pull pull -> neighbours.pullChunks(pull);
            case ShardStep.Delete delete -> neighbours.delete(delete);
            case ShardStep.RepeatRequest repeat -> neighbours.repeatRequest(repeat);
            case ShardStep.AskAgain(int back) -> neighbours.repeatEarlierRequest(back);
            case ShardStep.CrashInNeighbours(Pick server) -> neighbours.crash(server);
            // time and faults
            case ShardStep.Wait wait -> handovers.waitFor(wait);
            case ShardStep.Outage outage -> outages.execute(outage);
            case ShardStep.ChangeLeader change -> faults.changeLeader(change);
            case ShardStep.ElectLaggingServer(boolean mayPull) -> faults.electLaggingServer(mayPull);
            case ShardStep.ToggleLag lag -> faults.toggleLag(lag);
            case ShardStep.Restart restart -> faults.restart(restart);
            // what the group must achieve
            case ShardStep.AwaitRequests(int servers) -> transfers.awaitRequests(servers);
            case ShardStep.AwaitBuckets(Pick from) -> handovers.awaitBucketsOnlyFrom(neighbours.pick(from));
            case ShardStep.AwaitDeletions(Pick neighbour) -> deletions.awaitDeletions(neighbours.pick(neighbour));
            case ShardStep.LimitRequests limit -> outages.limitRequests(limit);
        }
    }

    /** No more time passes once the code under test has reached a gap. */
    @Override
    public void run(long micros) {
        if (!hasReachedGap) {
            super.run(micros);
        }
    }

    /** Ends the run, because the code under test has reached the gap of a later task. */
    void endAtGap() {
        hasReachedGap = true;
        judge.requestsWithoutReply().clear();
    }

    /** Repeats {@code round} until {@code isDone}; false if that takes longer than {@code timeout}. */
    boolean repeatUntil(BooleanSupplier isDone, long timeout, long pause, Runnable round) {
        for (long end = nowMicros() + timeout; !isDone.getAsBoolean() && nowMicros() < end; run(pause)) {
            round.run();
        }
        return isDone.getAsBoolean();
    }

    /** Says that the group is about to get {@code input}, which is no message. */
    void announce(String input) {
        announce(input, judge.state());
    }

    void waitFor(long millis) {
        recordWait(millis, () -> run(millis * MILLI));
    }

    // ==== After the last step ========================================================================================

    /** Lets all groups receive their buckets, and then moves everything away from the group under test. */
    private void examine() {
        boolean isSmall =
                keys.usedBuckets().size() == keys.bucketCount() && history.size() <= MAX_VERSIONS_WITH_SIZE_LIMIT;

        boolean isSilent = situation.get(ShardDimensions.SILENCE);
        endFaults(isSilent);
        if (profile.hasAvailability() && !isSilent) {
            handovers.awaitBucketsFrom(
                    neighbours.pick(new Pick(keys.bucketCount())),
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
            deletions.awaitDeletions(/* limitsBytes= */ isSmall);
        }
        handovers.awaitReplies();
        if (profile.hasDeletion()) {
            deletions.checkDeletionsSurviveRestart(clients.varyingPick().from(group.servers()));
        }
    }

    private void endFaults(boolean withoutElection) {
        neighbours.omitRepetitions();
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
        long timeForChunks =
                situation.get(ShardDimensions.LARGE_BUCKET) ? 2 * LARGE_BUCKET_RECORDS * TIME_PER_RECORD.value() : 0;
        optionally("gain", () -> gainAllBuckets(timeForChunks));
        removeGroupUnderTest(timeForChunks);
    }

    private void gainAllBuckets(long timeForChunks) {
        clients.changeBucketsOfNeighbours();

        if (situation.get(ShardDimensions.LARGE_BUCKET)) {
            administrator.keepOnly(neighbours.first().gid());
            handovers.awaitSettled();
            clients.fill(neighbours.first(), clients.varyingPick().from(keys.usedBuckets()), LARGE_BUCKET_RECORDS, 0);
        }
        administrator.keepOnly(GroupUnderTest.GID);
        if (profile == ShardTestProfile.AVAILABILITY) {
            record(Text.of("shard-spec.awaited-buckets-used"));
            handovers.awaitSettled(timeForChunks, clients::useAwaitedBuckets);
        } else {
            handovers.awaitSettled(timeForChunks);
        }
        if (profile == ShardTestProfile.MIGRATION
                && situation.get(ShardDimensions.LENGTH) == ShardDimensions.Length.LONG_OUTAGE) {
            optionally("stall", outages::stallCommits);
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
            new OutdatedChunk().executeIn(this);
        }
    }

    /**
     * Moves all buckets to the first neighbour. From step 4D on, a follower of group 1 lags meanwhile, and must not
     * confirm deletions of which it knows nothing.
     */
    private void removeGroupUnderTest(long timeForChunks) {
        Optional<Server> lagging = group.servers().stream()
                .filter(server -> profile.hasDeletion() && server != group.leader())
                .findFirst();
        optionally(
                "lag",
                () -> lagging.ifPresent(follower -> {
                    record(Text.of("shard-spec.lags", follower));
                    group.setLagging(follower, true);
                }));
        administrator.keepOnly(neighbours.first().gid());
        handovers.awaitSettled(timeForChunks);
        lagging.filter(Server::isLagging).ifPresent(follower -> {
            neighbours.groups().forEach(neighbour -> neighbours.delete(neighbour, follower));
            record(Text.of("shard-spec.catches-up", follower));
            group.setLagging(follower, false);
        });
    }
}
