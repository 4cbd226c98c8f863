// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.CodeGrader;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.LabOptions;
import io.multiraft.grader.classroom.Registration;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.SubmissionResult.Settings;
import io.multiraft.grader.classroom.download.AssignedFile;
import io.multiraft.grader.classroom.download.AssignedFiles;
import io.multiraft.grader.classroom.download.Download;
import io.multiraft.grader.classroom.download.DownloadContents;
import io.multiraft.grader.classroom.download.UploadReader;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.StudentIndex;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.submission.Commit;
import io.multiraft.grader.submission.Scope;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Adds a download, a roster and settings to the facts of one assignment: all of them, or nothing. It decides no grade. */
final class DownloadImport {
    static final String NEW_CLASS =
            "to begin a new class, such as next year's, move the results folder away, or name another one with --results";

    /** What the command line says. {@code download} is null if only stored code is graded. */
    record Request(
            Path download,
            RosterOptions rosterOptions,
            ClassGradingOptions options,
            boolean changesSettings,
            Instant time) {}

    private final Request request;
    private final ClassState state;
    private final Scope scope;
    private final String lab;
    private final CodeGrader grader;
    private final Optional<Roster> roster;
    private DownloadContents contents = DownloadContents.NONE;
    private List<AssignedFile> decided = List.of();

    DownloadImport(Request request, Optional<Roster> roster, ClassState state, Scope scope, CodeGrader grader) {
        this.request = request;
        this.roster = roster;
        this.state = state;
        this.scope = scope;
        this.grader = grader;
        lab = scope.assignment().name();
    }

    Instant time() {
        return request.time();
    }

    DownloadContents contents() {
        return contents;
    }

    /** Reads the download. Of a Git repository, it reads the checkout, and then the commits that are candidates. */
    void read(Semester stored) {
        GradedAssignment assignment = withRoster(stored).lab(lab);
        UploadReader reader = new UploadReader(state.results().nameOf(request.download()), scope, request.time());
        try (Download download = new Download(request.download())) {
            if (assignment.roster().isEmpty()) {
                contents = DownloadContents.byFileNames(download, assignment.files(), reader);
            } else {
                StudentIndex index = new StudentIndex(assignment.roster().get());
                Map<String, String> storedFiles = new HashMap<>();
                assignment
                        .facts()
                        .attempts()
                        .forEach(attempt -> storedFiles.putAll(attempt.origin().files()));
                AssignedFiles owners = new AssignedFiles(
                        assignment.facts().assignments(),
                        request.rosterOptions().assigned(index),
                        storedFiles);
                contents = DownloadContents.byRoster(download, index, owners, reader);
                decided = owners.decided();
            }
            if (state.rules().deadlines().containsKey(lab)) {
                contents = contents.withCommits(unreadCommits(state.table(appliedTo(stored))), scope);
            }
        }
    }

    private SetMultimap<String, Commit> unreadCommits(GradeTable table) {
        SetMultimap<String, Commit> commits = HashMultimap.create();
        table.rows().stream()
                .flatMap(row -> row.standings().get(lab).toGrade().stream())
                .filter(attempt -> attempt.code() == null && attempt.origin().commit() != null)
                .forEach(attempt ->
                        commits.put(attempt.arrival().file(), attempt.origin().commit()));
        return commits;
    }

    private Semester withRoster(Semester stored) {
        Semester semester = stored.inOrder(state.course().namesInFile());
        return request.rosterOptions()
                .apply(semester, state.results().labOrNew(semester, lab, grader.defaultSchedules()), roster);
    }

    /** The facts {@code stored} with this import. Nothing is written. */
    Semester appliedTo(Semester stored) {
        Semester semester = withRoster(stored);
        GradedAssignment assignment = semester.lab(lab);
        LabOptions options = request.options().over(assignment.facts().options());
        List<String> differences = assignment.facts().options().differencesTo(options);
        boolean hasResults = assignment.facts().attempts().stream()
                .flatMap(attempt -> attempt.revisions().stream())
                .anyMatch(assignment.store()::hasVerdict);
        if (!differences.isEmpty() && hasResults && !request.changesSettings()) {
            throw new IllegalArgumentException("the results of " + lab + " in "
                    + state.results().root() + " were graded with " + String.join(" and ", differences)
                    + "; leave these options out to keep this, or add --change-settings to grade everybody again; "
                    + NEW_CLASS);
        }
        return semester.with(new Registration(assignment, contents, decided, options, grader, scope)
                .result(downloadMillis(), request.changesSettings() || !differences.isEmpty()));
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
        ResultFolder results = state.results();
        Semester stored = results.read(); // another process may have added to it
        Semester semester = appliedTo(stored);
        GradeTable before = state.beforeChange(stored, List.of(lab));
        GradedAssignment assignment = semester.lab(lab);
        if (request.changesSettings() && stored.labs().containsKey(lab)) {
            Settings today = assignment.facts().options().settings(grader.version());
            ClassState.requireNoAddedPoints(
                    before,
                    lab,
                    row -> Optional.ofNullable(row.choices().get(lab))
                            .flatMap(Choice::result)
                            .filter(result -> result.dependsOnSettings() && !today.equals(result.settings()))
                            .isPresent());
        }
        results.createFolderOf(lab);
        results.addInputs(Stream.of(
                        Stream.ofNullable(request.download()),
                        request.rosterOptions().files().stream(),
                        request.options().seedFile().stream())
                .flatMap(Function.identity())
                .toList());
        contents.handIns()
                .filter(handIn -> handIn.code() != null)
                .forEach(handIn -> assignment.store().add(handIn.code().files()));
        assignment.store().addGrader(grader);
        semester.roster().ifPresent(results::writeRoster);
        results.writeOrder(semester);
        if (!isRepetition(before, assignment)) {
            results.write(assignment);
        }
        state.updateCopies(state.table(semester), lab);
    }

    /** Whether only the time of the download is new, and no student without an upload waits for it. */
    private boolean isRepetition(GradeTable before, GradedAssignment now) {
        GradedAssignment old = before.semester().labs().get(lab);
        return old != null
                && old.facts().isSameApartFromTime(now.facts())
                && old.submissions().equals(now.submissions())
                && before.rows().stream()
                        .noneMatch(row -> !row.choices().containsKey(lab)
                                && row.grades().get(lab).isOpen());
    }
}
