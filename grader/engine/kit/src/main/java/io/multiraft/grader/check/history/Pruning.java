// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

/**
 * Which parts of the search space the checker skips. Pruning does not change the result of a search that runs to
 * completion.
 */
public enum Pruning {
    /** None: the algorithm as published, so that the number of steps can be compared with other checkers. */
    NONE,

    /**
     * Skips a part if it contains no linearization, or if the search would find another linearization elsewhere.
     *
     * <ul>
     *   <li>States that no result in this history can distinguish are treated as equal ({@link Model#specialisedFor}).
     *   <li>A pending operation need not take effect. If the search has linearized one, it also tracks the state
     *       without that operation. Once the tracked state subsumes the actual one ({@link Model#subsumes}), the
     *       operation was unnecessary, and the search backtracks: it finds the same continuations without the
     *       operation.
     *   <li>Pending operations with the same effect are linearized in the order of their calls.
     *   <li>The search does not enter a state after which a required result is impossible ({@link
     *       Model#isStillPossible}).
     *   <li>A read-only operation is linearized as soon as its result is correct, because it changes nothing for the
     *       others.
     * </ul>
     *
     * <p>Why this is correct: if there is a linearization, there is also one with as few pending operations as
     * possible, in which equivalent pending operations are in the order of their calls, and in which each read-only
     * operation comes as early as possible. None of these rules excludes any prefix of this linearization.
     */
    FULL
}
