// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.multiraft.grader.classroom.Attempt;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.classroom.download.AssignedFile;
import io.multiraft.grader.classroom.download.DownloadContents;
import io.multiraft.grader.classroom.download.Origin;
import io.multiraft.grader.classroom.download.Repository;
import io.multiraft.grader.classroom.download.Uncertainty;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.submission.Commit;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which grades of one assignment are open. A grade is open if something that it depends on is unknown. It then
 * has no number anywhere, and a note tells the instructor what to decide.
 */
public final class OpenGrades {
    private static final String OR_SET = ", or set the grade with a correction in percent";
    private static final String LEAVE_OUT = "leave it out with --assign FILE=nobody";

    private final GradedAssignment lab;
    private final Deadlines deadlines;
    private final Semester semester;
    private final List<String> unclaimedFiles = new ArrayList<>();
    private boolean hasFilesOfGroups;

    /** The students whose upload the instructor has left out. */
    private final Set<String> leftOut = new HashSet<>();

    OpenGrades(Semester semester, GradedAssignment lab, ClassMembers members, Deadlines deadlines) {
        this.semester = semester;
        this.lab = lab;
        this.deadlines = deadlines;
        lab.facts().strays().forEach(stray -> unclaimedFiles.add(stray.name()));
        for (AssignedFile file : lab.facts().assignments()) {
            if (file.who().equals(DownloadContents.NOBODY)) {
                lab.ownersOf(file.file()).forEach(student -> leftOut.add(student.key()));
            }
        }
        for (String key : members.keys()) {
            for (Attempt attempt :
                    members.submission(key, lab.name()).map(lab::attemptsOf).orElse(List.of())) {
                hasFilesOfGroups |= attempt.has(Uncertainty.TEAM);
                if (members.isStranger(key) && attempt.origin().ownership() == Origin.Ownership.NAME) {
                    unclaimedFiles.add(attempt.file());
                }
            }
        }
    }

    /** The doubts about a student for whom no upload is known. */
    List<Doubt> withoutUpload(String key) {
        List<Doubt> doubts = new ArrayList<>();
        if (!lab.facts().checksUploads()) {
            return doubts;
        }
        if (!unclaimedFiles.isEmpty()) {
            doubts.add(new Doubt(
                    Text.of("feedback.files-without-owner"),
                    "for each of " + Notes.some(unclaimedFiles)
                            + ", grade its download again with --assign FILE=ID, or " + LEAVE_OUT));
        }
        if (hasFilesOfGroups) {
            doubts.add(
                    new Doubt(
                            Text.of("feedback.files-of-groups"),
                            "grade the download again with a roster that has a column Team, or confirm each owner with --assign FILE=ID"));
        }
        if (lab.statusInMoodle(key).hasSubmission() && !leftOut.contains(key)) {
            doubts.add(new Doubt(
                    Text.of("feedback.only-in-worksheet"), "grade a download that has the submission" + OR_SET));
        }
        if (hasNewRepository(key)) {
            doubts.add(new Doubt(Text.of("feedback.new-repository"), gradeRepositories()));
        }
        beforeDeadline(key, key).ifPresent(doubts::add);
        return doubts;
    }

    /** Whether the import for another assignment has found a repository of the student beside those of this one. */
    private boolean hasNewRepository(String key) {
        Set<String> downloads =
                lab.repositories().stream().map(Repository::download).collect(Collectors.toSet());
        return !downloads.isEmpty()
                && semester.labs().values().stream()
                        .flatMap(other -> other.repositoriesOf(key).stream())
                        .anyMatch(found -> downloads.contains(found.download())
                                && found.firstMillis() > lab.facts().imports().lastMillis());
    }

    /** Present if the student {@code key} may have handed in more work in time than the imports have shown. */
    Optional<Doubt> beforeDeadline(String key, String submission) {
        return deadlines
                .of(key)
                .filter(deadline -> lab.knownUntil(submission)
                        .filter(time -> !time.isAfter(deadline.toInstant()))
                        .isPresent())
                .map(deadline -> new Doubt(
                        Text.of("feedback.before-deadline", Deadlines.text(deadline)),
                        "grade a download from after that time"));
    }

    private String gradeRepositories() {
        return "pull the repositories, and run " + lab.results().command("grade " + lab.name() + " REPOSITORIES");
    }

    /** Why the points of a candidate are unknown; empty if its result tells them. */
    Optional<Doubt> aboutCode(Choice choice) {
        Attempt attempt = choice.attempt();
        if (attempt.isUnread() && attempt.rejection() == null) {
            return Optional.of(aboutUnread(choice));
        } else if (choice.needsGrading()) {
            return Optional.of(aboutResult(choice));
        } else if (attempt.isUnreadable() && lab.facts().checksUploads()) {
            return Optional.of(new Doubt(
                    attempt.rejection().describeStatus(),
                    "for " + attempt.file() + ", repair it in the download and grade that again, or " + LEAVE_OUT
                            + OR_SET));
        } else if (choice.isOrderGuessed() && lab.facts().checksUploads()) {
            return Optional.of(new Doubt(
                    Text.of("feedback.order-open"),
                    "grade the download again, and leave the older ones out with --assign FILE=nobody"));
        }
        return Optional.empty();
    }

    private Doubt aboutUnread(Choice choice) {
        Commit commit = choice.attempt().origin().commit();
        if (choice.attempts().contains(choice.attempt())) {
            return new Doubt(Text.of("feedback.not-graded-yet"), "grade its download again");
        } else if (commit == null) {
            return new Doubt(
                    Text.of("feedback.newer-in-worksheet"),
                    "grade a newer download, or confirm with --assign FILE=ID that the code is the same");
        } else if (commit.equals(Commit.CUT_OFF)) {
            return new Doubt(
                    Text.of("feedback.history-cut-off"), "run git fetch --unshallow, and grade the repositories again");
        }
        String first = deadlines.ofClass().isPresent()
                ? ""
                : "enter the deadline in " + ResultFolder.RULES + " or check out the newest commit, and ";
        return new Doubt(
                Text.of("feedback.commit-not-read"),
                first + gradeRepositories() + ", or name the attempt that counts in [attempts." + lab.name() + "]");
    }

    private Doubt aboutResult(Choice choice) {
        Status status = choice.result().map(SubmissionResult::status).orElse(null);
        String again = choice.attempt().isUnread() ? "grade its download again" : "run " + lab.commandToFinish();
        if (status == Status.TIMED_OUT) {
            return new Doubt(status.description(), again + ", perhaps with a higher --time-limit" + OR_SET);
        }
        return status == Status.ERROR
                ? new Doubt(status.description(), again + OR_SET)
                : new Doubt(Text.of("feedback.not-graded-yet"), again);
    }

    /** Why a candidate may not be a submission of the student {@code key}. */
    List<Doubt> aboutUpload(String key, Choice choice) {
        List<Doubt> doubts = new ArrayList<>();
        Attempt attempt = choice.upload();
        if (choice.isNewest()
                && lab.statusInMoodle(key).isDraft()
                && attempt.origin().ownership() != Origin.Ownership.INSTRUCTOR) {
            doubts.add(new Doubt(
                    Text.of("feedback.draft"),
                    "grade the download again with a newer worksheet, or count the draft with --assign FILE=ID, or "
                            + LEAVE_OUT));
        }
        if (attempt.has(Uncertainty.OWNER) && lab.facts().checksUploads()) {
            doubts.add(new Doubt(
                    Text.of("feedback.owner-open"),
                    "grade the download again with the platform's own list as the roster, or with --assign FILE=ID"));
        }
        return doubts;
    }

    /** One note for each doubt in the assignment {@code name}, with the students whom it concerns. */
    public static List<String> notes(String name, List<Row> rows) {
        SetMultimap<Doubt, String> students = LinkedHashMultimap.create();
        for (Row row : rows) {
            LabGrade grade = row.grade(name);
            String who = row.who() + (grade.isOpen() ? "" : " (held at " + grade.text() + ")");
            grade.doubts().forEach(doubt -> students.put(doubt, who));
        }
        return students.keySet().stream()
                .filter(doubt -> !doubt.advice().isEmpty())
                .map(doubt -> name + " is open for " + Notes.some(students.get(doubt)) + " (" + doubt.reason() + "): "
                        + doubt.advice())
                .map(UntrustedText::printable)
                .toList();
    }
}
