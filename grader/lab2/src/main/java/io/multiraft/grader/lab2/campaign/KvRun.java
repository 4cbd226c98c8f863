// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.campaign;

import io.multiraft.grader.check.KvHistoryChecker;
import io.multiraft.grader.check.kv.ChangeOracle;
import io.multiraft.grader.check.kv.ReadChecker;
import io.multiraft.grader.check.kv.StateOracle;
import io.multiraft.grader.lab1.campaign.RaftRun;
import io.multiraft.grader.lab1.campaign.ReplicaGroup;
import io.multiraft.grader.lab1.campaign.ReplicatedRun;
import io.multiraft.grader.lab2.harness.ClientNode;
import io.multiraft.grader.lab2.harness.KvHarness;
import io.multiraft.grader.lab2.spec.TestedClient;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.service.ServiceOptions;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A run of the replicated key-value store. */
public final class KvRun extends StoreRun {
    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x53544F50;

    /** Name of the workload parameter that says whether each {@link GraderClient} retries its commands. */
    public static final String RETRY_COMMANDS = "retryCommands";

    /** Name of the optional workload parameter that is 1 if a {@link ReadChecker} checks the reads. */
    public static final String CHECK_READS = "readsBypassLog";

    /** Name of the optional workload parameter that says how many sequence numbers the grader's clients skip. */
    public static final String SKIPPED_SEQUENCES = "skippedSequences";

    /** Name of the optional workload parameter that says from when on the clients begin no more commands. */
    public static final String SILENT_FROM = "silentFromMicros";

    /** Name of the optional workload parameter that says how long the servers are idle before the final reads. */
    public static final String IDLE_TIME = "idleMicros";

    private final ReadChecker reads;
    private final Implementations implementations;
    private final ReplicaGroup group;
    private long readIndexCount;
    private long largeValues;

    /** Creates a run without starting it. */
    public KvRun(Schedule schedule, Implementations implementations) {
        super(schedule, KvHarness.KEYS);
        this.implementations = implementations;
        this.group = ReplicaGroup.createObserved(
                simulation, schedule.nodes(), schedule.workload(RaftRun.CHECK_DURABILITY) != 0);
        this.reads = new ReadChecker(simulation, group.servers());
        simulation.addObserver(new StateOracle());
        simulation.addObserver(new ChangeOracle(simulation));
        if (checksReads()) {
            simulation.addObserver(reads);
        }
        simulation.addObserver(new Observer() {
            @Override
            public void onEffect(SimNode node, NodeEffect effect) {
                boolean isReadIndex = effect instanceof NodeEffect.Report report
                        && report.kind().equals(KvHarness.READ_INDEX);
                readIndexCount += isReadIndex ? 1 : 0;
            }
        });
    }

    private boolean checksReads() {
        return schedule.workload().getOrDefault(CHECK_READS, 0L) != 0;
    }

    @Override
    protected Collection<ReplicaGroup> groups() {
        return List.of(group);
    }

    @Override
    protected void bootServers() {
        var factories = KvHarness.serverFactories(implementations, group.servers(), KvLimits.DEFAULT);
        for (Address server : group.servers()) {
            simulation.addNode(
                    server, factories.apply(optionsOf(this, group.servers().indexOf(server))));
        }
    }

    /** The options of a server of {@code run}. If the limits differ, two servers rarely compact at the same index. */
    public static ServiceOptions optionsOf(ReplicatedRun run, int position) {
        int percent = List.of(100, 61, 173, 79, 131).get(run.staggersCompactions() ? position % 5 : 0);
        return run.serviceOptions().withCompactAfterBytes(run.schedule.workload(COMPACT_BYTES) * percent / 100);
    }

    /** Adds a client. It retries its commands if the schedule says so, or if it is added after the last fault. */
    @Override
    protected KvCaller addGraderClient(Address address, long clientId) {
        boolean retries = hasRetries() || simulation.nowMicros() >= schedule.faultsEndMicros();
        GraderClient<?> client = new GraderClient<>(
                simulation,
                address,
                new GraderClient.SingleGroup(group.servers(), group::leader),
                clientId,
                retries,
                GraderClient.MISROUTED_PERMILLE);
        client.skipSequenceNumbers(schedule.workload(SKIPPED_SEQUENCES, 0));
        return client;
    }

    @Override
    TestedClient testedClient() {
        return TestedClient.OF_LAB_2;
    }

    @Override
    boolean hasRetries() {
        return schedule.workload(RETRY_COMMANDS) != 0;
    }

    @Override
    protected KvCaller addClientUnderTest(Address address, KvClientOptions options) {
        var client = ClientNode.ofStore(
                simulation, address, () -> implementations.kvClient().create(group.servers(), options));
        return schedule.workload(Schedule.CLIENT_RESTARTS, 0) == 0
                ? client::execute
                : new RestartingCaller(client, address);
    }

    /**
     * Sometimes restarts a client before a command. It does not do so after the client has given up: that command
     * could then be executed after later ones, but the history expects the commands of a client in order.
     */
    private final class RestartingCaller implements KvCaller {
        private final ClientNode<KvCommand, KvResult> client;
        private final SimRandom random;
        private boolean mayRestart;

        RestartingCaller(ClientNode<KvCommand, KvResult> client, Address address) {
            this.client = client;
            this.random = SimRandom.of(SimRandom.mix(schedule.seed(), address.text()), RANDOM_STREAM);
        }

        @Override
        public void execute(KvCommand command, Consumer<KvResult> onResult) {
            if (mayRestart && random.chancePermille(100)) {
                client.restart();
            }
            client.execute(command, result -> {
                mayRestart = !(result instanceof KvResult.GaveUp);
                onResult.accept(result);
            });
        }
    }

    @Override
    boolean isSilent() {
        return simulation.nowMicros() >= schedule.workload(SILENT_FROM, Long.MAX_VALUE);
    }

    @Override
    protected void checkFinalState() {
        simulation.runUntil(simulation.nowMicros() + schedule.workload(IDLE_TIME, 0));
        super.checkFinalState();
        if (checksReads()) {
            reads.checkReadsBypassLog(
                    group.monitor().committedIndex(), group.monitor().countTermsWithLeader());
            reads.checkReadsAreConfirmed();
        }
        if (endsWithFailure()) {
            checkThatDataIsReplicated();
        } else if (!checksReads() && bringAboutSnapshot(group, this::putLargeValue)) {
            super.checkFinalState();
        }
    }

    private void putLargeValue() {
        String token = PUT_PREFIX + KvHistoryChecker.tokenWithSemicolon(0, ++largeValues);
        executeAndWait(writeCommand(Operation.PUT, "m0", token, " ".repeat((int) schedule.workload(COMPACT_BYTES))));
    }

    /**
     * Stops a random server between two writes, and reads all keys again. A service could otherwise keep its data on
     * one server only.
     */
    private void checkThatDataIsReplicated() {
        int position = SimRandom.of(schedule.seed(), RANDOM_STREAM)
                .nextInt(group.servers().size());
        String firstKey = writeToken(1);
        stopPermanently(group.servers().get(position));
        String secondKey = writeToken(2);
        if (!hasRetries()) {
            List.of(firstKey, secondKey).forEach(key -> executeAndWait(KvCommands.command(Operation.GET, key, "")));
        }
        readAllKeys();
        history.checkLinearizable();
    }

    /**
     * Writes a token, and returns its key. The write may be repeated. Servers of step 2A then execute it twice, which is
     * harmless only for a Put of a key that nobody else writes.
     */
    private String writeToken(long number) {
        String token = KvHistoryChecker.tokenWithSemicolon(0, number);
        String key = hasRetries() ? KvHarness.KEYS.get(0) : "final" + number;
        executeAndWait(writeCommand(hasRetries() ? Operation.APPEND : Operation.PUT, key, token, ""));
        return key;
    }

    @Override
    public Map<String, Long> coverage() {
        Map<String, Long> coverage = super.coverage();
        coverage.put("readIndices", readIndexCount);
        return coverage;
    }
}
