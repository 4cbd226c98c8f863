// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.multiraft.grader.classroom.AssignmentFacts;
import io.multiraft.grader.classroom.CodeGrader;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.LabOptions;
import io.multiraft.grader.classroom.Registration;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.download.AssignedFile;
import io.multiraft.grader.classroom.download.AssignedFiles;
import io.multiraft.grader.classroom.download.Download;
import io.multiraft.grader.classroom.download.DownloadContents;
import io.multiraft.grader.classroom.download.UploadReader;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.StudentIndex;
import io.multiraft.grader.classroom.table.Doubt;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.PlatformGrades;
import io.multiraft.grader.submission.Commit;
import io.multiraft.grader.submission.Scope;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Adds a download, a roster and settings to the facts of one assignment: all of them, or nothing. It decides no grade.
 *
 * @param contents {@link DownloadContents#NONE} until the download is {@linkplain #read read}
 */
record DownloadImport(Request request, Optional<Roster> roster, ClassState state, DownloadContents contents) {
    static final String NEW_CLASS =
            "to begin a new class, such as next year's, move the results folder away, or name another one with --results";

    /** What the command line says. {@code download} is null if only stored code is graded. */
    record Request(
            Path download,
            RosterOptions rosterOptions,
            ClassGradingOptions options,
            boolean changesSettings,
            Instant time,
            Scope scope,
            CodeGrader grader) {}

    private String lab() {
        return request.scope().assignment().name();
    }

    private DownloadImport with(DownloadContents other) {
        return new DownloadImport(request, roster, state, other);
    }

    /** Reads the download. Of a Git repository, it reads the checkout, and then the commits that are candidates. */
    DownloadImport read(Semester stored) {
        GradedAssignment assignment = withRoster(stored).lab(lab());
        UploadReader reader =
                new UploadReader(state.results().nameOf(request.download()), request.scope(), request.time());
        try (Download download = new Download(request.download())) {
            DownloadImport checkouts = with(
                    assignment.roster().isEmpty()
                            ? DownloadContents.byFileNames(download, assignment.files(), reader)
                            : readByRoster(download, assignment.facts(), stored, reader));
            boolean choosesCommits = Stream.of(
                            state.rules().deadlines(),
                            state.rules().extensions(),
                            state.rules().attempts())
                    .anyMatch(byLab -> byLab.containsKey(lab()));
            return choosesCommits ? checkouts.withCandidateCommits(stored) : checkouts;
        }
    }

    private DownloadContents readByRoster(
            Download download, AssignmentFacts facts, Semester stored, UploadReader reader) {
        StudentIndex index = new StudentIndex(facts.roster());
        Map<String, String> storedFiles = new HashMap<>();
        facts.attempts().forEach(attempt -> storedFiles.putAll(attempt.origin().files()));
        List<AssignedFile> ofTerm = stored.labs().values().stream()
                .flatMap(each -> each.facts().assignments().stream())
                .toList();
        AssignedFiles owners = new AssignedFiles(
                facts.assignments(),
                request.rosterOptions().assigned(index),
                storedFiles,
                stored.repositories(),
                ofTerm);
        return DownloadContents.byRoster(download, index, owners, reader);
    }

    private DownloadImport withCandidateCommits(Semester stored) {
        SetMultimap<String, Commit> commits = HashMultimap.create();
        state.table(appliedTo(stored)).rows().stream()
                .flatMap(row -> row.standing(lab()).toGrade().stream())
                .filter(attempt -> attempt.code() == null && attempt.origin().commit() != null)
                .forEach(attempt -> commits.put(attempt.file(), attempt.origin().commit()));
        return with(contents.withCommits(commits, request.scope()));
    }

    private Semester withRoster(Semester stored) {
        Semester semester = stored.inOrder(state.course().namesInFile());
        GradedAssignment own =
                state.results().labOrNew(semester, lab(), request.grader().defaultSchedules());
        return roster.isEmpty() ? semester.with(own) : request.rosterOptions().apply(semester, own, roster.get());
    }

    /** The facts {@code stored} with this import. Nothing is written. */
    Semester appliedTo(Semester stored) {
        return appliedTo(stored, downloadMillis());
    }

    private Semester appliedTo(Semester stored, long downloadMillis) {
        Semester semester = withRoster(stored);
        GradedAssignment assignment = semester.lab(lab());
        LabOptions options = request.options().over(assignment.options());
        List<String> differences = assignment.options().differencesTo(options);
        boolean hasResults = assignment.facts().revisions().stream().anyMatch(assignment.store()::hasVerdict);
        if (!differences.isEmpty() && hasResults && !request.changesSettings()) {
            throw new IllegalArgumentException("the results of " + lab() + " in "
                    + state.results().root() + " were graded with " + String.join(" and ", differences)
                    + "; leave these options out to keep this, or add --change-settings to grade everybody again; "
                    + NEW_CLASS);
        }
        return new Registration(assignment, contents, options, request.grader(), request.scope())
                .result(semester, downloadMillis, request.changesSettings() || !differences.isEmpty());
    }

    /** An archive is as old as its file. A folder may have been updated in place just now. */
    private long downloadMillis() {
        long now = request.time().toEpochMilli();
        return request.download() != null && Files.isRegularFile(request.download())
                ? Math.min(now, request.download().toFile().lastModified())
                : now;
    }

    /** Stores all facts and all code before the first test runs, so that an interruption leaves gaps and no outdated grades. */
    void store() {
        String lab = lab();
        ResultFolder results = state.results();
        Semester stored = results.read(); // another process may have added to it
        Semester semester = appliedTo(stored);
        GradeTable before = state.beforeChange(stored, List.of(lab));
        GradedAssignment assignment = semester.lab(lab);
        results.createFolderOf(lab);
        List<Path> inputs = new ArrayList<>(request.rosterOptions().files());
        Optional.ofNullable(request.download()).ifPresent(inputs::add);
        request.options().seedFile().ifPresent(inputs::add);
        results.addInputs(inputs);
        contents.handIns()
                .filter(handIn -> handIn.code() != null)
                .forEach(handIn -> assignment.store().add(handIn.code().files()));
        assignment.store().addGrader(request.grader());
        semester.roster().ifPresent(results::writeRoster);
        results.writeOrder(semester);
        GradeTable after = state.table(semester);
        if (!isRepetition(before, after)) {
            results.writeRepositories(semester);
            semester.labs().values().stream()
                    .filter(each -> each.name().equals(lab)
                            || !each.facts().equals(stored.lab(each.name()).facts()))
                    .forEach(results::write);
        }
        if (!request.rosterOptions().files().isEmpty()) {
            PlatformGrades.observe(after, roster.orElseThrow(), lab);
        }
        state.updateCopies(after, lab);
    }

    /** Whether only the time of the download is new, and nothing has waited for it. */
    private boolean isRepetition(GradeTable before, GradeTable after) {
        String lab = lab();
        Semester stored = before.semester();
        GradedAssignment old = stored.labs().get(lab);
        if (old == null || !old.submissions().equals(after.semester().lab(lab).submissions())) {
            return false;
        }
        Semester withOldTime = appliedTo(stored, /* downloadMillis= */ 0);
        return old.facts().equals(withOldTime.lab(lab).facts())
                && stored.repositories().equals(withOldTime.repositories())
                && waitsIn(before).equals(waitsIn(after));
    }

    /** A deadline counts even if no grade is open because of it, since the code may still have to be graded. */
    private static List<Wait> waitsIn(GradeTable table) {
        return table.rows().stream()
                .flatMap(row -> row.standings().values().stream())
                .map(standing ->
                        new Wait(standing.awaitsDownload(), standing.computed().doubts()))
                .toList();
    }

    private record Wait(boolean awaitsDownload, List<Doubt> doubts) {}
}
