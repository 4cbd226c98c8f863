// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import io.multiraft.grader.lab4.spec.TxnStep.Fate;
import io.multiraft.grader.lab4.spec.TxnStep.Mishap;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.spec.Draw;
import io.multiraft.grader.spec.Pick;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.rpc.TxnOperation.Kind;
import java.util.ArrayList;
import java.util.List;

/** What the tests of each step may contain. The digit in a key is its bucket, if there are three. */
public enum TxnProfile {
    /** 4E. */
    ONE_BUCKET,
    /** 4F: requests are only delayed, so nothing needs to be recovered. */
    SEVERAL_BUCKETS,
    /** 4G. */
    FAILURES;

    /** The number of buckets, unless a test needs more. */
    public static final int BUCKETS = 3;

    private static final List<Kind> KINDS = List.of(
            Kind.GET,
            Kind.GET,
            Kind.GET,
            Kind.APPEND,
            Kind.APPEND,
            Kind.APPEND,
            Kind.APPEND,
            Kind.PUT,
            Kind.DELETE,
            Kind.EXPECT,
            Kind.EXPECT);
    private static final List<Operation> PLAIN =
            List.of(Operation.GET, Operation.GET, Operation.GET, Operation.APPEND, Operation.PUT, Operation.DELETE);
    private static final int MAX_ACTIONS = 14;

    boolean hasRecovery() {
        return this == FAILURES;
    }

    /** A rule of step 4G, or the {@code earlierRule} that demands the same before that step. */
    String since4G(String rule, String earlierRule) {
        return hasRecovery() ? rule : earlierRule;
    }

    List<String> keys() {
        return this == ONE_BUCKET ? List.of("d0", "k0") : List.of("d0", "d1", "d2", "k0", "k1");
    }

    /** The random steps that belong to {@code seed}. */
    public List<TxnStep> randomSteps(long seed) {
        SimRandom random = Draw.streamOf(seed);
        List<TxnStep> steps = new ArrayList<>();
        addTransaction(steps, random);
        for (int left = random.nextInt(MAX_ACTIONS); left > 0; left--) {
            switch (random.nextInt(hasRecovery() ? 14 : 10)) {
                case 0, 1, 2 -> addTransaction(steps, random);
                case 3, 4 ->
                    steps.add(new TxnStep.Command(
                            pick(random).from(PLAIN), pick(random).from(keys())));
                case 5, 6, 7, 8 ->
                    steps.add(new TxnStep.Resume(pick(random), random.nextInt(3) * (1 + random.nextInt(2))));
                case 9 -> steps.add(new TxnStep.Restart(pick(random)));
                case 10 -> steps.add(new TxnStep.Outage(pick(random)));
                default -> steps.add(new TxnStep.Recover(pick(random), mishap(random, 3, false)));
            }
        }
        if (hasRecovery() && random.chancePermille(300)) {
            steps.add(0, new TxnStep.OneLeader());
        }
        return steps;
    }

    private void addTransaction(List<TxnStep> steps, SimRandom random) {
        for (int left = 1 + random.nextInt(5); left > 0; left--) {
            steps.add(new TxnStep.AddOperation(pick(random).from(KINDS), pick(random)));
        }
        steps.add(new TxnStep.Begin(Transaction.EMPTY, mishap(random, this == ONE_BUCKET ? 2 : 6, true)));
    }

    /** A leader does not crash here: a delay and a restart have the same effect, and its bucket stays available. */
    private Mishap mishap(SimRandom random, int lastRequest, boolean mayCrash) {
        Fate fate = this == SEVERAL_BUCKETS || random.chancePermille(300)
                ? Fate.DELAYED
                : pick(random).from(List.of(Fate.values()));
        return fate == Fate.LAST && !mayCrash ? Mishap.NONE : new Mishap(fate, 1 + random.nextInt(lastRequest));
    }

    private static Pick pick(SimRandom random) {
        return new Pick(Draw.number(random));
    }
}
