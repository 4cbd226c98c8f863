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
     * @param notes what its lines have caused
     * @param values what its lines have read, decided and returned
     * @param main whether the page has this event for the sake of this call. The panel scrolls to the first such call
     * @param mainLine the line to which it scrolls then
     */
    public record Call(
            int method,
            int depth,
            int times,
            List<Integer> ran,
            List<Integer> partly,
            List<Note> notes,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Note> values,
            Fold fold,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean main,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) int mainLine) {
        public Call {
            values = values == null ? List.of() : values;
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
     * @param field the row in the table of fields that has got its value here, or was read; otherwise null
     * @param origin the anchor of the event that has set the field which was read; null if it is not known
     * @param aside whether it is hidden at first, because its line has many notes
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Note(
            int line,
            Kind kind,
            String text,
            String field,
            Integer origin,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean aside) {
        public Note(int line, Kind kind, String text, String field, boolean aside) {
            this(line, kind, text, field, null, aside);
        }
    }

    /** What a note is about. */
    public enum Kind {
        MESSAGE,
        WRITE,
        TIMER,
        FIELD,
        EXCEPTION,
        /** What the method has returned. */
        RESULT,
        /** A field on which a condition depends. */
        READ
    }
}
