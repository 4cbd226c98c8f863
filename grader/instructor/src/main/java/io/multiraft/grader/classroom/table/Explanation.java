// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.collect.Iterables;
import io.multiraft.grader.classroom.Attempt;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.CodeAndResults;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Revision;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.SubmissionResult.Settings;
import io.multiraft.grader.classroom.download.Download;
import io.multiraft.grader.classroom.download.Origin;
import io.multiraft.grader.classroom.download.Origin.Ownership;
import io.multiraft.grader.classroom.roster.StudentIndex;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.submission.UploadDetails;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** Shows how the grades of one student came about. It has the instructor's private reasons, but no seed and no test. */
public final class Explanation {
    private static final int SHOWN_HASH_LENGTH = 8;

    private final ResultFolder results;
    private final GradingRules rules;
    private final Row row;
    private final List<String> lines = new ArrayList<>();

    private Explanation(ResultFolder results, GradingRules rules, Row row) {
        this.results = results;
        this.rules = rules;
        this.row = row;
    }

    /** The lines for {@code row} of {@code table}, which was computed from {@code results} with {@code rules}. */
    public static List<String> lines(ResultFolder results, GradeTable table, GradingRules rules, Row row) {
        Explanation explanation = new Explanation(results, rules, row);
        explanation.lines.add(row.who());
        table.columns().forEach(name -> explanation.addGrade(name, table.semester()));
        explanation.addTotal();
        List<String> details = table.details().stream()
                .filter(detail -> detail.key() == null || detail.key().equals(row.name()))
                .map(GradeTable.Detail::text)
                .distinct()
                .toList();
        if (!details.isEmpty()) {
            explanation.lines.add("");
            explanation.lines.addAll(details);
        }
        return explanation.lines.stream().map(UntrustedText::printable).toList();
    }

    private void addGrade(String name, Semester semester) {
        LabGrade grade = row.grades().get(name);
        lines.add("");
        lines.add(name + ": "
                + switch (grade.state()) {
                    case FINAL ->
                        grade.text() + " of " + grade.outOf() + (grade.isOnlyBonus() ? " bonus points" : " points");
                    case OPEN -> "open";
                    case EXCUSED -> "excused";
                });
        if (semester.labs().containsKey(name)) {
            addAttempts(semester.lab(name));
        }
        grade.remarks().forEach(remark -> lines.add("  " + remark));
        grade.doubts().stream()
                .filter(doubt -> !doubt.advice().isEmpty())
                .forEach(doubt -> lines.add("  to settle it, " + doubt.advice()));
    }

    private void addAttempts(GradedAssignment lab) {
        lab.roster()
                .ifPresent(roster -> Optional.ofNullable(roster.teamsByKey().get(row.name()))
                        .ifPresent(team -> lines.add("  team " + team + ": "
                                + StudentIndex.describe(roster.teams().get(team)))));
        Optional.ofNullable(rules.deadlines().get(lab.name()))
                .ifPresent(deadline -> lines.add("  deadline: "
                        + DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss VV", Locale.ROOT)
                                .format(deadline)));
        Choice choice = row.choices().get(lab.name());
        for (int i = 0; choice != null && i < choice.attempts().size(); i++) {
            Attempt attempt = choice.attempts().get(i);
            lines.add("  attempt " + (i + 1) + " " + verdict(attempt, choice) + ": " + describe(attempt));
            addResults(attempt, lab.store(), results.copies(lab.name()).replaced(choice.submission()));
        }
    }

    private static String verdict(Attempt attempt, Choice choice) {
        if (attempt.equals(choice.attempt())) {
            return "counts";
        } else if (attempt.code() == null) {
            return "has no code";
        } else if (attempt.code().equals(choice.attempt().code())) {
            return "has the code that counts";
        }
        return choice.tooLate().contains(attempt) ? "is too late" : "does not count";
    }

    private static String describe(Attempt attempt) {
        UploadDetails arrival = attempt.arrival();
        Origin origin = attempt.origin();
        return arrival.file()
                + (origin.download().isEmpty() ? "" : " from " + Download.shortName(origin.download()))
                + (arrival.time() == null
                        ? ""
                        : ", handed in " + arrival.time().replace('T', ' ').replace("Z", " UTC"))
                + (origin.commit() == null ? "" : ", commit " + origin.commit().shortId())
                + (arrival.markedLate() ? ", marked as late" : "")
                + (origin.ownership() == Ownership.INSTRUCTOR ? ", named with --assign" : "");
    }

    private void addResults(Attempt attempt, CodeAndResults store, List<SubmissionResult> replaced) {
        if (attempt.rejection() != null) {
            lines.add("    " + attempt.rejection().summary());
        }
        for (Revision revision : Iterables.skip(attempt.revisions(), attempt.rejection() == null ? 0 : 1)) {
            lines.add("    " + (revision.why() == null ? "" : "regrade (" + revision.why() + ") of ") + "code "
                    + revision.code().substring(0, SHOWN_HASH_LENGTH) + ": "
                    + store.result(revision)
                            .map(result -> result.summary() + steps(result))
                            .orElse("not graded with today's settings"));
            store.result(revision)
                    .flatMap(store::releaseOf)
                    .ifPresent(release -> lines.add("      graded by release " + release.describe()));
            addReplacedResults(revision, store, replaced);
        }
    }

    /** Adds the results of the same code that have counted before, the newest first. */
    private void addReplacedResults(Revision revision, CodeAndResults store, List<SubmissionResult> replaced) {
        Settings next = revision.settings();
        for (SubmissionResult old : replaced.reversed()) {
            boolean isOfRevision = old.dependsOnSettings()
                    && revision.code().equals(old.code())
                    && Objects.equals(revision.why(), old.regradeReason());
            if (isOfRevision && !old.settings().equals(next)) {
                lines.add("      before: " + old.summary() + steps(old)
                        + store.releaseOf(old)
                                .map(release -> ", by release " + release.describe())
                                .orElse("") + "; replaced by a grading with "
                        + Standing.otherSettings(old.settings(), next));
                next = old.settings();
            }
        }
    }

    private static String steps(SubmissionResult result) {
        return result.report() == null
                ? ""
                : result.report().labs().stream()
                        .flatMap(lab -> lab.steps().stream())
                        .map(step -> step.step() + " " + GradeReport.scoreText(step.score(), step.max(), step.bonus()))
                        .collect(Collectors.joining(", ", " (", ")"));
    }

    private void addTotal() {
        lines.add("");
        lines.add(
                row.totalText().isEmpty()
                        ? "total: none yet"
                        : row.grades().entrySet().stream()
                                .filter(grade -> grade.getValue().state() == LabGrade.State.FINAL)
                                .map(grade -> grade.getKey() + " "
                                        + Numbers.text(100 * grade.getValue().fractionOfMax())
                                        + (grade.getValue().isOnlyBonus() ? "% as a bonus" : "%")
                                        + " with weight "
                                        + Numbers.exact(rules.weight(grade.getKey())))
                                .collect(Collectors.joining(", ", "total: " + row.totalText() + "% (", ")")));
    }
}
