// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import com.google.common.util.concurrent.Uninterruptibles;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.JavaCommand;
import io.multiraft.grader.testing.Polling;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A process that executes {@code ./lab}, and its output. */
final class LabProcess implements AutoCloseable {
    private final Process process;
    private final List<String> out = Collections.synchronizedList(new ArrayList<>());
    private final List<String> err = Collections.synchronizedList(new ArrayList<>());
    private final List<Thread> readers;

    private LabProcess(Process process) {
        this.process = process;
        this.readers = List.of(
                startReader(process.inputReader(StandardCharsets.UTF_8), out),
                startReader(process.errorReader(StandardCharsets.UTF_8), err));
    }

    /** Writes a script that stands in for {@code ./lab}. It runs the classes that Maven has compiled. */
    static void writeLauncher(Path file) {
        FileAccess.write(file, "#!/bin/sh\nexec '" + String.join("' '", command()) + "' \"$@\"\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    /** Starts a command like {@link LabCommand#lab}, but in a process with the class path of the tests. */
    static LabProcess start(String words, String... more) throws IOException {
        return start(List.of(), List.of(), List.of(ObjectArrays.concat(words.split(" "), more, String.class)));
    }

    /** The same with options for Java, and with the words of a {@code wrapper} before it. */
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

    private static Thread startReader(BufferedReader from, List<String> lines) {
        return Thread.ofPlatform()
                .daemon()
                .start(() -> FileAccess.runUnchecked(() -> {
                    try (from) {
                        from.lines().forEach(lines::add);
                    }
                }));
    }

    /** Waits until the server prints that it is ready. Fails if the process ends first. */
    LabProcess awaitReady() {
        awaitLine(line -> line.startsWith("ready: "), "begins with 'ready: '");
        return this;
    }

    /** Waits until a line of either output contains {@code text}, and returns it. Fails if the process ends first. */
    String awaitLine(String text) {
        return awaitLine(line -> line.contains(text), "contains '" + text + "'");
    }

    private String awaitLine(Predicate<String> isWanted, String description) {
        Polling polling = new Polling();
        while (true) {
            boolean hasEnded = readers.stream().noneMatch(Thread::isAlive);
            Optional<String> found = Stream.concat(out().stream(), err().stream())
                    .filter(isWanted)
                    .findFirst();
            if (found.isPresent() || hasEnded) {
                return found.orElseThrow(() -> new AssertionError("no line " + description + ": " + out + " " + err));
            }
            polling.pause(out);
        }
    }

    /** Waits until the process ends, and returns its exit code. */
    int awaitExitCode() {
        readers.forEach(Uninterruptibles::joinUninterruptibly);
        return process.onExit().join().exitValue();
    }

    /** Waits until the process ends with {@code exitCode}, and returns its error message, which must be a single line. */
    String errorLine(int exitCode) {
        assertThat(awaitExitCode()).as("%s", err).isEqualTo(exitCode);
        assertThat(err()).hasSize(1);
        return err.getFirst();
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

    /** Kills the program that a wrapper has started, and waits until the wrapper has ended. */
    void killWrapped() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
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
