// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import io.multiraft.grader.classroom.roster.Match;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.roster.StudentIndex;
import io.multiraft.grader.classroom.submission.HandIn;
import io.multiraft.grader.classroom.submission.Submission;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a download contains. Each of its files is part of a {@link HandIn}, or is one of the {@code strays}.
 *
 * @param missing the students of the roster without a file
 * @param uploads the files and folders of each submission, by its name
 */
public record Intake(
        List<HandIn> handIns, List<Student> missing, List<Stray> strays, Map<String, List<String>> uploads) {
    /** The owner of a file that the instructor wants to be left out. */
    public static final String NOBODY = "nobody";

    /**
     * A file or folder that is not graded, because it has no owner.
     *
     * @param needsAttention whether it may be somebody's code
     */
    public record Stray(String name, String reason, boolean needsAttention) {}

    /**
     * Reads a download without a roster: each folder and each archive is a submission.
     *
     * @param earlierFiles the file of each earlier submission, by its name
     */
    public static Intake byFileNames(Download download, Map<String, String> earlierFiles, String lab, Path home) {
        Path folder = download.withoutWrapper();
        List<Submission> submissions = Submission.in(folder, earlierFiles);
        Set<Path> paths = submissions.stream().map(Submission::path).collect(Collectors.toSet());
        List<Stray> strays = Download.contentOf(folder).stream()
                .filter(path -> !paths.contains(path))
                .map(path -> path.getFileName().toString())
                .map(name -> new Stray(
                        name, "it is no folder or archive; single files need --roster", name.endsWith(".java")))
                .toList();
        return new Intake(
                submissions.parallelStream()
                        .map(submission -> HandIn.of(submission, lab, home))
                        .toList(),
                List.of(),
                strays,
                submissions.stream().collect(Collectors.toMap(Submission::name, each -> List.of(each.fileName()))));
    }

    /**
     * Reads a download, and assigns its files to the students of a roster.
     *
     * @param assigned the owners that the instructor has named, or {@link #NOBODY}, by the path or name of a file
     */
    public static Intake byRoster(
            Download download, StudentIndex index, Map<String, String> assigned, String lab, Path home) {
        Submission.requireNoSingleRepository(download.root());
        Map<Student, List<Upload>> byStudent = new HashMap<>();
        List<Stray> strays = new ArrayList<>();
        for (Upload upload : new Uploads(download, index, assigned).all()) {
            owners(upload, index)
                    .forEach(student -> byStudent
                            .computeIfAbsent(student, any -> new ArrayList<>())
                            .add(upload));
            if (!upload.match().hasOwner()) {
                strays.add(stray(upload, index, assigned));
            }
        }
        List<Student> missing = new ArrayList<>();
        Map<List<Upload>, List<Student>> teams = new LinkedHashMap<>();
        Map<String, List<String>> uploads = new HashMap<>();
        for (Student student : index.roster().students()) {
            if (byStudent.containsKey(student)) {
                teams.computeIfAbsent(byStudent.get(student), any -> new ArrayList<>())
                        .add(student);
                uploads.put(
                        student.key(),
                        byStudent.get(student).stream().map(Upload::name).toList());
            } else {
                missing.add(student);
            }
        }
        List<HandIn> handIns = List.copyOf(teams.entrySet()).parallelStream()
                .map(team -> new Attempts(team.getKey(), lab, home)
                        .handIn(
                                team.getValue().stream().map(Student::key).toList(),
                                teamName(team.getValue().get(0), team.getKey(), index)))
                .toList();
        return new Intake(handIns, missing, strays, uploads);
    }

    /** The students whose file certainly has this name, without their teams. */
    public static List<Student> ownersOf(String fileName, StudentIndex index) {
        Match match = Label.of(fileName).match(index);
        return match.isCertain() ? match.students() : List.of();
    }

    private static List<Student> owners(Upload upload, StudentIndex index) {
        return upload.match().students().stream()
                .flatMap(student -> index.teamWith(student).stream())
                .distinct()
                .toList();
    }

    /** The team in the roster, or else all who are named on the uploads; null if there is only {@code student}. */
    private static String teamName(Student student, List<Upload> uploads, StudentIndex index) {
        List<Student> all = uploads.stream()
                .flatMap(upload -> owners(upload, index).stream())
                .distinct()
                .toList();
        if (all.size() == 1) {
            return null;
        }
        return all.size() == index.teamWith(student).size()
                ? index.roster().teamOf(student).orElseThrow()
                : all.stream().map(Student::key).sorted().collect(Collectors.joining(" + "));
    }

    private static Stray stray(Upload upload, StudentIndex index, Map<String, String> assigned) {
        Match match = upload.match();
        if (Uploads.assignmentOf(upload.name(), assigned).isPresent()) {
            return new Stray(upload.name(), "left out with --assign", false);
        } else if (!upload.mayContainCode()) {
            return new Stray(upload.name(), "it is no code", false);
        } else if (match.candidates().size() == 1) {
            return new Stray(
                    upload.name(),
                    "several users of the platform have the name of "
                            + match.candidates().get(0),
                    true);
        } else if (match.mentionsAnybody()) {
            return new Stray(upload.name(), "it fits " + StudentIndex.describe(match.candidates()), true);
        }
        return new Stray(
                upload.name(),
                "it fits nobody in the roster" + index.suggestion(upload.label().who()),
                true);
    }

    /** Whether the download has a file or folder with this path or name. */
    public boolean contains(String file) {
        return names().anyMatch(name -> name.equals(file) || name.endsWith("/" + file));
    }

    /** Whether {@code files}, the {@link Arrival#file} of a result, names a file of this download. */
    public boolean mentions(String files) {
        return names().anyMatch(name ->
                files.equals(name) || files.startsWith(name + " and ") || files.startsWith(name + " with "));
    }

    private Stream<String> names() {
        return Stream.concat(
                uploads.values().stream().flatMap(List::stream), strays.stream().map(Stray::name));
    }
}
