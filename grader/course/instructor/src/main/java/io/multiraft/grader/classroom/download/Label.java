// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import io.multiraft.grader.classroom.roster.Match;
import io.multiraft.grader.classroom.roster.MoodleWorksheet;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.roster.StudentIndex;
import java.math.BigInteger;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a learning platform says about a file or folder, usually in its name. The part of the name that the student has
 * chosen does not count.
 *
 * @param who the part that names the student; the whole name if it is not that of a known platform
 * @param account the platform's own number of the student; empty if there is none
 * @param time as in {@link UploadDetails#time}
 * @param sequence a number that is higher for later uploads; null if there is none
 */
public record Label(Platform platform, String who, String account, String time, boolean isLate, BigInteger sequence) {

    /** The platforms whose names have a known structure. */
    public enum Platform {
        /** {@code lindaya_LATE_1001_50007_lab1.zip}. */
        CANVAS,
        /** {@code Daya Lin_4711_assignsubmission_file}. */
        MOODLE,
        /** {@code Lab 1_dlin_attempt_2027-03-01-21-15-00_lab1.zip}. */
        BLACKBOARD,
        /** {@code 4711-815 - Daya Lin - Mar 1, 2027 915 PM}. */
        BRIGHTSPACE,
        /** Any name, for example {@code 0020270001-王小明.zip}. */
        OTHER
    }

    private static final Pattern CANVAS = Pattern.compile("([^_]*)_(?i:(LATE)_)?(\\d+)_(\\d+)_.+");
    private static final Pattern MOODLE = Pattern.compile("(.*?)_(\\d+)_assign(?:submission|feedback)_.*");
    private static final Pattern BLACKBOARD =
            Pattern.compile("(?i)(.*?)_(?:attempt|尝试|嘗試|versuch|poging|tentative|intento"
                    + "|tentativa|tentativo)_(\\d{4}-\\d\\d-\\d\\d)-(\\d\\d)-(\\d\\d)-(\\d\\d).*");
    private static final Pattern BRIGHTSPACE = Pattern.compile("(\\d+)-\\d+ - (.+?) ?- ([^-]*\\d{4}.*?)(?: - .*)?");
    private static final Pattern BRIGHTSPACE_TIME = Pattern.compile(
            "(?i)(?:(?<day1>\\d{1,2}) )?(?<month>[a-z]{3})[a-z]*\\.?"
                    + "(?: (?<day2>\\d{1,2}))?,? (?<year>\\d{4}),? (?<hour>\\d{1,2})\\D?(?<minute>\\d\\d)(?:\\D(?<half>[AP])M)?(?![\\d]).*");

    /** The label of a platform that neither marks nor numbers uploads. */
    Label(Platform platform, String who, String account, String time) {
        this(platform, who, account, time, /* isLate= */ false, /* sequence= */ null);
    }

    /** The label of the outermost part of {@code path} that a platform has named. */
    public static Label inPath(String path) {
        return Stream.of(path.split("/"))
                .map(Label::of)
                .filter(label -> label.platform != Platform.OTHER)
                .findFirst()
                .orElseGet(() -> new Label(Platform.OTHER, path, "", null));
    }

    /** Canvas names the file of a group after the group, and gives it the number of one member. */
    public boolean namesGroupOf(Student student) {
        return platform == Platform.CANVAS && !who.isEmpty() && !student.names().isEmpty() && !student.resembles(who);
    }

    /** Whether it has the number that {@code student} has in a worksheet of Moodle. */
    public boolean isOfParticipant(Student student) {
        return platform == Platform.MOODLE && account.equals(MoodleWorksheet.participant(student));
    }

    /** The label of the file or folder with this name. */
    static Label of(String name) {
        Matcher moodle = MOODLE.matcher(name);
        Matcher blackboard = BLACKBOARD.matcher(name);
        Matcher brightspace = BRIGHTSPACE.matcher(name);
        Matcher canvas = CANVAS.matcher(name);
        if (moodle.matches()) {
            return new Label(Platform.MOODLE, moodle.group(1), moodle.group(2), null);
        } else if (blackboard.matches()) {
            return new Label(
                    Platform.BLACKBOARD, blackboard.group(1), "", valid(blackboard.replaceFirst("$2T$3:$4:$5")));
        } else if (brightspace.matches()) {
            String time = brightspaceTime(brightspace.group(3));
            return new Label(Platform.BRIGHTSPACE, brightspace.group(2), brightspace.group(1), time);
        } else if (canvas.matches() && !canvas.group(1).matches("\\d+|(?i:lab|hw)\\d*")) {
            BigInteger sequence = new BigInteger(canvas.group(4));
            return new Label(
                    Platform.CANVAS, canvas.group(1), canvas.group(3), null, canvas.group(2) != null, sequence);
        }
        String who = name.replaceFirst(
                "(?i)(\\.tar|\\.java)?\\.(zip|jar|tar|t?gz|t?bz2?|t?xz|zst|7z|rar|git|java|pdf|docx?|txt|html?)$", "");
        return new Label(Platform.OTHER, who, "", null, name.contains("_LATE_"), null);
    }

    private static String brightspaceTime(String text) {
        Matcher time = BRIGHTSPACE_TIME.matcher(text);
        if (!time.matches() || (time.group("day1") == null) == (time.group("day2") == null)) {
            return null;
        }
        int month = List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
                .indexOf(time.group("month").toLowerCase(Locale.ROOT));
        int hour = Integer.parseInt(time.group("hour"));
        if (time.group("half") != null) {
            hour = hour % 12 + (time.group("half").equalsIgnoreCase("P") ? 12 : 0);
        }
        int day = Integer.parseInt(Objects.requireNonNullElse(time.group("day1"), time.group("day2")));
        String date = String.format(Locale.ROOT, "%s-%02d-%02d", time.group("year"), month + 1, day);
        return valid(String.format(Locale.ROOT, "%sT%02d:%s:00", date, hour, time.group("minute")));
    }

    /** {@code time} if such a time exists, or else null. */
    static String valid(String time) {
        try {
            DateTimeFormatter.ISO_DATE_TIME.parse(time);
            return time;
        } catch (DateTimeParseException e) {
            return null;
        }
    }

    Label withTime(String newTime) {
        return new Label(platform, who, account, newTime, isLate, sequence);
    }

    /**
     * The students that this label names. A platform's own number is compared only with a roster of that platform,
     * because it may happen to be the id of another student.
     */
    Match match(StudentIndex index) {
        return switch (platform) {
            case CANVAS -> matchCanvas(index);
            case MOODLE -> {
                List<Student> participant = index.withAccount(MoodleWorksheet.PARTICIPANT + account);
                Match byName = index.match(who);
                // the numbers differ between assignments, so the name comes first
                yield byName.mentionsAnybody() || !who.matches("(?i)participant|teilnehmer\\S*|参与[者人]")
                        ? byName.narrowedBy(Match.of(participant))
                        : Match.of(participant);
            }
            case BLACKBOARD -> {
                String login = who.substring(who.indexOf('_') + 1);
                List<Student> user = who.contains("_") ? index.withAccount(login) : List.of();
                yield user.size() == 1 ? Match.of(user) : index.match(login);
            }
            case BRIGHTSPACE, OTHER -> index.match(who);
        };
    }

    private Match matchCanvas(StudentIndex index) {
        List<Student> byId = index.withAccount(account);
        Match byName = index.match(who);
        if (index.roster().comesFromCanvas()) {
            List<Student> exactly = byId.stream()
                    .filter(student -> index.roster().cell(student, "ID").equals(account))
                    .toList();
            if (!exactly.isEmpty()) {
                return Match.of(exactly);
            } else if (byId.isEmpty()) { // a student who joined later may have the name of another one
                return byName.students().size() > 1 ? byName : Match.NOBODY;
            }
        }
        if (byId.size() != 1) {
            return byName;
        } else if (!byName.mentionsAnybody()) {
            // a name such as team_1001_1002_lab1.zip only looks like one of Canvas
            return Match.of(Stream.concat(byId.stream(), index.withAccount(sequence.toString()).stream())
                            .distinct()
                            .toList())
                    .uncertain();
        }
        List<Student> named = byName.hasOwner() ? byName.students() : byName.candidates();
        return named.containsAll(byId)
                ? Match.of(byId)
                : Match.ambiguous(Stream.concat(byId.stream(), named.stream()).toList());
    }
}
