// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.submission.UploadDetails;
import io.multiraft.grader.classroom.table.GradingRules.Extension;
import io.multiraft.grader.text.Text;
import java.time.LocalDateTime;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Finds out how late each submission for one lab is, and reports the rules that have no effect on this. */
final class Lateness {
    private static final double SECONDS_PER_DAY = 86_400;

    /**
     * How late a submission is.
     *
     * @param remark what is known besides the number of days; may be empty
     */
    record Delay(double days, Text remark) {
        Text text() {
            return days == 1 ? Text.of("feedback.one-day-late") : Text.of("feedback.days-late", Numbers.exact(days));
        }
    }

    private final String lab;
    private final GradingRules rules;
    private final Map<String, Double> daysLate;
    private final Map<String, Extension> extensions;
    private final List<String> notes;
    private final List<String> withoutTime = new ArrayList<>();
    private final List<String> markedLate = new ArrayList<>();
    private final List<String> late = new ArrayList<>();

    /** {@code notes} receives the messages for the instructor. */
    Lateness(String lab, GradingRules rules, ClassMembers members, List<String> notes) {
        this.lab = lab;
        this.rules = rules;
        this.notes = notes;
        this.daysLate = members.byRow("days-late", lab, rules.daysLate());
        this.extensions = members.byRow("extensions", lab, rules.extensions());
    }

    /** The late days of an attempt of the row {@code key}, whose last attempt has arrived as {@code last}. */
    double days(String key, UploadDetails arrival, UploadDetails last) {
        if (isEntered(key, arrival, last)) {
            return daysLate.get(key);
        }
        return deadline(key) == null || arrival.time() == null ? 0 : days(arrival, deadline(key));
    }

    /** Days that were entered are those of the last attempt, and of all that are not known to be less late. */
    private boolean isEntered(String key, UploadDetails arrival, UploadDetails last) {
        boolean hasOwnTime = deadline(key) != null
                && arrival.time() != null
                && !arrival.time().equals(last.time());
        return daysLate.containsKey(key) && !hasOwnTime && (arrival.markedLate() || !last.markedLate());
    }

    private ZonedDateTime deadline(String key) {
        ZonedDateTime usual = rules.deadlines().get(lab);
        return extensions.containsKey(key) ? extended(usual, extensions.get(key)) : usual;
    }

    /** Notes the entries for a row that cannot be late. */
    void skip(String key, String reason) {
        noteIfPresent("days-late", daysLate, key, reason);
        noteIfPresent("extensions", extensions, key, reason);
    }

    /** The delay of the attempt that counts for the row {@code key}. Call this once for each row. */
    Delay of(String key, Choice choice) {
        UploadDetails arrival = choice.arrival();
        Delay delay;
        if (isEntered(key, arrival, choice.lastArrival())) {
            noteIfPresent("extensions", extensions, key, "[days-late." + lab + "] decides");
            delay = new Delay(daysLate.get(key), Text.EMPTY);
            if (delay.days() == 0 && !isOrSeemsLate(arrival)) {
                noteIfPresent("days-late", daysLate, key, "it is 0");
            } else if (choice.isRepeated()
                    && !rules.late().leavesPoints(delay.days(), rules.late().freeDays())) {
                notes.add(lab + ": the last attempt of " + key
                        + " is too late for any points; if an earlier one was in time,"
                        + " remove the entry in [days-late." + lab
                        + "], and leave the last one out with --assign FILE=nobody");
            }
        } else {
            delay = computed(key, arrival);
        }
        if (delay.days() > 0 || !choice.tooLate().isEmpty()) {
            late.add(key);
        }
        return delay;
    }

    private boolean isOrSeemsLate(UploadDetails arrival) {
        ZonedDateTime deadline = rules.deadlines().get(lab);
        return arrival.markedLate() || (deadline != null && arrival.time() != null && days(arrival, deadline) > 0);
    }

    private Delay computed(String key, UploadDetails arrival) {
        ZonedDateTime usual = rules.deadlines().get(lab);
        Extension extension = extensions.get(key);
        ZonedDateTime deadline = deadline(key);
        boolean isMarked = arrival.markedLate();
        if (deadline == null || arrival.time() == null) {
            noteIfPresent(
                    "extensions",
                    extensions,
                    key,
                    deadline == null
                            ? lab + " has no deadline"
                            : "the download does not say when the work was handed in");
            if (isMarked) {
                markedLate.add(key);
            } else if (usual != null) {
                withoutTime.add(key);
            }
            return new Delay(0, isMarked ? Text.of("feedback.marked-late") : Text.EMPTY);
        } else if (extension == null) {
            return new Delay(days(arrival, deadline), Text.EMPTY);
        } else if (usual != null && deadline.isBefore(usual)) {
            throw new IllegalArgumentException(
                    "[extensions." + lab + "]: the extension for " + key + " ends before the deadline of the lab");
        } else if (usual != null && days(arrival, usual) == days(arrival, deadline)) {
            noteIfPresent("extensions", extensions, key, "the number of late days is the same without it");
        }
        return new Delay(
                days(arrival, deadline),
                Text.of(
                        "feedback.extension",
                        deadline.toLocalDateTime()
                                .truncatedTo(ChronoUnit.MINUTES)
                                .toString()
                                .replace('T', ' ')));
    }

    private static ZonedDateTime extended(ZonedDateTime usual, Extension extension) {
        if (extension.until() != null || usual == null) {
            return extension.until();
        }
        return usual.plusDays((long) extension.days()).plusSeconds(Math.round(extension.days() % 1 * SECONDS_PER_DAY));
    }

    /** Each day that has begun counts. */
    private double days(UploadDetails arrival, ZonedDateTime deadline) {
        ZonedDateTime time = arrival.time().endsWith("Z")
                ? ZonedDateTime.parse(arrival.time())
                : LocalDateTime.parse(arrival.time())
                        .atZone(rules.timeZone()
                                .orElse(rules.deadlines()
                                        .getOrDefault(lab, deadline)
                                        .getZone()));
        return time.isAfter(deadline) ? ChronoUnit.DAYS.between(deadline, time.minusSeconds(1)) + 1 : 0;
    }

    private void noteIfPresent(String section, Map<String, ?> entries, String key, String reason) {
        if (entries.containsKey(key)) {
            notes.add("[" + section + "." + lab + "]: the entry for " + key + " has no effect, because " + reason);
        }
    }

    /** Adds the notes about the lab as a whole, after {@link #of} was called for all rows. Returns whether anybody is late. */
    boolean finish() {
        String advice = "; enter their days in [days-late." + lab + "]";
        if (!late.isEmpty() && !rules.late().isSet()) {
            notes.add(lab + ": no rule for late submissions is set, so nothing is deducted from " + some(late)
                    + "; add percent-per-day to the section [late]");
        }
        if (!markedLate.isEmpty()) {
            notes.add(lab + ": the platform has marked " + some(markedLate)
                    + " as late, but does not say by how much, so nothing is deducted" + advice);
        }
        if (!withoutTime.isEmpty()) {
            notes.add(lab + ": the deadline is not applied to " + some(withoutTime)
                    + ", because the download has no time of submission; if they are late" + advice.replace(';', ','));
        } else if (rules.deadlines().containsKey(lab) && late.isEmpty() && markedLate.isEmpty()) {
            notes.add(lab + ": nobody has missed the deadline");
        }
        return !late.isEmpty();
    }

    /** The first few of {@code names}, and the number of the others. */
    static String some(List<String> names) {
        int shown = 10;
        return names.stream().limit(shown).collect(Collectors.joining(", "))
                + (names.size() > shown ? " and " + (names.size() - shown) + " more" : Text.EMPTY);
    }
}
