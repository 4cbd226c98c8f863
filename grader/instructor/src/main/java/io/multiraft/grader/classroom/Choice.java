// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.google.common.collect.Iterables;
import io.multiraft.grader.classroom.download.Download;
import io.multiraft.grader.classroom.download.Origin.Ownership;
import io.multiraft.grader.submission.UploadDetails;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** One of a student's attempts for a lab, taken as the one that counts: its result, and what to say about the others. */
public final class Choice {
    private final GradedAssignment lab;
    private final String submission;
    private final Attempt chosen;

    /** The stored attempts that could count, the oldest first. */
    private final List<Attempt> candidates;

    private final List<Attempt> tooLate;
    private final List<Attempt> outscored;

    private Choice(
            GradedAssignment lab,
            String submission,
            Attempt chosen,
            List<Attempt> candidates,
            List<Attempt> tooLate,
            List<Attempt> outscored) {
        this.lab = lab;
        this.submission = submission;
        this.chosen = chosen;
        this.candidates = candidates;
        this.tooLate = tooLate;
        this.outscored = outscored;
    }

    /** A choice for each attempt of {@code submission} that has code or may have some, the oldest first. There is at least one. */
    public static List<Choice> allOf(GradedAssignment lab, String submission) {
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
        return AttemptOrder.merged(candidates, lab.unreadAttemptsOf(submission)).stream()
                .map(attempt -> new Choice(lab, submission, attempt, candidates, List.of(), List.of()))
                .toList();
    }

    /** The choice of {@code attempt} as it was when its grade was returned. */
    public static Choice recorded(GradedAssignment lab, String submission, Attempt attempt) {
        return new Choice(lab, submission, attempt, List.of(attempt), List.of(), List.of());
    }

    /** This choice, beside the later attempts that are too late for any points, and those that earn no more. */
    public Choice beside(List<Choice> late, List<Choice> notBetter) {
        return new Choice(lab, submission, chosen, candidates, storedAttemptsOf(late), storedAttemptsOf(notBetter));
    }

    private List<Attempt> storedAttemptsOf(List<Choice> choices) {
        return choices.stream()
                .map(choice -> choice.chosen)
                .filter(candidates::contains)
                .toList();
    }

    private Stream<Attempt> withSameCode() {
        return chosen.code() == null
                ? Stream.of(chosen)
                : candidates.stream().filter(other -> chosen.code().equals(other.code()));
    }

    /** The name of the student or submission in the results folder. */
    public String submission() {
        return submission;
    }

    /** All stored attempts, the oldest first. */
    public List<Attempt> attempts() {
        return lab.attemptsOf(submission);
    }

    /** The chosen attempt itself. */
    public Attempt upload() {
        return chosen;
    }

    /** The attempt whose result counts. Handing in the same code again does not undo a regrade. */
    public Attempt attempt() {
        return withSameCode()
                .filter(other -> other.revisions().size() > 1)
                .reduce((first, last) -> last)
                .orElse(chosen);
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
        return chosen.equals(candidates.getLast());
    }

    /** Whether there were earlier attempts to choose from. */
    public boolean isRepeated() {
        return !rivals().isEmpty();
    }

    /** Whether only the names of the files have put this attempt after one with other code. */
    public boolean isOrderGuessed() {
        return chosen.origin().ownership() != Ownership.INSTRUCTOR
                && rivals().stream()
                        .anyMatch(other -> !Objects.equals(other.code(), chosen.code())
                                && other.origin()
                                        .download()
                                        .equals(chosen.origin().download())
                                && !other.arrival()
                                        .file()
                                        .equals(chosen.arrival().file())
                                && !AttemptOrder.isKnown(other, chosen)
                                && !AttemptOrder.hasOlderFiles(other, chosen));
    }

    /** Whether the attempt has code without a verdict, or has not been read. */
    public boolean needsGrading() {
        return result().filter(SubmissionResult::isVerdict).isEmpty();
    }

    /** The later attempts that are too late for any points. */
    public List<Attempt> tooLate() {
        return tooLate;
    }

    /** The result of the attempt; empty if it is not graded yet. */
    public Optional<SubmissionResult> result() {
        Attempt attempt = attempt();
        UploadDetails arrival = arrival();
        Optional<SubmissionResult> result = Optional.ofNullable(attempt.rejection())
                .map(rejection -> rejection.of(submission, attempt.code(), null, List.of(), arrival));
        List<SubmissionResult> earlier = new ArrayList<>();
        for (Revision revision : Iterables.skip(attempt.revisions(), result.isPresent() ? 1 : 0)) {
            result.ifPresent(each -> earlier.add(0, each));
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
        if (chosen.origin().commit() == null) {
            remarks.addAll(remarksOnOtherUploads());
        } else if (chosen.code() != null && candidates.size() > 1) {
            remarks.add(
                    Text.of("feedback.commit-graded", chosen.origin().commit().shortId()));
        }
        remarks.addAll(chosen.arrival().translatableRemarks());
        return UploadDetails.of(chosen.arrival().file(), first.time(), first.markedLate(), lab.teamOf(chosen), remarks);
    }

    private List<Text> remarksOnOtherUploads() {
        List<Text> remarks = new ArrayList<>();
        if (isRepeated()) {
            remarks.add(preference());
        }
        outscored.forEach(attempt -> remarks.add(
                Text.of("feedback.attempt-not-better", attempt.arrival().file())));
        tooLate.forEach(attempt -> remarks.add(
                Text.of("feedback.attempt-too-late", attempt.arrival().file())));
        if (chosen.code() != null) {
            attempts().forEach(attempt -> remarkIfWithoutCode(attempt).ifPresent(remarks::add));
        }
        return remarks;
    }

    /** A platform may give each member of a team a copy. An attempt of the {@link OldLayout} has its own remarks. */
    private List<Attempt> rivals() {
        return candidates.subList(0, Math.max(0, candidates.lastIndexOf(chosen))).stream()
                .filter(other -> chosen.origin().ownership() != Ownership.NAME && !other.isUnreadable())
                .filter(other -> !Objects.equals(other.code(), chosen.code())
                        || (lab.teamOf(chosen) == null && !AttemptOrder.haveSameNumber(other, chosen)))
                .filter(other -> !chosen.origin()
                        .files()
                        .entrySet()
                        .containsAll(other.origin().files().entrySet()))
                .toList();
    }

    private Text preference() {
        List<Attempt> rivals = rivals();
        String name = chosen.arrival().file();
        List<String> others = rivals.stream()
                .map(other -> other.arrival().file())
                .filter(other -> !other.equals(name))
                .distinct()
                .toList();
        int count = rivals.size() + 1 + outscored.size() + tooLate.size();
        Text times = count == 2 ? Text.of("feedback.twice") : Text.of("feedback.times", count);
        Text choice = others.isEmpty()
                ? Text.of(
                        "feedback.attempt-graded",
                        times,
                        Download.shortName(chosen.origin().download()) + "/" + name)
                : Text.of("feedback.attempt-preferred", times, name, Text.join("text.join.or", others));
        return rivals.stream().allMatch(other -> AttemptOrder.isKnown(other, chosen))
                ? choice
                : Text.of("feedback.order-unknown", choice);
    }

    private Optional<Text> remarkIfWithoutCode(Attempt attempt) {
        String file = attempt.arrival().file();
        boolean isLast = attempt.equals(attempts().getLast());
        if (attempt.isUnreadable() && (isLast || !file.equals(chosen.arrival().file()))) {
            return Optional.of(Text.of(
                    "feedback.attempt-not-graded", file, attempt.rejection().translatableReason()));
        }
        return isLast && attempt.code() == null && !attempt.isUnread() && !file.contains("_assignsubmission_onlinetext")
                ? Optional.of(Text.of("feedback.attempt-without-code", file, lab.name()))
                : Optional.empty();
    }
}
