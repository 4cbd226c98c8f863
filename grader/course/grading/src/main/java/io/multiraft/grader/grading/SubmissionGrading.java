// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.grading;

import com.google.common.base.Ascii;
import com.google.common.base.Throwables;
import io.multiraft.grader.console.Console;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.JavaCommand;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.Purpose;
import io.multiraft.grader.run.FailurePages;
import io.multiraft.grader.run.GradingProgress;
import io.multiraft.grader.run.GradingRequest;
import io.multiraft.grader.run.RunSeeds;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.run.Selection;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Language;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The process that grades one submission of a class. It reads a {@link Request} and writes one {@link Result}. It leaves the
 * progress and the failures of the instructor's own code alone.
 */
public final class SubmissionGrading {
    /**
     * What to grade, and how.
     *
     * @param target an assignment or a test
     * @param sandbox null if the code runs without isolation
     * @param pages the folder for the pages of failures; null if only the points are wanted
     */
    public record Request(
            String target, long seed, long schedules, Sandbox.Mode sandbox, Language language, Path pages) {}

    /** Either the {@code report} or the {@code compilerErrors}; the other is null. */
    public record Result(GradeReport report, String compilerErrors) {}

    private static final int MAX_ERRORS_LENGTH = 20_000;

    private SubmissionGrading() {}

    /** The arguments name the submission, the file of the request and the file for the result. */
    public static void main(String[] args) {
        JavaCommand.endWithParent();
        Console.install();
        Request request = Json.read(Path.of(args[1]), Request.class);
        request.language().select();
        try {
            Json.write(Path.of(args[2]), grade(args[0], request));
            System.exit(ExitCode.OK);
        } catch (RuntimeException | Error e) {
            System.err.println(Throwables.getStackTraceAsString(e));
            System.exit(ExitCode.INTERNAL_ERROR); // other threads may still be running
        }
    }

    private static Result grade(String submission, Request request) {
        Path home = LabHome.path();
        GradedWork work = GradedWork.of(home, new TestCatalogue(), List.of(request.target()));
        Selection selection =
                Selection.in(work.catalogue(), work.tests(), List.of()).withRandomRuns(request.schedules());
        GradingRequest grading = GradingRequest.of(
                        home, Purpose.SUBMISSION, ImplementationChoice.all(submission), selection)
                .with(RunSeeds.from(request.seed()))
                .with(GradingRequest.Detail.FIRST_MISTAKE)
                .runWith(Optional.ofNullable(request.sandbox()).map(Sandbox::create), /* atATime= */ 1);
        if (request.pages() != null) {
            grading = grading.with(GradingRequest.Detail.FULL).with(new FailurePages(request.pages()));
        }
        try {
            return new Result(work.grade(grading, GradingProgress.NONE).report(), null);
        } catch (ImplementationException e) {
            if (e.kind() != ImplementationException.Kind.CODE) {
                throw e;
            }
            return new Result(null, Ascii.truncate(e.text().shown().strip(), MAX_ERRORS_LENGTH, ""));
        }
    }
}
