// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import io.multiraft.grader.classroom.SubmissionResult.Settings;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.grading.GradedWork;
import io.multiraft.grader.grading.SubmissionGrading;
import io.multiraft.grader.load.GraderVersion;
import io.multiraft.grader.load.Release;
import io.multiraft.grader.plan.CourseReview;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.submission.Skeletons;
import io.multiraft.grader.submission.StudentCode;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.io.UncheckedIOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/** Grades code with a {@link GradingProcess}, and turns every way in which that can end into a result. */
public record ProcessGrader(Path home, String lab, GradedWork work, String version) implements CodeGrader {
    /** The grader of {@code lab}. {@code home} is the root of this repository. */
    public static CodeGrader of(Path home, String lab) {
        GradedWork work = GradedWork.of(home, lab);
        String version = Revision.nameOf(
                        work.version() + GraderVersion.current().withHiddenTests())
                .substring(0, 16);
        return new ProcessGrader(home, lab, work, version);
    }

    @Override
    public Release release() {
        return Release.current();
    }

    @Override
    public long maxPoints() {
        return work.maxPoints();
    }

    @Override
    public Scoring scoring() {
        return Scoring.of(work);
    }

    @Override
    public long defaultSchedules() {
        return work.classSchedules();
    }

    @Override
    public List<String> warnings() {
        return new CourseReview(home).warnings();
    }

    @Override
    public Set<String> hiddenTests() {
        return work.catalogue().hiddenNames();
    }

    @Override
    public SubmissionResult grade(SortedMap<String, byte[]> code, LabOptions options, Sandbox.Mode sandbox) {
        Settings settings = options.settings(version);
        String hash = StudentCode.hash(code);
        BiFunction<Status, Text, SubmissionResult> withoutPoints = (status, reason) -> {
            Integer limit = status == Status.TIMED_OUT ? options.timeLimitMinutes() : null;
            return SubmissionResult.withoutPoints(lab, status, reason, work.maxPoints(), hash, settings, limit);
        };
        GradingProcess.Outcome<SubmissionGrading.Result> outcome;
        try {
            outcome = new GradingProcess(home, Duration.ofMinutes(options.timeLimitMinutes()), sandbox)
                    .grade(lab, code, settings, Language.ENGLISH, /* pages= */ null); // its messages are stored
        } catch (UncheckedIOException | InvalidPathException e) {
            return withoutPoints.apply(Status.ERROR, Text.of("feedback.reading-failed", e));
        }
        if (outcome.timedOut()) {
            return withoutPoints.apply(Status.TIMED_OUT, Text.of("feedback.time-limit-reached"));
        } else if (outcome.report().isEmpty()) {
            String cause = outcome.messages().isEmpty() ? "; the machine may lack memory" : ": " + outcome.messages();
            return withoutPoints.apply(
                    Status.ERROR, Text.verbatim("the grader ended with exit code " + outcome.exitCode() + cause));
        }
        SubmissionGrading.Result result = outcome.report().get();
        String errors = result.compilerErrors();
        if (errors == null) {
            return SubmissionResult.graded(lab, hash, settings, result.report());
        }
        String missing = work.tests().stream()
                .map(TestCase::lab)
                .distinct()
                .flatMap(each -> new Skeletons(home).missingFiles(each, code, errors).stream())
                .collect(Collectors.joining(", "));
        return missing.isEmpty()
                ? withoutPoints.apply(Status.DOES_NOT_COMPILE, Text.of("feedback.does-not-compile", errors))
                : withoutPoints.apply(Status.MISSING_FILES, Text.of("feedback.files-missing", missing, errors));
    }
}
