// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt;

import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A bug in a student's code, and how the tests show it. Its JSON form is the key of a hunt.
 *
 * @param id the same for all changes of the same line, also in the code of another student
 * @param file path of the changed file in the repository
 * @param content the changed file in Base64, which preserves its encoding
 * @param change the lines around the change, as in a unified diff
 * @param test the failure that a report tells the student to fix first
 * @param rules the rules to which this failure points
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
        List<String> rules) {
    /**
     * What a search is asked for.
     *
     * @param excluded the ids of bugs that must not be used
     * @param avoided the ids of bugs that are used only if others are hard to find
     * @param sandbox null to run the code without isolation
     */
    public record Request(
            String step, long seed, Set<String> excluded, Set<String> avoided, int minutes, Sandbox.Mode sandbox) {}

    /** Where the bug is, and how to read the {@link #change}. */
    public String place() {
        return Text.format("hunt.change", method, file.replaceAll(".*/", ""), Integer.toString(line));
    }

    /** The failed test, its finding and its story, in the reader's language. */
    public List<String> failureLines() {
        GradeReport.Failure failure = test.failure();
        return Stream.concat(
                        Stream.of(Text.format(
                                "hunt.failure", test.shownTitle(), failure.property(), failure.shownMessage())),
                        failure.shownStory().stream())
                .toList();
    }

    /** The {@link #rules} with their explanations. */
    public List<Rule> brokenRules() {
        return rules.stream().map(Rule::new).toList();
    }
}
