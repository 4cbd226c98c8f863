// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.multiraft.grader.check.Property;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * All hints for students. They are in the file {@code hints.json}; if several hints apply to a failure, the first one
 * is used.
 */
public final class Hints {
    private static final List<Hint> ALL = read();

    private Hints() {}

    private static List<Hint> read() {
        try (InputStream file = Hints.class.getResourceAsStream("hints.json")) {
            return List.of(new ObjectMapper().readValue(file, Hint[].class));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<Hint> all() {
        return ALL;
    }

    /** The hint that explains how to begin {@code step}. */
    public static Hint forStep(String step) {
        return first(null, step, null, "");
    }

    /**
     * Returns the hint for a violation of {@code property} in the given test and step.
     *
     * @param message message of the failure; may be null
     */
    public static Hint forFailure(Property property, String step, String test, String message) {
        return first(property, step, test, message == null ? "" : message);
    }

    private static Hint first(Property property, String step, String test, String message) {
        return ALL.stream()
                .filter(hint -> hint.appliesTo(property, step, test, message))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("there is no hint for " + property + " in step " + step));
    }
}
