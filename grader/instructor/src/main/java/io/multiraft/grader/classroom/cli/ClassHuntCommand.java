// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import com.google.common.collect.Multimaps;
import io.multiraft.grader.classroom.Jobs;
import io.multiraft.grader.classroom.LabRecord;
import io.multiraft.grader.classroom.Meetings;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.export.MeetingPage;
import io.multiraft.grader.classroom.roster.MarkSheets;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.table.Csv;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.publish.Quantity;
import io.multiraft.grader.run.RunSeeds;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prepares a bug hunt for each student, with the pages and the sheet for the assistants. */
@Command(name = "hunt")
final class ClassHuntCommand extends Subcommand {
    @Parameters(paramLabel = "ASSIGNMENT", descriptionKey = "LAB")
    private String name;

    @Mixin
    private ClassOptions options;

    @Option(names = "--jobs", paramLabel = "N")
    private int jobs = Runtime.getRuntime().availableProcessors();

    @Option(names = "--time-limit", paramLabel = "MINUTES")
    private int minutes = 5;

    private final SortedSet<String> problems = new ConcurrentSkipListSet<>();
    private final AtomicInteger completed = new AtomicInteger();

    @Override
    public Integer call() {
        if (jobs < 1 || minutes < 1) {
            throw new IllegalArgumentException("--jobs and --time-limit must be positive");
        }
        ResultFolder results = options.results();
        LabRecord lab = results.readGraded().lab(name);
        List<Row> rows = results.update(() -> new ClassState(results, this::printNotice).table(results.read()))
                .rows();
        if (!RunSeeds.from(lab.facts().options().seed()).isSecret()) {
            printNotice(
                    name
                            + " was graded with a seed that students know, so they can work out their bugs; to prevent this, grade it with --seed-file first");
        }
        Meetings meetings = new Meetings(
                LabHome.path(),
                lab,
                ClassGradingOptions.checkSandbox(lab.facts().options(), err()),
                minutes);
        Set<String> marked = completeSheet(lab.marks(), rows);
        List<Row> open = rows.stream()
                .filter(row -> !marked.contains(row.name()) && canHunt(row))
                .toList();
        printLine("preparing a bug and a spare one for " + Quantity.of(open.size(), "student")
                + (marked.isEmpty() ? "" : "; the folders of " + marked.size() + " with marks stay as they are"));
        // students with the same code take turns, so that each gets other bugs
        Jobs.forEach(
                List.copyOf(Multimaps.index(open, row -> resultOf(row).code())
                        .asMap()
                        .values()),
                jobs,
                team -> team.forEach(row -> {
                    String steps = prepare(meetings, row, rows.indexOf(row));
                    printLine(completed.incrementAndGet() + "/" + open.size() + "  " + row.who() + "  " + steps);
                }));
        if (!problems.isEmpty()) {
            printLine("nothing could be prepared for:");
            problems.forEach(problem -> printLine("  " + UntrustedText.printable(problem)));
        }
        Path folder = lab.store().huntFolder();
        printLine("folders for the students: " + folder.resolve("first") + " and " + folder.resolve("spare"));
        printLine("pages for the assistants: " + folder.resolve("keys"));
        printLine("enter the marks in " + lab.marks().first() + ", and a weight for " + name + MarkSheets.SUFFIX
                + " in " + results.rulesFile());
        return ExitCode.OK;
    }

    /** Adds the missing students to the sheet, and returns the keys of those who have marks. */
    private static Set<String> completeSheet(MarkSheets sheets, List<Row> rows) {
        Map<String, String> names = new LinkedHashMap<>();
        rows.forEach(
                row -> names.put(row.name(), row.student().map(Student::name).orElse("")));
        sheets.completed(names).ifPresent(cells -> FileAccess.writeDurably(sheets.first(), Csv.file(cells)));
        return sheets.read().stream()
                .filter(marks -> !marks.points().isEmpty())
                .flatMap(marks -> marks.keyAmong(names.keySet()).stream())
                .collect(Collectors.toSet());
    }

    private SubmissionResult resultOf(Row row) {
        return row.grades().get(name).result();
    }

    private boolean canHunt(Row row) {
        SubmissionResult result = resultOf(row);
        if (result != null && !Meetings.passedSteps(result).isEmpty()) {
            return true;
        }
        boolean isGraded = result != null && result.status() == SubmissionResult.Status.GRADED;
        problems.add(row.who() + ": "
                + (isGraded
                        ? "the code passes no step"
                        : String.join(", ", row.grades().get(name).remarks())));
        return false;
    }

    /** Prepares both tries, and returns their steps. */
    private String prepare(Meetings meetings, Row row, int position) {
        List<String> steps = new ArrayList<>();
        for (String attempt : Meetings.TRIES) {
            Meetings.Key key = meetings.prepare(row.name(), position, attempt, resultOf(row));
            steps.add(attempt + ": " + (key.bug() == null ? "none" : key.bug().step()));
            if (key.bug() == null) {
                problems.add(row.who() + ", " + attempt + " bug: " + key.problem());
                break;
            }
            Path file = meetings.keyFile(row.name(), attempt, ".html");
            String page = MeetingPage.of(Text.of("hunt.title." + attempt, row.who(), name), key.bug(), LabHome.path());
            if (!Files.exists(file) || !FileAccess.read(file).equals(page)) {
                FileAccess.writeDurably(file, page);
            }
        }
        return String.join(", ", steps);
    }
}
