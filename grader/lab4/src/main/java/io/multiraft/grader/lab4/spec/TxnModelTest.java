// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.shard.ShardLimits.DEADLINE_TOLERANCE;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Demand;
import io.multiraft.grader.lab4.spec.TxnStep.Mishap;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.storage.Keys;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnCoordinator;
import java.util.List;
import java.util.Optional;

/** A {@link TxnExecution} that follows a script, or random steps. */
public final class TxnModelTest extends TxnExecution<TxnStep> {
    private Transaction draft = Transaction.EMPTY;
    private int lastValue;
    private boolean hasFirstMishapHappened;

    /** Creates a test that has not started. */
    public TxnModelTest(Implementations code, TxnProfile profile, int bucketCount, long seed) {
        super(new Simulation(seed, NetworkModel.IN_ORDER, DiskModel.FAST), code, profile, bucketCount);
    }

    /** Whether the first transaction has sent the request for which its mishap was planned. */
    public boolean hasFirstMishapHappened() {
        return hasFirstMishapHappened;
    }

    @Override
    void perform(List<TxnStep> steps) {
        for (int i = 0; i < steps.size(); i++) {
            perform(steps.get(i));
            if (i == 0) {
                hasFirstMishapHappened = buckets.hasHadMishap();
            }
        }
        calls.checkHistory();
        endFaults();
    }

    private void perform(TxnStep step) {
        switch (step) {
            case TxnStep.AddOperation add -> {
                ByteString key = Keys.ofText(add.key().from(profile.keys()));
                draft = draft.with(
                        add.kind(),
                        key,
                        switch (add.kind()) {
                            case PUT, APPEND -> Optional.of(newValue());
                            case EXPECT -> buckets.valueOf(key);
                            default -> Optional.empty();
                        });
            }
            case TxnStep.Begin begin -> {
                begin(draft.operations().isEmpty() ? begin.transaction() : draft, begin.mishap(), 0);
                draft = Transaction.EMPTY;
            }
            case TxnStep.Exceed exceed -> {
                for (Transaction setup : exceed.setup()) {
                    begin(setup, Mishap.NONE, 0);
                    settle();
                }
                Demand.by("4E.4").run(() -> begin(exceed.transaction(), Mishap.NONE, exceed.limitBytes()));
            }
            case TxnStep.Command plain -> {
                boolean hasValue = plain.operation() == Operation.PUT || plain.operation() == Operation.APPEND;
                begin(KvCommands.command(
                        plain.operation(), Keys.ofText(plain.key()), hasValue ? newValue() : ByteString.EMPTY));
            }

            case TxnStep.Resume resume -> {
                List<TxnSender> held = senders().filter(TxnSender::isHeld).toList();
                if (!held.isEmpty()) {
                    resume(resume.sender().from(held), resume.requests());
                }
            }
            case TxnStep.Restart restart -> restart(restart.bucket().from(buckets.leaders()));
            case TxnStep.Outage outage -> toggleOutage(outage.bucket().below(buckets.count));
            case TxnStep.Recover recover -> {
                int bucket = recover.bucket().below(buckets.count);
                if (recover(bucket, buckets.records(bucket), /* isNew= */ true, recover.mishap())) {
                    pass(STEP_MICROS);
                }
            }
            case TxnStep.PassMinutes time -> passMinutes(time.minutes());
            case TxnStep.PassSeconds time -> recordWait(time.seconds() * 1_000L, () -> pass(time.seconds() * SECOND));
            case TxnStep.OneLeader _ -> buckets.useOneLeader();
            case TxnStep.PassDeadline _ -> {
                long seconds = (TxnSender.DEADLINE_MICROS + DEADLINE_TOLERANCE.value()) / SECOND;
                record(Text.of("txn.deadline-passes", seconds));
                pass(seconds * SECOND);
                calls.requirePatientEnd(seconds);
            }
        }
    }

    private ByteString newValue() {
        return Keys.ofText(++lastValue + ";");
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

    private void passMinutes(int minutes) {
        record(Text.of("txn.minutes-pass", minutes));
        buckets.setGiveUpTime(TxnCoordinator.RECOVERY_DELAY.plusSeconds(1)); // so that recoveries of a record overlap
        awaitWhileRecovering(minutes * 60L, profile.hasRecovery(), () -> false);
        buckets.setGiveUpTime(ScriptedBuckets.GIVE_UP_TIME);
    }

    private void endFaults() {
        buckets.numbers().filter(buckets::isDown).forEach(this::toggleOutage);
        senders().filter(sender -> !sender.isHeld()).forEach(sender -> sender.resume(0));
        senders().filter(TxnSender::isHeld).forEach(sender -> resume(sender, 0));
    }
}
