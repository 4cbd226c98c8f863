// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.FailureDiagrams;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.Jobs;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.export.FeedbackPage;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.submission.FileNames;
import io.multiraft.grader.text.Quantity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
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

    private final FailureDiagrams diagrams = new FailureDiagrams(LabHome.path());
    private Semester semester;
    private Set<String> hiddenTests;
    private ClassState state;

    @Override
    public Integer call() {
        if (jobs < 1) {
            throw new IllegalArgumentException("--jobs must be positive");
        }
        ResultFolder results = options.results();
        state = options.state();
        GradeTable table = state.completeTable();
        table.notes().forEach(this::printNotice);
        semester = table.semester();
        OutputFiles files = state.outputFiles(/* roster= */ null);
        Optional<String> onlyLab = Optional.ofNullable(lab).map(table::column);
        hiddenTests = semester.hiddenTests(new TestCatalogue());
        Path folder = target == null ? results.root().resolve("feedback") : target;
        if (folder.toString().toLowerCase(Locale.ROOT).endsWith(".zip") && !Files.isDirectory(folder)) {
            files.requireFree(target);
            writeArchive(table, files);
        } else {
            results.change(
                    () -> state.recordAsReturned(table, onlyLab.map(List::of).orElse(table.labs())));
            Jobs.forEach(state.shown(table).rows(), jobs, row -> {
                Path file = folder.resolve(FileNames.portable(row.name()) + ".html");
                files.write(file, newPage().of(row, onlyLab));
            });
            printLine("wrote " + Quantity.of(table.rows().size(), "page") + " to " + folder);
        }
        return ExitCode.OK;
    }

    private void writeArchive(GradeTable table, OutputFiles files) {
        if (lab == null && table.labs().size() > 1) {
            throw new IllegalArgumentException(
                    "an archive holds one lab; choose it with --lab " + String.join(" or --lab ", table.labs()));
        }
        String chosen = lab == null ? table.labs().get(0) : lab;
        FeedbackArchive archive = new FeedbackArchive(
                semester.lab(Semester.assignmentOf(chosen)),
                chosen,
                state.shown(table).rows());
        if (Semester.isHunt(chosen)) {
            printLine("students hand in nothing for a hunt, so upload the archive to the assignment "
                    + Semester.assignmentOf(chosen));
        }
        byte[] content = archive.bytes(this::newPage, jobs);
        state.results().change(() -> state.recordAsReturned(table, List.of(chosen)));
        files.write(target, content);
        archive.notes().forEach(this::printLine);
        printLine("wrote " + Quantity.of(archive.pageCount(), "page") + " about " + chosen + " to " + target);
    }

    private FeedbackPage newPage() {
        return new FeedbackPage(
                options.results(), hiddenTests, omitsDiagrams ? (_, _) -> Optional.empty() : this::diagram);
    }

    private Optional<String> diagram(SubmissionResult result, GradeReport.Test test) {
        GradedAssignment assignment = semester.lab(result.lab());
        Optional<String> page = diagrams.page(assignment, result, test, () -> {
            printLine("drawing the first failure of " + result.submission() + " in " + result.lab());
            return state.sandboxFor(assignment.options().with(result.settings()), assignment.commandToFinish());
        });
        if (page.isEmpty()) {
            printLine("the page of " + result.submission() + " describes the failure in " + result.lab()
                    + " without a diagram, because no single run shows it");
        }
        return page;
    }
}
