// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import static io.multiraft.grader.live.LiveRun.TIMEOUT_SECONDS;

import io.multiraft.grader.launcher.ExitCode;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            incarnation = Optional.of(new Incarnation(process));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start server " + name, e);
        }
    }

    /**
     * Waits until the server is ready.
     *
     * @return name, exit code and error message if the process has exited instead; empty if the server is ready
     * @throws NotReadyException if neither has happened after {@link LiveRun#TIMEOUT_SECONDS}, or if the thread is interrupted
     */
    Optional<String> awaitReady() {
        Incarnation current = incarnation.orElseThrow();
        try {
            return current.ready.get(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    ? Optional.empty()
                    : Optional.of(current.describeExit());
        } catch (TimeoutException e) {
            throw new NotReadyException(
                    "Server " + name + " has been running for " + TIMEOUT_SECONDS + " s, but is not ready.");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotReadyException("The run was interrupted before server " + name + " was ready.");
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Waits until the server exits because its data directory is refused.
     *
     * @return name, exit code and error message if it has exited for another reason
     * @throws NotReadyException if it is still running after {@link LiveRun#TIMEOUT_SECONDS}
     */
    Optional<String> awaitRefusal() {
        Incarnation current = incarnation.orElseThrow();
        Process process = current.process
                .onExit()
                .completeOnTimeout(current.process, TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
        if (process.isAlive()) {
            throw new NotReadyException("Server " + name + " has been running with a wrong data directory for "
                    + TIMEOUT_SECONDS + " s, but was not refused.");
        }
        return process.exitValue() == ExitCode.CANNOT_START ? Optional.empty() : Optional.of(current.describeExit());
    }

    /** Whether the process exists; a process that was paused with SIGSTOP counts as alive. */
    synchronized boolean isAlive() {
        return incarnation
                .filter(current -> !current.killed && current.process.isAlive())
                .isPresent();
    }

    /** Name, exit code and error message, if the process has exited without having been killed. */
    synchronized Optional<String> unexpectedExit() {
        return incarnation
                .filter(current -> !current.killed && !current.process.isAlive())
                .map(Incarnation::describeExit);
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

    /** Pauses the process with SIGSTOP. */
    void pause() {
        signal("STOP");
    }

    /** Continues the process with SIGCONT. */
    void resume() {
        signal("CONT");
    }

    private synchronized void signal(String signal) {
        if (!isAlive()) {
            return;
        }
        try {
            long pid = incarnation.orElseThrow().process.pid();
            new ProcessBuilder("kill", "-" + signal, Long.toString(pid))
                    .inheritIO()
                    .start()
                    .waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot send SIG" + signal, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The process between one start and its exit. */
    private final class Incarnation {
        private final Process process;
        private final Thread reader;
        private final CompletableFuture<Boolean> ready = new CompletableFuture<>();
        private volatile boolean killed;
        private volatile String errorMessage = "no error message";

        Incarnation(Process process) {
            this.process = process;
            reader = new Thread(this::readOutput, "server " + name);
            reader.setDaemon(true);
            reader.start();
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

        String describeExit() {
            awaitOutput();
            return "Server " + name + ", exit code " + awaitExitCode() + ": " + errorMessage;
        }

        private void awaitOutput() {
            try {
                reader.join(OUTPUT_TIMEOUT_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        void kill() {
            killed = true;
            process.destroyForcibly();
            awaitExitCode();
        }

        int awaitExitCode() {
            try {
                return process.waitFor();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return -1;
            }
        }
    }
}
