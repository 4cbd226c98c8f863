// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.ClassGrading;
import io.multiraft.grader.classroom.LabOptions;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.SubmissionResult.Settings;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.roster.StudentIndex;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.text.Names;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Grades one submission again. */
@Command(name = "regrade")
final class ClassRegradeCommand extends Subcommand {
    @Parameters(paramLabel = "WHO", descriptionKey = "WHO")
    private String who;

    @Option(names = "--why", paramLabel = "TEXT", required = true)
    private String why;

    @Option(names = "--lab", paramLabel = "LAB")
    private String lab;

    @Mixin
    private ClassOptions options;

    @Mixin
    private ClassGradingOptions gradingOptions;

    @Override
    public Integer call() {
        ResultFolder results = options.results();
        List<String> labs = results.labs();
        String chosenLab = lab == null ? labs.get(labs.size() - 1) : lab;
        List<TestCase> tests = ClassOptions.testsOf(chosenLab);
        String submission = results.roster()
                .filter(roster -> results.result(chosenLab, who).isEmpty())
                .flatMap(roster -> new StudentIndex(roster).named(who).stream().findFirst())
                .map(Student::key)
                .orElse(who);
        Settings earlier = results.result(chosenLab, submission)
                .map(SubmissionResult::settings)
                .orElseThrow(() -> new IllegalArgumentException("there is no result of " + submission + " for "
                        + chosenLab + Names.suggestion(submission, results.submissionNames(chosenLab).stream())));
        LabOptions chosen = gradingOptions.over(results.options(chosenLab).with(earlier), null);
        Sandbox.Mode sandbox = ClassGradingOptions.checkSandbox(chosen, err());
        SubmissionResult result =
                new ClassGrading(LabHome.path(), results, tests, chosen, sandbox).regrade(submission, why);
        printLine("before  " + ClassOptions.describe(result.earlier().get(0)));
        printLine("now     " + ClassOptions.describe(result));
        return result.status() == Status.ERROR ? ExitCode.INTERNAL_ERROR : ExitCode.OK;
    }
}
