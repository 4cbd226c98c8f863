// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.sim.TraceRecord;

/**
 * What a line of the trace means for a timeline. A {@link TraceRecord} has a word as its kind, because nodes can emit
 * kinds of their own.
 */
enum TraceLineKind {
    /** A sentence with which the test describes what it does. */
    TEST_STEP,
    /** A line that the code under test has printed. */
    PRINT,
    /** A node has crashed. */
    CRASH,
    /** An event, a message or an effect of a handler. The recorder also gets these as objects, with more details. */
    HANDLER_ACTIVITY,
    /** A report that is meant for the oracles or for the injection of faults. */
    INTERNAL_REPORT,
    /** A fault other than a crash, or an event that a node has traced itself. */
    OTHER;

    static TraceLineKind of(TraceRecord line) {
        return switch (line.kind()) {
            case "step" -> TEST_STEP;
            case "prints" -> PRINT;
            case "crashes" -> CRASH;
            case "boots", "handles", "sends", "receives", "writes", "applies" -> HANDLER_ACTIVITY;
            case "Called", "Returned" -> HANDLER_ACTIVITY; // the two kinds of ClientEvent
            case "booted", "installed", "compacted", "readIndex", "open-snapshots" -> INTERNAL_REPORT; // about Raft
            case "state", "executed", "config-sample" -> INTERNAL_REPORT; // about the replicated state
            case "trigger" -> INTERNAL_REPORT; // the event for which a fault has waited
            default -> OTHER;
        };
    }
}
