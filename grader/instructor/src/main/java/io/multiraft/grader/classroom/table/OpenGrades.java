// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.Attempt;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.classroom.download.AssignedFile;
import io.multiraft.grader.classroom.download.DownloadContents;
import io.multiraft.grader.classroom.download.Origin;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.StudentIndex;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.submission.UploadDetails;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which grades of one assignment are open. A grade is open if something that it depends on is unknown. It then
 * has no number anywhere, and a note tells the instructor what to decide.
 */
public final class OpenGrades {
    private static final String OR_SET = ", or set the grade with a correction in percent";
    private static final String LEAVE_OUT = "leave it out with --assign FILE=nobody";

    private final GradedAssignment lab;
    private final Lateness lateness;
    private final List<String> unclaimedFiles = new ArrayList<>();
    private boolean hasFilesOfGroups;

    /** The students whose upload the instructor has left out. */
    private final Set<String> leftOut = new HashSet<>();

    OpenGrades(GradedAssignment lab, ClassMembers members, Lateness lateness) {
        this.lab = lab;
        this.lateness = lateness;
        lab.facts().strays().forEach(stray -> unclaimedFiles.add(stray.name()));
        for (AssignedFile file : lab.facts().assignments()) {
            if (file.who().equals(DownloadContents.NOBODY) && lab.roster().isPresent()) {
                DownloadContents.ownersOf(
                                file.file(), new StudentIndex(lab.roster().get()))
                        .forEach(student -> leftOut.add(student.key()));
            }
        }
        for (String key : members.keys()) {
            for (Attempt attempt :
                    members.submission(key, lab.name()).map(lab::attemptsOf).orElse(List.of())) {
                hasFilesOfGroups |= hasRemark(attempt.arrival(), "feedback.group-without-team");
                if (members.isStranger(key) && attempt.origin().ownership() == Origin.Ownership.NAME) {
                    unclaimedFiles.add(attempt.arrival().file());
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
                    "for each of " + Lateness.some(unclaimedFiles)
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
        return doubts;
    }

    /** The doubts about the attempt that counts for a student, and about its result. */
    List<Doubt> of(String key, Choice choice) {
        List<Doubt> doubts = new ArrayList<>();
        aboutResult(choice).ifPresent(doubts::add);
        Attempt attempt = choice.attempt();
        if (lab.statusInMoodle(key).isDraft() && attempt.origin().ownership() != Origin.Ownership.INSTRUCTOR) {
            doubts.add(new Doubt(
                    Text.of("feedback.draft"),
                    "grade the download again with a newer worksheet, or count the draft with --assign FILE=ID, or "
                            + LEAVE_OUT));
        }
        if (lab.facts().checksUploads()) {
            doubts.addAll(aboutUploads(choice));
        }
        return doubts;
    }

    private Optional<Doubt> aboutResult(Choice choice) {
        if (!choice.needsGrading()) {
            return Optional.empty();
        }
        Status status = choice.result().map(SubmissionResult::status).orElse(null);
        String again = choice.attempt().isUnread() ? "grade its download again" : "run " + lab.commandToFinish();
        if (status == Status.TIMED_OUT) {
            return Optional.of(
                    new Doubt(status.description(), again + ", perhaps with a higher --time-limit" + OR_SET));
        } else if (status == Status.ERROR) {
            return Optional.of(new Doubt(status.description(), again + OR_SET));
        }
        return Optional.of(new Doubt(Text.of("feedback.not-graded-yet"), again));
    }

    private static List<Doubt> aboutUploads(Choice choice) {
        List<Doubt> doubts = new ArrayList<>();
        if (choice.endsUnreadable() && !choice.needsGrading()) {
            doubts.add(new Doubt(
                    Text.of("feedback.newest-unreadable"),
                    "repair it in the download and grade that again, or " + LEAVE_OUT + OR_SET));
        }
        if (hasRemark(choice.attempt().arrival(), "feedback.owner-uncertain")) {
            doubts.add(new Doubt(
                    Text.of("feedback.owner-open"),
                    "grade the download again with the platform's own list as the roster, or with --assign FILE=ID"));
        }
        if (choice.isOrderGuessed()) {
            doubts.add(new Doubt(
                    Text.of("feedback.order-open"),
                    "grade the download again, and leave the older ones out with --assign FILE=nobody"));
        }
        return doubts;
    }

    private static boolean hasRemark(UploadDetails arrival, String key) {
        return arrival.translatableRemarks().stream()
                .anyMatch(remark -> remark.key().equals(key));
    }

    /** The doubt about what being late costs; empty if this is known. */
    Optional<Doubt> aboutDelay(Lateness.Delay delay) {
        String section = "[days-late." + lab.name() + "] of " + ResultFolder.RULES;
        String enterDays = "enter the number of days in " + section;
        String inEnglish = lab.roster().flatMap(Roster::worksheet).isPresent()
                ? "grade the download again with its newest worksheet in English, or "
                : "";
        return delay.unknown()
                .filter(unknown -> lateness.costsPoints())
                .filter(unknown -> lab.facts().checksUploads()
                        || unknown == Lateness.Unknown.DAYS
                        || unknown == Lateness.Unknown.EXTENSION)
                .map(unknown -> switch (unknown) {
                    case DAYS -> new Doubt(Text.of("feedback.marked-late"), enterDays);
                    case TIME ->
                        new Doubt(
                                Text.of("feedback.time-unknown"),
                                inEnglish + enterDays + ", which is 0 if it was in time");
                    case ALL_TIMES ->
                        new Doubt(
                                Text.of("feedback.time-unknown"),
                                inEnglish + "add the section " + section + ", and list those who were late, if any");
                    case EXTENSION ->
                        new Doubt(
                                Text.of("feedback.extension-unclear"),
                                inEnglish + "enter its end in [extensions." + lab.name() + "] of "
                                        + ResultFolder.RULES);
                    case EARLIER_ATTEMPT ->
                        new Doubt(
                                Text.of("feedback.earlier-attempt-may-count"),
                                "if one was in time, remove the entry in " + section
                                        + ", and leave the last one out with --assign FILE=nobody" + OR_SET);
                    case EARLIER_COMMIT ->
                        new Doubt(
                                Text.of("feedback.earlier-commit-may-count"),
                                "check out the commit that counts, and grade the repository again" + OR_SET);
                });
    }

    /** The doubt about a deduction that depends on how many free days an open grade uses. */
    static Doubt aboutFreeDays() {
        return new Doubt(Text.of("feedback.free-days-open"), "settle that grade first");
    }

    /** One note for each doubt in the assignment {@code name}, with the students whom it concerns. */
    public static List<String> notes(String name, List<Row> rows) {
        Map<Doubt, List<String>> students = new LinkedHashMap<>();
        for (Row row : rows) {
            row.grades().get(name).doubts().stream()
                    .filter(doubt -> !doubt.advice().isEmpty())
                    .forEach(doubt -> students.computeIfAbsent(doubt, any -> new ArrayList<>())
                            .add(row.who()));
        }
        List<String> notes = new ArrayList<>();
        students.forEach((doubt, names) -> notes.add(UntrustedText.printable(
                name + " is open for " + Lateness.some(names) + " (" + doubt.reason() + "): " + doubt.advice())));
        return notes;
    }
}
