// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Comparator;

/**
 * What the code has used of a {@link Limit}.
 *
 * @param what the key of the message that says what was measured
 * @param isTime whether both numbers are microseconds of virtual time
 */
public record Cost(
        String rule,
        String what,
        long measured,
        long limit,
        @JsonProperty("isTime") boolean isTime) {
    /** The highest share of its limit first. The order is total, so a report does not depend on the order of the runs. */
    public static final Comparator<Cost> TIGHTEST_FIRST = Comparator.comparingDouble(
                    (Cost cost) -> -(double) cost.measured / Math.max(1, cost.limit))
            .thenComparing(Cost::rule)
            .thenComparing(Cost::what)
            .thenComparingLong(Cost::limit);
}
