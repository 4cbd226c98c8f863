// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.multiraft.grader.text.Text;
import java.util.List;

/**
 * The outcome of an {@link Action}.
 *
 * @param command the command of {@code ./lab} that does the same; null if there is none
 * @param route the way that a key has taken; null for other actions
 */
record ActionResult(Status status, String message, String command, Route route) {

    enum Status {
        @JsonProperty("done")
        DONE,
        /** The action is done, but has left a problem. */
        @JsonProperty("warning")
        WARNING,
        /** The action has had no effect, and never will. */
        @JsonProperty("failed")
        FAILED,
        /** The action may have taken effect, or may still do so. */
        @JsonProperty("unknown")
        UNKNOWN
    }

    /**
     * Where a command was executed. What is unknown or does not apply is null.
     *
     * @param server the address of the leader
     * @param index the index of the command in the log
     * @param steps all this in words
     */
    record Route(Integer bucket, String server, Long index, List<String> steps) {}

    static ActionResult done(Text message) {
        return new ActionResult(Status.DONE, message.shown(), null, null);
    }

    static ActionResult failed(Text message) {
        return new ActionResult(Status.FAILED, message.shown(), null, null);
    }

    static ActionResult unknown(Text message) {
        return new ActionResult(Status.UNKNOWN, message.shown(), null, null);
    }

    ActionResult withWarnings(List<Text> warnings) {
        return warnings.isEmpty()
                ? this
                : new ActionResult(
                        Status.WARNING,
                        Text.sentences(Text.verbatim(message), Text.sentences(warnings))
                                .shown(),
                        command,
                        route);
    }

    ActionResult withCommand(String line) {
        return new ActionResult(status, message, line, route);
    }

    ActionResult withRoute(Route taken) {
        return new ActionResult(status, message, command, taken);
    }
}
