// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.campaign;

import com.google.protobuf.ByteString;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigClientOptions;
import io.multiraft.config.RetryingConfigClient;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.txn.TxnHistoryChecker;
import io.multiraft.grader.lab1.campaign.LastingFaults;
import io.multiraft.grader.lab1.campaign.LastingFaults.Failure;
import io.multiraft.grader.lab1.campaign.LastingFaults.Setback;
import io.multiraft.grader.lab1.campaign.ReplicaGroup;
import io.multiraft.grader.lab1.campaign.ReplicatedRun;
import io.multiraft.grader.lab4.harness.ControlledNode;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.shard.ShardFactory;
import io.multiraft.storage.Keys;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.layer.TxnClient;
import io.multiraft.txn.layer.TxnCommands;
import io.multiraft.txn.rpc.Leftovers;
import io.multiraft.txn.rpc.TxnOperation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Transactions and plain commands on a whole cluster with random faults. At the end, no lock may remain, and the history
 * with a read of all keys must be strictly serializable.
 */
public final class TxnRun extends ReplicatedRun {
    private static final List<String> KEYS = List.of("a", "b", "c", "d", "e;\0é", "");

    /** Without recovery, a client that gives up would leave its locks behind. */
    private static final KvClientOptions LONG_DEADLINE = KvClientOptions.DEFAULT.withDeadline(Duration.ofHours(1));

    private static final KvClientOptions SHORT_DEADLINE = KvClientOptions.DEFAULT.withDeadline(Duration.ofMillis(800));

    /** The numbers of two clients that each run has; see {@link #createClients()}. */
    private static final int LONG_DEADLINE_CLIENT = 1;

    private static final int SHORT_DEADLINE_CLIENT = 2;

    private static final int CRASH_PERMILLE = 15;

    /**
     * Each retry and each handover can read this value again, hundreds of times in a run. With the largest values, correct
     * code would exceed the limit on reading, so only the scripted tests use them.
     */
    private static final int LARGE_BYTES = 4 << 10;

    private static final int RUNS_PER_LARGE_VALUE = 8;

    private final Implementations code;
    private final boolean spansBuckets;
    private final boolean hasRecovery;
    private final SimulatedShardSystem system;
    private final ConfigChanges changes;
    private final TxnHistoryChecker history = new TxnHistoryChecker();
    private final Map<Address, RandomClient> byAddress = new HashMap<>();
    private long lastValue;
    private long puts;
    private long results;
    private long commits;
    private long crashes;

    /** Creates a run without starting it. If it {@code hasRecovery}, clients also crash and give up. */
    public TxnRun(Schedule schedule, Implementations code, boolean spansBuckets, boolean hasRecovery) {
        super(schedule);
        this.code = code;
        this.spansBuckets = spansBuckets;
        this.hasRecovery = hasRecovery;
        this.system = ShardRun.systemOf(this, withTransactions(code), /* checksWrites= */ false);
        this.changes = new ConfigChanges(schedule, system);
        simulation.addObserver(new Observer() {
            @Override
            public void onSend(Message message) {
                Optional.ofNullable(byAddress.get(message.from())).ifPresent(RandomClient::afterSending);
            }
        });
    }

    public static Implementations withTransactions(Implementations code) {
        ShardFactory shard = code.transactions().around(code.shard());
        return new Implementations(type -> type == ShardFactory.class ? shard : code.factory(type));
    }

    @Override
    protected Collection<ReplicaGroup> groups() {
        return system.groups().values();
    }

    @Override
    protected void bootServers() {
        system.bootConfigServers();
        changes.createFirstConfig();
        system.bootGroups();
    }

    @Override
    protected List<Client> createClients() {
        return createClients(
                number -> new RandomClient(number, hasRecovery && number % 2 == 0 ? SHORT_DEADLINE : LONG_DEADLINE));
    }

    @Override
    protected void startOtherWorkload() {
        changes.scheduleNextChange();
    }

    private final class RandomClient extends Client {
        private final ControlledNode node = new ControlledNode(simulation, address);

        /** What it has last read of each key. Its conditions expect this. */
        private final Map<ByteString, Optional<ByteString>> seen = new HashMap<>();

        private KvClient plain;
        private TxnClient transactions;

        /** Ends the transaction in progress. */
        private Optional<Runnable> onEnd = Optional.empty();

        RandomClient(int number, KvClientOptions options) {
            super(number);
            byAddress.put(address, this);
            node.boot((context, services) -> {
                plain = code.shardClient().create(newConfigClient(), LONG_DEADLINE);
                plain.start(context, services);
                transactions = code.transactions().client(newConfigClient(), options);
                transactions.start(context, services);
            });
        }

        private ConfigClient newConfigClient() {
            return new RetryingConfigClient(system.configServers().servers(), ConfigClientOptions.DEFAULT);
        }

        @Override
        protected void executeNext(Runnable onComplete) {
            if (random.chancePermille(250)) {
                boolean reads = random.chancePermille(600);
                execute(
                        KvCommands.command(
                                reads ? Operation.GET : Operation.APPEND,
                                randomKey(),
                                reads ? ByteString.EMPTY : newValue()),
                        onComplete);
            } else {
                onEnd = Optional.of(onComplete);
                execute(randomTransaction());
            }
        }

        void execute(KvCommand command, Runnable onComplete) {
            int index = history.recordCall(number, command, simulation.nowMicros());
            send(command, result -> {
                history.recordReturn(index, result, simulation.nowMicros());
                results++;
                seen.put(
                        command.getKey(),
                        result instanceof KvResult.Found found ? Optional.of(found.value()) : Optional.empty());
                onComplete.run();
            });
        }

        void send(KvCommand command, Consumer<KvResult> onResult) {
            node.call(command, then -> plain.execute(command, then), onResult);
        }

        private void execute(Transaction transaction) {
            int index = history.recordCall(number, transaction, simulation.nowMicros());
            Optional<Runnable> own = onEnd;
            node.call(index, transaction, then -> transactions.execute(transaction, then), result -> {
                history.recordReturn(index, result, simulation.nowMicros());
                results++;
                commits += result instanceof TxnResult.Committed ? 1 : 0;
                if (onEnd.equals(own)) {
                    end();
                }
            });
        }

        /** In step 4E, it uses only the first key. */
        void appendToAllKeys() {
            Transaction transaction = Transaction.EMPTY;
            for (String key : spansBuckets ? KEYS : KEYS.subList(0, 1)) {
                transaction = transaction.with(TxnOperation.Kind.APPEND, Keys.ofText(key), Optional.of(newValue()));
            }
            onEnd = Optional.of(() -> {});
            execute(transaction);
        }

        private void end() {
            Runnable next = onEnd.orElseThrow();
            onEnd = Optional.empty();
            next.run();
        }

        void afterSending() {
            if (hasRecovery
                    && simulation.nowMicros() < schedule.faultsEndMicros()
                    && random.chancePermille(CRASH_PERMILLE)) {
                simulation.after(1, () -> {
                    if (onEnd.isPresent()) {
                        crashes++;
                        node.restart();
                        end();
                    }
                });
            }
        }

        private Transaction randomTransaction() {
            Transaction transaction = Transaction.EMPTY;
            ByteString first = randomKey();
            for (int left = 2 + random.nextInt(3); left > 0; left--) {
                ByteString drawn = randomKey();
                ByteString key = spansBuckets || system.bucketOf(drawn) == system.bucketOf(first) ? drawn : first;
                transaction = switch (random.nextInt(16)) {
                    case 0 -> transaction.with(TxnOperation.Kind.PUT, key, Optional.of(valueToPut()));
                    case 1 -> transaction.with(TxnOperation.Kind.EXPECT, key, seen.getOrDefault(key, Optional.empty()));
                    case 2, 3, 4, 5, 6, 7, 8 -> transaction.with(TxnOperation.Kind.GET, key, Optional.empty());
                    default -> transaction.with(TxnOperation.Kind.APPEND, key, Optional.of(newValue()));
                };
            }
            return transaction;
        }

        private ByteString randomKey() {
            return Keys.ofText(KEYS.get(random.nextInt(KEYS.size())));
        }

        /** One value of some runs is so large that its lock needs a chunk of its own, if chunks are small. */
        private ByteString valueToPut() {
            puts++;
            boolean isLarge = puts == 1 && simulation.seed() % RUNS_PER_LARGE_VALUE == 0;
            return Keys.ofText(isLarge ? "v".repeat(LARGE_BYTES) : "").concat(newValue());
        }

        private ByteString newValue() {
            return Keys.ofText(++lastValue + ";");
        }
    }

    // ---- while faults last ----------------------------------------------------------------------------------------

    /**
     * Only the failures that silence a server. Transactions use the client of step 4A, which has its own test with a
     * minority that still replies.
     */
    @Override
    protected List<Failure> toleratedFailures() {
        return List.of(Failure.CRASH, Failure.ISOLATION);
    }

    @Override
    protected boolean splitGroups(LastingFaults faults) {
        super.splitGroups(faults);
        faults.split(system.configServers(), system.configServers().servers());
        return true;
    }

    /** A transaction on all keys commits only if every earlier one has ended, or has been recovered. */
    @Override
    protected void awaitProgressDespite(LastingFaults faults) {
        awaitRecovery();
        awaitClients();
        long before = commits;
        clientNumber(LONG_DEADLINE_CLIENT).appendToAllKeys();
        awaitWhileProgressing(Text.of("txn.no-commit"), () -> commits > before);
    }

    @Override
    protected List<Setback> setbacks() {
        return hasRecovery ? List.of(Setback.values()) : super.setbacks();
    }

    @Override
    protected void checkResultWithoutMajority() {
        RandomClient client = clientNumber(SHORT_DEADLINE_CLIENT);
        long before = commits;
        client.appendToAllKeys();
        simulation.runUntil(simulation.nowMicros() + PROGRESS_TIMEOUT_MICROS, () -> client.onEnd.isEmpty());
        Violation.require(
                client.onEnd.isEmpty() && commits == before,
                commits == before ? Property.LIVENESS : Property.LINEARIZABILITY,
                () -> despiteRecovery(Text.of(
                        "txn.not-given-up",
                        client.address,
                        SHORT_DEADLINE.deadline().toMillis(),
                        PROGRESS_TIMEOUT_MICROS / 1_000_000)));
    }

    private RandomClient clientNumber(int number) {
        return byAddress.get(clients().get(number - 1).address);
    }

    // ---- after the faults -----------------------------------------------------------------------------------------

    @Override
    protected void awaitRecovery() {
        awaitWhileProgressing(Text.of("shard.config-command-pending"), changes::isIdle);
        changes.assignAllBuckets();
        awaitWhileProgressing(ShardStalls.migrationIncomplete(), system::queryIsMigrationComplete);
    }

    @Override
    protected long progress() {
        system.queryStatus();
        return system.progress() + results;
    }

    @Override
    protected Violation stallViolation(Text problem) {
        return system.isMigrationComplete()
                ? new Violation(Property.LIVENESS, problem)
                : system.stalls().violationFor(problem);
    }

    /** Only plain commands follow, so no transaction can help with the recovery. */
    @Override
    protected void checkFinalState() {
        RandomClient reader = new RandomClient(clients().size() + 1, LONG_DEADLINE);
        for (String key : KEYS) {
            awaitCleanBucket(reader, Keys.ofText(key));
        }
        for (String key : KEYS) {
            long before = results;
            reader.execute(KvCommands.command(Operation.GET, key, ""), () -> {});
            awaitWhileProgressing(
                    Text.of("kv.final-command-without-result", Operation.GET, key), () -> results > before);
        }
        history.check();
    }

    private void awaitCleanBucket(RandomClient reader, ByteString key) {
        awaitWhileProgressing(
                Text.of("txn.leftovers", system.bucketOf(key))
                        .breaking(hasRecovery ? new String[] {"4G.3", "4G.7"} : new String[] {"4F.6"}),
                () -> {
                    List<KvResult> reply = new ArrayList<>();
                    reader.send(TxnCommands.inspect(key, ByteString.EMPTY), reply::add);
                    simulation.runUntil(simulation.nowMicros() + PROGRESS_TIMEOUT_MICROS, () -> !reply.isEmpty());
                    return !reply.isEmpty()
                            && reply.get(0) instanceof KvResult.Found found
                            && isClean(TxnCommands.leftoversIn(found.value()));
                });
    }

    private boolean isClean(Leftovers left) {
        return left.getLockedKeysCount() == 0 && (!hasRecovery || left.getRecordsCount() == 0);
    }

    @Override
    public Map<String, Long> coverage() {
        Map<String, Long> coverage = super.coverage();
        coverage.put("commits", history.isUndecided() ? 0 : commits); // unchecked ones test nothing
        coverage.put("clientCrashes", crashes);
        coverage.put("chunks", system.chunksReceived());
        return coverage;
    }
}
