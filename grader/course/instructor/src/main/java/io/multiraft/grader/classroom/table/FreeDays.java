// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

/** The free days that a student has left. The bounds differ if an open grade may use some. */
record FreeDays(double atLeast, double atMost) {
    /** What is left if an assignment uses between {@code least} and {@code most} days. */
    FreeDays minus(double least, double most) {
        return new FreeDays(Math.max(0, atLeast - most), Math.max(0, atMost - least));
    }
}
