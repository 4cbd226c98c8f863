// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.FailureDiagrams;
import io.multiraft.grader.classroom.Jobs;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.export.FeedbackPage;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.submission.FileNames;
import io.multiraft.grader.text.Quantity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Writes a page for each student. */
@Command(name = "feedback")
final class ClassFeedbackCommand extends Subcommand {
    @Mixin
    private RulesOptions options;

    @Option(names = "--lab", paramLabel = "ASSIGNMENT")
    private String lab;

    @Option(names = "--to", paramLabel = "DIR|ZIP")
    private Path target;

    @Option(names = "--no-diagrams")
    private boolean omitsDiagrams;

    @Option(names = "--jobs", paramLabel = "N")
    private int jobs = Runtime.getRuntime().availableProcessors();

    private final Map<String, Sandbox.Mode> sandboxes = new ConcurrentHashMap<>();
    private Semester semester;
    private FailureDiagrams diagrams;
    private Set<String> hiddenTests;
    private OutputFiles files;

    @Override
    public Integer call() {
        if (jobs < 1) {
            throw new IllegalArgumentException("--jobs must be positive");
        }
        ResultFolder results = options.results();
        ClassState state = options.state(this::printNotice);
        GradeTable table = state.completeTable(results.readGraded());
        table.notes().forEach(this::printNotice);
        semester = table.semester();
        files = state.outputFiles(/* roster= */ null);
        Optional<String> onlyLab = Optional.ofNullable(lab).map(table::column);
        hiddenTests = ClassOptions.hiddenTests(semester);
        diagrams = new FailureDiagrams(LabHome.path(), results, semester);
        Path folder = target == null ? results.root().resolve("feedback") : target;
        if (folder.toString().toLowerCase(Locale.ROOT).endsWith(".zip") && !Files.isDirectory(folder)) {
            files.requireFree(target);
            writeArchive(table, state);
        } else {
            results.change(
                    () -> state.recordAsReturned(table, onlyLab.map(List::of).orElse(table.labs())));
            Jobs.forEach(
                    table.rows(),
                    jobs,
                    row -> files.write(
                            folder.resolve(FileNames.portable(row.name()) + ".html"),
                            FeedbackPage.of(options.results(), row, onlyLab, hiddenTests, this::diagram)));
            printLine("wrote " + Quantity.of(table.rows().size(), "page") + " to " + folder);
        }
        return ExitCode.OK;
    }

    private void writeArchive(GradeTable table, ClassState state) {
        if (lab == null && table.labs().size() > 1) {
            throw new IllegalArgumentException(
                    "an archive holds one lab; choose it with --lab " + String.join(" or --lab ", table.labs()));
        }
        String chosen = lab == null ? table.labs().get(0) : lab;
        FeedbackArchive archive =
                new FeedbackArchive(semester.lab(Semester.assignmentOf(chosen)), chosen, table.rows());
        List<Row> rows = new ArrayList<>();
        for (Row row : table.rows()) {
            // the page for a group has only the result of the tests
            boolean hasContent = !archive.isShared(row)
                    || (!Semester.isHunt(chosen) && !row.choices().get(chosen).needsGrading());
            if (archive.has(row) && !row.grades().get(chosen).isOpen() && hasContent) {
                rows.add(row);
            }
        }
        if (Semester.isHunt(chosen)) {
            printLine("students hand in nothing for a hunt, so upload the archive to the assignment "
                    + Semester.assignmentOf(chosen));
        }
        Jobs.forEach(
                rows,
                jobs,
                row -> archive.add(
                        row,
                        archive.isShared(row)
                                ? FeedbackPage.shared(
                                        options.results(),
                                        row.choices().get(chosen).result().orElseThrow(),
                                        hiddenTests,
                                        this::diagram)
                                : FeedbackPage.of(
                                        options.results(), row, Optional.of(chosen), hiddenTests, this::diagram)));
        state.results().change(() -> state.recordAsReturned(table, List.of(chosen)));
        files.write(target, archive.bytes());
        archive.notes().forEach(this::printLine);
        printLine("wrote " + Quantity.of(rows.size(), "page") + " about " + chosen + " to " + target);
    }

    private Optional<String> diagram(SubmissionResult result) {
        return FeedbackPage.testWithDiagram(result, hiddenTests)
                .filter(test -> !omitsDiagrams)
                .flatMap(test -> {
                    Sandbox.Mode sandbox = Sandbox.Mode.REQUIRE;
                    if (diagrams.isMissing(result)) {
                        printLine("drawing the first failure of " + result.submission() + " in " + result.lab());
                        sandbox = sandboxes.computeIfAbsent(
                                result.lab() + result.settings().isolated(),
                                any -> ClassGradingOptions.checkSandbox(
                                        semester.lab(result.lab())
                                                .facts()
                                                .options()
                                                .with(result.settings()),
                                        semester.lab(result.lab())));
                    }
                    Optional<String> page = diagrams.page(result, test, sandbox);
                    if (page.isEmpty()) {
                        printLine("the page of " + result.submission() + " describes the failure in " + result.lab()
                                + " without a diagram, because no single run shows it");
                    }
                    return page;
                });
    }
}
