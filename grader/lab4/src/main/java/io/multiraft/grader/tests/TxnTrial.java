// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import com.google.common.collect.Lists;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab4.campaign.ShardProfile;
import io.multiraft.grader.lab4.campaign.TxnRun;
import io.multiraft.grader.lab4.spec.SmallTransactions;
import io.multiraft.grader.lab4.spec.TxnModelTest;
import io.multiraft.grader.lab4.spec.TxnProfile;
import io.multiraft.grader.lab4.spec.TxnSearch;
import io.multiraft.grader.lab4.spec.TxnStep;
import io.multiraft.grader.lab4.spec.TxnStep.Fate;
import io.multiraft.grader.lab4.spec.TxnStep.Mishap;
import io.multiraft.grader.sim.NodeFailure;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.node.TodoException;
import io.multiraft.txn.Transaction;
import java.util.List;
import java.util.stream.Stream;

/** One run of a graded test of steps 4E to 4G. A failed list of steps is shrunk before it is reported. */
public final class TxnTrial extends Trial {
    /** Far more than any protocol needs for three buckets. */
    private static final int MAX_REQUESTS = 30;

    private TxnModelTest latest;

    TxnTrial(Context context) {
        super(context);
    }

    private TxnProfile profile() {
        return switch (step()) {
            case "4E" -> TxnProfile.ONE_BUCKET;
            case "4F" -> TxnProfile.SEVERAL_BUCKETS;
            default -> TxnProfile.FAILURES;
        };
    }

    /** Runs {@code steps} on three empty buckets; see {@link TxnModelTest} for what is checked. */
    public void run(List<? extends TxnStep> steps) {
        run(TxnProfile.BUCKETS, steps);
    }

    /** Like {@link #run(List)}, with another number of buckets. */
    public void run(int bucketCount, List<? extends TxnStep> steps) {
        execute(inputOf(bucketCount, steps));
    }

    private RandomSteps<?> inputOf(int bucketCount, List<? extends TxnStep> steps) {
        return new RandomSteps<>(List.<TxnStep>copyOf(steps), () -> {
            latest = new TxnModelTest(implementations(), profile(), bucketCount, seed());
            return latest;
        });
    }

    /** Runs {@code transactions} one after the other. */
    public void runInTurn(Transaction... transactions) {
        run(Stream.of(transactions)
                .map(each -> new TxnStep.Begin(each, Mishap.NONE))
                .toList());
    }

    /** Begins {@code transaction} and then runs {@code meanwhile}, once for each request that can meet {@code fate}. */
    public void atEachRequest(Transaction transaction, Fate fate, TxnStep... meanwhile) {
        for (int request = 1; request <= MAX_REQUESTS; request++) {
            RandomSteps<?> input = inputOf(
                    TxnProfile.BUCKETS,
                    Lists.asList(new TxnStep.Begin(transaction, new Mishap(fate, request)), meanwhile));
            latest = null;
            execute(input);
            if (latest == null) {
                // The repetition of a later failure skips this input, but must count the inputs as the first run did.
                input.fails(simulation -> {});
            }
            if (!latest.hasFirstMishapHappened()) {
                return;
            }
        }
    }

    /** Tries every placement of up to two disturbances; see {@link TxnSearch}. */
    public void search(Transaction first, Transaction second) {
        long runs = search(new TxnSearch(implementations(), profile(), seed(), first, second)::findFailure);
        reportSearch(runs, TxnSearch.MAX_DISTURBANCES, TxnSearch.MAX_TURNS);
    }

    /** Lets the two overlap in every way, while each request in turn gets {@code NO_REPLY} and arrives at each later time. */
    public void searchLateRequests(Transaction first, Transaction second) {
        search(new TxnSearch(implementations(), profile(), seed(), first, second)::findHarmfulLateRequest);
    }

    /** Runs all {@link SmallTransactions}. */
    public void runSmallInputs() {
        executeAll(Lists.transform(
                SmallTransactions.of(profile()),
                steps -> new RandomSteps<>(
                        steps, () -> new TxnModelTest(implementations(), profile(), TxnProfile.BUCKETS, seed()))));
    }

    /** Runs random steps. */
    public void runRandomSteps() {
        requireStepWritten();
        run(profile().randomSteps(seed()));
    }

    /** Runs a whole cluster with a random fault schedule. */
    public void runRandomSchedule() {
        boolean spansBuckets = profile() != TxnProfile.ONE_BUCKET;
        requireStepWritten();
        followSchedule(
                ShardTrial.schedules(spansBuckets ? ShardProfile.MIGRATION : ShardProfile.FIXED_CONFIG)::scheduleFor,
                schedule -> new TxnRun(schedule, implementations(), spansBuckets, profile() == TxnProfile.FAILURES));
    }

    /**
     * Runs one transaction to find out whether the methods of this step are still unwritten. A random run may not reach
     * them, and a cluster tolerates unwritten ones.
     */
    private void requireStepWritten() {
        Transaction write = Transaction.EMPTY.put("d0", "1").put(profile() == TxnProfile.ONE_BUCKET ? "k0" : "d1", "1");
        try {
            new TxnModelTest(implementations(), profile(), TxnProfile.BUCKETS, seed())
                    .execute(List.of(new TxnStep.Begin(
                            write, profile() == TxnProfile.FAILURES ? new Mishap(Fate.LAST, 2) : Mishap.NONE)));
        } catch (NodeFailure | Violation e) {
            if (e.getCause() instanceof TodoException) {
                throw e;
            } // other tests report everything else
        }
    }
}
