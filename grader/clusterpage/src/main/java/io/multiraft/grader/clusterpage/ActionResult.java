// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.grader.text.Text;
import java.util.List;

/**
 * The reply to an {@link Action}.
 *
 * @param command the command of {@code ./lab} that does the same; null if there is none
 * @param route the way that a key has taken; null for other actions
 */
record ActionResult(boolean ok, String message, String command, Route route) {

    /**
     * Where a command was executed. What is unknown or does not apply is null.
     *
     * @param server the address of the leader
     * @param index the index of the command in the log
     * @param steps all this in words
     */
    record Route(Integer bucket, String server, Long index, List<String> steps) {}

    static ActionResult done(Text message) {
        return new ActionResult(true, message.shown(), null, null);
    }

    static ActionResult failed(Text message) {
        return new ActionResult(false, message.shown(), null, null);
    }

    ActionResult withCommand(String line) {
        return new ActionResult(ok, message, line, route);
    }

    ActionResult withRoute(Route taken) {
        return new ActionResult(ok, message, command, taken);
    }
}
