// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import com.google.common.collect.Lists;
import io.multiraft.grader.classroom.Attempt;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.CodeGrader;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.LabOptions;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.download.DownloadContents;
import io.multiraft.grader.classroom.download.MisnamedUploads;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.Part;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.submission.Scope;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** Grades all submissions for an assignment, in stages: it reads and checks the input, stores it, grades what is missing, and reports. */
@Command(name = "grade")
final class ClassGradeCommand extends Subcommand {
    @Parameters(index = "0", paramLabel = "ASSIGNMENT", descriptionKey = "LAB")
    private String lab;

    @Parameters(index = "1", arity = "0..1", paramLabel = "SUBMISSIONS", descriptionKey = "SUBMISSIONS")
    private Path submissions;

    @Option(
            names = {"--out", "--results"},
            paramLabel = "DIR",
            defaultValue = LabHome.CLASS_RESULTS)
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
    private int jobs = Runtime.getRuntime().availableProcessors();

    @Mixin
    private AcceptOption accepted;

    @Option(names = "--accept-other-names")
    private boolean acceptsOtherNames;

    @ParentCommand
    private ClassCommand parent;

    @Override
    public Integer call() {
        if (jobs < 1) {
            throw new IllegalArgumentException("--jobs must be positive");
        }
        Part chosenPart = Part.parse(part);
        Scope scope = Scope.of(LabHome.path(), lab);
        lab = scope.assignment().name();
        CodeGrader grader = parent.grader(lab);
        grader.warnings().forEach(this::printNotice);
        ClassState state = new ClassState(
                new ResultFolder(resultsPath), /* otherRules= */ null, this::printLine, this::printNotice);

        Semester stored = state.results().read().inOrder(state.course().namesInFile());
        DownloadImport input = read(stored, state, scope, grader, chosenPart);
        GradeTable preview = state.table(input.appliedTo(stored));
        check(input.contents(), stored, preview);
        if (isDryRun) {
            preview.changes(standing -> true)
                    .forEach(change -> printLine("differs from the returned grade: " + change));
            KeptResults.lines(preview, lab, grader.version(), isDryRun).forEach(this::printLine);
            printLine("This was a dry run: nothing was graded or stored.");
            return ExitCode.OK;
        }
        state.sandboxFor(preview.semester().lab(lab).options(), ""); // so that nothing is stored if it is refused

        state.results().change(input::store);
        ClassGrading grading = new ClassGrading(state, lab, grader, this::printLine);
        boolean hasAllVerdicts = grading.run(input.contents(), input.request().time(), chosenPart, jobs);

        GradeTable table = state.finish(List.of(lab), accepted);
        printAbsent(input.contents(), preview);
        KeptResults.lines(table, lab, grader.version(), isDryRun).forEach(this::printLine);
        printLine("The results are in " + resultsPath + ". To see a table, run: "
                + state.results().command("table"));
        if (!hasAllVerdicts) {
            return ExitCode.INTERNAL_ERROR;
        }
        return table.holdsGradeIn(table.semester().from(List.of(lab))) ? ExitCode.FAILURE : ExitCode.OK;
    }

    private DownloadImport read(Semester stored, ClassState state, Scope scope, CodeGrader grader, Part chosenPart) {
        if (submissions == null) {
            requireStoredCode(stored.labs().get(lab), scope);
        }
        if (chosenPart.count() > 1 && options.namedSeed().isEmpty() && !hasSharedSeed(stored)) {
            throw new IllegalArgumentException(
                    "all parts need the same secret seed; create one with (umask 077; head -c 32 /dev/urandom > seed),"
                            + " and add --seed-file seed on each machine");
        }
        var request = new DownloadImport.Request(
                submissions, rosterOptions, options, changesSettings, parent.now(), scope, grader);
        DownloadImport input =
                new DownloadImport(request, rosterOptions.roster(stored, lab), state, DownloadContents.NONE);
        return submissions == null ? input : input.read(stored);
    }

    /** Otherwise, each machine would create a secret of its own. */
    private boolean hasSharedSeed(Semester semester) {
        return semester.labs().containsKey(lab)
                || semester.lastOptions().filter(LabOptions::hasSecretSeed).isPresent();
    }

    private void requireStoredCode(GradedAssignment stored, Scope scope) {
        String advice = "name the download of " + lab + " after the assignment";
        if (stored == null || stored.submissions().isEmpty()) {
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
    private void check(DownloadContents contents, Semester stored, GradeTable preview) {
        accepted.namedIn(preview, lab);
        if (submissions == null) {
            printLine("No download is named, so only the code that is stored in " + resultsPath + " is graded.");
            return;
        }
        if (stored.labs().containsKey(lab)
                && fitsItsWorksheet(stored.lab(lab)).orElse(false)
                && !fitsItsWorksheet(preview.semester().lab(lab)).orElse(true)) {
            throw new IllegalArgumentException(
                    "Moodle has a worksheet for each assignment, and the roster is not that of " + lab
                            + "; download the right one");
        }
        List<Attempt> known =
                stored.labs().containsKey(lab) ? stored.lab(lab).facts().attempts() : List.of();
        MisnamedUploads misnamed = new MisnamedUploads(contents, lab, Lists.transform(known, Attempt::origin));
        new DownloadReport(contents, misnamed, preview, lab).lines(isDryRun).forEach(this::printLine);
        if (contents.groups().isEmpty()
                && contents.strays().stream().noneMatch(DownloadContents.UnownedFile::isLeftOut)) {
            throw new IllegalArgumentException("no file in " + submissions + " belongs to a student of the roster");
        } else if (!acceptsOtherNames) {
            misnamed.requireRightDownload(submissions);
        }
    }

    private static Optional<Boolean> fitsItsWorksheet(GradedAssignment assignment) {
        return assignment
                .roster()
                .filter(roster -> roster.worksheet().isPresent())
                .flatMap(assignment::fitsWorksheet);
    }

    private void printAbsent(DownloadContents contents, GradeTable preview) {
        List<String> absent = preview.computedChoices(lab).values().stream()
                .filter(choice -> !choice.needsGrading() && !contents.names().contains(choice.submission()))
                .map(Choice::submission)
                .toList();
        if (submissions != null && !changesSettings && !absent.isEmpty()) {
            printLine("These submissions are not in " + submissions + ", and keep their earlier results: "
                    + UntrustedText.printable(String.join(", ", absent)));
        }
    }
}
