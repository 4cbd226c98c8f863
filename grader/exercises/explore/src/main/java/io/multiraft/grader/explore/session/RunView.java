// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore.session;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.Rule;
import io.multiraft.grader.explore.Position;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.runfile.Line;
import io.multiraft.grader.text.Text;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a person sees of a {@link RunSession}, in their language.
 *
 * @param code the implementation of each layer; empty in a puzzle
 * @param actions all actions, also those that were undone. The steps of {@code position} belong to the first ones
 * @param problem null unless the run has ended without reaching a goal
 * @param task null unless this is a puzzle
 * @param fork null unless this continues the run of a test
 * @param keys for a sharded system, a key of each bucket
 */
public record RunView(
        String system,
        String code,
        List<Line> actions,
        Position position,
        Problem problem,
        Task task,
        Fork fork,
        List<String> keys) {

    /** Why a run has ended. The paragraphs have the labels of a report. */
    public record Problem(String heading, Map<String, String> paragraphs) {
        static Problem of(Position.End end, Optional<LabStep> hintStep) {
            Map<String, String> paragraphs = new LinkedHashMap<>();
            if (end.property() != null) {
                paragraphs.put(
                        Text.format("report.label-violated"),
                        end.property() + ": " + end.property().meaning());
            }
            paragraphs.put(Text.format("report.label-details"), GradeReport.Failure.shownLine(end.facts()));
            if (hintStep.isPresent() && end.property() != null) {
                LabStep step = hintStep.get();
                Finding finding = new Finding(end.property(), end.facts());
                paragraphs.put(
                        Text.format("report.label-hint"),
                        Hints.forFinding(finding, step.name(), "").question().shown());
                if (!finding.rules().isEmpty()) {
                    paragraphs.put(
                            Text.format("report.label-handout"),
                            Text.list(finding.rules().stream()
                                            .map(rule -> new Rule(rule).place())
                                            .toList())
                                    .shown());
                }
            }
            Text heading = end.line() == 0
                    ? Text.of("explore.ends-at-start")
                    : Text.of(
                            end.cause() == Position.Cause.FAILURE ? "explore.fails-at" : "explore.misfit-at",
                            end.line());
            return new Problem(heading.shown(), paragraphs);
        }
    }

    /**
     * A puzzle, and how far the run has got.
     *
     * @param brokenRule null until the faulty system has broken a rule
     * @param lesson null until the puzzle is solved
     * @param difference the first one; null until the puzzle is solved
     * @param lastStep null unless both systems stand side by side
     * @param correct the same actions on the correct system; null unless both stand side by side
     * @param controls see {@link Puzzle}
     * @param others the puzzles that can be played
     */
    public record Task(
            String name,
            String fault,
            String goal,
            List<String> hints,
            List<String> controls,
            String brokenRule,
            String verdict,
            String lesson,
            Difference difference,
            Difference lastStep,
            Position correct,
            List<Choice> others) {}

    /** A puzzle in the list. */
    public record Choice(String name, String label, boolean solved) {}

    /** The test whose run is continued after {@code event}. {@code failure} is null if it passes. */
    public record Fork(long event, String title, String failure) {}
}
