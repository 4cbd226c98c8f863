// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import com.google.common.util.concurrent.Uninterruptibles;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.ExitCode;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A server that runs as a separate process and can be killed and restarted. Not thread-safe, except that {@link #kill}
 * and {@link #close} may be called by any thread.
 */
final class ServerProcess {
    /** Windows has no SIGSTOP. */
    static final boolean CAN_PAUSE = File.separatorChar != '\\';

    private static final Pattern LISTENING = Pattern.compile("listening: .*:(\\d+)");
    private static final String READY_PREFIX = "ready: ";

    /** Prefix of error messages in the output of a server. */
    private static final String ERROR_PREFIX = "lab: ";

    /** How long to wait for the rest of the output after the process has exited. */
    private static final long OUTPUT_TIMEOUT_MILLIS = 2_000;

    private final String name;
    private final List<String> command;
    private final Path log;
    private final IntConsumer onPort;
    private Optional<Incarnation> incarnation = Optional.empty();
    private boolean isClosed;

    /**
     * Prepares a server without starting it.
     *
     * @param name name of the server, for messages
     * @param command command line that starts the server. The server must print a line when it listens and another when
     *     it is ready, and must exit when its standard input is closed
     * @param log file for its output
     * @param onPort called after each start with the port at which the server listens
     */
    ServerProcess(String name, List<String> command, Path log, IntConsumer onPort) {
        this.name = name;
        this.command = List.copyOf(command);
        this.log = log;
        this.onPort = onPort;
    }

    /**
     * Starts the process, without waiting until it is ready. Does nothing if it is running, or after {@link #close}.
     */
    synchronized void start() {
        if (isClosed || isAlive()) {
            return;
        }
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        incarnation = Optional.of(new Incarnation(FileAccess.unchecked(builder::start)));
    }

    /** Like {@link #becomesReady}, but throws a {@link Violation} if the process has exited. */
    void awaitReady() throws InterruptedException {
        if (!becomesReady()) {
            throw incarnation.orElseThrow().unexpectedExit();
        }
    }

    /**
     * Waits until the server is ready or has exited, and returns whether it is ready.
     *
     * @throws NotReadyException if neither has happened after {@link LiveRun#TIMEOUT_SECONDS}
     */
    boolean becomesReady() throws InterruptedException {
        CompletableFuture<Boolean> ready = incarnation.orElseThrow().ready;
        Polling.until("the start of server " + name, ready::isDone);
        return ready.join();
    }

    /**
     * Waits until the server exits because its data directory is refused.
     *
     * @throws Violation if it exits for another reason
     * @throws NotReadyException if it is still running after {@link LiveRun#TIMEOUT_SECONDS}
     */
    void awaitRefusal() throws InterruptedException {
        Incarnation current = incarnation.orElseThrow();
        Polling.until("the refusal of the wrong data directory of server " + name, () -> !current.process.isAlive());
        if (current.process.exitValue() != ExitCode.CANNOT_START) {
            throw current.unexpectedExit();
        }
    }

    /** Whether the process exists; a process that was paused with SIGSTOP counts as alive. */
    synchronized boolean isAlive() {
        return incarnation
                .filter(current -> !current.killed && current.process.isAlive())
                .isPresent();
    }

    /** Throws a {@link Violation} if the process has exited without having been killed. */
    synchronized void requireNoExit() {
        if (!isAlive() && incarnation.isPresent() && !incarnation.get().killed) {
            throw incarnation.get().unexpectedExit();
        }
    }

    /** Kills the process with SIGKILL and waits until it has exited. Does nothing if it is not running. */
    synchronized void kill() {
        incarnation.ifPresent(Incarnation::kill);
    }

    /** Kills the process and prevents further starts. */
    synchronized void close() {
        isClosed = true;
        kill();
    }

    /** Pauses the process with SIGSTOP, or continues it with SIGCONT. */
    synchronized void setPaused(boolean paused) {
        if (isAlive() && paused != isPaused()) {
            Incarnation current = incarnation.orElseThrow();
            ProcessBuilder signal =
                    new ProcessBuilder("kill", paused ? "-STOP" : "-CONT", Long.toString(current.process.pid()));
            FileAccess.unchecked(signal.inheritIO()::start).onExit().join();
            current.paused = paused;
        }
    }

    synchronized boolean isPaused() {
        return incarnation.filter(current -> current.paused).isPresent();
    }

    /** The process between one start and its exit. */
    private final class Incarnation {
        private final Process process;
        private final Thread reader;
        private final CompletableFuture<Boolean> ready = new CompletableFuture<>();
        private volatile boolean killed;
        private boolean paused;
        private volatile String errorMessage = "no error message";

        Incarnation(Process process) {
            this.process = process;
            reader = Thread.ofPlatform().daemon().name("server " + name).start(this::readOutput);
        }

        private void readOutput() {
            try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8);
                    PrintWriter logWriter = new PrintWriter(
                            Files.newBufferedWriter(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND))) {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    logWriter.println(line);
                    logWriter.flush();
                    handleLine(line);
                }
            } catch (IOException e) {
                errorMessage = "its output cannot be read or saved: " + e.getMessage();
            }
            ready.complete(false); // has no effect if the server was ready
        }

        private void handleLine(String line) {
            Matcher listening = LISTENING.matcher(line);
            if (line.startsWith(ERROR_PREFIX)) {
                errorMessage = line.substring(ERROR_PREFIX.length());
            } else if (listening.matches()) {
                onPort.accept(Integer.parseInt(listening.group(1)));
            } else if (line.startsWith(READY_PREFIX)) {
                ready.complete(true);
            }
        }

        Violation unexpectedExit() {
            Uninterruptibles.joinUninterruptibly(reader, OUTPUT_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
            return new Violation(
                    Property.CRASH,
                    "A server has exited unexpectedly. Server " + name + ", exit code "
                            + process.onExit().join().exitValue() + ": " + errorMessage);
        }

        void kill() {
            killed = true;
            process.destroyForcibly().onExit().join();
        }
    }
}
