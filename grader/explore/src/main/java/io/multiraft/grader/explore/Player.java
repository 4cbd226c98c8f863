// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

/** Executes runs. */
public interface Player {
    /** Performs the actions of {@code run} after {@code start}, until they end or no further one is possible. */
    Position play(Start start, RunFile run);
}
