// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;

/** Keeps the tightest {@link Cost} of each measurement. */
public final class Costs {
    private static final ScopedValue<Costs> CURRENT = ScopedValue.newInstance();
    private static final BinaryOperator<Cost> TIGHTER = BinaryOperator.minBy(Cost.TIGHTEST_FIRST);

    private final Map<String, Cost> tightest = new HashMap<>();

    /** Runs {@code tests}, and adds what their limits measure. */
    public void collect(Runnable tests) {
        ScopedValue.where(CURRENT, this).run(tests);
    }

    static void record(Cost cost) {
        if (CURRENT.isBound()) {
            CURRENT.get().add(cost);
        }
    }

    /** Keeps {@code cost}, unless the same measurement has come closer to its limit. */
    public void add(Cost cost) {
        tightest.merge(cost.what(), cost, TIGHTER);
    }

    /** One cost for each measurement, the tightest first. */
    public List<Cost> all() {
        return tightest.values().stream().sorted(Cost.TIGHTEST_FIRST).toList();
    }
}
