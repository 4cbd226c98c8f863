// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.SetMultimap;
import io.multiraft.grader.classroom.roster.Match;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.roster.StudentIndex;
import io.multiraft.grader.submission.Commit;
import io.multiraft.grader.submission.Scope;
import io.multiraft.grader.submission.Submission;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a download contains. Each of its files belongs to a {@link Group}, or is one of the {@code strays}.
 *
 * @param download as in {@link Origin#download}
 * @param missing the students of the roster without a file
 * @param decided the owners that the instructor has named for this download
 */
public record DownloadContents(
        String download,
        List<Group> groups,
        List<Student> missing,
        List<UnownedFile> strays,
        List<AssignedFile> decided) {
    /** The owner of a file that the instructor wants to be left out. */
    public static final String NOBODY = "nobody";

    /** Stands for the download of a command that grades only stored code. */
    public static final DownloadContents NONE = new DownloadContents("", List.of(), List.of(), List.of(), List.of());

    /**
     * What a student or a team has handed in.
     *
     * @param names the keys of the students, or the name of the submission
     * @param attempts the oldest first
     */
    public record Group(List<String> names, List<String> uploads, List<HandIn> attempts) {
        private Group withCommits(SetMultimap<String, Commit> wanted, Scope scope) {
            return new Group(
                    names,
                    uploads,
                    attempts.stream()
                            .flatMap(each -> each.withCommits(wanted, scope))
                            .toList());
        }
    }

    /**
     * A file or folder that is not graded, because it has no owner.
     *
     * @param needsAttention whether it may be somebody's code
     */
    public record UnownedFile(String name, String fingerprint, String reason, boolean needsAttention) {
        static final String LEFT_OUT = "left out with --assign";

        /** Whether the instructor has decided this. */
        public boolean isLeftOut() {
            return reason.equals(LEFT_OUT);
        }
    }

    /**
     * Reads a download without a roster: each folder and each archive is a submission.
     *
     * @param earlierFiles the file of each earlier submission, by its name
     */
    public static DownloadContents byFileNames(
            Download download, Map<String, String> earlierFiles, UploadReader reader) {
        Path folder = download.withoutWrapper();
        List<Submission> submissions = Submission.in(folder, earlierFiles);
        Set<Path> paths = submissions.stream().map(Submission::path).collect(Collectors.toSet());
        List<UnownedFile> strays = Download.contentOf(folder).stream()
                .filter(path -> !paths.contains(path))
                .map(path -> path.getFileName().toString())
                .map(name -> new UnownedFile(
                        name, "", "it is no folder or archive; single files need --roster", name.endsWith(".java")))
                .toList();
        Attempts attempts = new Attempts(reader, Optional.empty());
        List<Group> groups = submissions.parallelStream()
                .map(each -> {
                    Label label = new Label(Label.Platform.OTHER, each.name(), "", null);
                    Upload upload = new Upload(each.path(), each.fileName(), label, Match.NOBODY);
                    return new Group(List.of(each.name()), List.of(each.fileName()), attempts.in(List.of(upload)));
                })
                .toList();
        return new DownloadContents(reader.download(), groups, List.of(), strays, List.of());
    }

    /** Reads a download, and assigns its files to the students of a roster. */
    public static DownloadContents byRoster(
            Download download, StudentIndex index, AssignedFiles assignments, UploadReader reader) {
        Submission.requireNoSingleRepository(download.root());
        List<Upload> uploads = new Uploads(download, index, assignments, reader).all();
        List<UnownedFile> strays = assignments.leaveOutStoredFiles(reader.download());
        assignments.requireOneFileEach(reader.download());
        ListMultimap<Student, Upload> byStudent = ArrayListMultimap.create();
        for (Upload upload : uploads) {
            index.withTeams(upload.match().students()).forEach(student -> byStudent.put(student, upload));
        }
        Map<Boolean, List<Student>> students =
                index.roster().students().stream().collect(Collectors.partitioningBy(byStudent::containsKey));
        Attempts attempts = new Attempts(reader, Optional.of(index));
        ListMultimap<List<Upload>, String> teams = LinkedListMultimap.create();
        students.get(true).forEach(student -> teams.put(byStudent.get(student), student.key()));
        List<Group> groups = List.copyOf(teams.keySet()).parallelStream()
                .map(own -> new Group(
                        List.copyOf(teams.get(own)),
                        own.stream().map(Upload::name).toList(),
                        attempts.in(own)))
                .toList();
        uploads.stream()
                .filter(upload -> !upload.match().hasOwner())
                .map(upload -> new UnownedFile(
                        upload.name(),
                        reader.fingerprint(upload),
                        whyStray(upload, index),
                        upload.mayContainCode() && !upload.isAssigned()))
                .forEach(strays::add);
        return new DownloadContents(reader.download(), groups, students.get(false), strays, assignments.decided());
    }

    /** The students whose file certainly has this name, without their teams. */
    public static List<Student> ownersOf(String fileName, StudentIndex index) {
        Match match = Label.of(fileName).match(index);
        return match.isCertain() ? match.students() : List.of();
    }

    private static String whyStray(Upload upload, StudentIndex index) {
        Match match = upload.match();
        if (upload.isAssigned()) {
            return upload.label().who().equals(NOBODY)
                    ? UnownedFile.LEFT_OUT
                    : "its owner " + upload.label().who() + " is no longer in the roster";
        } else if (!upload.mayContainCode()) {
            return "it is no code";
        } else if (match.candidates().size() == 1) {
            return "several users of the platform have the name of "
                    + match.candidates().get(0);
        } else if (match.mentionsAnybody()) {
            return "it fits " + StudentIndex.describe(match.candidates());
        }
        return "it fits nobody in the roster" + index.suggestion(upload.label().who());
    }

    /** The attempts of all groups. */
    public Stream<HandIn> handIns() {
        return groups.stream().flatMap(group -> group.attempts().stream());
    }

    /** The fingerprints of the files that are part of an attempt, by their names. */
    public Map<String, String> ownedFiles() {
        Map<String, String> files = new HashMap<>();
        handIns().forEach(handIn -> files.putAll(handIn.origin().files()));
        return files;
    }

    /** The same, and those of the {@link #strays}. */
    public Map<String, String> allFiles() {
        Map<String, String> files = ownedFiles();
        strays.forEach(stray -> files.put(stray.name(), stray.fingerprint()));
        return files;
    }

    /** These contents with more attempts: the commits {@code wanted}, by the name of their repository. */
    public DownloadContents withCommits(SetMultimap<String, Commit> wanted, Scope scope) {
        List<Group> all = groups.parallelStream()
                .map(group -> group.withCommits(wanted, scope))
                .toList();
        return new DownloadContents(download, all, missing, strays, decided);
    }

    /** The names of all who have a file in this download. */
    public Set<String> names() {
        return groups.stream().flatMap(group -> group.names().stream()).collect(Collectors.toSet());
    }
}
