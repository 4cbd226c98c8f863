// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.Violation.require;
import static io.multiraft.grader.check.shard.ShardLimits.RECOVERY_TIME;
import static io.multiraft.grader.check.shard.ShardLimits.UNLOCK_TIME;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.RunAnalysis;
import io.multiraft.grader.check.RunAnalyzer;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.lab4.spec.TxnStep.Mishap;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.NodeFailure;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.SimulatedTest;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnCoordinator;
import io.multiraft.txn.rpc.Leftovers;
import io.multiraft.txn.rpc.TxnOperation;
import io.multiraft.txn.rpc.TxnRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One execution of participants and coordinators on {@link ScriptedBuckets}. After the last step all faults end. Then
 * every client must get its result, no lock may remain, and the history with a read of all keys must be strictly
 * serializable.
 */
abstract class TxnExecution<S> extends SimulatedTest<S> {
    /** Enough for a transaction that meets no lock, and for a retry of one that does. */
    static final long STEP_MICROS = 40_000;

    static final long RECOVERY_MICROS = TxnCoordinator.RECOVERY_DELAY.toSeconds() * SECOND;
    private static final int MAX_WAITING = 4;

    private static final int PAUSE_GROWTH = 4;

    /** The story mentions a recovery only once, however often it is repeated. */
    private record Recovery(int bucket, List<TxnRecord> records) {}

    final ScriptedBuckets buckets;
    final TxnCalls calls;
    final TxnProfile profile;

    TxnExecution(Simulation simulation, Implementations code, TxnProfile profile, int bucketCount) {
        super(simulation);
        this.buckets = new ScriptedBuckets(simulation, code, bucketCount);
        this.calls = new TxnCalls(buckets, code.transactions());
        this.profile = profile;
    }

    @Override
    public Optional<RunAnalyzer> newAnalyzer() {
        TxnAnalyzer analyzer = new TxnAnalyzer(buckets, profile);
        buckets.analyzeWith(analyzer);
        return Optional.of(analyzer);
    }

    /** Performs the steps, and then ends all faults. */
    abstract void perform(List<S> steps);

    @Override
    public void execute(List<S> steps) {
        buckets.boot();
        Text failure = Text.EMPTY;
        try {
            perform(steps);
            settle();
            readAllKeys();
            calls.requireOnlyCommittedValuesStored();
            if (profile.hasRecovery()) {
                requireNoRecords();
            }
        } catch (Violation e) {
            failure = e.finding().facts();
            throw e;
        } catch (NodeFailure e) {
            failure = RunAnalysis.subjectsOf(e);
            throw e;
        } finally {
            updateStory();
            tellLastRequestsTo(failure);
        }
    }

    /**
     * Records the last request to each server that only {@code failure} names. The report leaves out the requests of an
     * undisturbed transaction, so the server would appear without an introduction.
     */
    private void tellLastRequestsTo(Text failure) {
        buckets.lastRequests.forEach((bucket, request) -> {
            String server = ScriptedBuckets.addressOf(bucket).text();
            if (failure.mentions(server) && sentences().stream().noneMatch(sentence -> sentence.mentions(server))) {
                record(Text.of("txn.last-request", request.name()));
            }
        });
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
        }
        if (isNew) {
            record(describeRecovery(bucket, records));
            leader.expect(mishap);
        }
        for (TxnRecord record : records) {
            leader.node.run(() -> {
                buckets.analyze(model -> model.onRecovery(leader, record));
                leader.coordinator().recover(bucket, record);
            });
        }
        return true;
    }

    private Text describeRecovery(int bucket, List<TxnRecord> records) {
        Address leader = buckets.leaderOf(bucket).node.address();
        Text attempts = Text.list(
                records.stream().map(each -> buckets.nameOf(each.getId())).toList());
        if (buckets.haveOneLeader()) {
            return Text.of("txn.recovers-bucket", leader, attempts, ScriptedBuckets.addressOf(bucket));
        }
        return Text.of("txn.recovers", leader, attempts);
    }

    final void pass(long micros) {
        run(micros);
        updateStory();
    }

    /** Adds to the story what has happened to requests and transactions since the last call. */
    final void updateStory() {
        List<Text> events = new ArrayList<>();
        for (TxnSender leader : buckets.leaders()) {
            events.add(leader.takeNewEvents());
        }
        events.addAll(calls.takeNewEvents());
        for (Text event : events) {
            if (!event.isEmpty() && !sentences().isEmpty()) {
                recordResult(event);
            }
        }
    }

    // ---- after the last step --------------------------------------------------------------------------------------

    private Optional<Integer> firstBucketWithLock() {
        return firstBucketWith(leftovers -> leftovers.getLockedKeysCount() > 0);
    }

    private Optional<Integer> firstBucketWithRecord() {
        return firstBucketWith(leftovers -> leftovers.getRecordsCount() > 0);
    }

    private Optional<Integer> firstBucketWith(Predicate<Leftovers> condition) {
        return buckets.numbers()
                .filter(bucket -> condition.test(buckets.leftovers(bucket)))
                .findFirst();
    }

    /** Waits until all clients have their results and all locks are gone. */
    final void settle() {
        boolean recovers = profile.hasRecovery() || buckets.needsRecovery();
        long seconds = recovers ? RECOVERY_TIME.amount() : UNLOCK_TIME.amount();
        awaitWhileRecovering(
                seconds,
                recovers,
                () -> calls.waitingCount() == 0 && firstBucketWithLock().isEmpty());
        calls.checkHistory();
        calls.requireResults(seconds, profile == TxnProfile.ONE_BUCKET ? "4E.5" : profile.since4G("4G.3", "4F.4"));
        firstBucketWithLock().ifPresent(bucket -> {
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

    /** Waits up to so many {@code seconds} for {@code condition}, while leaders recover the records that stay. */
    final void awaitWhileRecovering(long seconds, boolean recovers, BooleanSupplier condition) {
        Set<Recovery> begun = new HashSet<>();
        for (long waited = 0; waited < seconds * SECOND && !condition.getAsBoolean(); waited += RECOVERY_MICROS) {
            List<List<TxnRecord>> before =
                    buckets.numbers().map(buckets::records).toList();
            passRecoveryDelay(condition);
            if (recovers) {
                for (int bucket = 0; bucket < buckets.count && !condition.getAsBoolean(); bucket++) {
                    recoverRemaining(bucket, before.get(bucket), begun);
                }
            }
            if (buckets.haveOneLeader()) { // it begins to recover all of them at the same instant
                pass(STEP_MICROS);
            }
        }
    }

    /** Ends early if {@code condition} holds. It is checked less and less often, because most waits are short. */
    private void passRecoveryDelay(BooleanSupplier condition) {
        long end = nowMicros() + RECOVERY_MICROS;
        long pause = STEP_MICROS;
        while (nowMicros() < end && !condition.getAsBoolean()) {
            pass(Math.min(pause, end - nowMicros()));
            pause *= PAUSE_GROWTH;
        }
    }

    /** Recovers those of the {@code earlier} records that {@code bucket} still has. */
    private void recoverRemaining(int bucket, List<TxnRecord> earlier, Set<Recovery> begun) {
        List<TxnRecord> remaining =
                buckets.records(bucket).stream().filter(earlier::contains).toList();
        boolean isNew = begun.add(new Recovery(bucket, remaining));
        boolean hasBegun = recover(bucket, remaining, isNew, Mishap.NONE);
        if (hasBegun && !buckets.haveOneLeader()) {
            pass(STEP_MICROS);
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
        long bytes = 0;
        List<TxnOperation> gets = new ArrayList<>();
        for (ByteString key : keys) {
            bytes += buckets.valueOf(key).orElse(ByteString.EMPTY).size();
            gets.add(TxnOperation.newBuilder()
                    .setKind(TxnOperation.Kind.GET)
                    .setKey(key)
                    .build());
        }
        if (gets.size() > Transaction.MAX_OPERATIONS || bytes > Transaction.MAX_BYTES) {
            return;
        }
        optionally("audit", () -> {
            begin(new Transaction(gets), Mishap.NONE, /* limitBytes= */ 0);
            settle();
        });
    }

    private void requireNoRecords() {
        awaitWhileRecovering(
                RECOVERY_TIME.amount(),
                /* recovers= */ true,
                () -> firstBucketWithRecord().isEmpty());
        Optional<Integer> found = firstBucketWithRecord();
        require(found.isEmpty(), Property.SIZE_BUDGET, () -> {
            int bucket = found.orElseThrow();
            return Text.of(
                    "txn.record-remains",
                    ScriptedBuckets.addressOf(bucket),
                    buckets.nameOf(buckets.leftovers(bucket).getRecords(0).getId()),
                    RECOVERY_TIME.amount());
        });
    }
}
