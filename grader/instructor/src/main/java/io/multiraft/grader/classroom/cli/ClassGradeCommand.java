// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.ClassGrading;
import io.multiraft.grader.classroom.EarlierDownloads;
import io.multiraft.grader.classroom.LabOptions;
import io.multiraft.grader.classroom.LabState;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.classroom.download.Download;
import io.multiraft.grader.classroom.download.Intake;
import io.multiraft.grader.classroom.download.IntakeReport;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.StudentIndex;
import io.multiraft.grader.classroom.submission.HandIn;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.Part;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.run.RunSeeds;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.sim.UntrustedText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Grades all submissions for a lab. */
@Command(name = "grade")
final class ClassGradeCommand extends Subcommand {
    @Parameters(index = "0", paramLabel = "LAB", descriptionKey = "LAB")
    private String lab;

    @Parameters(index = "1", paramLabel = "SUBMISSIONS", descriptionKey = "SUBMISSIONS")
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

    private final Map<Status, Integer> submissionsByStatus = new EnumMap<>(Status.class);
    private ResultFolder results;
    private int completed;
    private int newResults;
    private int total;
    private long startNanos;

    @Override
    public Integer call() {
        if (jobs != null && jobs < 1) {
            throw new IllegalArgumentException("--jobs must be positive");
        }
        List<TestCase> tests = ClassOptions.testsOf(lab);
        Part chosenPart = Part.parse(part);
        results = new ResultFolder(resultsPath);
        LabOptions chosen = chosenOptions();
        Optional<Roster> roster = rosterOptions.roster(results, this::printLine);
        Map<String, String> assigned =
                new TreeMap<>(results.state(lab).map(LabState::assigned).orElse(Map.of()));
        Intake intake = read(roster, assigned);
        Map<HandIn, String> notGraded =
                roster.isEmpty() ? Map.of() : replacedByOtherDownloads(intake, assigned.keySet());
        if (intake.handIns().isEmpty()
                && intake.strays().stream().noneMatch(stray -> assigned.containsKey(stray.name()))) {
            throw new IllegalArgumentException("no file in " + submissions + " belongs to a student of the roster");
        } else if (isDryRun) {
            printLine("This was a dry run: nothing was graded or stored.");
            return ExitCode.OK;
        }
        roster.ifPresent(each -> rosterOptions.requireRealTeams(each, intake, results));
        Sandbox.Mode sandbox = ClassGradingOptions.checkSandbox(chosen, err());
        List<String> strays = intake.strays().stream()
                .filter(Intake.Stray::needsAttention)
                .map(Intake.Stray::name)
                .toList();
        String download =
                String.valueOf(submissions.toAbsolutePath().normalize().getFileName());
        LabState state = new LabState(chosen, assigned, Map.of(download, strays), new TestCatalogue().hiddenNames());
        results.writeState(
                lab, results.state(lab).map(stored -> stored.updatedBy(state)).orElse(state));
        roster.ifPresent(results::writeRoster);
        List<HandIn> handIns = register(intake, roster, notGraded);
        grade(new ClassGrading(LabHome.path(), results, tests, chosen, sandbox), handIns, chosenPart, chosen);
        return submissionsByStatus.containsKey(Status.ERROR) ? ExitCode.INTERNAL_ERROR : ExitCode.OK;
    }

    private LabOptions chosenOptions() {
        LabOptions stored = results.options(lab);
        LabOptions chosen = options.over(stored, acceptsChangedCode);
        List<String> differences = stored.differencesTo(chosen);
        if (!differences.isEmpty()
                && !changesSettings
                && results.results(lab).stream().anyMatch(result -> result.code() != null)) {
            throw new IllegalArgumentException("the results of " + lab + " in " + resultsPath + " were graded with "
                    + String.join(" and ", differences)
                    + "; leave these options out to keep this, or add --change-settings to grade everybody again");
        }
        return chosen;
    }

    /** Reads all submissions, and prints what was found. Adds the owners from the command line to {@code assigned}. */
    private Intake read(Optional<Roster> roster, Map<String, String> assigned) {
        Intake intake;
        try (Download download = new Download(submissions)) {
            if (roster.isEmpty()) {
                intake = Intake.byFileNames(download, results.submissionFiles(lab), lab, LabHome.path());
            } else {
                StudentIndex index = new StudentIndex(roster.get());
                assigned.putAll(rosterOptions.assigned(index));
                intake = Intake.byRoster(download, index, assigned, lab, LabHome.path());
                for (String file : rosterOptions.assigned(index).keySet()) {
                    if (!intake.contains(file)) {
                        throw new IllegalArgumentException("--assign: " + submissions + " has no file " + file
                                + "; name it as --dry-run shows it");
                    }
                }
            }
        }
        IntakeReport.lines(intake, roster, Set.copyOf(results.submissionNames(lab)))
                .forEach(this::printLine);
        return intake;
    }

    /** The submissions that must not replace a result from another download, with the reasons. */
    private Map<HandIn, String> replacedByOtherDownloads(Intake intake, Set<String> assigned) {
        Map<HandIn, String> reasons = new LinkedHashMap<>();
        EarlierDownloads earlier = new EarlierDownloads(results, lab);
        for (HandIn handIn : intake.handIns()) {
            earlier.reasonToKeepResult(handIn, intake, assigned).ifPresent(reason -> {
                printLine(String.join(" + ", handIn.names()) + " keeps the result from another download: " + reason);
                reasons.put(handIn, reason);
            });
        }
        return reasons;
    }

    /** Adds the submissions to the class, and returns those that need a result. */
    private List<HandIn> register(Intake intake, Optional<Roster> roster, Map<HandIn, String> notGraded) {
        EarlierDownloads earlier = new EarlierDownloads(results, lab);
        List<HandIn> handIns = intake.handIns().stream()
                .filter(handIn -> !notGraded.containsKey(handIn))
                .toList();
        Map<String, String> files = new HashMap<>();
        handIns.forEach(handIn ->
                handIn.names().forEach(name -> files.put(name, handIn.arrival().file())));
        results.addSubmissions(lab, files.keySet(), files);
        notGraded.forEach(earlier::keepResult);
        if (roster.isPresent()) {
            earlier.adoptResults(intake, roster.get());
            earlier.withdrawResults(intake)
                    .forEach(name ->
                            printLine(name + " no longer has a result, because its file now belongs to somebody else"));
        }
        return handIns;
    }

    private void grade(ClassGrading grading, List<HandIn> handIns, Part chosenPart, LabOptions chosen) {
        Set<String> current =
                handIns.stream().flatMap(handIn -> handIn.names().stream()).collect(Collectors.toSet());
        List<String> others = new ArrayList<>(results.submissionNames(lab));
        others.removeAll(current);
        List<HandIn> work = new ArrayList<>(chosenPart.of(handIns));
        if (changesSettings) {
            for (String name : chosenPart.of(others)) {
                results.result(lab, name)
                        .filter(SubmissionResult::dependsOnSettings)
                        .map(grading::stored)
                        .ifPresent(work::add);
            }
            others.clear();
        }
        total = work.size();
        int threads = jobs == null ? Runtime.getRuntime().availableProcessors() : jobs;
        int outdated = grading.withOtherSettings(
                        work.stream().map(handIn -> handIn.names().get(0)).toList())
                .size();
        if (outdated > 0) {
            printLine("Results from other settings or another version of the grader: " + outdated + ". They are graded"
                    + " again, and kept in " + resultsPath.resolve(lab).resolve("replaced") + ".");
        }
        printLine("grading " + total
                + (total == 1 ? " submission" : " submissions, " + Math.min(total, threads) + " at a time")
                + (RunSeeds.from(chosen.seed()).isSecret()
                        ? ", with a secret seed"
                        : ", with a seed that students know"));
        startNanos = System.nanoTime();
        grading.grade(work, threads, this::handleResult);
        printSummary(others, grading.withOtherSettings(others).size());
    }

    private void handleResult(SubmissionResult result, Optional<SubmissionResult> earlier) {
        completed++;
        submissionsByStatus.merge(result.status(), 1, Integer::sum);
        if (earlier.filter(result::hasSameOutcomeAs).isEmpty()) {
            newResults++;
            printLine(String.format(
                    Locale.ROOT,
                    "%d/%d  %s  %s%s%s",
                    completed,
                    total,
                    result.submission(),
                    ClassOptions.describe(result),
                    earlier.filter(old -> old.score() != result.score())
                            .map(old -> "  (before: " + old.score() + ")")
                            .orElse(""),
                    remainingTime()));
        }
    }

    /** An estimate that assumes that the remaining submissions take as long as those graded so far. */
    private String remainingTime() {
        if (completed == total) {
            return "";
        }
        Duration remaining = Duration.ofNanos((System.nanoTime() - startNanos) / newResults * (total - completed));
        return remaining.toMinutes() < 2
                ? "  (about " + Math.max(1, remaining.toSeconds()) + " s left)"
                : "  (about " + remaining.toMinutes() + " min left)";
    }

    private void printSummary(List<String> others, int withOtherSettings) {
        printLine("");
        if (newResults < total) {
            printLine((total - newResults) + " of " + total + " submissions already had a result.");
        }
        submissionsByStatus.forEach(
                (status, number) -> printLine(String.format(Locale.ROOT, "%5d %s", number, status.description())));
        if (!others.isEmpty()) {
            printLine("These submissions are not in " + submissions + ", and keep their earlier results: "
                    + UntrustedText.printable(String.join(", ", others)));
        }
        if (withOtherSettings > 0) {
            printLine("Warning: " + withOtherSettings + " of these results used another seed, other options or"
                    + " another version of the grader. To grade them again, add --change-settings.");
        }
        printLine("The results are in " + resultsPath + ". To see a table, enter: ./lab class table"
                + (resultsPath.equals(Path.of(ClassOptions.DEFAULT_RESULTS)) ? "" : " --results " + resultsPath));
    }
}
