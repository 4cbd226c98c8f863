// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import io.multiraft.grader.classroom.SubmissionResult.Settings;
import io.multiraft.grader.console.LanguageChoice;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.hunt.PlantedBug;
import io.multiraft.grader.hunt.search.BugSearch;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.JavaCommand;
import io.multiraft.grader.launcher.JavaOptions;
import io.multiraft.grader.launcher.RunningTime;
import io.multiraft.grader.load.TemporarySources;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.run.SubmissionFolder;
import io.multiraft.grader.text.Language;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

/**
 * Runs {@code ./lab grade} in a process of its own, so that no submission can stop the grading of the others. The
 * process is killed after a time limit, and only the beginning of its standard error is kept.
 */
final class GradingProcess {
    private static final int MAX_MESSAGE_BYTES = 20_000;

    private final Path home;
    private final Duration timeLimit;
    private final Sandbox.Mode sandbox;
    private volatile boolean shuttingDown;

    /**
     * How the process has ended.
     *
     * @param report empty if the process has written none, or if it timed out
     * @param timedOut whether the process was ended because of the time limit
     * @param messages beginning of what it has printed to standard error
     * @param compilerErrors present only if the grader has found that the code does not compile
     */
    record Outcome<T>(
            Optional<T> report, boolean timedOut, int exitCode, String messages, Optional<String> compilerErrors) {}

    /**
     * Takes the parameters that are the same for all submissions.
     *
     * @param home root of this repository
     */
    GradingProcess(Path home, Duration timeLimit, Sandbox.Mode sandbox) {
        this.home = home;
        this.timeLimit = timeLimit;
        this.sandbox = sandbox;
    }

    /** Grades the repository that consists of {@code code}. */
    Outcome<GradeReport> grade(String lab, Map<String, byte[]> code, Settings settings) {
        try (TemporaryFolder files = new TemporaryFolder("lab-files-")) {
            // its messages are stored
            return grade(List.of(lab, "--brief"), code, settings, Language.ENGLISH, new SubmissionFolder(files.path()));
        }
    }

    /** Runs one test of this repository. If it fails, the report names the page in {@code files} that shows the failure. */
    Outcome<GradeReport> analyse(String test, Map<String, byte[]> code, Settings settings, SubmissionFolder files) {
        return grade(List.of(test), code, settings, Language.current(), files);
    }

    /** Searches for a bug to plant in this repository. */
    Outcome<PlantedBug> plant(Map<String, byte[]> code, Settings settings, PlantedBug.Request request) {
        try (TemporaryFolder folder = new TemporaryFolder("lab-submission-")) {
            FileAccess.writeAll(folder.path().resolve(SubmissionResult.ANYBODY), code);
            Json.write(folder.path().resolve("request.json"), request);
            List<String> command = JavaCommand.of(javaOptions(settings), BugSearch.class.getName());
            command.addAll(List.of(SubmissionResult.ANYBODY, "request.json", "bug.json"));
            return FileAccess.unchecked(() ->
                    run(command, folder.path(), Files.createFile(folder.path().resolve("bug.json")), PlantedBug.class));
        }
    }

    private Outcome<GradeReport> grade(
            List<String> target,
            Map<String, byte[]> code,
            Settings settings,
            Language language,
            SubmissionFolder files) {
        try (TemporaryFolder sources = new TemporaryFolder("lab-submission-")) {
            FileAccess.writeAll(sources.path().resolve(SubmissionResult.ANYBODY), code);
            Path reportFile = Files.createTempFile("lab-report-", ".json");
            // all users of a machine can read the arguments of a process, but only its owner can read a temporary file
            Path seedOption = Files.createTempFile("lab-seed-", ".txt");
            try {
                Files.writeString(seedOption, "--seed " + settings.seed());
                List<String> options = javaOptions(settings);
                options.add(files.javaOption());
                List<String> command = JavaCommand.of(options, "io.multiraft.grader.cli.Lab");
                command.add("grade");
                command.add(LanguageChoice.OPTION + "=" + language.code());
                command.addAll(target);
                // a relative path, so that the report does not depend on the location of the folder
                command.addAll(List.of("--impl", "./" + SubmissionResult.ANYBODY, "--jobs", "1"));
                command.addAll(List.of("--schedules", Long.toString(settings.schedules())));
                command.addAll(List.of("--json", reportFile.toString()));
                command.add("@" + seedOption.toAbsolutePath());
                if (settings.isolated()) {
                    // the child gets a longer time limit, so that timeLimit, which run() enforces, is reached first
                    command.addAll(List.of("--isolated", "--time-limit", Long.toString(timeLimit.toMinutes() + 1)));
                    command.addAll(List.of("--sandbox", sandbox.name()));
                } else {
                    command.add("--no-isolated");
                }
                Outcome<GradeReport> outcome = run(command, sources.path(), reportFile, GradeReport.class);
                return Files.exists(files.compilerErrors()) && outcome.exitCode() == ExitCode.FAILURE
                        ? new Outcome<>(
                                Optional.empty(),
                                false,
                                outcome.exitCode(),
                                "",
                                Optional.of(firstBytes(Files.newInputStream(files.compilerErrors()))))
                        : outcome;
            } finally {
                Files.deleteIfExists(reportFile);
                Files.deleteIfExists(seedOption);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * With isolation, the process judges the runs of other processes. It then needs the optimising JIT compiler, above
     * all for a fast SHA-256.
     */
    private List<String> javaOptions(Settings settings) {
        List<String> options = new ArrayList<>(JavaOptions.FOR_SIMULATIONS);
        options.addAll(List.of(
                "-XX:TieredStopAtLevel=" + (settings.isolated() ? 4 : 1),
                "-Xmx1g",
                "-Dlab.home=" + home,
                "-Dlab.endsWithParent=true"));
        return options;
    }

    private <T> Outcome<T> run(List<String> command, Path folder, Path reportFile, Class<T> type) throws IOException {
        TemporarySources sources = new TemporarySources(home, folder.resolve(SubmissionResult.ANYBODY));
        try (sources) {
            return runProcess(command, folder, reportFile, type);
        }
    }

    private <T> Outcome<T> runProcess(List<String> command, Path folder, Path reportFile, Class<T> type)
            throws IOException {
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        Thread endWithThisProcess = new Thread(() -> {
            shuttingDown = true;
            end(process);
        });
        Runtime.getRuntime().addShutdownHook(endWithThisProcess);
        try {
            // in a thread of its own, because the common pool has fewer threads than there are processes
            CompletableFuture<String> messages = CompletableFuture.supplyAsync(
                    () -> firstBytes(new BufferedInputStream(process.getErrorStream())),
                    task -> new Thread(task, "messages").start());
            boolean ended = RunningTime.clock().await(process::waitFor, timeLimit);
            end(process);
            int exitCode = process.waitFor();
            if (shuttingDown) {
                throw new CancellationException("the grading was cancelled"); // so that no result is stored
            }
            boolean hasReport = ended && exitCode <= ExitCode.INTERNAL_ERROR && Files.size(reportFile) > 0;
            return new Outcome<>(
                    hasReport ? Optional.of(Json.read(reportFile, type)) : Optional.empty(),
                    !ended,
                    exitCode,
                    messages.join(),
                    Optional.empty());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the grading was interrupted", e);
        } finally {
            end(process);
            removeHook(endWithThisProcess);
        }
    }

    private static void removeHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // this process is ending, so the hook runs
        }
    }

    /** Ends the process and those that it has started. What it has printed can still be read. */
    private static void end(Process process) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.toHandle().destroyForcibly(); // Process.destroyForcibly would close the streams
    }

    private static String firstBytes(InputStream stream) {
        try (stream) {
            byte[] start = stream.readNBytes(MAX_MESSAGE_BYTES);
            stream.transferTo(OutputStream.nullOutputStream());
            return new String(start, StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            return ""; // the process was ended while it wrote
        }
    }
}
