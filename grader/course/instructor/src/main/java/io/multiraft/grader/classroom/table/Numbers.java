// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import java.math.BigDecimal;
import java.math.RoundingMode;

/** Formats numbers for tables. */
public final class Numbers {
    private Numbers() {}

    /** {@code number} with at most one decimal, for example {@code 12.5} or {@code 12}. */
    public static String text(double number) {
        return text(number, 1);
    }

    /** {@code number} with at most two decimals. */
    public static String exact(double number) {
        return text(number, 2);
    }

    private static String text(double number, int decimals) {
        BigDecimal rounded = BigDecimal.valueOf(number).setScale(decimals, RoundingMode.HALF_UP);
        return rounded.signum() == 0 ? "0" : rounded.stripTrailingZeros().toPlainString();
    }
}
