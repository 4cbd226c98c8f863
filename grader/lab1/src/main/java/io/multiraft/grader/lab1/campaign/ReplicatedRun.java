// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.campaign;

import io.multiraft.grader.campaign.ScheduledRun;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab1.campaign.LastingFaults.Failure;
import io.multiraft.grader.lab1.campaign.LastingFaults.Setback;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.sim.ScheduleText;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.RaftOptions;
import io.multiraft.service.ServiceOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * A run with Raft groups. Clients send commands while there are faults. After all faults have ended, the system must
 * recover and complete all pending commands. In some runs, it must first do so despite {@link LastingFaults}.
 */
public abstract class ReplicatedRun extends ScheduledRun {
    /** Optional workload parameter: 1 if the servers of a group compact their logs at different indices. */
    public static final String STAGGERS_COMPACTIONS = "staggerCompactions";

    /** Id of the random stream of clients, see {@link SimRandom#of}. */
    private static final long CLIENT_RANDOM_STREAM = 0x434C4945;

    /** A run fails if the system makes no progress for this time after all faults have ended. */
    protected static final long PROGRESS_TIMEOUT_MICROS = 12_000_000;

    /** The same while faults last. Perhaps only one server can win an election then, which may take many terms. */
    private static final long LASTING_FAULTS_TIMEOUT_MICROS = 40_000_000;

    /** A run fails if it has to wait longer than this for a condition, even if there is progress. */
    private static final long CONVERGENCE_TIMEOUT_MICROS = 120_000_000;

    /** On average, one in this many runs ends with the permanent failure of a server. */
    private static final int RUNS_PER_FINAL_FAILURE = 8;

    protected static final long POLL_INTERVAL_MICROS = 100_000;

    private final List<Client> clients = new ArrayList<>();
    private Optional<Address> stoppedServer = Optional.empty();
    private Optional<LastingFaults> lastingFaults = Optional.empty();
    private long healedAtMicros;

    protected ReplicatedRun(Schedule schedule) {
        super(schedule);
    }

    public final boolean staggersCompactions() {
        return schedule.workload(STAGGERS_COMPACTIONS, 0) != 0;
    }

    /** The groups of servers that the clients use. */
    protected abstract Collection<ReplicaGroup> groups();

    /** Boots all servers. */
    protected abstract void bootServers();

    /** Creates the clients, which have not sent any commands yet. A run that calls the servers itself has none. */
    protected List<Client> createClients() {
        return List.of();
    }

    /** Creates as many clients as the schedule says. */
    protected final List<Client> createClients(IntFunction<Client> newClient) {
        List<Client> created = new ArrayList<>();
        for (int number = 1; number <= schedule.workload(CLIENTS); number++) {
            created.add(newClient.apply(number));
        }
        return created;
    }

    /** Starts the workload that does not come from the clients. Called after they have started. */
    protected void startOtherWorkload() {
        // by default, there is no other workload
    }

    /** Called after all faults have ended. Waits until the servers are able to complete all commands. */
    protected void awaitRecovery() {
        // by default, it is enough that the clients receive their results
    }

    /** Checks that the majorities do new work, and finish their old work, while {@code faults} last. */
    protected abstract void awaitProgressDespite(LastingFaults faults);

    /** Checks the final state, after all commands have completed. */
    protected abstract void checkFinalState();

    @Override
    protected final void runAndCheck() {
        bootServers();
        clients.addAll(createClients());
        simulation
                .faults()
                .defineSelector(
                        FaultGenerator.CLIENTS,
                        () -> clients.stream().map(client -> client.address).toList());
        simulation
                .faults()
                .defineSelector(
                        FaultGenerator.FOLLOWERS,
                        () -> groups().stream()
                                .flatMap(group -> group.followers().stream())
                                .toList());
        simulation.faults().plan(schedule);
        clients.forEach(Client::scheduleNextCommand);
        startOtherWorkload();
        simulation.runUntil(schedule.faultsEndMicros());
        healedAtMicros = schedule.faultsEndMicros();
        if (schedule.workload(Schedule.LASTING_FAULTS, 0) != 0 && schedule.nodes() >= LastingFaults.MIN_SERVERS) {
            runWithLastingFaults();
        }
        awaitRecovery();
        awaitClients();
        checkFinalState();
    }

    /** Waits until each of the {@link #clients} has the result of its last command. */
    protected final void awaitClients() {
        awaitWhileProgressing(
                Text.of("raft.client-waits"), () -> clients.stream().noneMatch(client -> client.hasPendingCommand));
    }

    final RaftOptions raftOptions() {
        return RaftOptions.DEFAULT
                .withHeartbeatInterval(Duration.ofMillis(schedule.workload(RaftRun.HEARTBEAT_MILLIS)))
                .withMaxPayloadBytes((int) schedule.workload(RaftRun.PAYLOAD_BYTES));
    }

    public final ServiceOptions serviceOptions() {
        return ServiceOptions.DEFAULT.withRaft(raftOptions()).withCompactAfterBytes(schedule.workload(COMPACT_BYTES));
    }

    /** A client that sends one command after the other until all faults have ended. */
    public abstract class Client {
        public final int number;
        public final Address address;
        public final SimRandom random;
        boolean hasPendingCommand;

        protected Client(int number) {
            this.number = number;
            this.address = new Address("c" + number);
            this.random = SimRandom.of(schedule.seed(), CLIENT_RANDOM_STREAM, number);
        }

        /** Sends a random command; {@code onComplete} is called when the client has its result. */
        protected abstract void executeNext(Runnable onComplete);

        private void scheduleNextCommand() {
            simulation.after(random.nextLong(schedule.workload(THINK_TIME) * 2), () -> {
                if (simulation.nowMicros() < schedule.faultsEndMicros()) {
                    hasPendingCommand = true;
                    executeNext(() -> {
                        hasPendingCommand = false;
                        scheduleNextCommand();
                    });
                }
            });
        }
    }

    /** All clients that send commands while there are faults. */
    public final List<Client> clients() {
        return clients;
    }

    // ---- while faults last ----------------------------------------------------------------------------------------

    private void runWithLastingFaults() {
        LastingFaults faults =
                new LastingFaults(simulation, schedule.workload(Schedule.LASTING_FAULTS), toleratedFailures());
        if (!splitGroups(faults)) {
            return;
        }
        lastingFaults = Optional.of(faults);
        awaitWhileProgressing(Text.of("raft.lasting.no-leader"), faults::hasEachMajorityALeader);
        awaitProgressDespite(faults);
        if (faults.beginSetback(setbacks()) == Setback.NO_MAJORITY) {
            checkResultWithoutMajority();
        } else {
            awaitProgressDespite(faults);
        }
        lastingFaults = Optional.empty();
        simulation.healAll();
        healedAtMicros = simulation.nowMicros();
    }

    /** The failures of a minority despite which the rules of the step guarantee progress. The list may be changed. */
    protected List<Failure> toleratedFailures() {
        List<Failure> failures = new ArrayList<>(List.of(Failure.ISOLATION, Failure.PARTITION, Failure.CANNOT_SEND));
        if (schedule.workload(RaftRun.CHECK_DURABILITY, /* ifAbsent= */ 1) != 0) {
            failures.add(Failure.CRASH);
        }
        return failures;
    }

    /** Lets a minority of each group fail. Returns false if there are too few voters for that. */
    protected boolean splitGroups(LastingFaults faults) {
        groups().forEach(group -> faults.split(group, group.servers()));
        return true;
    }

    /** A run that adds {@link Setback#NO_MAJORITY} must override {@link #checkResultWithoutMajority}. */
    protected List<Setback> setbacks() {
        return List.of(Setback.SLOW_REPLIES, Setback.SLOW_DISKS);
    }

    /** Checks that a command fails as the handout promises, and when it promises. */
    protected void checkResultWithoutMajority() {
        throw new IllegalStateException("this run promises no result without a majority");
    }

    /** Those of {@code servers} that no lasting fault keeps from making progress. */
    protected final List<Address> working(List<Address> servers) {
        List<Address> working = new ArrayList<>(servers);
        lastingFaults.ifPresent(faults -> working.removeIf(faults::hasFailed));
        return working;
    }

    /** When all faults were last healed. */
    public final long healedAtMicros() {
        return healedAtMicros;
    }

    // ---- after the faults -----------------------------------------------------------------------------------------

    /** Whether a server fails at the end of this run, and the others must continue without it. */
    public final boolean endsWithFailure() {
        return schedule.nodes() >= 3 && schedule.seed() % RUNS_PER_FINAL_FAILURE == 0;
    }

    /** Stops a server for the rest of the run. */
    protected final void stopPermanently(Address server) {
        simulation.powerOff(simulation.node(server), 0);
        stoppedServer = Optional.of(server);
    }

    /**
     * If no server of {@code group} has installed a snapshot so far, a follower is down until it needs one. With servers
     * that keep applied entries, the random faults are rarely long enough for that.
     *
     * @param largeCommand executes a command of at least {@link #COMPACT_BYTES} bytes
     * @return whether a follower has been down
     */
    protected final boolean bringAboutSnapshot(ReplicaGroup group, Runnable largeCommand) {
        if (schedule.workload(COMPACT_BYTES) == NO_COMPACTION
                || group.monitor().snapshotsInstalled() > 0
                || group.followers().size() < 2) {
            return false;
        }
        Address follower = group.followers().get(0);
        simulation.powerOff(simulation.node(follower), 0);
        stoppedServer = Optional.of(follower);
        List<Address> others = new ArrayList<>(group.servers());
        others.remove(follower);
        group.awaitCompaction(simulation, others, group.monitor().committedIndex() + 1, largeCommand);
        simulation.powerOn(simulation.node(follower));
        stoppedServer = Optional.empty();
        healedAtMicros = simulation.nowMicros();
        return true;
    }

    /** Waits until all servers have applied all committed entries of their group. */
    protected final void awaitAllApplied() {
        awaitWhileProgressing(
                Text.of("raft.server-lags"), () -> groups().stream().allMatch(this::isCaughtUp));
    }

    protected boolean isCaughtUp(ReplicaGroup group) {
        return group.isCaughtUp();
    }

    /**
     * Waits until {@code condition} holds.
     *
     * @param problem a clause that says what is wrong as long as the condition does not hold
     * @throws Violation if the system stops making progress before that, or if it takes too long
     */
    protected final void awaitWhileProgressing(Text problem, BooleanSupplier condition) {
        long start = simulation.nowMicros();
        long lastProgressAt = start;
        long highestProgress = -1;
        long timeout = lastingFaults.isPresent() ? LASTING_FAULTS_TIMEOUT_MICROS : PROGRESS_TIMEOUT_MICROS;
        while (!condition.getAsBoolean()) {
            long newProgress = progress();
            long now = simulation.nowMicros();
            if (newProgress > highestProgress) {
                highestProgress = newProgress;
                lastProgressAt = now;
            }
            if (now - lastProgressAt > timeout || now - start > CONVERGENCE_TIMEOUT_MICROS) {
                throw stallViolation(despiteRecovery(problem));
            }
            simulation.runUntil(now + POLL_INTERVAL_MICROS);
        }
    }

    /** A sentence that says that {@code problem}, a clause, persists after the faults. */
    protected final Text despiteRecovery(Text problem) {
        return Text.of("raft.not-recovered", endOfFaults(), problem);
    }

    /** A clause that begins a sentence about what is wrong after the faults, or despite those that last. */
    protected final Text endOfFaults() {
        if (lastingFaults.isPresent()) {
            return lastingFaults.get().describe();
        }
        return stoppedServer
                .map(server -> Text.of("raft.server-stopped", server))
                .orElse(Text.of("raft.faults-ended", ScheduleText.seconds(healedAtMicros)));
    }

    /** A measure of progress. If it does not reach a new maximum for a long time, the system is stalled. */
    protected long progress() {
        return groups().stream().mapToLong(ReplicaGroup::progress).sum();
    }

    /** Creates the violation for a system that makes no progress, or not enough; {@code problem} is a sentence. */
    protected Violation stallViolation(Text problem) {
        Stream<Address> servers = groups().stream().flatMap(group -> group.servers().stream());
        Stream<Address> waitingClients =
                clients.stream().filter(client -> client.hasPendingCommand).map(client -> client.address);
        Text states = Text.sentences(groups().stream().map(ReplicaGroup::state).toList());
        Text activity =
                simulation.activityOf(Stream.concat(servers, waitingClients).toList());
        return new Violation(Property.LIVENESS, Text.sentences(problem, states, activity));
    }

    @Override
    public Map<String, Long> coverage() {
        Map<String, Long> coverage = super.coverage();
        for (ReplicaGroup group : groups()) {
            coverage.merge("leaders", (long) group.monitor().countTermsWithLeader(), Long::sum);
            coverage.merge("snapshots", (long) group.monitor().snapshotsInstalled(), Long::sum);
        }
        return coverage;
    }
}
