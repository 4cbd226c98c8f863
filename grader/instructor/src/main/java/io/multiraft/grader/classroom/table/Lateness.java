// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.Attempt;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.download.Label;
import io.multiraft.grader.classroom.roster.MoodleStatus;
import io.multiraft.grader.classroom.table.GradingRules.Extension;
import io.multiraft.grader.submission.Commit;
import io.multiraft.grader.submission.UploadDetails;
import io.multiraft.grader.text.Text;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds out how late each submission for one lab is, and explains the rules that have no effect on this. */
final class Lateness {
    private static final double SECONDS_PER_DAY = 86_400;

    /** What is missing to know the cost of a delay. */
    enum Unknown {
        /** The platform says only that the upload is late. */
        DAYS,
        /** This upload has no time, although others have one. */
        TIME,
        /** There is a deadline, but no upload has a time. */
        ALL_TIMES,
        /** Moodle has an extension, whose end cannot be read. */
        EXTENSION,
        /** The days that were entered leave no points, but they are only those of the last attempt. */
        EARLIER_ATTEMPT,
        /** The commit is too late for any points, but the repository has earlier ones. */
        EARLIER_COMMIT
    }

    /**
     * How late a submission is.
     *
     * @param remark what is known besides the number of days; may be empty
     */
    record Delay(double days, Text remark, Optional<Unknown> unknown) {
        Delay(double days, Text remark) {
            this(days, remark, Optional.empty());
        }

        Delay lacking(Unknown what) {
            return new Delay(days, remark, Optional.of(what));
        }

        Text text() {
            return days == 1 ? Text.of("feedback.one-day-late") : Text.of("feedback.days-late", Numbers.exact(days));
        }
    }

    private final String lab;
    private final GradingRules rules;
    private final Map<String, Double> daysLate;
    private final Map<String, Extension> extensions;
    private final GradedAssignment assignment;
    private final Notes notes;
    private final boolean hasAnyTime;

    Lateness(GradedAssignment assignment, GradingRules rules, ClassMembers members, Notes notes) {
        this.assignment = assignment;
        this.lab = assignment.name();
        this.hasAnyTime = assignment.facts().attempts().stream().anyMatch(Lateness::isDated);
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

    /** Canvas gives no time, but marks each upload that is late. */
    private static boolean isDated(Attempt attempt) {
        return attempt.arrival().time() != null || attempt.origin().label().platform() == Label.Platform.CANVAS;
    }

    boolean costsPoints() {
        return rules.late().costsPoints();
    }

    /** An extension in the rules overrides one in Moodle. */
    private ZonedDateTime deadline(String key) {
        ZonedDateTime usual = rules.deadlines().get(lab);
        if (extensions.containsKey(key)) {
            return extended(usual, extensions.get(key));
        }
        return assignment
                .statusInMoodle(key)
                .extension()
                .filter(end -> usual != null)
                .map(end -> withZone(end, usual).withSecond(59))
                .filter(end -> end.isAfter(usual))
                .orElse(usual);
    }

    /** Notes the entries for a row that cannot be late. */
    void skip(String key, String reason) {
        noteIfPresent("days-late", daysLate, key, reason);
        noteIfPresent("extensions", extensions, key, reason);
    }

    /** The delay of the attempt that counts for the row {@code key}. Call this once for each row. */
    Delay of(String key, Choice choice) {
        UploadDetails arrival = choice.arrival();
        if (!isEntered(key, arrival, choice.lastArrival())) {
            Delay delay =
                    deadline(key) == null || arrival.time() == null ? withoutTime(key, choice) : computed(key, arrival);
            Commit commit = choice.attempt().origin().commit();
            boolean hasEarlierCommit =
                    commit != null && commit.hasPredecessor() && commit.time().equals(arrival.time());
            return hasEarlierCommit && leavesNothing(delay) ? delay.lacking(Unknown.EARLIER_COMMIT) : delay;
        }
        noteIfPresent("extensions", extensions, key, "[days-late." + lab + "] decides");
        Delay delay = new Delay(daysLate.get(key), Text.EMPTY);
        return choice.isRepeated() && leavesNothing(delay) ? delay.lacking(Unknown.EARLIER_ATTEMPT) : delay;
    }

    private boolean leavesNothing(Delay delay) {
        return !rules.late().leavesPoints(delay.days(), rules.late().freeDays());
    }

    /** If no upload has a time, the section with the days lists all who were late. */
    private Delay withoutTime(String key, Choice choice) {
        noteIfPresent(
                "extensions",
                extensions,
                key,
                deadline(key) == null
                        ? lab + " has no deadline"
                        : "the download does not say when the work was handed in");
        if (choice.arrival().markedLate() || assignment.statusInMoodle(key).isLate()) {
            return new Delay(0, Text.of("feedback.marked-late")).lacking(Unknown.DAYS);
        }
        Delay none = new Delay(0, Text.EMPTY);
        if (!rules.deadlines().containsKey(lab) || isDated(choice.attempt())) {
            return none;
        }
        notes.toExplain(key, lab + ": the deadline is not applied, because the download has no time of submission");
        if (hasAnyTime) {
            return none.lacking(Unknown.TIME);
        }
        return rules.daysLate().containsKey(lab) ? none : none.lacking(Unknown.ALL_TIMES);
    }

    private Delay computed(String key, UploadDetails arrival) {
        ZonedDateTime usual = rules.deadlines().get(lab);
        ZonedDateTime deadline = deadline(key);
        double days = days(arrival, deadline);
        if (!extensions.containsKey(key) && deadline.equals(usual)) {
            MoodleStatus status = assignment.statusInMoodle(key);
            Delay delay = new Delay(days, Text.EMPTY);
            return days > 0 && status.hasExtension() && status.extension().isEmpty()
                    ? delay.lacking(Unknown.EXTENSION)
                    : delay;
        } else if (usual != null && deadline.isBefore(usual)) {
            throw new IllegalArgumentException(
                    "[extensions." + lab + "]: the extension for " + key + " ends before the deadline of the lab");
        } else if (usual != null && days(arrival, usual) == days) {
            noteIfPresent("extensions", extensions, key, "the number of late days is the same without it");
        }
        return new Delay(
                days,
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
        ZonedDateTime time = withZone(arrival.time(), deadline);
        return time.isAfter(deadline) ? ChronoUnit.DAYS.between(deadline, time.minusSeconds(1)) + 1 : 0;
    }

    private ZonedDateTime withZone(String time, ZonedDateTime deadline) {
        ZoneId zone = rules.timeZone()
                .orElse(rules.deadlines().getOrDefault(lab, deadline).getZone());
        return time.endsWith("Z")
                ? ZonedDateTime.parse(time)
                : LocalDateTime.parse(time).atZone(zone);
    }

    private void noteIfPresent(String section, Map<String, ?> entries, String key, String reason) {
        if (entries.containsKey(key)) {
            notes.toExplain(
                    key, "[" + section + "." + lab + "]: the entry for " + key + " has no effect, because " + reason);
        }
    }

    /** The first few of {@code names}, and the number of the others. */
    static String some(List<String> names) {
        int shown = 10;
        return names.stream()
                        .limit(shown)
                        .collect(Collectors.joining(names.stream().anyMatch(name -> name.contains(",")) ? "; " : ", "))
                + (names.size() > shown ? " and " + (names.size() - shown) + " more" : Text.EMPTY);
    }
}
