// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt;

import io.multiraft.grader.course.Rule;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Text;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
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
 * @param rules the rule that the change breaks; a stored key may list up to three
 * @param divergence where the failed run leaves that of the original; null if the stored key lacks it
 * @param baseline what a repair must pass; null if the stored key lacks it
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
    /** Refuses the content of a damaged file. */
    public PlantedBug {
        Objects.requireNonNull(step, "step");
        Objects.requireNonNull(file, "file");
        Objects.requireNonNull(content, "content");
    }

    /**
     * What a search is asked for.
     *
     * @param excluded the ids of bugs that must not be used
     * @param avoided the ids of bugs that are used only if others are hard to find
     * @param sandbox null to run the code without isolation
     * @param baseline null if the search has to measure it
     * @param planted a bug that is only to be checked with this grader; null to search for a new one
     */
    public record Request(
            String step,
            long seed,
            Set<String> excluded,
            Set<String> avoided,
            int minutes,
            Sandbox.Mode sandbox,
            Baseline baseline,
            PlantedBug planted) {
        /** Asks whether a bug that another grader has found still makes a hunt. */
        public static Request toCheck(PlantedBug bug, Sandbox.Mode sandbox, Baseline baseline) {
            return new Request(bug.step(), 0, Set.of(), Set.of(), 0, sandbox, baseline, bug);
        }
    }

    /** Whether this grader has shown that the original code ends the hunt. */
    public boolean fitsThisGrader() {
        return baseline != null && baseline.fitsThisGrader();
    }

    /** This bug with another baseline. */
    public PlantedBug with(Baseline other) {
        return new PlantedBug(
                step, id, file, line, method, content, change, test, firstFailure, rules, divergence, other);
    }

    /** The changed file as it was before, perhaps with another layout; empty if the {@link #change} does not fit it. */
    public Optional<byte[]> originalFile() {
        List<String> lines = new ArrayList<>(TextFile.decode(Base64.getDecoder().decode(content))
                .text()
                .lines()
                .toList());
        int index = line
                - 1
                - (int) change.stream().takeWhile(each -> each.startsWith(" ")).count();
        List<String> withBug = change.stream()
                .filter(each -> !each.startsWith("-"))
                .map(each -> each.substring(1))
                .toList();
        // an expression can have several lines, of which only a later one differs
        List<String> shown = lines.stream()
                .skip(Math.max(0, index))
                .map(PlantedBug::shownInChange)
                .toList();
        int offset = Collections.indexOfSubList(shown, withBug);
        if (offset < 0) {
            return Optional.empty();
        }
        int next = Math.max(0, index) + offset;
        for (String each : change) {
            switch (each.charAt(0)) {
                case '+' -> lines.remove(next);
                case '-' -> lines.add(next++, each.substring(1));
                default -> next++;
            }
        }
        return Optional.of(String.join("\n", lines).getBytes(StandardCharsets.UTF_8));
    }

    /** A line of source code as the {@link #change} has it. */
    public static String shownInChange(String sourceLine) {
        return UntrustedText.printable(sourceLine.replace("\t", "    "));
    }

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
