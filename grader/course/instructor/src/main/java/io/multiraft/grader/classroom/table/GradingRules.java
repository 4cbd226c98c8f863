// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.Semester;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * How the points of the labs become grades. Instructors write these rules to a TOML file. Students are named as in that
 * file.
 *
 * @param weights how much each lab counts, for example {@code lab1 = 30}; if empty, all labs count the same
 * @param late the penalty for late submissions
 * @param timeZone the zone of the times that a platform gives without one; if empty, it is that of the deadline
 * @param deadlines by lab
 * @param extensions by lab and then by student
 * @param countsBest by lab, whether the best attempt counts, and not the last one
 * @param attempts the commit, tag or upload that counts, by lab and then by student
 * @param daysLate how many days after the class's deadline an upload came: by lab, by student, and by the name of the upload,
 *     which may be {@link #ANY_UPLOAD}
 * @param excused why a lab does not count for a student, by lab and then by student
 * @param corrections grades that an instructor sets, and points that an instructor adds or takes away
 */
public record GradingRules(
        Map<String, Double> weights,
        LateRule late,
        Optional<ZoneId> timeZone,
        Map<String, ZonedDateTime> deadlines,
        Map<String, Map<String, Extension>> extensions,
        Map<String, Boolean> countsBest,
        Map<String, Map<String, String>> attempts,
        Map<String, Map<String, Map<String, Double>>> daysLate,
        Map<String, Map<String, String>> excused,
        List<Correction> corrections) {

    /** Stands for the name in an entry of late days that names no upload. */
    static final String ANY_UPLOAD = "";

    /** The rules that apply if there is no file: all labs count the same, and no points are deducted or added. */
    public static final GradingRules NONE = new GradingRules(
            Map.of(),
            LateRule.NONE,
            Optional.empty(),
            Map.of(),
            Map.of(),
            Map.of(),
            Map.of(),
            Map.of(),
            Map.of(),
            List.of());

    /**
     * The penalty for late submissions.
     *
     * @param percentPerDay percentage of the earned points that is lost for each late day; null if none is set
     * @param freeDays number of late days without a penalty that each student has, for all labs together
     * @param maxDays a submission that is late by more than this many days gets no points; null for no limit
     * @param canvasDeducts whether Canvas has a late policy of its own; null until the instructor has said so
     * @param needsConsent whether it is the rule {@link #WITHOUT_CONSENT}
     */
    public record LateRule(
            Double percentPerDay, double freeDays, Double maxDays, Boolean canvasDeducts, boolean needsConsent) {
        static final LateRule NONE = new LateRule(null, 0, null, null, false);

        /** The rule for commits if none is set. No platform has accepted a late one, so it earns nothing without consent. */
        static final LateRule WITHOUT_CONSENT = new LateRule(null, 0, 0.0, null, true);

        /** Whether it says what being late costs. */
        boolean isSet() {
            return percentPerDay != null || maxDays != null;
        }

        /** Whether a late submission can lose points. */
        boolean costsPoints() {
            return maxDays != null || (percentPerDay != null && percentPerDay > 0);
        }

        /** The percentage of its points that a submission keeps if its student has so many free days left. */
        double percentKept(double daysLate, double freeDaysLeft) {
            return 100 - percent(daysLate, Math.min(daysLate, freeDaysLeft));
        }

        /** The free days that it uses. One that is too late for any points uses none. */
        double freeDaysUsed(double daysLate, double freeDaysLeft) {
            return percentKept(daysLate, freeDaysLeft) > 0 ? Math.min(daysLate, freeDaysLeft) : 0;
        }

        /** The percentage of the points that is lost. */
        double percent(double daysLate, double freeDaysUsed) {
            return maxDays != null && daysLate > maxDays
                    ? 100
                    : Math.min(100, (daysLate - freeDaysUsed) * Objects.requireNonNullElse(percentPerDay, 0.0));
        }
    }

    /**
     * A later deadline for one student or team.
     *
     * @param until the new deadline; null if it is {@code days} after that of the lab
     */
    public record Extension(ZonedDateTime until, double days) {}

    /**
     * An instructor's decision about one grade.
     *
     * @param points what is added to the result; negative to take points away
     * @param percent the grade itself, whatever the result and the delay are; null for a correction in points
     * @param why the reason, which only the instructor reads
     * @param feedback what the student reads about it; may be empty
     */
    public record Correction(
            String submission, String lab, double points, Double percent, String why, String feedback) {
        boolean setsGrade() {
            return percent != null;
        }
    }

    /**
     * Reads a TOML file, which may name labs, steps and these {@code assignments}.
     *
     * @throws IllegalArgumentException if the file does not exist or is not valid
     */
    public static GradingRules read(Path file, List<String> assignments) {
        return new RulesFile(file, assignments).rules();
    }

    /** The weight of {@code lab}. A bug hunt counts only if the rules give it one. */
    double weight(String lab) {
        return weights.isEmpty() && !Semester.isHunt(lab) ? 1 : weights.getOrDefault(lab, 0.0);
    }
}
