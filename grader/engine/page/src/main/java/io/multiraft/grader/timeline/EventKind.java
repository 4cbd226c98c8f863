// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import tools.jackson.databind.EnumNamingStrategies;
import tools.jackson.databind.annotation.EnumNaming;

/** What has started an event of a {@link Timeline}. */
@EnumNaming(EnumNamingStrategies.LowerCaseStrategy.class)
enum EventKind {
    START,
    MESSAGE,
    TIMER,
    TASK,
    /** A node that the test plays sends a message. */
    SEND,
    FAULT,
    /** A step of the test. */
    STEP,
    /** The end of the run. */
    END,
    /** In a recorded history, an operation begins. */
    CALL,
    /** In a recorded history, an operation ends. */
    RETURN,
    /** A test calls the code without a simulation. */
    DIRECT,
    /** In a run by hand, any event of a node but its start. */
    HANDLER,
    /** Stands for events that are not recorded. */
    EARLIER
}
