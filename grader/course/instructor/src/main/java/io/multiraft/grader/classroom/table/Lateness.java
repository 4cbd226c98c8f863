// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.multiraft.grader.classroom.AssignmentFacts;
import io.multiraft.grader.classroom.Attempt;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.download.Label;
import io.multiraft.grader.classroom.roster.MoodleStatus;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.table.GradingRules.LateRule;
import io.multiraft.grader.submission.Commit;
import io.multiraft.grader.submission.UploadDetails;
import io.multiraft.grader.text.Text;
import java.time.ZonedDateTime;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds out how late an attempt is, and which rule applies to it. "In time" needs evidence, too. */
final class Lateness {

    /**
     * How late an attempt is.
     *
     * @param remark what is known besides the number of days; may be empty
     * @param doubt present if the days are unknown, and cost points
     */
    record Delay(double days, Text remark, Optional<Doubt> doubt) {
        static Delay of(double days, Text remark) {
            return new Delay(days, remark, Optional.empty());
        }

        Text text() {
            return days == 1 ? Text.of("feedback.one-day-late") : Text.of("feedback.days-late", Numbers.exact(days));
        }
    }

    private final GradedAssignment lab;
    private final GradingRules rules;
    private final Deadlines deadlines;
    private final Map<String, Map<String, Double>> entries;
    private final Notes notes;
    private final String section;
    private final boolean hasAnyTime;
    private final long firstImportMillis;

    Lateness(GradedAssignment lab, GradingRules rules, Deadlines deadlines, ClassMembers members, Notes notes) {
        this.lab = lab;
        this.rules = rules;
        this.deadlines = deadlines;
        this.notes = notes;
        entries = members.byRow("days-late", lab.name(), rules.daysLate());
        section = "[days-late." + lab.name() + "]";
        List<Attempt> attempts = lab.facts().attempts();
        hasAnyTime = attempts.stream().anyMatch(attempt -> attempt.time() != null || isFromCanvas(attempt));
        firstImportMillis = attempts.stream()
                .mapToLong(attempt -> attempt.origin().importedMillis())
                .min()
                .orElse(0);
    }

    /** Canvas gives no time, but marks each upload that is late. */
    private static boolean isFromCanvas(Attempt attempt) {
        return attempt.label().platform() == Label.Platform.CANVAS;
    }

    /** Whether the attempt was stored by a release whose grades needed less evidence. */
    private static boolean isOld(Choice choice) {
        return choice.upload().origin().importedMillis() == 0;
    }

    /** Whether the best candidate counts, and not the last one. Release 3.0.0 chose the best only if lateness cost points. */
    boolean countsBest() {
        AssignmentFacts facts = lab.facts();
        boolean byDefault = facts.choosesBest()
                && (facts.separatesLateWork() || rules.late().costsPoints());
        return rules.countsBest().getOrDefault(lab.name(), byDefault);
    }

    /** The rule for an attempt of the student {@code key}, as long as the instructor has not consented to it. */
    LateRule ruleFor(String key, Choice choice) {
        LateRule rule = rules.late();
        if (Boolean.TRUE.equals(rule.canvasDeducts()) && isFromCanvas(choice.upload())) {
            return LateRule.NONE;
        }
        boolean needsConsent =
                !rule.isSet() && countsBest() && deadlines.of(key).isPresent() && lab.isFromRepository(choice.upload());
        return needsConsent ? LateRule.WITHOUT_CONSENT : rule;
    }

    /** How late each of the {@code candidates} is, in their order. Days that are unknown matter only if they cost points. */
    Map<Choice, Delay> delays(String key, List<Choice> candidates) {
        Map<Choice, Delay> delays = new LinkedHashMap<>();
        candidates.forEach(choice -> delays.put(choice, ifCostly(key, choice, observed(key, choice))));
        entries.getOrDefault(key, Map.of()).forEach((name, days) -> enter(key, name, days, delays));
        delays.replaceAll((choice, delay) -> ifCostly(key, choice, delay));
        return delays;
    }

    private Delay ifCostly(String key, Choice choice, Delay delay) {
        return ruleFor(key, choice).costsPoints() ? delay : Delay.of(delay.days(), delay.remark());
    }

    /** The number of late days. If only an entry can tell it, the attempt is a window of its own. */
    Object windowOf(String key, Choice choice, Optional<ZonedDateTime> deadline) {
        UploadDetails arrival = choice.upload().arrival();
        if (deadline.isPresent() && arrival.time() != null) {
            return deadlines.daysAfter(deadline.get(), arrival.time());
        }
        boolean canBeLate =
                deadline.isPresent() || ruleFor(key, choice).costsPoints() || isMarkedLate(key, choice, arrival);
        return canBeLate && withoutDays(key, choice, arrival).doubt().isPresent() ? choice : 0.0;
    }

    private boolean isMarkedLate(String key, Choice choice, UploadDetails arrival) {
        return arrival.markedLate()
                || (choice.isNewest() && lab.statusInMoodle(key).isLate());
    }

    /** The delay as far as the downloads and the deadlines tell it. */
    private Delay observed(String key, Choice choice) {
        UploadDetails arrival = choice.firstArrival();
        Optional<ZonedDateTime> deadline = deadlines.of(key);
        if (deadline.isEmpty() || arrival.time() == null) {
            return withoutDays(key, choice, arrival);
        }
        double days = deadlines.daysAfter(deadline.get(), arrival.time());
        MoodleStatus status = lab.statusInMoodle(key);
        if (days > 0
                && !deadlines.hasEntry(key)
                && status.hasExtension()
                && status.extension().isEmpty()) {
            String advice = inEnglish() + "enter its end in [extensions." + lab.name() + "] of " + ResultFolder.RULES;
            return new Delay(days, Text.EMPTY, doubt(Text.of("feedback.extension-unclear"), advice));
        }
        if (days > 0 && wasWrittenInTime(choice, deadline.get())) {
            String advice = adviceToEnter(key, choice) + ": "
                    + Numbers.exact(deadlines.daysAfter(deadlines.ofClass().orElse(deadline.get()), arrival.time()))
                    + " by its new date, or 0 if it counts as in time";
            return new Delay(days, Text.EMPTY, doubt(Text.of("feedback.commit-rewritten"), advice));
        }
        boolean isExtended = deadlines.ofClass().map(deadline.get()::isAfter).orElse(deadlines.hasEntry(key));
        return Delay.of(days, isExtended ? Text.of("feedback.extension", Deadlines.text(deadline.get())) : Text.EMPTY);
    }

    /** A rebase gives a commit a new date. Only the instructor can tell this from work that was amended after the deadline. */
    private boolean wasWrittenInTime(Choice choice, ZonedDateTime deadline) {
        Commit commit = choice.upload().origin().commit();
        return commit != null
                && lab.repositoriesOf(choice.submission()).stream()
                        .map(repository -> repository.graph().commits().get(commit.id()))
                        .anyMatch(node -> node != null && deadlines.daysAfter(deadline, node.authored()) == 0);
    }

    /** The delay of an attempt without a time or without a deadline. */
    private Delay withoutDays(String key, Choice choice, UploadDetails arrival) {
        if (isMarkedLate(key, choice, arrival)) {
            Text marked = Text.of("feedback.marked-late");
            return new Delay(0, marked, doubt(marked, adviceToEnter(key, choice)));
        }

        // the section lists all who were late in the first download, if no upload has a time
        boolean canBeListed = choice.upload().origin().importedMillis() == firstImportMillis && !hasAnyTime;
        boolean isUnlisted = canBeListed && rules.daysLate().containsKey(lab.name());
        boolean wasReturnedAsPunctual = isOld(choice)
                && !(deadlines.ofClass().isPresent() && lab.facts().checksUploads());
        if (isFromCanvas(choice.upload()) || ((isUnlisted || wasReturnedAsPunctual) && !entries.containsKey(key))) {
            return Delay.of(0, Text.EMPTY);
        } else if (arrival.time() != null) {
            return withoutDeadline();
        }
        String advice = canBeListed && !isUnlisted
                ? "add the section " + section + " to " + ResultFolder.RULES + ", and list those who were late, if any"
                : adviceToEnter(key, choice) + ", with 0 if it was in time";
        return unknown(Text.of("feedback.time-unknown"), inEnglish() + advice);
    }

    private Delay withoutDeadline() {
        return unknown(
                Text.of("feedback.deadline-unknown"),
                "enter the deadline of " + lab.name() + " in " + ResultFolder.RULES);
    }

    private Delay unknown(Text reason, String advice) {
        return new Delay(0, Text.EMPTY, doubt(reason, advice));
    }

    private static Optional<Doubt> doubt(Text reason, String advice) {
        return Optional.of(new Doubt(reason, advice));
    }

    private String inEnglish() {
        return lab.roster().flatMap(Roster::worksheet).isPresent()
                ? "grade the download again with its newest worksheet in English, or "
                : "";
    }

    /** The entry names the upload from the start, so that it stays valid when the student hands in again. */
    private String adviceToEnter(String key, Choice choice) {
        String who = lab.roster().map(roster -> roster.teamsByKey().get(key)).orElse(key);
        return "for " + choice.upload().file() + ", enter the days after the class's deadline in " + section
                + " of "
                + ResultFolder.RULES + ", as " + RulesFile.key(who) + "."
                + choice.upload().names().get(0) + " = DAYS"
                + (deadlines.hasEntry(key) ? " (the extension is subtracted from them)" : "");
    }

    /** Applies one entry of days. It belongs to one upload, and to the repetitions of its code. */
    private void enter(String key, String name, double days, Map<Choice, Delay> delays) {
        Set<Object> fitting =
                fitting(name, delays).stream().map(Lateness::codeOf).collect(Collectors.toSet());
        if (fitting.isEmpty()) {
            notes.toExplain(key, section + ": the entry " + name + " for " + key + " names no upload that could count");
        }
        delays.replaceAll((choice, delay) -> {
            if (!fitting.contains(codeOf(choice))) {
                return delay;
            } else if (fitting.size() > 1) {
                return unknown(
                        Text.of("feedback.days-ambiguous"), "remove that entry, and " + adviceToEnter(key, choice));
            }
            if (isOld(choice) && name.equals(GradingRules.ANY_UPLOAD)) {
                return Delay.of(
                        days, Text.EMPTY); // these days were entered after the extension, and have been returned so
            }
            return afterExtension(key, days);
        });
    }

    private static Object codeOf(Choice choice) {
        return Objects.requireNonNullElse(choice.upload().code(), choice);
    }

    /** An entry without a name means the uploads whose days are unknown, or else the late ones, or else the last one. */
    private static Collection<Choice> fitting(String name, Map<Choice, Delay> delays) {
        if (!name.equals(GradingRules.ANY_UPLOAD)) {
            return Sets.filter(
                    delays.keySet(), choice -> choice.upload().names().contains(name));
        }
        Set<Choice> unknown =
                Maps.filterValues(delays, delay -> delay.doubt().isPresent()).keySet();
        Set<Choice> late = Maps.filterValues(delays, delay -> delay.days() > 0).keySet();
        Set<Choice> meant = unknown.isEmpty() ? late : unknown;
        return meant.isEmpty() || delays.keySet().stream().allMatch(Lateness::isOld)
                ? List.of(Iterables.getLast(delays.keySet()))
                : meant;
    }

    private Delay afterExtension(String key, double days) {
        Double extension = deadlines.daysOfExtension(key).orElse(null);
        if (extension == null) {
            return withoutDeadline();
        }
        Text remark = Text.of("feedback.days-with-extension", Numbers.exact(days), Numbers.exact(extension));
        return Delay.of(Math.max(0, days - extension), extension == 0 ? Text.EMPTY : remark);
    }

    /** Explains the entries for a row that cannot be late. */
    void skip(String key, String reason) {
        String rest = ": the entry for " + key + " has no effect, because " + reason;
        if (entries.containsKey(key)) {
            notes.toExplain(key, section + rest);
        }
        if (deadlines.hasEntry(key)) {
            notes.toExplain(key, "[extensions." + lab.name() + "]" + rest);
        }
    }

    /** Explains why an extension does nothing for the attempt that counts, if that is so. */
    void explainExtension(String key, Choice choice) {
        String time = choice.firstArrival().time();
        Optional<ZonedDateTime> own = deadlines.of(key);
        if (entries.containsKey(key)) {
            return;
        } else if (own.isEmpty()) {
            skip(key, lab.name() + " has no deadline");
        } else if (time == null) {
            skip(key, "the download does not say when the work was handed in");
        } else if (deadlines
                .ofClass()
                .filter(usual -> deadlines.daysAfter(usual, time) == deadlines.daysAfter(own.get(), time))
                .isPresent()) {
            skip(key, "the number of late days is the same without it");
        }
    }
}
