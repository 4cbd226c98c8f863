// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import io.multiraft.grader.classroom.SubmissionResult.Settings;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.grading.SubmissionGrading;
import io.multiraft.grader.hunt.PlantedBug;
import io.multiraft.grader.hunt.search.BugSearch;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.JavaCommand;
import io.multiraft.grader.launcher.JavaOptions;
import io.multiraft.grader.launcher.RunningTime;
import io.multiraft.grader.load.TemporarySources;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.text.Language;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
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
 * Grades code in a process of its own, so that no submission can stop the grading of the others. The
 * process is killed after a time limit, and only the beginning of its standard error is kept.
 *
 * @param home root of this repository
 */
record GradingProcess(Path home, Duration timeLimit, Sandbox.Mode sandbox) {
    private static final int MAX_MESSAGE_BYTES = 20_000;

    /**
     * How the process has ended.
     *
     * @param report empty if the process has written none, or if it timed out
     * @param timedOut whether the process was ended because of the time limit
     * @param messages beginning of what it has printed to standard error
     */
    record Outcome<T>(Optional<T> report, boolean timedOut, int exitCode, String messages) {}

    /** Grades one test or assignment. The report names the page in the folder {@code pages} that shows a failure. */
    Outcome<SubmissionGrading.Result> grade(
            String target, Map<String, byte[]> code, Settings settings, Language language, Path pages) {
        SubmissionGrading.Request request = new SubmissionGrading.Request(
                target, settings.seed(), settings.schedules(), settings.isolated() ? sandbox : null, language, pages);
        return run(SubmissionGrading.class, code, settings, request, SubmissionGrading.Result.class);
    }

    /** Searches for a bug to plant in this repository. */
    Outcome<PlantedBug> plant(Map<String, byte[]> code, Settings settings, PlantedBug.Request request) {
        return run(BugSearch.class, code, settings, request, PlantedBug.class);
    }

    /** The request is in a private folder, because it has the seed, and all users of a machine can read the arguments of a process. */
    private <T> Outcome<T> run(
            Class<?> program, Map<String, byte[]> code, Settings settings, Object request, Class<T> type) {
        try (TemporaryFolder temporary = new TemporaryFolder("lab-submission-")) {
            Path folder = temporary.path();
            FileAccess.writeAll(folder.resolve(SubmissionResult.ANYBODY), code);
            Json.write(folder.resolve("request.json"), request);
            List<String> command = JavaCommand.of(javaOptions(settings), program.getName());
            // a relative path, so that the report does not depend on the location of the folder
            command.addAll(List.of("./" + SubmissionResult.ANYBODY, "request.json", "result.json"));
            TemporarySources sources = new TemporarySources(home, folder.resolve(SubmissionResult.ANYBODY));
            try (sources) {
                return FileAccess.unchecked(() -> runProcess(command, folder, type));
            }
        }
    }

    /**
     * With isolation, the process judges the runs of other processes. It then needs the optimising JIT compiler, above
     * all for a fast SHA-256.
     */
    private List<String> javaOptions(Settings settings) {
        List<String> options = new ArrayList<>(JavaOptions.FOR_SIMULATIONS);
        options.addAll(
                List.of("-XX:TieredStopAtLevel=" + (settings.isolated() ? 4 : 1), "-Xmx1g", "-Dlab.home=" + home));
        return options;
    }

    private <T> Outcome<T> runProcess(List<String> command, Path folder, Class<T> type) throws IOException {
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        Thread endWithThisProcess = new Thread(() -> end(process));
        Runtime.getRuntime().addShutdownHook(endWithThisProcess);
        try {
            // in a thread of its own, because the common pool has fewer threads than there are processes
            CompletableFuture<String> messages = CompletableFuture.supplyAsync(
                    () -> firstBytes(process.getErrorStream()),
                    Thread.ofPlatform().name("messages")::start);
            boolean ended = RunningTime.clock().await(process::waitFor, timeLimit);
            end(process);
            int exitCode = process.waitFor();
            Optional<T> report = Optional.of(folder.resolve("result.json"))
                    .filter(file -> ended && exitCode == ExitCode.OK && Files.exists(file))
                    .map(file -> Json.read(file, type));
            return new Outcome<>(report, !ended, exitCode, messages.join());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the grading was interrupted", e);
        } finally {
            end(process);
            removeHook(endWithThisProcess);
        }
    }

    /** If this process is ending, the hook has killed the child, whose outcome must not be stored. */
    private static void removeHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            throw new CancellationException("the grading was cancelled");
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
