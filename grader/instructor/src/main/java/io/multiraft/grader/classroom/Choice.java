// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.classroom.download.Download;
import io.multiraft.grader.classroom.download.Origin.Ownership;
import io.multiraft.grader.submission.UploadDetails;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Which of a student's attempts for a lab counts: the last one with code that can still earn points. */
public final class Choice {
    private final GradedAssignment lab;
    private final String submission;
    private final List<Attempt> all;
    private final List<Attempt> candidates;
    private final Attempt chosen;
    private final boolean endsUnreadable;

    /** {@code canEarnPoints} gets the arrival of an attempt, and that of the student's last one. */
    public Choice(GradedAssignment lab, String submission, BiPredicate<UploadDetails, UploadDetails> canEarnPoints) {
        this.lab = lab;
        this.submission = submission;
        all = lab.attemptsOf(submission);
        List<Attempt> withCode = all.stream()
                .filter(attempt -> attempt.code() != null || attempt.isUnread())
                .toList();
        candidates = withCode.isEmpty() ? List.of(lastOf(all, Choice::isUnreadable)) : withCode;
        chosen = lastOf(candidates, attempt -> canEarnPoints.test(firstArrival(attempt), lastArrival()));
        Attempt last = Iterables.getLast(all);
        endsUnreadable = isUnreadable(last) && canEarnPoints.test(last.arrival(), last.arrival());
    }

    /** The last one that is {@code preferred}, or else the last one. */
    private static Attempt lastOf(List<Attempt> attempts, Predicate<Attempt> preferred) {
        return Lists.reverse(attempts).stream().filter(preferred).findFirst().orElse(Iterables.getLast(attempts));
    }

    private static boolean isUnreadable(Attempt attempt) {
        return attempt.rejection() != null && attempt.rejection().status() == Status.UNREADABLE;
    }

    private List<Attempt> withCodeOf(Attempt attempt) {
        return attempt.code() == null
                ? List.of(attempt)
                : candidates.stream()
                        .filter(other -> attempt.code().equals(other.code()))
                        .toList();
    }

    /** Handing in the same code again does not make it late. */
    private UploadDetails firstArrival(Attempt attempt) {
        return withCodeOf(attempt).stream()
                .map(Attempt::arrival)
                .reduce((first, again) -> again.repeating(first))
                .orElseThrow();
    }

    /** Handing in the same code again does not undo a regrade. */
    private Attempt withRegrades(Attempt attempt) {
        return withCodeOf(attempt).stream()
                .filter(other -> other.revisions().size() > 1)
                .reduce((first, last) -> last)
                .orElse(attempt);
    }

    /** The name of the student or submission in the results folder. */
    public String submission() {
        return submission;
    }

    /** All attempts, the oldest first. */
    public List<Attempt> attempts() {
        return all;
    }

    /** The attempt that counts. */
    public Attempt attempt() {
        return withRegrades(chosen);
    }

    /** Whether there were several attempts to choose from. */
    public boolean isRepeated() {
        return !rivals().isEmpty();
    }

    /** Whether the newest upload would count, but cannot be read. */
    public boolean endsUnreadable() {
        return endsUnreadable;
    }

    /** Whether only the names of the files have put the attempt that counts after one with other code. */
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

    /** Whether the attempt that counts has code without a verdict, or has not been read. */
    public boolean needsGrading() {
        return result().filter(SubmissionResult::isVerdict).isEmpty();
    }

    /** When the code of the last attempt was first handed in. */
    public UploadDetails lastArrival() {
        return firstArrival(Iterables.getLast(candidates));
    }

    /** The attempts after the one that counts, which are too late for any points. */
    public List<Attempt> tooLate() {
        return candidates.subList(candidates.lastIndexOf(chosen) + 1, candidates.size());
    }

    /**
     * What is worth grading: the attempt that counts, the last one of each day, and the last one that is not marked as
     * late. A deadline or an extension that is entered later then rarely needs another grading.
     */
    public List<Revision> worthGrading() {
        Map<String, Attempt> lastByDay = new LinkedHashMap<>();
        for (Attempt attempt : candidates) {
            UploadDetails arrival = attempt.arrival();
            lastByDay.put(Objects.toString(arrival.time(), "").replaceFirst("T.*", "") + arrival.markedLate(), attempt);
        }
        return Stream.concat(Stream.of(chosen), lastByDay.values().stream())
                .flatMap(attempt -> withRegrades(attempt).graded().stream())
                .distinct()
                .toList();
    }

    /** The result of the attempt that counts; empty if it is not graded yet. */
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

    /** How the attempt that counts has arrived, with remarks about the others. */
    public UploadDetails arrival() {
        UploadDetails first = firstArrival(chosen);
        List<Text> remarks = new ArrayList<>();
        if (isRepeated()) {
            remarks.add(preference());
        }
        tooLate()
                .forEach(attempt -> remarks.add(
                        Text.of("feedback.attempt-too-late", attempt.arrival().file())));
        if (chosen.code() != null) {
            all.stream()
                    .flatMap(attempt -> remarkIfWithoutCode(attempt).stream())
                    .forEach(remarks::add);
        }
        remarks.addAll(chosen.arrival().translatableRemarks());
        return UploadDetails.of(chosen.arrival().file(), first.time(), first.markedLate(), lab.teamOf(chosen), remarks);
    }

    /** A platform may give each member of a team a copy. An attempt of the {@link OldLayout} has its own remarks. */
    private List<Attempt> rivals() {
        return candidates.subList(0, candidates.lastIndexOf(chosen)).stream()
                .filter(other -> chosen.origin().ownership() != Ownership.NAME)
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
        int count = rivals.size() + 1 + tooLate().size();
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
        boolean isLast = attempt.equals(Iterables.getLast(all));
        if (isUnreadable(attempt) && (isLast || !file.equals(chosen.arrival().file()))) {
            return Optional.of(Text.of(
                    "feedback.attempt-not-graded", file, attempt.rejection().translatableReason()));
        }
        return isLast && !candidates.contains(attempt) && !file.contains("_assignsubmission_onlinetext")
                ? Optional.of(Text.of("feedback.attempt-without-code", file, lab.name()))
                : Optional.empty();
    }
}
