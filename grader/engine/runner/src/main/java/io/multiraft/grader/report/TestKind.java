// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

/**
 * Kinds of graded tests. Reports list the tests in this order, because failures of the first kinds are easiest to
 * understand.
 */
public enum TestKind {
    /** Tests one of the first tasks of a step. These tests are in the order of the handout. */
    TASK,
    /** Tests a single rule of the Raft paper with scripted messages. */
    SINGLE_RULE,
    /** Model-based test: sends random sequences of events to one server, and compares it with a specification. */
    MODEL_BASED,
    /** Tests a fixed sequence of commands and faults, usually with a whole group. */
    SCENARIO,
    /** Randomized test: tests a whole group with many random fault schedules. */
    RANDOMIZED
}
