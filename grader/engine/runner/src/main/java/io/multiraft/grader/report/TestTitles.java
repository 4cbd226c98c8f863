// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.text.Catalogue;
import io.multiraft.grader.text.Text;

/** Translates the titles of tests, which reports and files have in English. */
public final class TestTitles {
    private TestTitles() {}

    /** The title of the test {@code name} in the catalogue; {@code title} itself for an instructor's own test. */
    public static Text of(String name, String title) {
        return LabDescription.ALL.stream()
                .map(lab -> lab.name() + ".test." + name)
                .filter(key -> Catalogue.accepts(key, 0))
                .map(Text::of)
                .findFirst()
                .orElse(Text.verbatim(title));
    }
}
