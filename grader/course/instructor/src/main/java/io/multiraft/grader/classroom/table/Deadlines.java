// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.table.GradingRules.Extension;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The deadline of one assignment for the class, and the later ones of single students. */
final class Deadlines {
    private static final double SECONDS_PER_DAY = 86_400;

    /** For Moodle's dates if the rules have no zone at all. No day ends later than there. */
    private static final ZoneId LAST_ZONE = ZoneOffset.ofHours(-12);

    private final GradedAssignment lab;
    private final ZonedDateTime ofClass;
    private final Optional<ZoneId> zone;
    private final Map<String, Extension> extensions;

    Deadlines(GradedAssignment lab, GradingRules rules, ClassMembers members) {
        this.lab = lab;
        ofClass = rules.deadlines().get(lab.name());
        zone = rules.timeZone().or(() -> ofClass().map(ZonedDateTime::getZone));
        extensions = members.byRow("extensions", lab.name(), rules.extensions());
    }

    Optional<ZonedDateTime> ofClass() {
        return Optional.ofNullable(ofClass);
    }

    /** The later one of the class's deadline and the student's extension. An extension in the rules overrides one in Moodle. */
    Optional<ZonedDateTime> of(String key) {
        Optional<ZonedDateTime> extension = extensions.containsKey(key)
                ? endOf(extensions.get(key))
                : lab.statusInMoodle(key)
                        .extension()
                        .map(end -> withZone(end, LAST_ZONE).withSecond(59));
        return extension.filter(end -> ofClass == null || end.isAfter(ofClass)).or(this::ofClass);
    }

    private Optional<ZonedDateTime> endOf(Extension extension) {
        return Optional.ofNullable(extension.until())
                .or(() -> ofClass()
                        .map(usual -> usual.plusDays((long) extension.days())
                                .plusSeconds(Math.round(extension.days() % 1 * SECONDS_PER_DAY))));
    }

    /** Whether the rules have an extension for the student. */
    boolean hasEntry(String key) {
        return extensions.containsKey(key);
    }

    /** By how many days the student's deadline is after that of the class; empty if this needs the class's, and there is none. */
    Optional<Double> daysOfExtension(String key) {
        Extension entry = extensions.get(key);
        if (entry != null && entry.until() == null) {
            return Optional.of(entry.days());
        } else if (ofClass == null) {
            return entry == null ? Optional.of(0.0) : Optional.empty();
        }
        LocalDateTime end =
                of(key).orElseThrow().withZoneSameInstant(ofClass.getZone()).toLocalDateTime();
        return Optional.of(ChronoUnit.SECONDS.between(ofClass.toLocalDateTime(), end) / SECONDS_PER_DAY);
    }

    /** The late days of an upload at {@code time}. Each day that has begun counts. */
    double daysAfter(ZonedDateTime deadline, String time) {
        ZonedDateTime arrival = withZone(time, deadline.getZone());
        return arrival.isAfter(deadline) ? ChronoUnit.DAYS.between(deadline, arrival.minusSeconds(1)) + 1 : 0;
    }

    private ZonedDateTime withZone(String time, ZoneId fallback) {
        return time.endsWith("Z")
                ? ZonedDateTime.parse(time)
                : LocalDateTime.parse(time).atZone(zone.orElse(fallback));
    }

    /** A deadline in messages. */
    static String text(ZonedDateTime deadline) {
        return DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm", Locale.ROOT).format(deadline);
    }
}
