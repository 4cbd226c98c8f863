// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.progress;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.course.TestNames;
import io.multiraft.grader.load.ImplementationChoice;
import java.util.List;
import java.util.Objects;

/**
 * The failure that a report told the student to fix first.
 *
 * @param property violated property; null if none was
 * @param message what the report says about the failure
 * @param hint id of the hint for the failure; null if there is none, or if the stored failure lacks it
 * @param rules the rules that the report has quoted
 * @param book id of the note on what the book does differently; null if there is none
 * @param seed seed of the failed run; the seed of the whole grading if the failure does not belong to one run
 * @param schedule file with the fault schedule of this run; null if it had none
 * @param replayable whether the failure belongs to one run, which can be repeated
 * @param implementation the code that was tested
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record LastFailure(
        String step,
        String test,
        String title,
        Property property,
        String message,
        String hint,
        List<String> rules,
        String book,
        long seed,
        String schedule,
        boolean replayable,
        ImplementationChoice implementation) {
    /** Gives a stored failure today's name of its test, and adds what it may lack. */
    public LastFailure {
        Objects.requireNonNull(step, "step");
        Objects.requireNonNull(test, "test");
        test = test == null ? null : TestNames.current(test);
        rules = Objects.requireNonNullElse(rules, List.of());
    }
}
