// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import static io.multiraft.grader.check.shard.ShardLimits.CONFIRMATION_TIME;
import static io.multiraft.grader.check.shard.ShardLimits.DELETION_TIME;
import static io.multiraft.grader.check.shard.ShardLimits.SETTLE_TIME;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab4.campaign.SimulatedShardSystem;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.Effect;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.SimulatedTest;
import io.multiraft.grader.tests.HandoverFault.Party;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.StatusReply;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One small handover between real groups, with one {@link HandoverFault} at one of its {@link HandoverMoments}. No client
 * sends a command until the handover has ended, because new entries in the logs would hide a group that is stuck. Then a
 * client with the old route must get its value, and the bucket must move back.
 *
 * <p>Runs with the same seed and the same fault are identical up to their moment.
 */
final class HandoverRun extends SimulatedTest<Void> {
    static final long PREVIOUS_GID = 1;
    static final long NEW_GID = 2;
    static final int BUCKET = 0;

    /** A group that has sent no Delete request for several polls has stopped sending them. */
    private static final Duration QUIET_TIME = Duration.ofMillis(350);

    /** Enough to commit and apply what a leader has proposed. */
    private static final Duration COMMIT_TIME = Duration.ofMillis(80);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    private final Implementations code;
    private final HandoverFault fault;
    private final OptionalInt moment;
    private final boolean includesDeletion;
    private ShardCluster cluster;
    private SimulatedShardSystem system;
    private HandoverFaultInjector injector;
    private HandoverMoments moments;
    private int momentCount;

    /** Completes "because …" in a finding, and names the fault and the moment. */
    private Text why = Text.of("shard.no-faults");

    /** Without a {@code moment}, the run has no fault, and counts the moments. */
    HandoverRun(Implementations code, long seed, HandoverFault fault, OptionalInt moment, boolean includesDeletion) {
        super(new Simulation(seed, NetworkModel.RELIABLE, DiskModel.FAST));
        this.code = code;
        this.fault = fault;
        this.moment = moment;
        this.includesDeletion = includesDeletion;
    }

    /** After a run without a fault: the number of its moments. */
    int momentCount() {
        return momentCount;
    }

    int momentOfLastChunk() {
        return moments.momentOfLastChunk();
    }

    @Override
    public void execute(List<Void> none) {
        boot();
        HandoverClients clients = new HandoverClients(cluster, injector.failedServers(), this::record);
        clients.fillBucket();
        beginHandover();
        moment.ifPresentOrElse(this::injectFaultAt, this::countMoments);

        awaitServing(NEW_GID);
        boolean isDeletionPostponed = injector.hasOutageOf(Party.PREVIOUS_OWNER);
        if (includesDeletion && !isDeletionPostponed) {
            awaitDeletion();
        }
        clients.useNewOwner(why);

        cluster.joinWithoutRebalance(PREVIOUS_GID);
        if (includesDeletion && isDeletionPostponed) {
            awaitServing(NEW_GID); // in the version of this Join, for which the group must not wait (rule 4D.7)
            injector.endOutageOf(Party.PREVIOUS_OWNER);
            awaitDeletion();
        }
        moveBack();
        clients.readEverything(why);
    }

    private void boot() {
        var topology = new SimulatedShardSystem.Topology(List.of(PREVIOUS_GID, NEW_GID), fault.groupSize(), 1);
        cluster = new ShardCluster(
                simulation, code, topology, ShardOptions.DEFAULT.withChunkBytes(HandoverClients.CHUNK_BYTES));
        system = cluster.system();
        injector = new HandoverFaultInjector(cluster, fault, this::record);
        injector.electFirstLeaders();
        cluster.join(PREVIOUS_GID);
        cluster.joinWithoutRebalance(NEW_GID);
        awaitServing(PREVIOUS_GID);
    }

    /**
     * Makes the previous owner leave. It hears of the version last, so that every run has the moments in which it is
     * asked too early.
     */
    private void beginHandover() {
        record(Text.of("handover.begins", PREVIOUS_GID, BUCKET, NEW_GID));
        delayConfigs(NEW_GID, Duration.ofMillis(20));
        delayConfigs(PREVIOUS_GID, Duration.ofMillis(140));
        cluster.leave(PREVIOUS_GID);
        moments = new HandoverMoments(system, includesDeletion);
        simulation.addObserver(moments);
    }

    /** Delays the replies to the next two polls of a group. */
    private void delayConfigs(long gid, Duration delay) {
        List<String> group = List.of(ShardCluster.selector(gid));
        cluster.injectFault(
                2 * ShardOptions.DEFAULT.pollInterval().toNanos() / 1_000,
                Effect.Delay.ofReplies(
                        List.of("config"), group, "DoCommand", Integer.MAX_VALUE, delay.toNanos() / 1_000));
    }

    private void countMoments() {
        cluster.await(DELETION_TIME.duration(), moments::hasLastReplyArrived);
        cluster.run(COMMIT_TIME);
        momentCount = moments.count();
    }

    private void injectFaultAt(int chosen) {
        if (!cluster.await(DELETION_TIME.duration().plus(COMMIT_TIME), () -> moments.count() > chosen)) {
            return; // other code than that whose moments were counted may have fewer
        }
        Text event = moments.describe(chosen);
        record(Text.of("handover.moment", chosen + 1, moments.describeWithCause(chosen)));
        record(Text.of("handover.fault", injector.describe()));
        why = Text.of("handover.why", event, injector.describe());
        injector.inject();
        if (injector.hasOutageOf(Party.PREVIOUS_OWNER)) {
            system.queryStatus();
            if (!isServing(NEW_GID)) {
                injector.endOutageOf(Party.PREVIOUS_OWNER);
            }
        }
    }

    private void moveBack() {
        injector.endOutageOf(Party.PREVIOUS_OWNER);
        injector.reelectDeposedLeader();
        record(Text.of("handover.moves-back", BUCKET, PREVIOUS_GID));
        cluster.move(BUCKET, PREVIOUS_GID);
        awaitServing(PREVIOUS_GID);
        if (includesDeletion) {
            awaitCopyGone();
        }
    }

    // ---- what the idle groups must achieve --------------------------------------------------------------------------

    private boolean isInService(Address server) {
        return !injector.failedServers().contains(server);
    }

    private Stream<StatusReply> upToDateStatuses(long gid) {
        return cluster.group(gid).members.stream()
                .filter(this::isInService)
                .flatMap(server -> system.status(server).stream())
                .filter(status -> status.getConfigVersion() >= system.configs().latestVersion());
    }

    private boolean isServing(long gid) {
        return upToDateStatuses(gid)
                .flatMap(status -> status.getBucketsList().stream())
                .anyMatch(bucket -> bucket.getStatus() == BucketStatus.SERVING);
    }

    private void awaitServing(long gid) {
        BooleanSupplier serves = () -> {
            system.queryStatus();
            return isServing(gid);
        };
        Supplier<Text> problem = cluster.notSettledFromNow(why);
        if (!holdsWithin(SETTLE_TIME.duration(), system.loops().guard(serves, problem))) {
            throw system.stalls().violationFor(problem.get());
        }
    }

    private void awaitDeletion() {
        awaitCopyGone();
        cluster.require(
                holdsWithin(CONFIRMATION_TIME.duration(), this::haveDeleteRequestsEnded),
                Property.RPC_BUDGET,
                Text.of("shard-tests.deletes-never-end", CONFIRMATION_TIME.amount(), why));
    }

    /**
     * Whether no Delete request was sent recently. A leader in a minority cannot record the confirmation, so its
     * requests do not count.
     */
    private boolean haveDeleteRequestsEnded() {
        long sinceMicros = cluster.now().minus(QUIET_TIME).toNanos() / 1_000;
        return cluster.requestsMatching(request -> request.methodName().equals("Delete")
                        && request.sentMicros() > sinceMicros
                        && isInService(request.from()))
                .isEmpty();
    }

    private void awaitCopyGone() {
        holdsWithin(DELETION_TIME.duration(), () -> findGarbage().isEmpty());
        findGarbage().ifPresent(garbage -> {
            throw new Violation(
                    Property.SIZE_BUDGET,
                    Text.of("shard.not-deleted", DELETION_TIME.amount(), why, garbage.asSentence()));
        });
    }

    private Optional<Text> findGarbage() {
        return system.garbageChecker().findGarbage(this::isInService).or(system.handoverOracle()::findMissingDelete);
    }

    /** For a condition that is too expensive to check after each event. */
    private boolean holdsWithin(Duration timeout, BooleanSupplier condition) {
        Duration end = cluster.now().plus(timeout);
        while (cluster.now().compareTo(end) < 0) {
            cluster.run(CHECK_INTERVAL);
            if (condition.getAsBoolean()) {
                return true;
            }
        }
        return false;
    }
}
