// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

/**
 * What can be earned in an assignment or a hunt.
 *
 * @param required the points of full marks
 * @param bonus the points that can be earned in addition
 */
public record PossiblePoints(long required, long bonus) {
    /** How an assignment takes part in the total. */
    enum Kind {
        /** Some of its points are required. */
        REQUIRED,
        /** It can raise the total, but not lower it. */
        ONLY_BONUS,
        /** No result shows any possible points, for example because nobody is graded yet. */
        UNKNOWN
    }

    Kind kind() {
        if (required > 0) {
            return Kind.REQUIRED;
        }
        return bonus > 0 ? Kind.ONLY_BONUS : Kind.UNKNOWN;
    }
}
