// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import io.multiraft.grader.text.Text;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

/**
 * Checks for mistakes that only waste work, such as too many moves or an oversized message. Such a mistake fails only
 * the tests that list its rule. All other tests continue, so they can earn their points or find a more serious bug.
 */
public final class Efficiency {
    /** The rules of the test that runs on this thread; not bound if all rules are enforced. */
    private static final ScopedValue<Collection<String>> ENFORCED_RULES = ScopedValue.newInstance();

    private Efficiency() {}

    /** Runs {@code test}, in which wasted work is a violation only if it breaks one of {@code rules}. */
    public static void enforceOnly(Collection<String> rules, Runnable test) {
        ScopedValue.where(ENFORCED_RULES, rules).run(test);
    }

    /**
     * Like {@link Violation#require}, but returns normally if {@code facts} name only rules that the current test does
     * not enforce. The caller must therefore be able to continue when {@code holds} is false.
     */
    public static void require(boolean holds, Property property, Supplier<Text> facts) {
        require(holds, property, null, facts);
    }

    /** Like the method above; {@code alsoViolated} is another property that the same event has violated, or null. */
    public static void require(boolean holds, Property property, Property alsoViolated, Supplier<Text> facts) {
        if (holds) {
            return;
        }
        Finding finding = new Finding(property, facts.get());
        List<String> broken = finding.rules();
        if (!ENFORCED_RULES.isBound() || broken.isEmpty() || !Collections.disjoint(ENFORCED_RULES.get(), broken)) {
            throw new Violation(property, alsoViolated, finding.facts());
        }
    }
}
