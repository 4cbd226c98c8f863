// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import static io.multiraft.grader.check.Violation.require;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.TxnStep.Mishap;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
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
import java.util.stream.Stream;

/**
 * One execution of participants and coordinators on {@link ScriptedBuckets}. After the last step all faults end. Then
 * every client must get its result, no lock may remain, and the history with a read of all keys must be strictly
 * serializable.
 */
abstract class TxnExecution<S> extends ModelBasedTest<S> {
    /** Enough for a transaction that meets no lock, and for a retry of one that does. */
    static final long STEP_MICROS = 40_000;

    static final long SECOND = 1_000_000;
    static final long RECOVERY_MICROS = TxnCoordinator.RECOVERY_DELAY.toSeconds() * SECOND;
    private static final int MAX_WAITING = 4;
    private static final int SECONDS_WITHOUT_RECOVERY = 6;
    private static final int SECONDS_WITH_RECOVERY = 12;

    final Simulation simulation;
    final ScriptedBuckets buckets;
    final TxnCalls calls;
    final TxnProfile profile;

    TxnExecution(Simulation simulation, Implementations code, TxnProfile profile, int bucketCount) {
        this.simulation = simulation;
        this.buckets = new ScriptedBuckets(simulation, code, bucketCount);
        this.calls = new TxnCalls(buckets, code.transactions());
        this.profile = profile;
    }

    @Override
    public Optional<Simulation> simulation() {
        return Optional.of(simulation);
    }

    /** Performs the steps, and then ends all faults. */
    abstract void perform(List<S> steps);

    @Override
    public void execute(List<S> steps) {
        buckets.boot();
        try {
            perform(steps);
            settle();
            readAllKeys();
            calls.requireOnlyCommittedValuesStored();
            if (profile.hasRecovery()) {
                requireNoRecords();
            }
        } catch (Violation e) {
            throw buckets.causes.explain(e);
        } finally {
            tellNews();
        }
    }

    final Stream<TxnSender> senders() {
        return Stream.concat(calls.clients().stream(), buckets.leaders().stream());
    }

    final void begin(Transaction transaction, Mishap mishap, int limitBytes) {
        if (!transaction.operations().isEmpty() && calls.waitingCount() < MAX_WAITING) {
            calls.begin(transaction, mishap, limitBytes, this::record);
            pass(STEP_MICROS);
        }
    }

    final void begin(KvCommand command) {
        if (calls.waitingCount() < MAX_WAITING) {
            calls.begin(command, this::record);
            pass(STEP_MICROS);
        }
    }

    final void restart(TxnSender server) {
        record(Text.of("txn.restarts", server.node.address()));
        server.node.restart();
    }

    /** Lets the leader of {@code bucket} begin to recover {@code records}, and returns whether it could. */
    final boolean recover(int bucket, List<TxnRecord> records, boolean isNew, Mishap mishap) {
        TxnSender leader = buckets.leaderOf(bucket);
        if (records.isEmpty() || buckets.isDown(bucket) || leader.isHeld()) {
            return false;
        } else if (isNew) {
            Text ids = Text.list(
                    records.stream().map(each -> buckets.nameOf(each.getId())).toList());
            record(
                    buckets.haveOneLeader()
                            ? Text.of(
                                    "txn.recovers-bucket",
                                    leader.node.address(),
                                    ids,
                                    ScriptedBuckets.addressOf(bucket))
                            : Text.of("txn.recovers", leader.node.address(), ids));
            leader.expect(mishap);
        }
        records.forEach(each -> leader.node.run(() -> leader.coordinator().recover(bucket, each)));
        return true;
    }

    final void pass(long micros) {
        simulation.runUntil(simulation.nowMicros() + micros);
        tellNews();
    }

    final void tellNews() {
        Stream.concat(buckets.leaders().stream().map(TxnSender::takeNews), calls.takeNews().stream())
                .filter(news -> !news.isEmpty() && !sentences().isEmpty())
                .forEach(this::recordResult);
    }

    // ---- after the last step --------------------------------------------------------------------------------------

    private Optional<Integer> firstBucketWith(Predicate<Leftovers> condition) {
        return buckets.numbers()
                .filter(bucket -> condition.test(buckets.leftovers(bucket)))
                .findFirst();
    }

    /** Waits until all clients have their results and all locks are gone. */
    final void settle() {
        boolean recovers = profile.hasRecovery() || buckets.needsRecovery();
        Supplier<Optional<Integer>> locked = () -> firstBucketWith(left -> left.getLockedKeysCount() > 0);
        int seconds = recovers ? SECONDS_WITH_RECOVERY : SECONDS_WITHOUT_RECOVERY;
        await(seconds, recovers, () -> calls.waitingCount() == 0 && locked.get().isEmpty());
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

    /** Waits up to {@code limit} seconds for {@code condition}, while leaders recover the records that stay. */
    final void await(int limit, boolean recovers, BooleanSupplier condition) {
        Set<List<Object>> told = new HashSet<>();
        for (long waited = 0; waited < limit * SECOND && !condition.getAsBoolean(); waited += RECOVERY_MICROS) {
            List<List<TxnRecord>> before =
                    buckets.numbers().map(buckets::records).toList();
            long end = simulation.nowMicros() + RECOVERY_MICROS;
            for (long pause = STEP_MICROS; simulation.nowMicros() < end && !condition.getAsBoolean(); pause *= 4) {
                pass(Math.min(pause, end - simulation.nowMicros()));
            }
            for (int bucket = 0; bucket < buckets.count && recovers && !condition.getAsBoolean(); bucket++) {
                List<TxnRecord> old = buckets.records(bucket).stream()
                        .filter(before.get(bucket)::contains)
                        .toList();
                if (recover(bucket, old, told.add(List.of(bucket, old)), Mishap.NONE) && !buckets.haveOneLeader()) {
                    pass(STEP_MICROS);
                }
            }
            if (buckets.haveOneLeader()) { // it begins to recover all of them at the same instant
                pass(STEP_MICROS);
            }
        }
    }

    /** With a transaction, which shows half of another one best, and with plain Gets, which need no coordinator. */
    private void readAllKeys() {
        List<ByteString> keys = calls.keys();
        audit(keys);
        for (ByteString key : keys) {
            optionally(
                    "get-" + FieldText.escaped(key),
                    () -> begin(KvCommands.command(Operation.GET, key, ByteString.EMPTY)));
        }
        settle();
    }

    /** Reads all {@code keys} in one transaction, if the limits allow it. */
    void audit(List<ByteString> keys) {
        if (keys.size() <= Transaction.MAX_OPERATIONS
                && keys.stream()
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
    }

    private void requireNoRecords() {
        Supplier<Optional<Integer>> found = () -> firstBucketWith(left -> left.getRecordsCount() > 0);
        await(SECONDS_WITH_RECOVERY, true, () -> found.get().isEmpty());
        require(found.get().isEmpty(), Property.SIZE_BUDGET, () -> {
            int bucket = found.get().orElseThrow();
            return Text.of(
                    "txn.record-remains",
                    ScriptedBuckets.addressOf(bucket),
                    buckets.nameOf(buckets.leftovers(bucket).getRecords(0).getId()),
                    SECONDS_WITH_RECOVERY);
        });
    }
}
