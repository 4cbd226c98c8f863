// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.collect.Maps;
import io.multiraft.grader.classroom.Attempt;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.CodeAndResults;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.Revision;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.SubmissionResult.Settings;
import io.multiraft.grader.classroom.download.Download;
import io.multiraft.grader.classroom.download.Origin;
import io.multiraft.grader.classroom.download.Origin.Ownership;
import io.multiraft.grader.classroom.roster.Roster;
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
    private static final DateTimeFormatter DEADLINE =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss VV", Locale.ROOT);

    private final GradeTable table;
    private final GradingRules rules;
    private final Row row;
    private final List<String> lines = new ArrayList<>();

    /** Explains {@code row} of {@code table}, which was computed with {@code rules}. */
    public Explanation(GradeTable table, GradingRules rules, Row row) {
        this.table = table;
        this.rules = rules;
        this.row = row;
        lines.add(row.who());
        table.columns().forEach(this::addGrade);
        addTotal();
        List<String> details = table.details().stream()
                .filter(detail -> detail.key() == null || detail.key().equals(row.name()))
                .map(GradeTable.Detail::text)
                .distinct()
                .toList();
        if (!details.isEmpty()) {
            lines.add("");
            lines.addAll(details);
        }
    }

    public List<String> lines() {
        return lines.stream().map(UntrustedText::printable).toList();
    }

    private void addGrade(String name) {
        LabGrade grade = row.grade(name);
        lines.add("");
        lines.add(name + ": "
                + switch (grade.state()) {
                    case FINAL ->
                        grade.text() + " of " + grade.outOf() + (grade.isOnlyBonus() ? " bonus points" : " points");
                    case OPEN -> "open";
                    case EXCUSED -> "excused";
                });
        if (!Semester.isHunt(name)) {
            addAttempts(table.semester().lab(name));
        }
        grade.remarks().forEach(remark -> lines.add("  " + remark));
        grade.doubts().stream()
                .filter(doubt -> !doubt.advice().isEmpty())
                .forEach(doubt -> lines.add("  to settle it, " + doubt.advice()));
    }

    private void addAttempts(GradedAssignment lab) {
        Roster roster = lab.facts().roster();
        String team = roster == null ? null : roster.teamsByKey().get(row.name());
        if (team != null) {
            lines.add("  team " + team + ": "
                    + StudentIndex.describe(roster.teams().get(team)));
        }
        if (rules.deadlines().containsKey(lab.name())) {
            lines.add("  deadline: " + DEADLINE.format(rules.deadlines().get(lab.name())));
        }
        Choice choice = row.choices().get(lab.name());
        for (int i = 0; choice != null && i < choice.attempts().size(); i++) {
            Attempt attempt = choice.attempts().get(i);
            lines.add("  attempt " + (i + 1) + " " + verdict(attempt, choice) + ": " + describe(attempt));
            addResults(attempt, lab.store(), lab.copies().replaced(choice.submission()));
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
        for (Revision revision : attempt.tested()) {
            Optional<SubmissionResult> result = store.result(revision);
            lines.add("    " + (revision.why() == null ? "" : "regrade (" + revision.why() + ") of ") + "code "
                    + revision.code().substring(0, SHOWN_HASH_LENGTH) + ": "
                    + result.map(Explanation::withSteps).orElse("not graded with today's settings"));
            result.flatMap(store::releaseOf)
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
                String release = store.releaseOf(old)
                        .map(each -> ", by release " + each.describe())
                        .orElse("");
                lines.add("      before: " + withSteps(old) + release + "; replaced by a grading with "
                        + Standing.otherSettings(old.settings(), next));
                next = old.settings();
            }
        }
    }

    private static String withSteps(SubmissionResult result) {
        String steps = result.steps()
                .map(step -> step.step() + " " + GradeReport.scoreText(step.score(), step.max(), step.bonus()))
                .collect(Collectors.joining(", ", " (", ")"));
        return result.summary() + (result.report() == null ? "" : steps);
    }

    private void addTotal() {
        List<String> shares = new ArrayList<>();
        Maps.filterValues(row.grades(), LabGrade::isFinal)
                .forEach((name, grade) -> shares.add(name + " " + Numbers.text(100 * grade.fractionOfMax())
                        + (grade.isOnlyBonus() ? "% as a bonus" : "%") + " with weight "
                        + Numbers.exact(rules.weight(name))));
        lines.add("");
        lines.add("total: "
                + (row.totalText().isEmpty() ? "none yet" : row.totalText() + "% (" + String.join(", ", shares) + ")"));
    }
}
