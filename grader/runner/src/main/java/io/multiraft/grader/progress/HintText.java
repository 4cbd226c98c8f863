// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.progress;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.course.Hint;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.load.SourceMethods;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A hint as students see it, with a place in their own code.
 *
 * @param topic what the hint is about; it identifies the hint
 * @param levels the texts of the levels, which students read one after the other
 * @param place where the student's code declares the method to look at, in the form {@code FILE:LINE}; empty if the
 *     hint names no method, or if the method was not found
 */
public record HintText(String topic, List<String> levels, Optional<String> place) {

    /** The hint for a failed test. */
    public static HintText forFailure(
            Path home, Property property, String step, String test, String title, String message) {
        return of(home, "\"" + title + "\" (" + property + ")", Hints.forFailure(property, step, test, message));
    }

    /** The hint that explains how to begin a step. */
    public static HintText forStep(Path home, String step) {
        return of(home, "step " + step, Hints.forStep(step));
    }

    private static HintText of(Path home, String topic, Hint hint) {
        Optional<String> place = hint.method().flatMap(method -> SourceMethods.locate(home, method));
        String method = hint.method().isEmpty()
                ? ""
                : "Look at " + hint.method().get()
                        + place.map(found -> " (" + found + ")").orElse("") + ". ";
        return new HintText(
                topic,
                List.of(hint.question().toString(), hint.ruleWithReferences().toString(), method + hint.check()),
                place);
    }
}
