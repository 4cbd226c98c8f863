// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

/** A task in which students build the client of lab 4. Its test needs no method of a later task. */
public enum RoutingTask {
    QUERY,
    END,
    SEND,
    RETURN_RESULTS,
    FOLLOW_HINT,
    FIND_NEW_OWNER,
    GIVE_UP
}
