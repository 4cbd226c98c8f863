// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.multiraft.grader.classroom.Attempt;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.CodeGrader;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.LabOptions;
import io.multiraft.grader.classroom.Registration;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.classroom.download.AssignedFile;
import io.multiraft.grader.classroom.download.AssignedFiles;
import io.multiraft.grader.classroom.download.Download;
import io.multiraft.grader.classroom.download.DownloadContents;
import io.multiraft.grader.classroom.download.MisnamedUploads;
import io.multiraft.grader.classroom.download.UploadReader;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.StudentIndex;
import io.multiraft.grader.classroom.submission.Scope;
import io.multiraft.grader.classroom.table.GradeChanges;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.Part;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.publish.Quantity;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.sim.UntrustedText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** Grades all submissions for an assignment. */
@Command(name = "grade")
final class ClassGradeCommand extends Subcommand {
    @Parameters(index = "0", paramLabel = "ASSIGNMENT", descriptionKey = "LAB")
    private String lab;

    @Parameters(index = "1", arity = "0..1", paramLabel = "SUBMISSIONS", descriptionKey = "SUBMISSIONS")
    private Path submissions;

    @Option(
            names = {"--out", "--results"},
            paramLabel = "DIR",
            defaultValue = ClassOptions.DEFAULT_RESULTS)
    private Path resultsPath;

    @Mixin
    private RosterOptions rosterOptions;

    @Option(names = "--dry-run")
    private boolean isDryRun;

    @Mixin
    private ClassGradingOptions options;

    @Option(names = "--change-settings")
    private boolean changesSettings;

    @Option(names = "--part", paramLabel = "I/N", defaultValue = "1/1")
    private String part;

    @Option(names = "--jobs", paramLabel = "N")
    private Integer jobs;

    @Option(names = "--accept-changed-code", negatable = true)
    private Boolean acceptsChangedCode;

    @Option(names = "--accept-other-names")
    private boolean acceptsOtherNames;

    @ParentCommand
    private ClassCommand parent;

    private final Map<Boolean, Sandbox.Mode> sandboxes = new ConcurrentHashMap<>();
    private Course course;
    private Scope scope;
    private ResultFolder results;
    private ClassState state;
    private CodeGrader grader;
    private LabOptions chosen;
    private Optional<Roster> roster;
    private DownloadContents contents;
    private List<AssignedFile> assignments = List.of();
    private GradeChanges changes;

    @Override
    public Integer call() {
        if (jobs != null && jobs < 1) {
            throw new IllegalArgumentException("--jobs must be positive");
        }
        course = Course.of(LabHome.path());
        lab = course.named(lab).name();
        scope = Scope.of(LabHome.path(), lab);
        grader = parent.grader(lab);
        grader.warnings().forEach(this::printNotice);
        Part chosenPart = Part.parse(part);
        results = new ResultFolder(resultsPath);
        state = new ClassState(results, this::printNotice);
        Semester before = results.read();
        Semester semester = before.inOrder(course.namesInFile());
        GradedAssignment stored = results.labOrNew(semester, lab, grader.defaultSchedules());
        if (submissions == null) {
            requireStoredCode(stored);
        }
        chosen = chosenOptions(stored);
        roster = rosterOptions.roster(semester, lab, this::printLine);
        roster.ifPresent(each -> warnOfAnotherClass(semester, each));
        contents = submissions == null
                ? DownloadContents.NONE
                : read(rosterOptions.apply(semester, stored, roster).lab(lab));
        GradeTable preview = withDownload(semester);
        if (submissions == null) {
            printLine("No download is named, so only the code that is stored in " + resultsPath + " is graded.");
        } else {
            checkDownload(stored, preview);
        }
        if (isDryRun) {
            new GradeChanges(results, state.table(before))
                    .lines("grades that would change", preview)
                    .forEach(this::printLine);
            printKeptResults(preview);
            printLine("This was a dry run: nothing was graded or stored.");
            return ExitCode.OK;
        }
        roster.ifPresent(each -> rosterOptions.requireRealTeams(each, contents, semester.rosterOf(lab)));
        sandbox(chosen);
        return grade(results.update(this::store), chosenPart, stored);
    }

    private void requireStoredCode(GradedAssignment stored) {
        String advice = "name the download of " + lab + " after the assignment";
        if (stored.submissions().isEmpty()) {
            throw new IllegalArgumentException(resultsPath + " has no submissions for " + lab + "; " + advice);
        } else if (rosterOptions.isUsed()) {
            throw new IllegalArgumentException(
                    "--roster, --roster-column, --teams and --assign match files to students; " + advice);
        } else if (changesSettings && stored.lacksLastLabOf(scope)) {
            throw new IllegalArgumentException("the code of " + lab + " was stored without " + scope.lastLab()
                    + ", which belongs to it now; " + advice);
        }
    }

    /** Prints what the download contains, and refuses it if it seems to be the wrong one. */
    private void checkDownload(GradedAssignment stored, GradeTable preview) {
        MisnamedUploads misnamed = new MisnamedUploads(
                contents, lab, Lists.transform(stored.facts().attempts(), Attempt::origin));
        new DownloadReport(contents, misnamed, preview, lab).lines().forEach(this::printLine);
        if (contents.groups().isEmpty()
                && contents.strays().stream().noneMatch(DownloadContents.UnownedFile::isLeftOut)) {
            throw new IllegalArgumentException("no file in " + submissions + " belongs to a student of the roster");
        } else if (misnamed.suggestWrongDownload() && !acceptsOtherNames) {
            throw new IllegalArgumentException("the uploads in " + submissions + " are named for "
                    + String.join(" or ", misnamed.assignments()) + " (" + misnamed.count() + " of "
                    + contents.groups().size()
                    + "), so nothing was graded; name the download of " + lab
                    + (stored.submissions().isEmpty() ? "" : ", or leave it out to grade the stored code")
                    + "; if they are meant for " + lab + ", add --accept-other-names");
        }
    }

    private LabOptions chosenOptions(GradedAssignment stored) {
        LabOptions wanted = options.over(stored.facts().options(), acceptsChangedCode);
        List<String> differences = stored.facts().options().differencesTo(wanted);
        if (!differences.isEmpty()
                && !changesSettings
                && stored.facts().attempts().stream()
                        .flatMap(attempt -> attempt.revisions().stream())
                        .anyMatch(stored.store()::hasVerdict)) {
            throw new IllegalArgumentException("the results of " + lab + " in " + resultsPath + " were graded with "
                    + String.join(" and ", differences)
                    + "; leave these options out to keep this, or add --change-settings to grade everybody again; "
                    + newClassAdvice());
        }
        changesSettings |= !differences.isEmpty();
        return wanted;
    }

    /** A student who repeats the course would keep last year's attempts and marks. */
    private void warnOfAnotherClass(Semester semester, Roster given) {
        if (semester.roster().isEmpty()) {
            return;
        }
        int newcomers = given.without(semester.roster().get().byKey().keySet())
                .students()
                .size();
        if (2 * newcomers >= given.students().size()) {
            printNotice("the roster has " + Quantity.of(newcomers, "new student") + " among "
                    + given.students().size() + ", and all earlier attempts and marks in " + resultsPath
                    + " still count; " + newClassAdvice());
        }
    }

    private String newClassAdvice() {
        return "to begin a new class, such as next year's, move " + resultsPath
                + " away, or name another folder with --results";
    }

    private Sandbox.Mode sandbox(LabOptions wanted) {
        return sandboxes.computeIfAbsent(wanted.isolated(), any -> ClassGradingOptions.checkSandbox(wanted, err()));
    }

    private DownloadContents read(GradedAssignment record) {
        UploadReader reader = new UploadReader(results.nameOf(submissions), lab, LabHome.path());
        try (Download download = new Download(submissions)) {
            if (record.roster().isEmpty()) {
                return DownloadContents.byFileNames(download, record.files(), reader);
            }
            StudentIndex index = new StudentIndex(record.roster().get());
            Map<String, String> storedFiles = new HashMap<>();
            record.facts()
                    .attempts()
                    .forEach(attempt -> storedFiles.putAll(attempt.origin().files()));
            AssignedFiles owners =
                    new AssignedFiles(record.facts().assignments(), rosterOptions.assigned(index), storedFiles);
            DownloadContents read = DownloadContents.byRoster(download, index, owners, reader);
            assignments = owners.decided();
            return read;
        }
    }

    private GradeTable withDownload(Semester stored) {
        Semester semester = rosterOptions.apply(
                stored.inOrder(course.namesInFile()), results.labOrNew(stored, lab, chosen.schedules()), roster);
        return state.table(semester.with(new Registration(semester.lab(lab), contents, chosen, grader, scope)
                .result(assignments, changesSettings)));
    }

    /** All facts are stored before the first test runs, so an interruption leaves gaps and no outdated grades. */
    private GradeTable store() {
        Semester stored = results.read(); // another process may have added to it
        changes = new GradeChanges(results, state.beforeChange(stored, List.of(lab)));
        GradeTable table = withDownload(stored);
        GradedAssignment record = table.semester().lab(lab);
        contents.handIns()
                .filter(handIn -> handIn.code() != null)
                .forEach(handIn -> record.store().add(handIn.code().files()));
        record.store().addGrader(grader);
        changes.remember(table);
        table.roster().ifPresent(results::writeRoster);
        results.writeOrder(table.semester());
        results.write(record);
        state.updateCopies(table, lab);
        return table;
    }

    /** The parts do not depend on which results exist, so all machines agree on them. */
    private int grade(GradeTable table, Part chosenPart, GradedAssignment before) {
        Map<String, Choice> choices = table.choices(lab);
        ClassGrading grading = new ClassGrading(results, table.semester().lab(lab), grader, this::printLine);
        List<Choice> handled = new ArrayList<>();
        int known = 0;
        for (DownloadContents.Group group : chosenPart.of(contents.groups())) {
            Choice choice = choices.get(group.names().get(0));
            handled.add(choice);
            boolean needsGrading =
                    grading.add(group.names().stream().map(choices::get).toList());
            boolean isNewlyRejected = choice.attempt().graded().isEmpty()
                    && !before.facts().attempts().contains(choice.attempt());
            known += needsGrading || isNewlyRejected ? 0 : 1;
        }
        List<Choice> others = new ArrayList<>(Sets.difference(choices.keySet(), contents.names()).stream()
                .map(choices::get)
                .toList());
        chosenPart.of(others).stream()
                .filter(other -> grading.add(List.of(other)))
                .forEach(handled::add);
        others.removeIf(other ->
                changesSettings || submissions == null || other.result().isEmpty());
        grading.run(jobs == null ? Runtime.getRuntime().availableProcessors() : jobs, this::sandbox);
        printLine("");
        if (known > 0) {
            printLine(known + " of " + handled.size() + " submissions already had a result.");
        }
        Map<Status, Long> byStatus = handled.stream()
                .collect(Collectors.groupingBy(
                        choice -> choice.result().map(SubmissionResult::status).orElse(Status.ERROR),
                        TreeMap::new,
                        Collectors.counting()));
        byStatus.forEach(
                (status, number) -> printLine(String.format(Locale.ROOT, "%5d %s", number, status.description())));
        state.finish(List.of(lab), changes, this::printLine);
        printSummary(table, others);
        return byStatus.containsKey(Status.ERROR) ? ExitCode.INTERNAL_ERROR : ExitCode.OK;
    }

    private void printSummary(GradeTable table, List<Choice> others) {
        if (!others.isEmpty()) {
            printLine("These submissions are not in " + submissions + ", and keep their earlier results: "
                    + UntrustedText.printable(
                            others.stream().map(Choice::submission).collect(Collectors.joining(", "))));
        }
        List<String> unread = table.choices(lab).values().stream()
                .filter(choice -> submissions == null && choice.attempt().isUnread())
                .map(Choice::submission)
                .toList();
        if (!unread.isEmpty()) {
            printLine("No code is stored for these submissions; to grade them, name their download: "
                    + UntrustedText.printable(String.join(", ", unread)));
        }
        printKeptResults(table);
        printLine("The results are in " + resultsPath + ". To see a table, run: " + results.command("table"));
    }

    private void printKeptResults(GradeTable table) {
        new KeptResults(results, table, lab, chosen.settings(grader.version()))
                .lines(isDryRun)
                .forEach(this::printLine);
    }
}
