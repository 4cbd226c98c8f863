// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.code;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;

/**
 * The code of one event.
 *
 * @param calls in the order in which they began
 * @param notes what belongs to no line that is shown
 * @param remarks what is left out
 */
public record EventCode(List<Call> calls, List<Note> notes, List<String> remarks) {

    /**
     * The calls of a method that have run the same lines.
     *
     * @param method its position in the {@link Listing}
     * @param partly those lines of {@code ran} of which only a part has run
     */
    public record Call(
            int method, int depth, int times, List<Integer> ran, List<Integer> partly, List<Note> notes, Fold fold) {
        Call with(Fold other) {
            return new Call(method, depth, times, ran, partly, notes, other);
        }
    }

    /** Why the lines of a call are hidden at first. */
    public enum Fold {
        OPEN,
        MINOR,
        LOWER_LAYER
    }

    /**
     * Something that a line has caused.
     *
     * @param line 0 if it is not known
     * @param field the row in the table of fields that has got its value here; otherwise null
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Note(int line, Kind kind, String text, String field) {}

    /** What a note is about. */
    public enum Kind {
        MESSAGE,
        WRITE,
        TIMER,
        FIELD,
        EXCEPTION
    }
}
