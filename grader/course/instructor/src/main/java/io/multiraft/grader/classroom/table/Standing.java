// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.Attempt;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.Revision;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.submission.Commit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the facts give for one student and assignment, beside what was returned.
 *
 * @param computed the grade without regard to its entry in the record
 * @param choice its attempt; null if nothing was handed in
 * @param toGrade the attempts that have to be read or graded before it is known, the most promising first
 * @param left the free days that it leaves for later assignments
 * @param entry what the record would store for it; null if it is open
 * @param returned null if no command has written this grade
 * @param isNewWork false if the attempt has already counted for a returned grade, for example that of a new team, or
 *     if it is a commit that claims to be in time
 * @param awaitsDownload whether the last download is from before the student's deadline
 * @param offer the standing if the instructor consents to late commits; null unless it is better, or may be
 */
public record Standing(
        LabGrade computed,
        Choice choice,
        List<Attempt> toGrade,
        FreeDays left,
        ReturnedGrade entry,
        ReturnedGrade returned,
        boolean isNewWork,
        boolean awaitsDownload,
        Standing offer) {
    Standing beside(ReturnedGrade old, boolean isNew) {
        return new Standing(computed, choice, toGrade, left, entry, old, isNew, awaitsDownload, offer);
    }

    Standing offering(Standing better) {
        List<Attempt> all = Stream.concat(toGrade.stream(), better.toGrade.stream())
                .distinct()
                .toList();
        return new Standing(computed, choice, all, left, entry, returned, isNewWork, awaitsDownload, better);
    }

    /** Whether a late commit is known to be better, and waits for the instructor's consent. */
    public boolean hasOffer() {
        return offer != null && offer.entry != null && entry != null;
    }

    /** The change that the instructor can accept: a better late commit, or else the computed grade in place of a held one. */
    public Optional<Standing> proposal() {
        return hasOffer()
                ? Optional.of(offer.beside(isHeld() ? returned : entry, false))
                : Optional.of(this).filter(Standing::isHeld);
    }

    /** What {@code [attempts]} would call the attempt that counts until the {@link #proposal} is accepted, if that has another one. */
    public Optional<String> nameOfKeptAttempt() {
        return proposal()
                .filter(change -> change.entry != null && !Objects.equals(change.returned.code(), change.entry.code()))
                .map(change -> change.returned.attempt())
                .map(attempt -> attempt.names().get(0));
    }
    /** Whether its attempt is that of one of these {@code submissions}. */
    public boolean isOfAny(Collection<String> submissions) {
        return choice != null && submissions.contains(choice.submission());
    }

    /** Whether stored code, or an upload that this machine has failed to read, still needs a verdict. */
    public boolean lacksVerdict() {
        return toGrade.stream().anyMatch(attempt -> choice.attempts().contains(attempt) && !attempt.isUnreadable());
    }

    /** Whether a command has written this grade to a file. */
    public boolean wasReturned() {
        return returned != null;
    }

    /** Whether the returned grade stays until the instructor accepts the computed one. */
    public boolean isHeld() {
        return returned != null && returned.holdsAgainst(computed, entry, isNewWork);
    }

    /** Whether the grade is not the returned one, or would not be. */
    public boolean differs() {
        return returned != null && (isHeld() || !returned.cell().equals(computed.text()));
    }

    /** Whether the {@link #proposal} would put another result beneath a correction that adds points. */
    public boolean replacesCorrectedResult() {
        return computed.hasAddedPoints()
                && proposal()
                        .filter(change -> change.entry == null || !change.returned.hasResultOf(change.entry))
                        .isPresent();
    }

    /** The change and its reason, such as {@code 80 -> 70 (1 day late: -10%)}. */
    public String change() {
        return changeFrom(returned.cell());
    }

    /** The same for a grade that the table shows as {@code cell}, with today's corrections. */
    String changeFrom(String cell) {
        return cell + " -> " + (computed.isOpen() ? "open" : computed.text()) + " (" + reason() + ")";
    }

    private String reason() {
        Attempt old = returned.attempt() == null || returned.attempt().lacksWork() ? null : returned.attempt();
        Attempt now = choice == null || (old == null && choice.attempt().lacksWork()) ? null : choice.attempt();
        if (computed.isSet()) {
            return computed.remarks().getLast();
        } else if (old == null && now != null) {
            return nameOf(now) + " was handed in";
        } else if (old != null && now == null) {
            return nameOf(old) + " no longer belongs to this student";
        } else if (old != null && !Objects.equals(old.code(), now.code())) {
            return nameOf(now)
                    + (nameOf(old).equals(nameOf(now)) ? " has other code" : " counts instead of " + nameOf(old));
        }
        Revision first = old == null ? null : old.graded().orElse(null);
        Revision last = now == null ? null : now.graded().orElse(null);
        if (first != null && last != null && !first.equals(last)) {
            boolean isRegrade = now.revisions().size() > old.revisions().size();
            return isRegrade ? "graded again: " + last.why() : otherSettings(first.settings(), last.settings());
        }
        List<String> before = returned.grade(null).remarks();
        List<String> added = computed.remarks().stream()
                .filter(remark -> !before.contains(remark))
                .toList();
        return added.isEmpty()
                ? "before: " + (before.isEmpty() ? "other rules" : String.join(", ", before))
                : String.join(", ", added);
    }

    /** How the settings differ, without revealing a seed. */
    static String otherSettings(SubmissionResult.Settings old, SubmissionResult.Settings now) {
        List<String> differences = new ArrayList<>();
        if (old.seed() != now.seed()) {
            differences.add("another seed");
        }
        if (old.schedules() != now.schedules() || old.isolated() != now.isolated()) {
            differences.add("other options");
        }
        if (!old.grader().equals(now.grader())) {
            differences.add("other points, tests or version of the grader");
        }
        return differences.isEmpty() ? "the same settings" : String.join(" and ", differences);
    }

    private static String nameOf(Attempt attempt) {
        Commit commit = attempt.origin().commit();
        return commit == null || commit.equals(Commit.CUT_OFF) ? attempt.file() : "commit " + commit.shortId();
    }
}
