// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.SubmissionResult.Settings;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.text.Quantity;
import java.util.ArrayList;
import java.util.List;

/** Tells the instructor the choices if some results that count were not made with today's settings. */
final class KeptResults {
    private KeptResults() {}

    /** The lines to print if today's grader has this {@code version}; none if all results were made alike. */
    static List<String> lines(GradeTable table, String name, String version, boolean isDryRun) {
        GradedAssignment lab = table.semester().lab(name);
        Settings today = lab.options().settings(version);
        List<SubmissionResult> all = table.computedChoices(name).values().stream()
                .flatMap(choice -> choice.result().stream())
                .toList();
        List<SubmissionResult> ofOtherGrader =
                all.stream().filter(each -> each.isOfAnotherGrader(version)).toList();
        long withOtherOptions = all.stream()
                .filter(each -> each.regradeReason() == null && each.wouldBeReplacedBy(today))
                .count();
        if (!ofOtherGrader.isEmpty()) {
            return choices(lab, ofOtherGrader, isDryRun);
        } else if (withOtherOptions > 0) {
            return List.of("Another seed or other options were used for " + Quantity.of(withOtherOptions, "result")
                    + ". To grade all alike, add --change-settings.");
        }
        return List.of();
    }

    private static List<String> choices(GradedAssignment lab, List<SubmissionResult> ofOtherGrader, boolean isDryRun) {
        ResultFolder fromAnywhere = new ResultFolder(lab.results().root().toAbsolutePath());
        List<String> lines = new ArrayList<>(List.of(
                "Another version of the grader or of the course has made " + Quantity.of(ofOtherGrader.size(), "result")
                        + " of " + lab.name() + ".",
                "Stored results stay as they are, and only new code is graded with today's version. "
                        + (isDryRun ? "After the grading, you can:" : "You can:"),
                "  - leave it so;",
                "  - grade everybody with today's version; a returned grade then falls only if you accept it:",
                "      " + lab.commandToGradeAgain(),
                "  - grade late students as the others were graded, in a clone that has the version of that time:",
                "      " + fromAnywhere.command("grade " + lab.name() + " --change-settings")));
        ofOtherGrader.stream()
                .flatMap(result -> lab.store().releaseOf(result).stream())
                .distinct()
                .forEach(release -> lines.add(
                        "    That was release " + release.describe() + ", with the course file of that time."));
        return lines;
    }
}
