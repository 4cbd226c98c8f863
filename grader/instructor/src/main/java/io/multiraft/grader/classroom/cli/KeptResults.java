// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.CodeAndResults;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.SubmissionResult.Settings;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.text.Quantity;
import java.util.ArrayList;
import java.util.List;

/** Tells the instructor the choices if some results that count were not made with {@code today}'s settings. */
record KeptResults(ResultFolder results, GradeTable table, String lab, Settings today) {
    /** The lines to print; none if all results were made alike. */
    List<String> lines(boolean isDryRun) {
        List<SubmissionResult> all = table.computedChoices(lab).values().stream()
                .flatMap(choice -> choice.result().stream())
                .filter(SubmissionResult::dependsOnSettings)
                .toList();
        List<SubmissionResult> ofOtherGrader = all.stream()
                .filter(result -> result.isOfAnotherGrader(today.grader()))
                .toList();
        long withOtherOptions = all.stream()
                .filter(result -> result.regradeReason() == null && !today.equals(result.settings()))
                .count();
        if (!ofOtherGrader.isEmpty()) {
            return choices(ofOtherGrader, isDryRun);
        } else if (withOtherOptions > 0) {
            return List.of("Another seed or other options were used for " + Quantity.of(withOtherOptions, "result")
                    + ". To grade all alike, add --change-settings.");
        }
        return List.of();
    }

    private List<String> choices(List<SubmissionResult> ofOtherGrader, boolean isDryRun) {
        List<String> lines = new ArrayList<>(List.of(
                "Another version of the grader or of the course has made " + Quantity.of(ofOtherGrader.size(), "result")
                        + " of " + lab + ".",
                "Stored results stay as they are, and only new code is graded with today's version. "
                        + (isDryRun ? "After the grading, you can:" : "You can:"),
                "  - leave it so;",
                "  - grade everybody with today's version; a returned grade then falls only if you accept it:",
                "      " + results.commandToGradeAgain(lab),
                "  - grade late students as the others were graded, in a clone that has the version of that time:"));
        CodeAndResults store = table.semester().lab(lab).store();
        lines.add("      " + new ResultFolder(results.root().toAbsolutePath()).commandToGradeAgain(lab));
        ofOtherGrader.stream()
                .flatMap(result -> store.releaseOf(result).stream())
                .distinct()
                .forEach(release -> lines.add(
                        "    That was release " + release.describe() + ", with the course file of that time."));
        return lines;
    }
}
