// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

/**
 * What can be earned in an assignment or a hunt.
 *
 * @param required the points of full marks
 * @param bonus the points that can be earned in addition
 */
public record PossiblePoints(long required, long bonus) {
    /** Whether it can raise the total, but not lower it. */
    boolean hasOnlyBonus() {
        return required == 0 && bonus > 0;
    }
}
