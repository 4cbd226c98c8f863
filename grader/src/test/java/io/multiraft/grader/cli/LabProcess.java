// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.launcher.JavaCommand;
import io.multiraft.grader.testing.Polling;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A process that executes {@code ./lab}, and its output. */
final class LabProcess implements AutoCloseable {
    private final Process process;
    private final List<String> out = Collections.synchronizedList(new ArrayList<>());
    private final List<String> err = Collections.synchronizedList(new ArrayList<>());
    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();
    private final List<Thread> readers;

    private LabProcess(Process process) {
        this.process = process;
        this.readers = List.of(
                startReader(process.inputReader(StandardCharsets.UTF_8), out),
                startReader(process.errorReader(StandardCharsets.UTF_8), err));
    }

    /**
     * Starts the program that {@code ./lab} executes, with {@code arguments} and with the class path of the tests.
     */
    static LabProcess start(String... arguments) throws IOException {
        return start(List.of(), List.of(), List.of(arguments));
    }

    /** Like {@link #start(String...)}, with options for Java, and with the words of a {@code wrapper} before it. */
    static LabProcess start(List<String> wrapper, List<String> javaOptions, List<String> arguments) throws IOException {
        List<String> command = command();
        command.addAll(command.indexOf("-cp"), javaOptions);
        command.addAll(0, wrapper);
        command.addAll(arguments);
        return new LabProcess(new ProcessBuilder(command).start());
    }

    /** The {@code java} command line that tests use instead of the launcher {@code ./lab}. */
    static List<String> command() {
        List<String> command = JavaCommand.of(
                List.of("-XX:TieredStopAtLevel=1", "-Xmx256m", "-Dlab.home=" + System.getProperty("lab.home", "..")),
                Lab.class.getName());
        // only tests have SLF4J, and it prints warnings
        command.replaceAll(word -> Arrays.stream(word.split(File.pathSeparator, -1))
                .filter(entry -> !entry.contains("slf4j"))
                .collect(Collectors.joining(File.pathSeparator)));
        return command;
    }

    private Thread startReader(BufferedReader from, List<String> lines) {
        Thread reader = new Thread(() -> {
            try (from) {
                for (String line = from.readLine(); line != null; line = from.readLine()) {
                    lines.add(line);
                    if (line.startsWith("ready: ")) {
                        ready.complete(true);
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } finally {
                ready.complete(false); // no effect if the server was ready before
            }
        });
        reader.setDaemon(true);
        reader.start();
        return reader;
    }

    /** Waits until the server prints that it is ready. Fails if the process ends first. */
    LabProcess awaitReady() {
        if (!ready.join()) {
            throw new AssertionError("the process ended with exit code " + awaitExitCode() + ": " + out + " " + err);
        }
        return this;
    }

    /** Waits until a line of either output contains {@code text}, and returns it. Fails if the process ends first. */
    String awaitLine(String text) throws InterruptedException {
        Polling polling = new Polling();
        while (true) {
            boolean hasEnded = readers.stream().noneMatch(Thread::isAlive);
            Optional<String> found = Stream.concat(out().stream(), err().stream())
                    .filter(line -> line.contains(text))
                    .findFirst();
            if (found.isPresent() || hasEnded) {
                return found.orElseThrow(
                        () -> new AssertionError("no line contains '" + text + "': " + out + " " + err));
            }
            polling.pause(out);
        }
    }

    /** Waits until the process ends, and returns its exit code. */
    int awaitExitCode() {
        try {
            int code = process.waitFor();
            for (Thread reader : readers) {
                reader.join();
            }
            return code;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    /** Id of the process. */
    long pid() {
        return process.pid();
    }

    /** Sends SIGKILL and waits until the process has ended. */
    void kill() {
        process.toHandle().destroyForcibly(); // Process.destroyForcibly would close the output while it is read
        awaitExitCode();
    }

    /** Sends SIGTERM, waits until the process has ended and returns its exit code. */
    int terminate() {
        process.toHandle().destroy(); // Process.destroy would discard the last output
        return awaitExitCode();
    }

    /** Lines that the process has printed to standard output. */
    List<String> out() {
        return List.copyOf(out);
    }

    /** Lines that the process has printed to standard error. */
    List<String> err() {
        return List.copyOf(err);
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
