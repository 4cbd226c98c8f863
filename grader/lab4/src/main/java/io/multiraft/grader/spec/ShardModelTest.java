// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.config.Config;
import io.multiraft.grader.check.shard.ChunkSizeOracle;
import io.multiraft.grader.check.shard.LastConfigQueries;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.GroupUnderTest.Server;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.shard.ShardClientFactory;
import io.multiraft.shard.ShardOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A run of a model-based test of a shard group with a random sequence of events. The config server, the clients and two
 * other groups (the neighbours) are scripted. After the last step, all servers run and reply, and all groups must
 * receive their buckets. This class injects the faults of the group under test, and hands the other steps to the
 * actors that they concern.
 */
public final class ShardModelTest extends ModelBasedTest<ShardStep> {
    /** One millisecond. All times are in microseconds. */
    static final long MILLI = 1_000;

    static final long SECOND = 1_000 * MILLI;

    private static final int[] CHUNK_BYTES = {1, 40, 40, 400};
    private static final NetworkModel IN_ORDER = new NetworkModel(300, 300, 0, 0, 0, 0);

    private final ShardTestProfile profile;
    private final Simulation simulation;
    private final List<Config> history = new ArrayList<>();
    private final LastConfigQueries lastConfigQueries;
    private final ShardKeys keys;
    private final GroupUnderTest group;
    private final ShardJudge judge;
    private final int chunkBytes;
    private final List<NeighbourGroup> neighbours = new ArrayList<>();
    private final ScriptedAdministrator administrator;
    private final ScriptedShardClients clients;
    private final ScriptedNeighbours scriptedNeighbours;

    private ShardModelTest(ShardTestProfile profile, Implementations implementations, long seed) {
        this.profile = profile;
        this.simulation = new Simulation(seed, IN_ORDER, DiskModel.FAST);
        SimRandom random = SimRandom.of(seed, 0x53434F4E);
        int buckets = 2 + random.nextInt(4);
        this.chunkBytes = CHUNK_BYTES[random.nextInt(CHUNK_BYTES.length)];
        this.history.add(Config.initial(buckets));
        this.lastConfigQueries = new LastConfigQueries(simulation, List.of(ScriptedConfigServer.ADDRESS));
        this.keys = new ShardKeys(buckets, random);
        this.group = new GroupUnderTest(
                simulation,
                implementations,
                ShardOptions.DEFAULT.withChunkBytes(chunkBytes),
                random.nextBoolean(),
                keys::keysOfSameBucket);
        this.judge = new ShardJudge(profile, group, history, keys::bucketOf);
        this.administrator = new ScriptedAdministrator(this, profile, history, this::addresses);
        this.clients = new ScriptedShardClients(this, group, judge, keys, history, neighbours);
        this.scriptedNeighbours = new ScriptedNeighbours(this, group, judge, history, neighbours);
    }

    /** The random steps that belong to {@code seed}. */
    public static RandomSteps<?> random(ShardTestProfile profile, Implementations implementations, long seed) {
        return new RandomSteps<>(
                new ShardStepGenerator(profile, seed).drawSteps(),
                () -> new ShardModelTest(profile, implementations, seed));
    }

    private List<Address> addresses(long gid) {
        return gid == GroupUnderTest.GID
                ? group.addresses()
                : neighbours.get((int) gid - 2).addresses();
    }

    /** Generates random steps from {@code seed} to test a client of lab 4. */
    public static RandomSteps<?> randomForClient(ShardClientFactory factory, long seed) {
        return ClientModelTest.random(
                ClientStepGenerator.SHARD_CLIENT_KINDS,
                seed,
                simulation -> new ScriptedShardedCluster(factory, simulation, SimRandom.of(seed, 0x434C4E54)));
    }

    @Override
    public Optional<Simulation> simulation() {
        return Optional.of(simulation);
    }

    @Override
    public void execute(List<ShardStep> steps) {
        simulation.addObserver(judge);
        simulation.addObserver(new ChunkSizeOracle(chunkBytes));
        simulation.addObserver(scriptedNeighbours);
        new ScriptedConfigServer(simulation, history);
        simulation.addObserver(lastConfigQueries);
        clients.addTo(simulation);
        scriptedNeighbours.addTo(simulation);
        group.boot();
        run(MILLI);
        steps.forEach(this::execute);
        examine();
    }

    // ==== Steps ======================================================================================================

    void run(long micros) {
        simulation.runUntil(simulation.nowMicros() + micros);
    }

    long nowMicros() {
        return simulation.nowMicros();
    }

    private void execute(ShardStep step) {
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
        } else if (step instanceof ShardStep.ChangeLeader change) {
            changeLeader(change);
        } else if (step instanceof ShardStep.ElectLaggingServer election) {
            group.servers().stream()
                    .filter(Server::isLagging)
                    .findFirst()
                    .ifPresent(server -> electLaggingServer(server, election.mayPull()));
        } else if (step instanceof ShardStep.ToggleCommitDelay) {
            delayCommits();
        } else if (step instanceof ShardStep.ToggleLag toggle) {
            lag(toggle);
        } else {
            restart((ShardStep.Restart) step);
        }
    }

    private void waitFor(long millis) {
        recordWait(millis, () -> run(millis * MILLI));
    }

    // ---- the group under test ---------------------------------------------------------------------------------------

    private void changeLeader(ShardStep.ChangeLeader step) {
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
            waitFor(ShardStep.Wait.FOR_CONFIG_POLL.millis());
            neighbours.forEach(neighbour -> scriptedNeighbours.replyToOutdatedPulls(neighbour, server));
        }
        record(Text.of("shard-spec.catches-up", server));
        group.setLagging(server, false);
        run(2 * MILLI);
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
        List<Server> restarted =
                step.server().map(pick -> List.of(pick.from(group.servers()))).orElse(group.servers());
        List<Address> addresses = restarted.stream().map(Server::address).toList();
        record(Text.of("shard-spec.restart", Text.list(addresses), addresses.size()));
        restarted.forEach(server -> group.restart(server, step.reappliedEntries()));
        run(MILLI);
    }

    // ==== After the last step ========================================================================================

    /** Lets all groups receive their buckets, and then moves everything away from the group under test. */
    private void examine() {
        ShardHandoverChecks handovers =
                new ShardHandoverChecks(this, profile, group, judge, history, lastConfigQueries, scriptedNeighbours);
        ShardDeletionChecks deletions = new ShardDeletionChecks(this, group, judge, scriptedNeighbours);
        scriptedNeighbours.omitRepetitions();
        record(Text.of("shard-spec.final-checks", group.leader().address()));
        group.servers().forEach(server -> group.setLagging(server, false));
        group.delayCommits(false);
        group.changeLeader(group.leader(), group.log().lastIndex(), true);
        if (history.size() == 1) {
            administrator.configure(ShardStep.Configure.NEXT_JOIN);
        }
        if (profile.hasAvailability()) {
            handovers.awaitBucketsFrom(new Pick(keys.bucketCount()).from(neighbours));
            clients.useAllBuckets();
        }
        handovers.awaitSettled();
        clients.useAllBuckets();
        if (profile.hasMigration()) {
            clients.changeBucketsOfNeighbours();
            administrator.keepOnly(GroupUnderTest.GID);
            handovers.awaitSettled();
            clients.useAllBuckets();
            if (profile.hasDeletion()) {
                clients.writeLargeValue();
            }
            removeGroupUnderTest(handovers);
        }
        if (profile.hasDeletion()) {
            deletions.awaitDeletions();
        }
        handovers.awaitReplies();
        if (profile.hasDeletion()) {
            deletions.checkDeletionsSurviveRestart(clients.varyingPick().from(group.servers()));
        }
    }

    /**
     * Moves all buckets to group 2. From step 4D on, one server of group 1 lags meanwhile, and must not confirm
     * deletions of which it knows nothing.
     */
    private void removeGroupUnderTest(ShardHandoverChecks handovers) {
        Server follower = group.servers().stream()
                .filter(server -> server != group.leader())
                .findFirst()
                .orElseThrow();
        if (profile.hasDeletion()) {
            record(Text.of("shard-spec.lags", follower));
        }
        group.setLagging(follower, profile.hasDeletion());
        administrator.keepOnly(2);
        handovers.awaitSettled();
        if (profile.hasDeletion()) {
            neighbours.forEach(neighbour -> scriptedNeighbours.delete(neighbour, follower));
            record(Text.of("shard-spec.catches-up", follower));
            group.setLagging(follower, false);
        }
    }
}
