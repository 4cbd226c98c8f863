// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import com.google.common.base.Joiner;
import com.google.common.collect.ListMultimap;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.mutants.BadPatchException;
import io.multiraft.grader.mutants.EnglishPhrases;
import io.multiraft.grader.mutants.HintEvaluation;
import io.multiraft.grader.mutants.LaterLabs;
import io.multiraft.grader.mutants.MutantEvaluation;
import io.multiraft.grader.mutants.MutantReport;
import io.multiraft.grader.mutants.MutantReport.MutantResult;
import io.multiraft.grader.mutants.NamedLine;
import io.multiraft.grader.mutants.PatchFile;
import io.multiraft.grader.mutants.PatchRepository;
import io.multiraft.grader.mutants.PatchRunner;
import io.multiraft.grader.mutants.RuleTable;
import io.multiraft.grader.mutants.TaskEvaluation;
import io.multiraft.grader.mutants.VariantEvaluation;
import io.multiraft.grader.mutants.VariantReport;
import io.multiraft.grader.mutants.VariantReport.VariantResult;
import io.multiraft.grader.mutants.WrittenPage;
import io.multiraft.grader.mutants.generated.GeneratedMutants;
import io.multiraft.grader.options.Part;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.report.StorySize;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Quantity;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Tests the grader itself with mutants, which must fail, and with correct variants, which must pass. */
@Command(name = "mutants")
final class MutantsCommand extends Subcommand {
    private static final Joiner OR = Joiner.on(" or ");

    @Parameters(paramLabel = "TARGET", descriptionKey = "TARGET", defaultValue = "all")
    private List<String> targets;

    @Option(names = "--list")
    private boolean list;

    @Option(names = "--rules")
    private boolean rules;

    @Option(names = "--variants")
    private boolean variants;

    @Option(names = "--hints")
    private boolean hints;

    @Option(names = "--tasks")
    private boolean tasks;

    @Option(names = "--pages", paramLabel = "DIR")
    private Path pages;

    @Option(names = "--generated")
    private boolean generated;

    @Option(names = "--part", paramLabel = "I/N")
    private String part;

    @Option(names = "--dir", paramLabel = "DIR")
    private Path folder;

    @Option(names = "--seed", paramLabel = "N", defaultValue = "1")
    private long seed;

    @Option(names = "--schedules", paramLabel = "N", descriptionKey = "schedules-of-grade")
    private Integer schedules;

    @Option(names = "--jobs", paramLabel = "N")
    private Integer jobs;

    @Option(names = "--json", paramLabel = "FILE")
    private Path json;

    @Override
    public Integer call() {
        if ((jobs != null && jobs < 1) || (schedules != null && schedules < 1)) {
            throw new IllegalArgumentException("--schedules and --jobs must be positive");
        }
        if (hints && variants) {
            throw new IllegalArgumentException("variants get no hints: use only one of --hints and --variants");
        }
        if (tasks && (hints || variants || schedules != null)) {
            throw new IllegalArgumentException(
                    "--tasks runs only the checks of tasks: leave out --hints, --variants and --schedules");
        }
        if (pages != null && !hints) {
            throw new IllegalArgumentException("--pages needs --hints");
        }
        if (part != null && !generated) {
            throw new IllegalArgumentException("--part needs --generated");
        }
        if (rules) {
            return printRules();
        }
        if (generated) {
            return evaluateGenerated();
        }
        List<PatchRepository.Entry> entries = patchesIn(folder, variants).select(targets);
        if (list) {
            return listPatches(entries);
        }
        try (PatchRunner runner = newRunner(entries.size())) {
            if (tasks) {
                long startNanos = System.nanoTime();
                TaskEvaluation evaluation = new TaskEvaluation(LabHome.path(), runner);
                return finishTasks(
                        runner.evaluateAll(entries, (same, entry) -> evaluation.evaluate(entry), this::print),
                        startNanos);
            } else if (hints) {
                return evaluateHints(runner, entries);
            }
            return variants ? evaluateVariants(runner, entries) : evaluateMutants(runner, entries);
        }
    }

    private PatchRunner newRunner(int maxJobs) {
        int threads = jobs != null ? jobs : Runtime.getRuntime().availableProcessors();
        return new PatchRunner(LabHome.path(), seed, schedules == null ? 0 : schedules, Math.min(threads, maxJobs));
    }

    private int evaluateGenerated() {
        if (hints || variants) {
            throw new IllegalArgumentException("use only one of --generated, --hints and --variants");
        }
        long startNanos = System.nanoTime();
        GeneratedMutants mutants = new GeneratedMutants(
                LabHome.path(), Optional.ofNullable(folder), targets, part == null ? new Part(1, 1) : Part.parse(part));
        if (list) {
            mutants.list(this::printLine);
            return ExitCode.OK;
        }
        try (PatchRunner runner = newRunner(Integer.MAX_VALUE)) {
            if (tasks) {
                return finishTasks(mutants.evaluateTasks(runner, this::print), startNanos);
            }
            String options = "seed" + seed + (schedules == null ? "" : "-schedules" + schedules);
            GeneratedMutants.Report report = mutants.evaluate(runner, options, this::printLine);
            finish(report, startNanos, "killed " + report.killed() + "/" + report.total());
            return report.needsAttention() ? ExitCode.FAILURE : ExitCode.OK;
        }
    }

    /** The patches in {@code folder}, or those of this repository if it is null. */
    static PatchRepository patchesIn(Path folder, boolean variants) {
        if (folder != null) {
            return new PatchRepository(folder);
        }
        return variants ? PatchRepository.variants(LabHome.path()) : PatchRepository.mutants(LabHome.path());
    }

    // ---- list -----------------------------------------------------------------------------------------------------

    private int printRules() {
        if (list || variants || hints || tasks || generated || json != null || !targets.equals(List.of("all"))) {
            throw new IllegalArgumentException(
                    "--rules prints one page for all labs: leave out the targets, and all options except --dir and --lang");
        }
        new RuleTable(new TestCatalogue().all(), patchesIn(folder, false).select(targets))
                .lines()
                .forEach(this::printLine);
        return ExitCode.OK;
    }

    private int listPatches(List<PatchRepository.Entry> entries) {
        Map<PatchRepository.Entry, PatchFile> patches = new LinkedHashMap<>();
        for (PatchRepository.Entry entry : entries) {
            try {
                patches.put(
                        entry, PatchFile.read(entry.file(), variants ? PatchFile.Kind.VARIANT : PatchFile.Kind.MUTANT));
            } catch (BadPatchException e) {
                printLine(pathOfPatch(entry.lab(), entry.id()) + " " + e.getMessage());
            }
        }
        patches.entrySet().stream()
                .sorted(Comparator.comparing(
                        each -> each.getKey().lab() + each.getValue().step()))
                .forEach(each -> printDescription(each.getKey(), each.getValue()));
        return patches.size() == entries.size() ? ExitCode.OK : ExitCode.INTERNAL_ERROR;
    }

    private void printDescription(PatchRepository.Entry entry, PatchFile patch) {
        String id = entry.lab() + "/" + entry.id();
        printLine(String.format("%-50s %-2s  %s", id, patch.step(), OR.join(patch.expected()))
                .stripTrailing());
        printLine("    " + patch.description());
    }

    // ---- mutants --------------------------------------------------------------------------------------------------

    private int evaluateMutants(PatchRunner runner, List<PatchRepository.Entry> entries) {
        long startNanos = System.nanoTime();
        MutantReport report = MutantReport.of(runner.evaluateAll(entries, MutantEvaluation::evaluate, this::print));
        finish(report, startNanos, "killed " + report.killed() + "/" + report.total());
        if (report.has(MutantReport.Status.BAD_PATCH)) {
            return ExitCode.INTERNAL_ERROR;
        }
        return report.killed() == report.total() ? ExitCode.OK : ExitCode.FAILURE;
    }

    private void print(MutantResult mutant) {
        String details = switch (mutant.status()) {
            case KILLED -> mutant.property() + " in " + mutant.tests().getLast();
            case SURVIVED -> "expected " + OR.join(mutant.expected());
            case WRONG_PROPERTY ->
                "expected " + OR.join(mutant.expected()) + ", but violated "
                        + mutant.failures().stream()
                                .map(failure -> failure.property() + " in " + failure.test())
                                .collect(Collectors.joining(", "));
            case BAD_PATCH -> pathOfPatch(mutant.lab(), mutant.id()) + " " + mutant.reason();
        };
        print(mutant.status(), mutant.lab(), mutant.id(), mutant.schedules(), mutant.seconds(), details);
    }

    private void print(TaskEvaluation.Result result) {
        printLine(String.format(
                        "%-14s %-56s %-9s %s",
                        result.status(), result.lab() + "/" + result.id(), result.task(), result.test())
                .strip());
    }

    private int finishTasks(List<TaskEvaluation.Result> results, long startNanos) {
        TaskEvaluation.Report report = TaskEvaluation.Report.of(results);
        report.byLab().forEach((lab, ofLab) -> printLine(lab + ": " + ofLab.summary()));
        finish(report, startNanos, "killed " + report.killed() + "/" + report.total());
        return report.killed() == report.total() ? ExitCode.OK : ExitCode.FAILURE;
    }

    private int evaluateHints(PatchRunner runner, List<PatchRepository.Entry> entries) {
        long startNanos = System.nanoTime();
        HintEvaluation.Report report = new HintEvaluation.Report(runner.evaluateAll(
                entries,
                (same, entry) -> HintEvaluation.evaluate(same, entry, Optional.ofNullable(pages)),
                this::print));
        String summary = "killed " + report.count(HintEvaluation.Result::killed) + "/" + entries.size()
                + "; first rule: right " + report.count(HintEvaluation.Result::hasRightRule)
                + "; hints: " + counts(report, HintEvaluation.Fit.values(), HintEvaluation.Result::fit)
                + "; pages: " + counts(report, WrittenPage.Marks.values(), HintEvaluation.Result::page)
                + "; lines: " + counts(report, NamedLine.values(), HintEvaluation.Result::line)
                + "; lists of events: checked " + report.count(result -> result.gaps() != null)
                + ", incomplete " + report.count(HintEvaluation.Result::lacksEvents);
        report.byLab()
                .forEach((lab, results) ->
                        printLine(lab + ": short first failures " + results.count(HintEvaluation.Result::hasShortStory)
                                + "/" + results.hints().size()));
        long english = report.count(result -> !result.english().isEmpty());
        finish(report, startNanos, summary + (EnglishPhrases.areUnwanted() ? "; with English " + english : ""));
        return report.meetsGoal() ? ExitCode.OK : ExitCode.FAILURE;
    }

    private static <T> String counts(
            HintEvaluation.Report report, T[] values, Function<HintEvaluation.Result, T> part) {
        return Stream.of(values)
                .map(value -> value + " " + report.count(result -> value.equals(part.apply(result))))
                .collect(Collectors.joining(", "));
    }

    private void print(HintEvaluation.Result result) {
        String hint =
                result.hint() == null ? "" : "; " + result.hint() + " cites " + result.cites() + " in " + result.test();
        printLine(String.format(
                "%-11s %-8s %-44s breaks %s%s%s",
                result.fit(),
                Objects.toString(result.page(), "-"),
                result.lab() + "/" + result.id(),
                result.rules(),
                hint,
                result.killed() ? "" : "; NOT KILLED"));
        if (result.named() != null && !result.hasRightRule()) {
            printLine("      rule: the report names " + result.named());
        }
        StorySize size = result.size();
        if (size != null && !size.isShort()) {
            printLine("      long: " + size.events() + " events, " + size.words() + " words"
                    + (size.largeNumbers() ? ", large numbers" : ""));
        }
        if (result.line() == NamedLine.NOT_ON_PAGE) {
            printLine("      line: the page does not show it in a marked event");
        }
        if (result.lacksEvents()) {
            result.gaps().forEach(gap -> printLine("      events: " + gap));
        }
        result.english().forEach(phrase -> printLine("      English: " + phrase));
    }

    // ---- variants -------------------------------------------------------------------------------------------------

    private int evaluateVariants(PatchRunner runner, List<PatchRepository.Entry> entries) {
        long startNanos = System.nanoTime();
        ListMultimap<PatchRepository.Entry, VariantReport.FalseAlarm> inLaterLabs =
                LaterLabs.evaluate(runner, entries, this::printLine);
        VariantReport report = VariantReport.of(runner.evaluateAll(
                entries,
                (same, entry) -> VariantEvaluation.evaluate(same, entry, inLaterLabs.get(entry)),
                this::print));
        finish(report, startNanos, "clean " + report.clean() + "/" + report.total());
        if (report.has(VariantReport.Status.BAD_PATCH)) {
            return ExitCode.INTERNAL_ERROR;
        }
        return report.clean() == report.total() ? ExitCode.OK : ExitCode.FAILURE;
    }

    private void print(VariantResult variant) {
        String details = switch (variant.status()) {
            case CLEAN -> "passed all tests";
            case FALSE_ALARM ->
                "correct, but failed " + Quantity.of(variant.falseAlarms().size(), "test");
            case BAD_PATCH -> pathOfPatch(variant.lab(), variant.id()) + " " + variant.reason();
        };
        print(variant.status(), variant.lab(), variant.id(), variant.schedules(), variant.seconds(), details);
        for (VariantReport.FalseAlarm alarm : variant.falseAlarms()) {
            printLine("      " + alarm.test() + " (seed " + alarm.seed() + "): "
                    + (alarm.property() == null ? "" : alarm.property() + ": ") + alarm.message());
        }
    }

    // ---- mutants and variants -------------------------------------------------------------------------------------

    private void print(Object status, String lab, String id, long schedules, double seconds, String details) {
        printLine(String.format(
                Locale.ROOT, "%-14s %-44s %5d runs %6.1f s  %s", status, lab + "/" + id, schedules, seconds, details));
    }

    private void finish(Object report, long startNanos, String summary) {
        if (json != null) {
            Json.write(json, report);
        }
        printLine(String.format(Locale.ROOT, "%.1f s; seed %d", (System.nanoTime() - startNanos) / 1e9, seed));
        printLine(summary);
    }

    private String pathOfPatch(String lab, String id) {
        Path file = patchesIn(folder, variants).fileOf(lab, id);
        return file.startsWith(LabHome.path()) ? LabHome.path().relativize(file).toString() : file.toString();
    }
}
