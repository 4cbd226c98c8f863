// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import com.google.common.collect.Lists;
import io.multiraft.grader.classroom.Attempt;
import io.multiraft.grader.classroom.Choice;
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
import io.multiraft.grader.classroom.download.MisnamedUploads;
import io.multiraft.grader.classroom.download.UploadReader;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.StudentIndex;
import io.multiraft.grader.classroom.table.ChangeGuard;
import io.multiraft.grader.classroom.table.GradeChanges;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.Part;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.submission.Scope;
import io.multiraft.grader.text.Quantity;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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

    @Mixin
    private AcceptOption accepted;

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

    /** Whether today's settings apply to all stored code. */
    private boolean concernsEverybody;

    /**
     * What one attempt to store the download has come to.
     *
     * @param wanted the table with all of the download and the roster
     * @param stored the part of it that counts now; empty if nothing was stored
     * @param unasked a line for each grade that {@code wanted} would change
     */
    private record Update(GradeTable wanted, Optional<GradeTable> stored, List<String> unasked) {}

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
        if (chosenPart.count() > 1 && options.namedSeed().isEmpty() && !hasSharedSeed(semester)) {
            throw new IllegalArgumentException(
                    "all parts need the same secret seed; create one with (umask 077; head -c 32 /dev/urandom > seed),"
                            + " and add --seed-file seed on each machine");
        }
        chosen = chosenOptions(stored);
        roster = rosterOptions.roster(semester, lab, this::printLine);
        roster.ifPresent(each -> requireSameClass(semester, each));
        contents = submissions == null
                ? DownloadContents.NONE
                : read(rosterOptions.apply(semester, stored, roster).lab(lab));
        GradeTable preview = withDownload(semester, stored, Set.of());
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

    /** Otherwise, each machine would create a secret of its own. */
    private boolean hasSharedSeed(Semester semester) {
        return semester.labs().containsKey(lab)
                || (!semester.labs().isEmpty()
                        && semester.lab(semester.labs().lastKey())
                                .facts()
                                .options()
                                .hasSecretSeed());
    }

    private void requireStoredCode(GradedAssignment stored) {
        String advice = "name the download of " + lab + " after the assignment";
        if (stored.submissions().isEmpty()) {
            throw new IllegalArgumentException(resultsPath + " has no submissions for " + lab + "; " + advice);
        } else if (rosterOptions.isUsed()) {
            throw new IllegalArgumentException(
                    "--roster, --roster-column, --teams and --assign match files to students; " + advice);
        } else if (accepted.isUsed()) {
            throw new IllegalArgumentException(AcceptOption.NAME + " accepts the changes of a download; " + advice);
        } else if (changesSettings && stored.lacksLastLabOf(scope)) {
            throw new IllegalArgumentException("the code of " + lab + " was stored without " + scope.lastLab()
                    + ", which belongs to it now; " + advice);
        }
    }

    /** Prints what the download contains, and refuses it if it seems to be the wrong one. */
    private void checkDownload(GradedAssignment stored, GradeTable preview) {
        MisnamedUploads misnamed = new MisnamedUploads(
                contents, lab, Lists.transform(stored.facts().attempts(), Attempt::origin));
        new DownloadReport(contents, misnamed, preview, lab).lines(isDryRun).forEach(this::printLine);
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
        LabOptions wanted = options.over(stored.facts().options());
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
        concernsEverybody = changesSettings || !differences.isEmpty();
        return wanted;
    }

    /** A student who repeats the course would keep last year's attempts and marks, and all would get last year's rules. */
    private void requireSameClass(Semester semester, Roster given) {
        Set<String> known = Stream.concat(
                        semester.roster().stream(),
                        semester.labs().values().stream().flatMap(each -> each.roster().stream()))
                .flatMap(old -> old.byKey().keySet().stream())
                .collect(Collectors.toSet());
        int newcomers = given.without(known).students().size();
        int others = given.students().size() - newcomers;
        boolean isAnother = newcomers > others || (newcomers == others && others < known.size());
        if (known.isEmpty() || !isAnother || accepted.isUsed()) {
            return;
        }
        List<String> carried = new ArrayList<>();
        for (Row row : state.table(semester).rows()) {
            row.grades().forEach((name, grade) -> {
                if (given.byKey().containsKey(row.name()) && row.choices().containsKey(name)) {
                    carried.add("  " + row.who() + ", " + name + ": " + (grade.isOpen() ? "open" : grade.text()));
                }
            });
        }
        if (!carried.isEmpty()) {
            printLine("grades that would be carried into this class: " + carried.size());
            carried.forEach(this::printLine);
        }
        throw new IllegalArgumentException("the roster has " + Quantity.of(newcomers, "new student") + " among "
                + given.students().size() + ", so nothing was graded; " + newClassAdvice()
                + "; if it is the same class, add " + AcceptOption.NAME);
    }

    private String newClassAdvice() {
        return "to begin a new class, such as next year's, move " + resultsPath
                + " away, or name another folder with --results";
    }

    private Sandbox.Mode sandbox(LabOptions wanted) {
        return sandboxes.computeIfAbsent(
                wanted.isolated(), any -> ClassGradingOptions.checkSandbox(wanted, ClassGradingOptions.NO_SANDBOX));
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

    /** The table with the download and the roster, in which nothing is new for the students {@code keptBack}. */
    private GradeTable withDownload(Semester stored, GradedAssignment record, Set<String> keptBack) {
        Semester semester = rosterOptions.apply(stored.inOrder(course.namesInFile()), record, roster);
        GradedAssignment updated = semester.lab(lab);
        if (updated.roster().isPresent() && record.roster().isPresent()) {
            Roster mixed =
                    updated.roster().get().keeping(keptBack, record.roster().get());
            updated = updated.with(updated.facts().with(mixed, updated.facts().ownsRoster()));
        }
        return state.table(semester.with(new Registration(updated, contents.without(keptBack), chosen, grader, scope)
                .result(assignments, concernsEverybody)));
    }

    /** A team has one upload, so a change that is accepted for one member is accepted for all. */
    private Predicate<Row> askedRows(GradeTable wanted) {
        Set<String> keys = wanted.rows().stream()
                .filter(accepted.rowsIn(wanted, lab))
                .map(Row::name)
                .collect(Collectors.toCollection(HashSet::new));
        contents.groups().stream()
                .filter(group -> !Collections.disjoint(group.names(), keys))
                .forEach(group -> keys.addAll(group.names()));
        return row -> changesSettings || keys.contains(row.name());
    }

    /**
     * Stores all code, and all facts that change no grade unasked. This happens before the first test runs, so an
     * interruption leaves gaps and no outdated grades.
     */
    private Update store() {
        Semester stored = results.read(); // another process may have added to it
        GradedAssignment old = results.labOrNew(stored, lab, chosen.schedules());
        boolean isFirstTime = changes == null;
        if (isFirstTime && stored.labs().containsKey(lab)) {
            chosen = chosenOptions(old);
        }
        GradeTable before = state.beforeChange(stored, List.of(lab));
        changes = isFirstTime ? new GradeChanges(results, before) : changes;
        GradeTable wanted = withDownload(stored, old, Set.of());
        ChangeGuard guard = new ChangeGuard(before);
        Predicate<Row> isAsked = askedRows(wanted);
        Optional<GradeTable> allowed =
                guard.allowedPart(wanted, isAsked, keptBack -> withDownload(stored, old, keptBack));
        if (isFirstTime) {
            guard.requireSameResults(allowed.orElse(before), Map.of(lab, changesSettings ? grader.maxPoints() : 0));
        }
        results.createFolderOf(lab);
        results.addInputs(Stream.of(Optional.ofNullable(submissions), rosterOptions.file(), options.seedFile())
                .flatMap(Optional::stream)
                .toList());
        contents.handIns()
                .filter(handIn -> handIn.code() != null)
                .forEach(handIn -> old.store().add(handIn.code().files()));
        old.store().addGrader(grader);
        allowed.ifPresent(this::write);
        return new Update(wanted, allowed, guard.lines(wanted, isAsked));
    }

    private void write(GradeTable table) {
        changes.remember(table);
        table.roster().ifPresent(results::writeRoster);
        results.writeOrder(table.semester());
        results.write(table.semester().lab(lab));
        state.updateCopies(table, lab);
    }

    private int grade(Update update, Part chosenPart, GradedAssignment before) {
        Map<String, Choice> counting = update.stored()
                .<Map<String, Choice>>map(table -> table.choices(lab))
                .orElse(Map.of());
        ClassGrading grading = new ClassGrading(results, update.wanted(), lab, counting, grader, this::printLine);
        grading.plan(contents, chosenPart, before);
        List<String> absent = update.wanted().choices(lab).values().stream()
                .filter(choice -> submissions != null && !concernsEverybody && !choice.needsGrading())
                .map(Choice::submission)
                .filter(Predicate.not(contents.names()::contains))
                .toList();
        grading.run(jobs == null ? Runtime.getRuntime().availableProcessors() : jobs, this::sandbox);
        // new code that has earned the same points changes no grade, so it can count now
        Update last = update.unasked().isEmpty() ? update : results.update(this::store);
        if (last.stored().isPresent()) {
            printSummary(state.finish(List.of(lab), changes, this::printLine), absent);
        }
        if (!last.unasked().isEmpty()) {
            printLine("");
            AcceptOption.report(last.unasked(), last.stored().isPresent()).forEach(this::printLine);
        }
        if (grading.lacksVerdicts()) {
            return ExitCode.INTERNAL_ERROR;
        }
        return last.unasked().isEmpty() ? ExitCode.OK : ExitCode.FAILURE;
    }

    private void printSummary(GradeTable table, List<String> absent) {
        if (!absent.isEmpty()) {
            printLine("These submissions are not in " + submissions + ", and keep their earlier results: "
                    + UntrustedText.printable(String.join(", ", absent)));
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
