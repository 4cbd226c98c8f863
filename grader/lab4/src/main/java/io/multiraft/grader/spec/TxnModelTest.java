// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import static io.multiraft.grader.check.Violation.require;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.ControlledNode;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.TxnStep.Mishap;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.storage.Keys;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnCoordinator;
import io.multiraft.txn.rpc.Leftovers;
import io.multiraft.txn.rpc.TxnOperation;
import io.multiraft.txn.rpc.TxnRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs participants and coordinators on {@link ScriptedBuckets}. After the last step all faults end. Then every client
 * must get its result, no lock may remain, and the history with a read of all keys must be strictly serializable.
 */
public final class TxnModelTest extends ModelBasedTest<TxnStep> {
    /** Enough for a transaction that meets no lock, and for a retry of one that does. */
    private static final long STEP_MICROS = 40_000;

    private static final long SECOND = 1_000_000;
    private static final int MAX_WAITING = 4;
    private static final int SECONDS_WITHOUT_RECOVERY = 6;
    private static final int SECONDS_WITH_RECOVERY = 12;

    private final Simulation simulation;
    private final ScriptedBuckets buckets;
    private final TxnCalls calls;
    private final TxnProfile profile;
    private Transaction draft = Transaction.EMPTY;
    private int lastValue;
    private boolean hasFirstMishapHappened;

    /** Creates a test that has not started. */
    public TxnModelTest(Implementations code, TxnProfile profile, long seed) {
        this.simulation = new Simulation(seed, NetworkModel.IN_ORDER, DiskModel.FAST);
        this.buckets = new ScriptedBuckets(simulation, code);
        this.calls = new TxnCalls(buckets, code.transactions());
        this.profile = profile;
    }

    @Override
    public Optional<Simulation> simulation() {
        return Optional.of(simulation);
    }

    /** Whether the first transaction has sent the request for which its mishap was planned. */
    public boolean hasFirstMishapHappened() {
        return hasFirstMishapHappened;
    }

    @Override
    public void execute(List<TxnStep> steps) {
        buckets.boot();
        try {
            steps.stream().limit(1).forEach(this::perform);
            hasFirstMishapHappened = buckets.hasHadMishap();
            steps.stream().skip(1).forEach(this::perform);
            calls.checkHistory();
            endFaults();
            settle();
            readAllKeys();
            calls.requireOnlyCommittedValuesStored();
            if (profile.hasRecovery()) {
                requireNoRecords();
            }
        } finally {
            tellNews();
        }
    }

    private void perform(TxnStep step) {
        if (step instanceof TxnStep.AddOperation add) {
            ByteString key = Keys.ofText(add.key().from(profile.keys()));
            draft = draft.with(
                    add.kind(),
                    key,
                    switch (add.kind()) {
                        case PUT, APPEND -> Optional.of(newValue());
                        case EXPECT -> buckets.valueOf(key);
                        default -> Optional.empty();
                    });
        } else if (step instanceof TxnStep.Begin begin) {
            begin(draft.operations().isEmpty() ? begin.transaction() : draft, begin.mishap(), 0);
            draft = Transaction.EMPTY;
        } else if (step instanceof TxnStep.Exceed exceed) {
            for (Transaction setup : exceed.setup()) {
                begin(setup, Mishap.NONE, 0);
                settle();
            }
            begin(exceed.transaction(), Mishap.NONE, exceed.limitBytes());
        } else if (step instanceof TxnStep.Command plain) {
            boolean hasValue = plain.operation() == Operation.PUT || plain.operation() == Operation.APPEND;
            begin(KvCommands.command(
                    plain.operation(), Keys.ofText(plain.key()), hasValue ? newValue() : ByteString.EMPTY));
        } else {
            disturb(step);
        }
    }

    private void disturb(TxnStep step) {
        if (step instanceof TxnStep.Resume resume) {
            List<TxnSender> held = senders().filter(TxnSender::isHeld).toList();
            if (!held.isEmpty()) {
                resume(resume.sender().from(held), resume.requests());
            }
        } else if (step instanceof TxnStep.Restart restart) {
            ControlledNode node = restart.bucket().from(buckets.leaders()).node;
            record(Text.of("txn.restarts", node.address()));
            node.restart();
        } else if (step instanceof TxnStep.Outage outage) {
            toggleOutage(outage.bucket().below(ScriptedBuckets.COUNT));
        } else if (step instanceof TxnStep.Recover recover) {
            int bucket = recover.bucket().below(ScriptedBuckets.COUNT);
            recover(bucket, buckets.leftovers(bucket).getRecordsList(), recover.mishap(), true);
        } else {
            long seconds = TxnSender.OPTIONS.deadline().toSeconds() + 2;
            record(Text.of("txn.deadline-passes", seconds));
            pass(seconds * SECOND);
            calls.requirePatientEnd(seconds);
        }
    }

    private ByteString newValue() {
        return Keys.ofText(++lastValue + ";");
    }

    private Stream<TxnSender> senders() {
        return Stream.concat(calls.clients().stream(), buckets.leaders().stream());
    }

    private void begin(Transaction transaction, Mishap mishap, int limitBytes) {
        if (!transaction.operations().isEmpty() && calls.waitingCount() < MAX_WAITING) {
            calls.begin(transaction, mishap, limitBytes, this::record);
            pass(STEP_MICROS);
        }
    }

    private void begin(KvCommand command) {
        if (calls.waitingCount() < MAX_WAITING) {
            calls.begin(command, this::record);
            pass(STEP_MICROS);
        }
    }

    private void resume(TxnSender sender, int requests) {
        record(Text.of("txn.resumes", sender.node.address()));
        sender.resume(requests);
        pass(STEP_MICROS);
    }

    private void toggleOutage(int bucket) {
        buckets.setDown(bucket, !buckets.isDown(bucket));
        record(Text.of(
                buckets.isDown(bucket) ? "txn.outage-begins" : "txn.outage-ends", ScriptedBuckets.addressOf(bucket)));
    }

    private void recover(int bucket, List<TxnRecord> records, Mishap mishap, boolean isNew) {
        TxnSender leader = buckets.leaders().get(bucket);
        if (records.isEmpty() || buckets.isDown(bucket) || leader.isHeld()) {
            return;
        } else if (isNew) {
            record(Text.of(
                    "txn.recovers",
                    leader.node.address(),
                    Text.list(records.stream().map(TxnRecord::getId).toList())));
            leader.expect(mishap);
        }
        records.forEach(each -> leader.node.run(() -> leader.coordinator().recover(bucket, each)));
        pass(STEP_MICROS);
    }

    private void pass(long micros) {
        simulation.runUntil(simulation.nowMicros() + micros);
        tellNews();
    }

    private void tellNews() {
        Stream.concat(buckets.leaders().stream().map(TxnSender::takeNews), calls.takeNews().stream())
                .filter(news -> !news.isEmpty() && !sentences().isEmpty())
                .forEach(this::recordResult);
    }

    // ---- after the last step --------------------------------------------------------------------------------------

    private void endFaults() {
        IntStream.range(0, ScriptedBuckets.COUNT).filter(buckets::isDown).forEach(this::toggleOutage);
        senders().filter(sender -> !sender.isHeld()).forEach(sender -> sender.resume(0));
        senders().filter(TxnSender::isHeld).forEach(sender -> resume(sender, 0));
    }

    private Optional<Integer> firstBucketWith(Predicate<Leftovers> condition) {
        return IntStream.range(0, ScriptedBuckets.COUNT)
                .boxed()
                .filter(bucket -> condition.test(buckets.leftovers(bucket)))
                .findFirst();
    }

    private void settle() {
        boolean recovers = profile.hasRecovery() || buckets.needsRecovery();
        Supplier<Optional<Integer>> locked = () -> firstBucketWith(left -> left.getLockedKeysCount() > 0);
        long seconds =
                await(recovers, () -> calls.waitingCount() == 0 && locked.get().isEmpty());
        calls.checkHistory();
        calls.requireResults(seconds);
        locked.get().ifPresent(bucket -> {
            Text key = FieldText.describe(buckets.leftovers(bucket).getLockedKeys(0));
            throw new Violation(
                    Property.LIVENESS,
                    Text.of(
                            recovers ? "txn.lock-not-recovered" : "txn.lock-remains",
                            ScriptedBuckets.addressOf(bucket),
                            key,
                            seconds));
        });
    }

    /** Waits for {@code condition}, while leaders recover the records that stay. Returns the limit in seconds. */
    private long await(boolean recovers, BooleanSupplier condition) {
        int limit = recovers ? SECONDS_WITH_RECOVERY : SECONDS_WITHOUT_RECOVERY;
        Set<List<Object>> recovered = new HashSet<>();
        for (long waited = 0;
                waited < limit && !condition.getAsBoolean();
                waited += TxnCoordinator.RECOVERY_DELAY.toSeconds()) {
            List<Leftovers> before = IntStream.range(0, ScriptedBuckets.COUNT)
                    .mapToObj(buckets::leftovers)
                    .toList();
            long end = simulation.nowMicros() + TxnCoordinator.RECOVERY_DELAY.toSeconds() * SECOND;
            for (long pause = STEP_MICROS; simulation.nowMicros() < end && !condition.getAsBoolean(); pause *= 4) {
                pass(Math.min(pause, end - simulation.nowMicros()));
            }
            for (int bucket = 0; bucket < ScriptedBuckets.COUNT && recovers && !condition.getAsBoolean(); bucket++) {
                List<TxnRecord> old = buckets.leftovers(bucket).getRecordsList().stream()
                        .filter(before.get(bucket).getRecordsList()::contains)
                        .toList();
                recover(bucket, old, Mishap.NONE, recovered.add(List.of(bucket, old)));
            }
        }
        return limit;
    }

    /** With a transaction, which shows half of another one best, and with plain Gets, which need no coordinator. */
    private void readAllKeys() {
        List<ByteString> keys = calls.keys();
        if (keys.stream()
                        .flatMap(key -> buckets.valueOf(key).stream())
                        .mapToLong(ByteString::size)
                        .sum()
                <= Transaction.MAX_BYTES) {
            Transaction audit = new Transaction(keys.stream()
                    .map(key -> TxnOperation.newBuilder().setKey(key).build())
                    .toList());
            optionally("audit", () -> {
                begin(audit, Mishap.NONE, 0);
                settle();
            });
        }
        for (ByteString key : keys) {
            optionally(
                    "get-" + FieldText.escaped(key),
                    () -> begin(KvCommands.command(Operation.GET, key, ByteString.EMPTY)));
        }
        settle();
    }

    private void requireNoRecords() {
        Supplier<Optional<Integer>> found = () -> firstBucketWith(left -> left.getRecordsCount() > 0);
        long seconds = await(true, () -> found.get().isEmpty());
        require(found.get().isEmpty(), Property.SIZE_BUDGET, () -> {
            int bucket = found.get().orElseThrow();
            return Text.of(
                    "txn.record-remains",
                    ScriptedBuckets.addressOf(bucket),
                    buckets.leftovers(bucket).getRecords(0).getId(),
                    seconds);
        });
    }
}
