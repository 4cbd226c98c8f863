// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.google.common.collect.Iterables;
import io.multiraft.grader.classroom.download.Download;
import io.multiraft.grader.classroom.download.Origin.Ownership;
import io.multiraft.grader.submission.UploadDetails;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One of a student's attempts for a lab, taken as the one that counts: its result, and what to say about the others.
 *
 * @param submission the name of the student or submission in the results folder
 * @param upload the chosen attempt itself
 * @param candidates the stored attempts that could count, the oldest first
 * @param tooLate the later attempts that are too late for any points
 * @param outscored the later attempts that earn no more
 */
public record Choice(
        GradedAssignment lab,
        String submission,
        Attempt upload,
        List<Attempt> candidates,
        List<Attempt> tooLate,
        List<Attempt> outscored) {
    /**
     * A choice for each attempt of {@code submission} that has code or may have some, the oldest first. There is at least one. Of
     * the commits that have not been read, it has only those among {@code commits}.
     */
    public static List<Choice> allOf(GradedAssignment lab, String submission, Collection<Attempt> commits) {
        List<Attempt> all = lab.attemptsOf(submission);
        List<Attempt> withCode = all.stream()
                .filter(attempt -> attempt.code() != null
                        || attempt.isUnread()
                        || attempt.origin().commit() != null
                        || (attempt.isUnreadable() && lab.facts().checksUploads()))
                .toList();
        List<Attempt> candidates = withCode.isEmpty()
                ? List.of(Iterables.getLast(Iterables.filter(all, Attempt::isUnreadable), all.getLast()))
                : withCode;
        List<Attempt> unread = Stream.concat(
                        commits.stream().filter(commit -> !all.contains(commit)),
                        lab.newerInWorksheet(submission).stream())
                .toList();
        return AttemptOrder.merged(candidates, unread).stream()
                .map(attempt -> new Choice(lab, submission, attempt, candidates, List.of(), List.of()))
                .toList();
    }

    /** The choice of {@code attempt} as it was when its grade was returned. */
    public static Choice recorded(GradedAssignment lab, String submission, Attempt attempt) {
        return new Choice(lab, submission, attempt, List.of(attempt), List.of(), List.of());
    }

    /** This choice, beside the later attempts that are too late for any points, and those that earn no more. */
    public Choice beside(List<Choice> late, List<Choice> notBetter) {
        return new Choice(lab, submission, upload, candidates, storedAttemptsOf(late), storedAttemptsOf(notBetter));
    }

    private List<Attempt> storedAttemptsOf(List<Choice> choices) {
        return choices.stream().map(Choice::upload).filter(candidates::contains).toList();
    }

    private Stream<Attempt> withSameCode() {
        return upload.code() == null
                ? Stream.of(upload)
                : candidates.stream().filter(other -> upload.code().equals(other.code()));
    }

    /** All stored attempts, the oldest first. */
    public List<Attempt> attempts() {
        return lab.attemptsOf(submission);
    }

    /** The team in the roster, or else all who share the upload; null for a single student. */
    public String team() {
        return lab.teamOf(upload);
    }

    /** The attempt whose result counts. Handing in the same code again does not undo a regrade. */
    public Attempt attempt() {
        return withSameCode()
                .filter(other -> other.revisions().size() > 1)
                .reduce((first, last) -> last)
                .orElse(upload);
    }

    /** When the code was first handed in. Handing it in again does not make it late. */
    public UploadDetails firstArrival() {
        return withSameCode()
                .map(Attempt::arrival)
                .reduce((first, again) -> again.repeating(first))
                .orElseThrow();
    }

    /** Whether no stored attempt with code is newer. */
    public boolean isNewest() {
        return upload.equals(candidates.getLast());
    }

    /** Whether there were earlier attempts to choose from. */
    public boolean isRepeated() {
        return upload.origin().commit() == null && !rivals().isEmpty();
    }

    /** Whether only the names of the files have put this attempt after one with other code. */
    public boolean isOrderGuessed() {
        return upload.origin().ownership() != Ownership.INSTRUCTOR
                && rivals().stream()
                        .anyMatch(other -> !Objects.equals(other.code(), upload.code())
                                && other.sharesDownloadWith(upload)
                                && !other.file().equals(upload.file())
                                && !AttemptOrder.isKnown(other, upload)
                                && !AttemptOrder.hasOlderFiles(other, upload));
    }

    /** Whether the attempt has code without a verdict, or has not been read. */
    public boolean needsGrading() {
        return verdict().isEmpty();
    }

    /** The {@link #result}, if it says anything about the submission. */
    public Optional<SubmissionResult> verdict() {
        return result().filter(SubmissionResult::isVerdict);
    }

    /** The result of the attempt; empty if it is not graded yet. */
    public Optional<SubmissionResult> result() {
        Attempt attempt = attempt();
        UploadDetails arrival = arrival();
        Optional<SubmissionResult> result = Optional.ofNullable(attempt.rejection())
                .map(rejection -> rejection.of(submission, attempt.code(), null, List.of(), arrival));
        List<SubmissionResult> earlier = new ArrayList<>();
        for (Revision revision : attempt.tested()) {
            result.ifPresent(earlier::addFirst);
            result = lab.store()
                    .result(revision)
                    .map(each -> each.of(submission, revision.code(), revision.why(), List.of(), arrival));
        }
        return result.map(last -> last.of(submission, last.code(), last.regradeReason(), earlier, arrival));
    }

    /** How the attempt has arrived, with remarks about the others. */
    public UploadDetails arrival() {
        UploadDetails first = firstArrival();
        List<Text> remarks = new ArrayList<>();
        if (upload.origin().commit() == null) {
            remarks.addAll(remarksOnOtherUploads());
        } else if (upload.code() != null && candidates.size() > 1) {
            remarks.add(
                    Text.of("feedback.commit-graded", upload.origin().commit().shortId()));
        }
        remarks.addAll(upload.arrival().translatableRemarks());
        return UploadDetails.of(upload.file(), first.time(), first.markedLate(), team(), remarks);
    }

    private List<Text> remarksOnOtherUploads() {
        List<Text> remarks = new ArrayList<>();
        if (isRepeated()) {
            remarks.add(preference());
        }
        outscored.forEach(attempt -> remarks.add(Text.of("feedback.attempt-not-better", nameOf(attempt))));
        tooLate.forEach(attempt -> remarks.add(Text.of("feedback.attempt-too-late", nameOf(attempt))));
        if (upload.code() != null) {
            attempts().forEach(attempt -> remarkIfWithoutCode(attempt).ifPresent(remarks::add));
        }
        return remarks;
    }

    /** Moodle gives all uploads of a student the same name. */
    private Text nameOf(Attempt other) {
        return other.file().equals(upload.file())
                ? Text.of("feedback.other-upload", other.file())
                : Text.verbatim(other.file());
    }

    /** A platform may give each member of a team a copy. An attempt of the {@link OldLayout} has its own remarks. */
    private List<Attempt> rivals() {
        Set<Map.Entry<String, String>> ownFiles = upload.origin().files().entrySet();
        return candidates.subList(0, Math.max(0, candidates.lastIndexOf(upload))).stream()
                .filter(other -> upload.origin().ownership() != Ownership.NAME && !other.isUnreadable())
                .filter(other -> !Objects.equals(other.code(), upload.code())
                        || (team() == null && !AttemptOrder.haveSameNumber(other, upload)))
                .filter(other -> !ownFiles.containsAll(other.origin().files().entrySet()))
                .toList();
    }

    private Text preference() {
        List<Attempt> rivals = rivals();
        String name = upload.file();
        List<String> others = rivals.stream()
                .map(Attempt::file)
                .filter(other -> !other.equals(name))
                .distinct()
                .toList();
        int count = rivals.size() + 1 + outscored.size() + tooLate.size();
        Text times = count == 2 ? Text.of("feedback.twice") : Text.of("feedback.times", count);
        String path = Download.shortName(upload.origin().download()) + "/" + name;
        Text choice = others.isEmpty()
                ? Text.of("feedback.attempt-graded", times, path)
                : Text.of("feedback.attempt-preferred", times, name, Text.join("text.join.or", others));
        return rivals.stream().allMatch(other -> AttemptOrder.isKnown(other, upload))
                ? choice
                : Text.of("feedback.order-unknown", choice);
    }

    private Optional<Text> remarkIfWithoutCode(Attempt attempt) {
        String file = attempt.file();
        boolean isLast = attempt.equals(attempts().getLast());
        if (attempt.isUnreadable() && (isLast || !file.equals(upload.file()))) {
            return Optional.of(Text.of(
                    "feedback.attempt-not-graded", file, attempt.rejection().translatableReason()));
        }
        return isLast && attempt.code() == null && !attempt.isUnread() && !file.contains("_assignsubmission_onlinetext")
                ? Optional.of(Text.of("feedback.attempt-without-code", file, lab.name()))
                : Optional.empty();
    }
}
