// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.mutants.BadPatchException;
import io.multiraft.grader.mutants.HintEvaluation;
import io.multiraft.grader.mutants.MutantEvaluation;
import io.multiraft.grader.mutants.MutantReport;
import io.multiraft.grader.mutants.MutantReport.MutantResult;
import io.multiraft.grader.mutants.PatchFile;
import io.multiraft.grader.mutants.PatchRepository;
import io.multiraft.grader.mutants.PatchRunner;
import io.multiraft.grader.mutants.VariantEvaluation;
import io.multiraft.grader.mutants.VariantReport;
import io.multiraft.grader.mutants.VariantReport.VariantResult;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Tests the grader itself with mutants, which must fail, and with correct variants, which must pass. */
@Command(name = "mutants", mixinStandardHelpOptions = true, sortOptions = false)
final class MutantsCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "TARGET", descriptionKey = "TARGET", defaultValue = "all")
    private List<String> targets;

    @Option(names = "--list")
    private boolean list;

    @Option(names = "--variants")
    private boolean variants;

    @Option(names = "--hints")
    private boolean hints;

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
        List<PatchRepository.Entry> entries =
                new PatchRepository(folder == null ? defaultFolder() : folder).select(targets);
        if (list) {
            return listPatches(entries);
        }
        int threads = jobs != null ? jobs : Runtime.getRuntime().availableProcessors();
        try (PatchRunner runner = new PatchRunner(
                LabHome.path(), seed, schedules == null ? 0 : schedules, Math.min(threads, entries.size()))) {
            if (hints) {
                return evaluateHints(runner, entries);
            }
            return variants ? evaluateVariants(runner, entries) : evaluateMutants(runner, entries);
        }
    }

    private Path defaultFolder() {
        return LabHome.path().resolve("grader/src/test").resolve(variants ? "variants" : "mutants");
    }

    // ---- list -----------------------------------------------------------------------------------------------------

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
        printLine(String.format("%-50s %-2s  %s", id, patch.step(), joinWithOr(patch.expected()))
                .stripTrailing());
        printLine("    " + patch.description());
    }

    // ---- mutants --------------------------------------------------------------------------------------------------

    private int evaluateMutants(PatchRunner runner, List<PatchRepository.Entry> entries) {
        long startNanos = System.nanoTime();
        MutantReport report = MutantReport.of(
                runner.evaluateAll(entries, entry -> MutantEvaluation.evaluate(runner, entry), this::print));
        write(report);
        printSummary(startNanos, "killed " + report.killed() + "/" + report.total());
        if (report.has(MutantReport.Status.BAD_PATCH)) {
            return ExitCode.INTERNAL_ERROR;
        }
        return report.killed() == report.total() ? ExitCode.OK : ExitCode.FAILURE;
    }

    private void print(MutantResult mutant) {
        String details = switch (mutant.status()) {
            case KILLED ->
                mutant.property() + " in " + mutant.tests().get(mutant.tests().size() - 1);
            case SURVIVED -> "expected " + joinWithOr(mutant.expected());
            case WRONG_PROPERTY ->
                "expected " + joinWithOr(mutant.expected()) + ", but violated "
                        + mutant.failures().stream()
                                .map(failure -> failure.property() + " in " + failure.test())
                                .collect(Collectors.joining(", "));
            case BAD_PATCH -> pathOfPatch(mutant.lab(), mutant.id()) + " " + mutant.reason();
        };
        print(mutant.status(), mutant.lab(), mutant.id(), mutant.schedules(), mutant.seconds(), details);
    }

    private int evaluateHints(PatchRunner runner, List<PatchRepository.Entry> entries) {
        long startNanos = System.nanoTime();
        HintEvaluation.Report report = new HintEvaluation.Report(
                runner.evaluateAll(entries, entry -> HintEvaluation.evaluate(runner, entry), this::print));
        write(report);
        printSummary(
                startNanos,
                Stream.of(HintEvaluation.Fit.values())
                        .map(fit -> fit + " " + report.count(fit))
                        .collect(Collectors.joining(", ")));
        return report.meetsGoal() ? ExitCode.OK : ExitCode.FAILURE;
    }

    private void print(HintEvaluation.Result result) {
        String hint =
                result.hint() == null ? "" : "; " + result.hint() + " cites " + result.cites() + " in " + result.test();
        printLine(String.format(
                "%-11s %-44s breaks %s%s", result.fit(), result.lab() + "/" + result.id(), result.rules(), hint));
    }

    // ---- variants -------------------------------------------------------------------------------------------------

    private int evaluateVariants(PatchRunner runner, List<PatchRepository.Entry> entries) {
        long startNanos = System.nanoTime();
        VariantReport report = VariantReport.of(
                runner.evaluateAll(entries, entry -> VariantEvaluation.evaluate(runner, entry), this::print));
        write(report);
        printSummary(startNanos, "clean " + report.clean() + "/" + report.total());
        if (report.has(VariantReport.Status.BAD_PATCH)) {
            return ExitCode.INTERNAL_ERROR;
        }
        return report.clean() == report.total() ? ExitCode.OK : ExitCode.FAILURE;
    }

    private void print(VariantResult variant) {
        String details = switch (variant.status()) {
            case CLEAN -> "passed all tests";
            case FALSE_ALARM ->
                "correct, but failed " + variant.falseAlarms().size()
                        + (variant.falseAlarms().size() == 1 ? " test" : " tests");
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

    private void printSummary(long startNanos, String summary) {
        printLine(String.format(Locale.ROOT, "%.1f s; seed %d", (System.nanoTime() - startNanos) / 1e9, seed));
        printLine(summary);
    }

    private void write(Object report) {
        if (json != null) {
            Json.write(json, report);
        }
    }

    private String pathOfPatch(String lab, String id) {
        Path file = (folder == null ? defaultFolder() : folder).resolve(lab).resolve(id + ".patch");
        return file.startsWith(LabHome.path()) ? LabHome.path().relativize(file).toString() : file.toString();
    }

    private static String joinWithOr(Iterable<?> names) {
        StringBuilder text = new StringBuilder();
        names.forEach(name -> text.append(text.isEmpty() ? "" : " or ").append(name));
        return text.toString();
    }

    private void printLine(String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(text);
    }
}
