// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt;

import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A bug in a student's code, and how the tests show it. Its JSON form is the key of a hunt.
 *
 * @param id the same for all changes of the same line, also in the code of another student
 * @param file path of the changed file in the repository
 * @param content the changed file in Base64, which preserves its encoding
 * @param change the lines around the change, as in a unified diff
 * @param test the failure that explains the bug
 * @param firstFailure the failure that a report tells the student to fix first; null if this is {@code test}
 * @param rules the rule that the change breaks; release 1.3.0 has listed up to three
 * @param divergence where the failed run leaves that of the original; null in a key of release 1.3.0
 * @param baseline what a repair must pass; null in a key of release 1.3.0
 */
public record PlantedBug(
        String step,
        String id,
        String file,
        int line,
        String method,
        String content,
        List<String> change,
        GradeReport.Test test,
        GradeReport.Test firstFailure,
        List<String> rules,
        Divergence divergence,
        Baseline baseline) {
    /**
     * What a search is asked for.
     *
     * @param excluded the ids of bugs that must not be used
     * @param avoided the ids of bugs that are used only if others are hard to find
     * @param sandbox null to run the code without isolation
     * @param baseline null if the search has to measure it
     */
    public record Request(
            String step,
            long seed,
            Set<String> excluded,
            Set<String> avoided,
            int minutes,
            Sandbox.Mode sandbox,
            Baseline baseline) {}

    /** Where the bug is, and how to read the {@link #change}. */
    public String place() {
        return Text.format("hunt.change", method, file.replaceAll(".*/", ""), Integer.toString(line));
    }

    /** The failed test, its finding and its story, in the reader's language. */
    public List<String> failureLines() {
        List<String> lines = new ArrayList<>(List.of(describe(test)));
        lines.addAll(test.failure().shownStory());
        if (firstFailure != null) {
            lines.add(Text.format("hunt.first-failure", describe(firstFailure)));
        }
        return lines;
    }

    private static String describe(GradeReport.Test failed) {
        return Text.format(
                "hunt.failure",
                failed.shownTitle(),
                failed.failure().property(),
                failed.failure().shownMessage());
    }

    /** The {@link #rules} with their explanations. */
    public List<Rule> brokenRules() {
        return rules.stream().map(Rule::new).toList();
    }
}
