// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.Attempt;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.Jobs;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.download.Label;
import io.multiraft.grader.classroom.export.FeedbackPage;
import io.multiraft.grader.classroom.roster.MoodleWorksheet;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.ZipArchives;
import io.multiraft.grader.submission.FileNames;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * The zip file for the bulk upload of feedback in Moodle or Canvas. Both split the name of a file at its underscores.
 * Moodle takes the second part as the participant. Canvas takes the first two numbers as a user and a file of this
 * user's current submission, and shows the feedback under the name of that file.
 */
final class FeedbackArchive {
    private static final LocalDateTime TIME_OF_ENTRIES = LocalDateTime.of(2000, 1, 1, 0, 0);

    private final GradedAssignment lab;

    /** The name of the lab, or of its hunt. */
    private final String subject;

    private final String pageName;
    private final Map<String, Student> students;
    private final boolean hasWorksheet;
    private final Map<String, String> entries = new HashMap<>();

    /** The rows whose pages the platform may show to the other members of a group. */
    private final Set<String> shared = new HashSet<>();

    /** Those that get a page. */
    private final List<Row> rows;

    private final Set<String> notes = new TreeSet<>();

    /** Finds the names of the files, and rejects a lab of which nothing comes from these platforms. */
    FeedbackArchive(GradedAssignment lab, String subject, List<Row> all) {
        this.lab = lab;
        this.subject = subject;
        pageName = subject + "-feedback.html";
        students = lab.roster().map(Roster::byKey).orElse(Map.of());
        // with group folders, Moodle would take the number of a participant for that of a group
        hasWorksheet = lab.facts().attempts().stream().noneMatch(FeedbackArchive::isGroupFolder)
                && lab.roster().flatMap(Roster::worksheet).isPresent()
                && lab.fitsWorksheet(lab.facts().roster()).orElse(lab.facts().ownsRoster());
        all.forEach(row -> inMoodle(row).or(() -> inCanvas(row)).ifPresent(name -> entries.put(row.name(), name)));
        if (entries.isEmpty()) {
            throw new IllegalArgumentException("an archive needs the numbers of Moodle or Canvas, but no download of "
                    + lab.name() + " has them; name a folder with --to");
        } else if (entries.size() < all.size()) {
            notes.add("the archive has no page for those without an upload on the platform: "
                    + all.stream()
                            .filter(row -> !entries.containsKey(row.name()))
                            .map(Row::who)
                            .collect(Collectors.joining("; ")));
        }
        rows = all.stream()
                .filter(row ->
                        entries.containsKey(row.name()) && !row.grade(subject).isOpen())
                // the page for a group has only the result of the tests
                .filter(row -> !shared.contains(row.name())
                        || row.choice(subject).flatMap(Choice::verdict).isPresent())
                .toList();
    }

    private static boolean isGroupFolder(Attempt attempt) {
        return attempt.label().platform() == Label.Platform.MOODLE
                && (attempt.origin().team() != null || attempt.origin().owners().size() > 1);
    }

    private Optional<String> inMoodle(Row row) {
        Optional<Attempt> upload = newestUpload(row, Label.Platform.MOODLE, attempt -> isOwn(attempt, row));
        if (upload.filter(FeedbackArchive::isGroupFolder).isPresent()) {
            share(row);
            return upload.map(attempt -> inMoodle(row, attempt.label().account()) + plain(row.name()) + "-" + pageName);
        }
        return Optional.ofNullable(students.get(row.name()))
                .filter(student -> hasWorksheet)
                .map(MoodleWorksheet::participant)
                .filter(number -> !number.isEmpty())
                .or(() -> upload.map(attempt -> attempt.label().account()))
                .map(number -> inMoodle(row, number) + pageName);
    }

    private static String inMoodle(Row row, String number) {
        return plain(row.student().map(Student::name).orElse(row.name())) + "_" + number + "_assignsubmission_file_";
    }

    /** The members of a group in Canvas have the same files. */
    private Optional<String> inCanvas(Row row) {
        Student student = students.get(row.name());
        Optional<String> user = lab.roster()
                .filter(roster -> roster.comesFromCanvas() && student != null)
                .map(roster -> roster.cell(student, "ID"));
        Attempt attempt = newestUpload(
                        row, Label.Platform.CANVAS, each -> isOwn(each, row) || (user.isPresent() && isOfGroup(each)))
                .orElse(null);
        if (attempt == null) {
            return Optional.empty();
        }
        Label label = attempt.label();
        if (row.choices().get(lab.name()).team() != null || (student != null && label.namesGroupOf(student))) {
            share(row);
        }
        boolean isZip = attempt.file().toLowerCase(Locale.ROOT).endsWith(".zip");
        if (!isZip) {
            notes.add(
                    "Canvas gives a page the name of the student's upload; where this is no zip file, the student has to rename it to .html");
        }
        return Optional.of(plain(label.who()) + "_" + user.orElse(label.account()) + "_" + label.sequence() + "_"
                + (isZip ? subject + "-feedback.zip" : pageName));
    }

    /** The old layout does not say which member of a team has uploaded a file. */
    private boolean isOwn(Attempt attempt, Row row) {
        return attempt.origin().owners().contains(row.choices().get(lab.name()).submission())
                && (attempt.arrival().team() == null
                        || lab.ownersOf(attempt.file()).stream()
                                .anyMatch(owner -> owner.key().equals(row.name())));
    }

    private boolean isOfGroup(Attempt attempt) {
        return attempt.arrival().team() == null
                && attempt.origin().owners().stream()
                        .filter(students::containsKey)
                        .map(students::get)
                        .allMatch(attempt.label()::namesGroupOf);
    }

    private Optional<Attempt> newestUpload(Row row, Label.Platform platform, Predicate<Attempt> condition) {
        return row.choice(lab.name()).stream()
                .flatMap(choice -> choice.attempts().stream())
                .filter(attempt -> attempt.label().platform() == platform)
                .filter(condition)
                .reduce((first, last) -> last);
    }

    private static String plain(String name) {
        return FileNames.portable(name).replaceAll("_|^[.~]", "-");
    }

    private void share(Row row) {
        shared.add(row.name());
        String consequence = Semester.isHunt(subject)
                ? "the archive leaves out their marks"
                : "these show only the result of the tests";
        notes.add("the members of a group get each other's pages, so " + consequence
                + "; for personal pages, name a folder with --to");
    }

    /** The content of the zip file. {@code jobs} threads create its pages. */
    byte[] bytes(Supplier<FeedbackPage> newPage, int jobs) {
        SortedMap<String, byte[]> files = new ConcurrentSkipListMap<>();
        Jobs.forEach(rows, jobs, row -> {
            String page = shared.contains(row.name())
                    ? newPage.get().shared(row.choices().get(subject))
                    : newPage.get().of(row, Optional.of(subject));
            String name = entries.get(row.name());
            byte[] content = page.getBytes(StandardCharsets.UTF_8);
            files.put(name, name.endsWith(".zip") ? wrapped(content) : content);
        });
        return ZipArchives.of(files, TIME_OF_ENTRIES);
    }

    int pageCount() {
        return rows.size();
    }

    /** A zip file with only the page. The archive compresses it anyway, and its text can then be searched there. */
    private byte[] wrapped(byte[] page) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        FileAccess.runUnchecked(() -> {
            try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
                ZipEntry entry = new ZipEntry(pageName);
                entry.setTimeLocal(TIME_OF_ENTRIES);
                zip.setLevel(Deflater.NO_COMPRESSION);
                zip.putNextEntry(entry);
                zip.write(page);
            }
        });
        return bytes.toByteArray();
    }

    /** What the instructor should know. */
    Set<String> notes() {
        return notes;
    }
}
