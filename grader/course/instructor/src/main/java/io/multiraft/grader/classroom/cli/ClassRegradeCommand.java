// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import com.google.common.collect.Iterables;
import io.multiraft.grader.classroom.Attempt;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.CodeGrader;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.LabOptions;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Revision;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.WorkingCopies;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.run.Sandbox;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** Grades one submission again. */
@Command(name = "regrade")
final class ClassRegradeCommand extends Subcommand {
    @Parameters(paramLabel = "WHO", descriptionKey = "WHO")
    private String who;

    @Option(names = "--why", paramLabel = "TEXT", required = true)
    private String why;

    @Option(names = "--lab", paramLabel = "ASSIGNMENT")
    private String lab;

    @Mixin
    private ClassOptions options;

    @Mixin
    private ClassGradingOptions gradingOptions;

    @ParentCommand
    private ClassCommand parent;

    private GradeTable table;
    private CodeGrader grader;

    @Override
    public Integer call() {
        ResultFolder results = options.results();
        results.readGraded(); // so that a wrong folder is not created
        ClassState state = options.state();
        table = results.update(() -> state.table(results.read()));
        GradedAssignment record = table.semester().lab(lab == null ? onlyLab() : lab);
        List<Choice> team = team(record.name());
        Choice choice = team.get(0);
        SortedMap<String, byte[]> code = code(record, team);
        LabOptions chosen = gradingOptions.over(
                record.options().with(choice.attempt().revisions().getLast().settings()));

        Sandbox.Mode sandbox = state.sandboxFor(chosen, "");
        printLine("grading " + record.name() + " of "
                + team.stream().map(Choice::submission).collect(Collectors.joining(" + ")) + " again");
        grader = parent.grader(record.name());
        if (choice.result()
                .filter(old -> old.isOfAnotherGrader(grader.version()))
                .isPresent()) {
            printLine(
                    "the grader or the course has changed since this submission was graded, and the regrade uses today's;"
                            + " to grade as then, repeat this command in a clone of that time, with --results");
        }
        SubmissionResult result = grader.grade(code, chosen, sandbox);
        printLine("before  " + choice.result().map(SubmissionResult::summary).orElse("not graded yet"));
        printLine("now     " + result.summaryWithLayers());
        if (!result.isVerdict()) {
            printNotice(
                    "the regrade has come to no verdict, so nothing has changed; repeat it, perhaps with a higher --time-limit");
            return ExitCode.INTERNAL_ERROR;
        }
        results.change(() -> store(result, code, team, state));
        state.finish(List.of(record.name()), new AcceptOption());
        return ExitCode.OK;
    }

    private void store(SubmissionResult result, SortedMap<String, byte[]> code, List<Choice> team, ClassState state) {
        Semester semester = state.results().read();
        state.beforeChange(semester, List.of(result.lab()));
        GradedAssignment record = semester.lab(result.lab());
        Revision revision = Revision.of(record.store().add(code), result.settings(), why);
        record.store().addGrader(grader);
        record.store().add(revision, result);
        state.results().write(record.regraded(team.stream().map(Choice::attempt).toList(), revision));
    }

    /** The lab whose code was corrected. Without a correction, the student must have only one. */
    private String onlyLab() {
        List<String> labs =
                table.labs().stream().filter(each -> choice(each).isPresent()).toList();
        List<String> corrected =
                labs.stream().filter(each -> corrected(team(each)).isPresent()).toList();
        if (corrected.size() > 1) {
            throw new IllegalArgumentException("the code of " + who
                    + " was corrected in several labs; choose one with --lab " + String.join(" or --lab ", corrected));
        } else if (corrected.isEmpty() && labs.size() > 1) {
            throw new IllegalArgumentException("no code of " + who + " was corrected; choose the assignment with --lab "
                    + String.join(" or --lab ", labs));
        }
        return Iterables.getLast(
                corrected.isEmpty() ? labs : corrected, table.semester().labs().lastKey());
    }

    private Optional<Choice> choice(String each) {
        return table.named(who, each).stream()
                .flatMap(row -> row.choice(each).stream())
                .findFirst();
    }

    /** The named student, and then the others who have handed in the same code as a team. */
    private List<Choice> team(String each) {
        Choice own = choice(each)
                .orElseThrow(() -> new IllegalArgumentException("there is no result of " + who + " for " + each
                        + (table.named(who, each).isEmpty() ? table.suggestion(who) : "")));
        String code = own.attempt().code();
        Stream<Choice> members = table.choices(each).values().stream()
                .filter(other -> own.team() != null && own.team().equals(other.team()))
                .filter(other -> Objects.equals(code, other.attempt().code()));
        return Stream.concat(Stream.of(own), members).distinct().toList();
    }

    /** The first member of {@code team} whose code the instructor has corrected. */
    private static Optional<Choice> corrected(List<Choice> team) {
        return team.stream()
                .filter(member ->
                        member.lab().copies().correction(member.submission()).isPresent())
                .findFirst();
    }

    private SortedMap<String, byte[]> code(GradedAssignment record, List<Choice> team) {
        Attempt attempt = team.get(0).attempt();
        WorkingCopies copies = record.copies();
        Optional<Choice> corrected = corrected(team);
        if (attempt.code() == null) {
            String reason = attempt.rejection() == null
                    ? ""
                    : " (" + attempt.rejection().reason() + ")";
            throw new IllegalArgumentException("no code of " + record.name() + " was found in the submission of " + who
                    + reason + "; replace it in the download of " + record.name() + ", and grade that download again");
        } else if (corrected.isPresent() && !copies.isCurrent(corrected.get())) {
            throw new IllegalArgumentException("by your rules, " + attempt.file() + " counts now, but "
                    + copies.sources(corrected.get().submission())
                    + " has another attempt; run " + record.commandToFinish() + ", and then correct the code");
        }
        String stored = attempt.revisions().getLast().code();
        return corrected
                .flatMap(member -> copies.correction(member.submission()))
                .orElseGet(() -> record.store().code(stored));
    }
}
