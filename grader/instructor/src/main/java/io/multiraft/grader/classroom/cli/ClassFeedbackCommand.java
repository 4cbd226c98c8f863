// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.FailureDiagrams;
import io.multiraft.grader.classroom.Jobs;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.export.FeedbackPage;
import io.multiraft.grader.classroom.submission.FileNames;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.publish.Quantity;
import io.multiraft.grader.run.Sandbox;
import java.nio.file.Path;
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
    private ClassOptions options;

    @Mixin
    private RulesOptions rules;

    @Option(names = "--to", paramLabel = "DIR")
    private Path target;

    @Option(names = "--no-diagrams")
    private boolean omitsDiagrams;

    @Option(names = "--jobs", paramLabel = "N")
    private int jobs = Runtime.getRuntime().availableProcessors();

    private final Map<String, Sandbox.Mode> sandboxes = new ConcurrentHashMap<>();
    private ResultFolder results;
    private FailureDiagrams diagrams;
    private Set<String> hiddenTests;

    @Override
    public Integer call() {
        if (jobs < 1) {
            throw new IllegalArgumentException("--jobs must be positive");
        }
        results = options.results();
        GradeTable table = rules.table(results);
        table.notes().forEach(this::printNotice);
        hiddenTests = options.hiddenTests();
        diagrams = new FailureDiagrams(LabHome.path(), results);
        Path folder = target == null ? results.root().resolve("feedback") : target;
        Jobs.forEach(
                table.rows(),
                jobs,
                row -> FileAccess.write(
                        folder.resolve(FileNames.portable(row.name()) + ".html"),
                        FeedbackPage.of(row, hiddenTests, this::diagram)));
        printLine("wrote " + Quantity.of(table.rows().size(), "page") + " to " + folder);
        return ExitCode.OK;
    }

    private Optional<String> diagram(SubmissionResult result) {
        return FeedbackPage.testWithDiagram(result, hiddenTests)
                .filter(test -> !omitsDiagrams)
                .flatMap(test -> {
                    Sandbox.Mode sandbox = Sandbox.Mode.AUTO;
                    if (diagrams.isMissing(result)) {
                        printLine("drawing the first failure of " + result.submission() + " in " + result.lab());
                        sandbox = sandboxes.computeIfAbsent(
                                result.lab() + result.settings().isolated(),
                                any -> ClassGradingOptions.checkSandbox(
                                        results.options(result.lab()).with(result.settings()), err()));
                    }
                    Optional<String> page = diagrams.page(result, test, sandbox);
                    if (page.isEmpty()) {
                        printNotice("the page of " + result.submission() + " describes the failure in " + result.lab()
                                + " without a diagram, because no single run shows it");
                    }
                    return page;
                });
    }
}
