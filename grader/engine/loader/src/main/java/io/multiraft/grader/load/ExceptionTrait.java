// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import io.multiraft.grader.text.Trait;

/** The parts of the description of an exception. Their values are named in the order of the parameters. */
public enum ExceptionTrait implements Trait {
    /** No class implements a factory. */
    MISSING_FACTORY,
    /** The code under test has thrown an exception. */
    THROWN,
    /** A handler has thrown an exception. The values are the node, the exception and the activity. */
    THROWN_BY_NODE,
    /** The activity is the start of the node. */
    WHILE_STARTING,
    /** The exception, with its place. */
    EXCEPTION,
    /** The type and the message of an exception. */
    TYPE_AND_MESSAGE,
    /** The text stands for a message that could not be read. */
    UNREADABLE_MESSAGE,
    /** A place, and the methods that have led to it. */
    PLACE_AND_CALLERS,
    /** The second and the third value describe the cause of the first. */
    CAUSE
}
