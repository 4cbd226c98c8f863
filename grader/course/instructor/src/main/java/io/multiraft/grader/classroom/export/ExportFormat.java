// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.export;

import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.roster.MarkSheets;
import io.multiraft.grader.classroom.table.LabGrade;
import io.multiraft.grader.report.JUnitXml;
import io.multiraft.grader.text.Text;
import java.time.Instant;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A format for the results of students. */
public enum ExportFormat {
    /** {@code results.json} of Gradescope. */
    GRADESCOPE,
    /** {@code result.json} of Classroom 50. */
    CLASSROOM50,
    /** {@code results.json} of PrairieLearn's external graders. */
    PRAIRIELEARN,
    /** JUnit XML, which most systems for continuous integration can show. */
    JUNIT,
    /** One line for each test. */
    CSV;

    /**
     * What an export depends on, except for the result.
     *
     * @param hiddenTests names of tests that students must not see
     * @param environment environment variables, with which some platforms describe the submission
     * @param now time of the export
     */
    public record Context(Set<String> hiddenTests, Map<String, String> environment, Instant now) {}

    /** Extension of the names of exported files, without a dot. */
    public String fileExtension() {
        return this == JUNIT ? "xml" : this == CSV ? "csv" : "json";
    }

    /** Whether the platform takes a score above the maximum. */
    public boolean allowsExtraCredit() {
        return this != CLASSROOM50 && this != PRAIRIELEARN;
    }

    /** Whether the platform runs the export for one upload at a time, and describes that upload in the environment. */
    public boolean describesOneUpload() {
        return this == CLASSROOM50;
    }

    /** Converts a final {@code grade} and its result. A format that shows the notes of a report also shows {@code note}. */
    public String convert(String student, String assignment, LabGrade grade, Optional<Text> note, Context context) {
        StudentReport report = grade.result() == null
                ? StudentReport.withoutTests(student, assignment, grade.outOf(), Text.of("feedback.no-result"))
                : StudentReport.of(grade.result(), context.hiddenTests());
        return convert(note.map(report::withNote).orElse(report).withGrade(assignment, grade), assignment, context);
    }

    /** Converts the final {@code grade} of a student in a {@code hunt}. The {@code marks} may be null or incomplete. */
    public String convert(String student, String hunt, LabGrade grade, MarkSheets.Marks marks, Context context) {
        // the environment names the assignment with the code, whose result the marks must not replace
        Map<String, String> environment = new HashMap<>(context.environment());
        environment.computeIfPresent("ASSIGNMENT", (variable, name) -> Semester.assignmentOf(name) + MarkSheets.SUFFIX);
        Context ofHunt = new Context(Set.of(), environment, context.now());
        return marks == null || !marks.areComplete()
                ? convert(student, hunt, grade, Optional.empty(), ofHunt)
                : convert(StudentReport.ofHunt(student, hunt, marks).withGrade(hunt, grade), hunt, ofHunt);
    }

    private String convert(StudentReport report, String assignment, Context context) {
        return switch (this) {
            case GRADESCOPE -> GradescopeResults.text(report);
            case CLASSROOM50 -> Classroom50Result.text(report, assignment, context);
            case PRAIRIELEARN -> PrairieLearnResults.text(report);
            case JUNIT -> JUnitXml.text(report.report());
            case CSV -> TestsCsv.text(report);
        };
    }

    /** The name in the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
