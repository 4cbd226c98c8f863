// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import io.multiraft.grader.classroom.SubmissionResult.Settings;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.classroom.submission.RejectedSubmissionException;
import io.multiraft.grader.classroom.submission.StudentCode;
import io.multiraft.grader.classroom.submission.Submission;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.skeleton.SkeletonFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/**
 * Grades the submissions for one lab. Every submission gets exactly one result. A submission that already has one
 * is graded again only if its code or the settings have changed, or if it could not be graded.
 */
public final class ClassGrading {
    private final Path home;
    private final ResultFolder results;
    private final String lab;
    private final long maxPoints;
    private final GradingProcess process;

    /** Receives each result. Several threads call it, but never at the same time. */
    @FunctionalInterface
    public interface Listener {
        /**
         * A submission has a result.
         *
         * @param isNew false if the submission already had this result before
         */
        void completed(SubmissionResult result, boolean isNew);
    }

    /**
     * Creates a grading.
     *
     * @param home root of this repository
     * @param tests tests of the lab
     * @param timeLimit time limit for each submission
     * @param sandbox whether isolated code must run under bubblewrap
     */
    public ClassGrading(
            Path home, ResultFolder results, List<TestCase> tests, Duration timeLimit, Sandbox.Mode sandbox) {
        this.home = home;
        this.results = results;
        this.lab = tests.get(0).lab();
        this.maxPoints = tests.stream().mapToLong(TestCase::points).sum();
        this.process = new GradingProcess(home, timeLimit, sandbox);
    }

    /**
     * How to grade a class.
     *
     * @param part the submissions to grade
     * @param jobs number of submissions to grade at the same time
     * @param acceptsChangedCode whether to grade submissions in which given code was changed; the changes have no
     *     effect
     */
    public record Plan(Settings settings, Part part, int jobs, boolean acceptsChangedCode) {}

    /**
     * The names of earlier submissions that are not among {@code current}, for example because that is a folder of late
     * submissions. They stay in the class, and keep their results.
     */
    public List<String> otherSubmissions(List<Submission> current) {
        Set<String> currentNames = current.stream().map(Submission::name).collect(Collectors.toSet());
        return results.submissionNames(lab).stream()
                .filter(name -> !currentNames.contains(name))
                .toList();
    }

    /** The names of the {@code submissions} whose results would be replaced by a grading with {@code settings}. */
    public List<String> withOtherSettings(List<String> submissions, Settings settings) {
        return submissions.stream()
                .flatMap(name -> results.result(lab, name).stream())
                .filter(result -> result.status() == Status.GRADED && !result.isStillValid(result.code(), settings))
                .map(SubmissionResult::submission)
                .toList();
    }

    /** Grades {@code all} submissions of the class, or the part that {@code plan} names. */
    public void grade(List<Submission> all, Plan plan, Listener listener) {
        Map<String, String> files = all.stream().collect(Collectors.toMap(Submission::name, Submission::fileName));
        results.addSubmissions(lab, files.keySet(), files);
        ExecutorService threads = Executors.newFixedThreadPool(plan.jobs());
        try {
            List<Future<?>> running = new ArrayList<>();
            for (Submission submission : plan.part().of(all)) {
                running.add(threads.submit(() -> complete(submission, plan, listener)));
            }
            for (Future<?> each : running) {
                each.get();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the grading was interrupted", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("storing a result failed: " + e.getCause(), e.getCause());
        } finally {
            threads.shutdownNow();
        }
    }

    private void complete(Submission submission, Plan plan, Listener listener) {
        String name = submission.name();
        Optional<SubmissionResult> earlier = results.result(lab, name);
        SubmissionResult result;
        try {
            StudentCode code = StudentCode.read(submission, lab, home);
            String hash = code.hash();
            if (earlier.isPresent() && earlier.get().isStillValid(hash, plan.settings())) {
                report(earlier.get(), false, listener);
                return;
            }
            results.writeSources(lab, name, code);
            result = code.changedGivenCode().isEmpty() || plan.acceptsChangedCode()
                    ? gradeSources(name, hash, plan.settings())
                    : withoutPoints(name, Status.CHANGED_GIVEN_CODE, describeChanges(code), hash, plan.settings());
        } catch (RejectedSubmissionException e) {
            Status status = Status.valueOf(e.reason().name());
            result = withoutPoints(name, status, e.getMessage(), null, plan.settings());
        } catch (IOException | UncheckedIOException | InvalidPathException | OutOfMemoryError e) {
            result = withoutPoints(name, Status.ERROR, "reading the submission failed: " + e, null, plan.settings());
            if (earlier.map(SubmissionResult::regradeReason).isPresent()) {
                // the cause may be temporary, and the next grading could not restore the instructor's regrade
                report(result, true, listener);
                return;
            }
        }
        boolean isNew = !earlier.equals(Optional.of(result));
        results.write(result);
        report(result, isNew, listener);
    }

    private static String describeChanges(StudentCode code) {
        return "the submission changes given code: " + String.join(", ", code.changedGivenCode())
                + "; restore the original and hand in again";
    }

    private synchronized void report(SubmissionResult result, boolean isNew, Listener listener) {
        listener.completed(result, isNew);
    }

    /**
     * Grades the stored code of {@code submission} again, and keeps the earlier result.
     *
     * @param why why the submission is graded again
     * @throws IllegalArgumentException if the submission has no result yet, or if no code was found in it
     */
    public SubmissionResult regrade(String submission, String why, Settings settings) {
        SubmissionResult earlier = results.result(lab, submission)
                .orElseThrow(() -> new IllegalArgumentException("there is no result of " + submission + " in " + lab));
        if (earlier.code() == null) {
            throw new IllegalArgumentException("no code of " + lab + " was found in the submission of " + submission
                    + " ("
                    + earlier.reason() + "); replace it, and enter ./lab class grade again");
        }
        SubmissionResult result =
                gradeSources(submission, earlier.code(), settings).replacing(earlier, why);
        results.write(result);
        return result;
    }

    private SubmissionResult gradeSources(String submission, String codeHash, Settings settings) {
        GradingProcess.Outcome outcome = process.grade(lab, results.sources(lab), submission, settings);
        if (outcome.report().isPresent()) {
            return SubmissionResult.graded(
                    submission, lab, codeHash, settings, outcome.report().get());
        } else if (outcome.timedOut()) {
            return withoutPoints(submission, Status.TIMED_OUT, "the tests reached the time limit", codeHash, settings);
        } else if (outcome.exitCode() == 1) {
            // drop the lines that begin with "lab: ": they are about this machine, for example its missing sandbox
            String errors = outcome.messages().replaceAll("(?m)^lab: .*\\R", "");
            return compileErrorResult(submission, errors, codeHash, settings);
        }
        return withoutPoints(
                submission,
                Status.ERROR,
                "the grader ended with exit code " + outcome.exitCode() + ": " + outcome.messages(),
                codeHash,
                settings);
    }

    /**
     * The result for code that does not compile. If files of the skeleton are missing, the result names them, because
     * they are a likely cause of the errors.
     */
    private SubmissionResult compileErrorResult(String submission, String errors, String codeHash, Settings settings) {
        String module = Layer.firstOf(lab).module();
        Path sources = results.sources(lab).resolve(submission).resolve(module);
        List<String> missing = SkeletonFolder.fileNames(home.resolve(module)).stream()
                .filter(name -> !name.endsWith("package-info.java") && !Files.exists(sources.resolve(name)))
                .map(name -> name.substring(name.lastIndexOf('/') + 1))
                .toList();
        return missing.isEmpty()
                ? withoutPoints(
                        submission, Status.DOES_NOT_COMPILE, "the code does not compile: " + errors, codeHash, settings)
                : withoutPoints(
                        submission,
                        Status.MISSING_FILES,
                        "the code does not compile, because files are missing: " + String.join(", ", missing) + "\n"
                                + errors,
                        codeHash,
                        settings);
    }

    private SubmissionResult withoutPoints(
            String submission, Status status, String reason, String codeHash, Settings settings) {
        return new SubmissionResult(
                lab, submission, status, reason, 0, maxPoints, codeHash, settings, null, null, List.of());
    }
}
