// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.Jobs;
import io.multiraft.grader.classroom.JsonFiles;
import io.multiraft.grader.classroom.MeetingKeys;
import io.multiraft.grader.classroom.MeetingKeys.Try;
import io.multiraft.grader.classroom.Meetings;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.roster.MarkSheets;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.table.Csv;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.hunt.MeetingPage;
import io.multiraft.grader.hunt.PlantedBug;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Quantity;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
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
    private final SortedSet<String> withdrawn = new ConcurrentSkipListSet<>();
    private final SortedSet<String> updated = new ConcurrentSkipListSet<>();
    private MeetingKeys keys;

    @Override
    public Integer call() {
        if (jobs < 1 || minutes < 1) {
            throw new IllegalArgumentException("--jobs and --time-limit must be positive");
        }
        ResultFolder results = options.results();
        GradedAssignment lab = results.readGraded().lab(name);
        keys = new MeetingKeys(lab);
        ClassState state = options.state();
        GradeTable table = results.update(() -> state.beforeChange(results.read(), List.of(name)));
        List<Row> rows = table.rows();
        if (!lab.options().hasSecretSeed()) {
            printNotice(name
                    + " was graded with a seed that students know, so they can work out their bugs;"
                    + " to prevent this, grade it with --seed-file and --change-settings first");
        }
        Sandbox.Mode sandbox = state.sandboxFor(lab.options(), lab.commandToFinish());
        Set<String> marked = completeSheet(lab.marks(), rows);
        List<Row> unmarked =
                rows.stream().filter(row -> !marked.contains(row.name())).toList();
        unmarked.forEach(this::withdrawOutdatedKeys);
        Meetings meetings = new Meetings(LabHome.path(), lab, Lists.transform(rows, Row::name), sandbox, minutes);
        List<Row> open = unmarked.stream().filter(this::canHunt).toList();
        printLine("preparing a bug and a spare one for " + Quantity.of(open.size(), "student")
                + (marked.isEmpty() ? "" : "; the folders of " + marked.size() + " with marks stay as they are"));
        AtomicInteger completed = new AtomicInteger();
        // students with the same code take turns, so that each gets other bugs
        Map<String, Collection<Row>> byCode =
                Multimaps.index(open, row -> resultOf(row).code()).asMap();
        Jobs.forEach(List.copyOf(byCode.values()), jobs, team -> {
            for (Row row : team) {
                String steps =
                        checkEarlierKeys(meetings, row) ? prepare(meetings, row, rows.indexOf(row)) : "not checked";
                printLine(completed.incrementAndGet() + "/" + open.size() + "  " + row.who() + "  " + steps);
            }
        });
        writeAllPages(rows);
        printSummary(results, lab);
        state.printOutdated(table);
        return ExitCode.OK;
    }

    private void printSummary(ResultFolder results, GradedAssignment lab) {
        if (!problems.isEmpty()) {
            printLine("nothing could be prepared for:");
            problems.forEach(problem -> printLine("  " + UntrustedText.printable(problem)));
        }
        Path folder = lab.store().huntFolder();
        printLine("folders for the students: " + folder.resolve("first") + " and " + folder.resolve("spare"));
        printLine("pages for the assistants: " + keys.folder());
        if (Files.exists(keys.allPages())) {
            printLine("all pages in one file, to print: " + keys.allPages());
        }
        printLine("enter the marks in " + lab.marks().first() + ", and a weight for " + name + MarkSheets.SUFFIX
                + " in " + results.rulesFile());
        if (!updated.isEmpty()) {
            printNotice(
                    "another version of the grader had prepared the meetings of " + String.join("; ", updated)
                            + "; the bugs that still work are kept, but their tests were chosen again, so copy the folders again");
        }
        if (!withdrawn.isEmpty()) {
            printNotice("discard the printed keys and the copied folders of " + String.join("; ", withdrawn)
                    + ", and use the new ones; the replaced ones are in " + keys.replaced());
        }
    }

    /** Tells the instructor before it moves anything, because the search that follows is long and may be interrupted. */
    private void withdrawOutdatedKeys(Row row) {
        for (Try attempt : Try.values()) {
            MeetingKeys.Key key = keys.read(row.name(), attempt).orElse(null);
            boolean hasPage = Files.exists(keys.page(row.name(), attempt));
            Optional<String> reason = key == null
                    ? Optional.of("its JSON file is missing").filter(_ -> hasPage)
                    : keys.changeSince(key, row.choices().get(name));
            if (reason.isPresent() && (hasPage || key.bug() != null)) {
                withdraw(row, attempt, reason.get());
            } else if (reason.isPresent()) {
                keys.withdraw(row.name(), attempt); // nothing was printed for it
            }
        }
    }

    private void withdraw(Row row, Try attempt, String reason) {
        printLine("the " + attempt + " key of " + row.who() + " is no longer valid, because " + reason);
        keys.withdraw(row.name(), attempt);
        withdrawn.add(row.who());
    }

    /** Keeps the bug of another grader only if it makes a hunt with this one. Returns false if that is not known. */
    private boolean checkEarlierKeys(Meetings meetings, Row row) {
        for (Try attempt : keys.unchecked(row.name())) {
            switch (meetings.check(row.name(), attempt, resultOf(row))) {
                case KEPT -> updated.add(row.who());
                case NO_LONGER_SHOWS ->
                    withdraw(row, attempt, "this version of the grader cannot tell its bug from the original");
                case FAILED -> {
                    problems.add(row.who() + ": the meeting of another version of the grader could not be checked;"
                            + " do not use it, and repeat this command, perhaps with a higher --time-limit");
                    return false;
                }
            }
        }
        return true;
    }

    /** The spare bugs follow all first ones, so that they are easy to leave out when printing. */
    private void writeAllPages(List<Row> rows) {
        List<MeetingPage> pages = new ArrayList<>();
        for (Try attempt : Try.values()) {
            for (Row row : rows) {
                keys.read(row.name(), attempt)
                        .map(MeetingKeys.Key::bug)
                        .ifPresent(bug -> pages.add(page(row, attempt, bug)));
            }
        }
        if (!pages.isEmpty()) {
            write(keys.allPages(), pages);
        }
    }

    private MeetingPage page(Row row, Try attempt, PlantedBug bug) {
        return new MeetingPage(Text.of("hunt.title." + attempt, row.who(), name), bug);
    }

    private void write(Path file, List<MeetingPage> pages) {
        String title = pages.size() == 1 ? pages.get(0).title().shown() : name + MarkSheets.SUFFIX;
        JsonFiles.writeText(file, MeetingPage.document(title, pages));
    }

    /** Writes a sheet for the students whom none has, and returns the keys of those who have marks. */
    private Set<String> completeSheet(MarkSheets sheets, List<Row> rows) {
        Map<String, String> names = new LinkedHashMap<>();
        rows.forEach(
                row -> names.put(row.name(), row.student().map(Student::name).orElse("")));
        sheets.forMissing(names).ifPresent(cells -> {
            Path file = sheets.unused();
            FileAccess.writeDurably(file, Csv.file(cells));
            if (!file.equals(sheets.first())) {
                printLine("the rows of new students are in " + file);
            }
        });
        return sheets.byStudent(names.keySet(), this::printNotice).keySet();
    }

    private SubmissionResult resultOf(Row row) {
        return row.verdict(name).orElse(null);
    }

    private boolean canHunt(Row row) {
        SubmissionResult result = resultOf(row);
        if (result == null || result.status() != SubmissionResult.Status.GRADED) {
            problems.add(row.who() + ": " + String.join(", ", row.grade(name).remarks()));
        } else if (Meetings.usableSteps(result).isEmpty()) {
            problems.add(row.who() + ": the code passes no step, not even in part");
        } else {
            return true;
        }
        return false;
    }

    /** Prepares both tries, and returns their steps. */
    private String prepare(Meetings meetings, Row row, int position) {
        List<String> steps = new ArrayList<>();
        for (Try attempt : Try.values()) {
            MeetingKeys.Key key = meetings.prepare(row.name(), position, attempt, resultOf(row));
            steps.add(attempt + ": " + (key.bug() == null ? "none" : key.bug().step()));
            if (key.bug() == null) {
                problems.add(row.who() + ", " + attempt + " bug: " + key.problem());
                break;
            }
            write(keys.page(row.name(), attempt), List.of(page(row, attempt, key.bug())));
        }
        return String.join(", ", steps);
    }
}
