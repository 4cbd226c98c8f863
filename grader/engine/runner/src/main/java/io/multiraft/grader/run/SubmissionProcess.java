// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.protobuf.ByteString;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.RunningTime;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.text.Text;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The grader's handle to a {@link SubmissionWorker}. Ends the worker if it is blocked or needs too much time. */
final class SubmissionProcess implements AutoCloseable {
    /** Maximum processor time for one request; the process itself has lower limits, with better messages. */
    private static final Duration MAX_PROCESSOR_TIME = Duration.ofMinutes(6);

    /** A process that does not use the processor for this time during a request counts as blocked. */
    private static final int MAX_IDLE_SECONDS = 120;

    /** Bubblewrap starts a copy of itself, which starts Java. */
    private static final int MAX_DESCENDANTS = 2;

    private static final int EXIT_CODE_OF_SIGKILL = 137;

    private final Process process;
    private final CompiledLayers classes;
    private final DataOutputStream requests;
    private final DataInputStream replies;
    private volatile Duration processorTimeAtRequest = Duration.ZERO;
    private volatile boolean isBusy;
    private volatile boolean isClosed;

    /** As {@link #guard} has found them last. Each search reads the state of all processes of the machine. */
    private volatile List<ProcessHandle> descendants = List.of();

    SubmissionProcess(Sandbox sandbox, String role, CompiledLayers classes, List<String> options) {
        this.classes = classes;
        List<String> allOptions = new ArrayList<>(List.of(
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "-XX:+DisableAttachMechanism",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:+DisplayVMOutputToStderr"));
        allOptions.addAll(WorkerProcess.jvmOptions(options));
        List<Path> folders = classes.layers().values().stream()
                .map(CompiledPackage::folder)
                .map(folder -> Path.of(folder).toAbsolutePath())
                .distinct()
                .toList();
        process = FileAccess.unchecked(
                () -> sandbox.start(allOptions, List.of(SubmissionWorker.class.getName(), role), folders));
        requests = new DataOutputStream(new BufferedOutputStream(process.getOutputStream(), 1 << 16));
        replies = new DataInputStream(new BufferedInputStream(process.getInputStream(), 1 << 16));
        Thread.ofPlatform().name("limits-of-a-submission").daemon().start(this::guard);
        send(ByteString.copyFromUtf8(Json.toSingleLine(classes)));
        awaitStart();
    }

    /** A process that cannot start says nothing about the code, so it must not fail a test. */
    private void awaitStart() {
        flush();
        try {
            if (replies.readInt() != SubmissionWorker.STARTED) {
                throw new EOFException();
            }
        } catch (IOException e) {
            close();
            throw new UncheckedIOException(new IOException(Text.format("run.worker-not-started", "")));
        }
        requestCompleted();
    }

    /** Sends bytes; {@link #flush} must follow. If the process has ended, reading the next reply fails. */
    void send(ByteString bytes) {
        try {
            requests.writeInt(bytes.size());
            bytes.writeTo(requests);
        } catch (IOException e) {
            process.destroyForcibly();
        }
    }

    /** Sends what is still in the buffer. From now on, the limits for a request apply. */
    void flush() {
        processorTimeAtRequest = processorTime();
        isBusy = true;
        try {
            requests.flush();
        } catch (IOException e) {
            process.destroyForcibly();
        }
    }

    /** Must be called when the process has replied. No limits apply until the next {@link #flush}. */
    void requestCompleted() {
        isBusy = false;
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /**
     * Whether something other than the grader has killed the process, as the operating system does when it runs out of
     * memory. Another submission may be the cause. Call this only after the replies have ended.
     */
    boolean wasKilledFromOutside() {
        return ownExitCode().equals(OptionalInt.of(EXIT_CODE_OF_SIGKILL));
    }

    /**
     * Call this before an incomplete reply fails a test.
     *
     * @throws UncheckedIOException if the machine has ended the process
     */
    void requireFaultOfCode() {
        OptionalInt exitCode = ownExitCode();
        if (exitCode.isPresent() && new ScanResults().isFailureOfMachine(classes, exitCode.getAsInt())) {
            throw new UncheckedIOException(new IOException(Text.format("run.java-failed", exitCode.getAsInt())));
        }
    }

    /** Empty if the process is still running, or if the grader has ended it. */
    private OptionalInt ownExitCode() {
        try {
            return !isClosed && RunningTime.clock().await(process::waitFor, Duration.ofSeconds(1))
                    ? OptionalInt.of(process.exitValue())
                    : OptionalInt.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return OptionalInt.empty();
        }
    }

    DataInputStream replies() {
        return replies;
    }

    private Duration processorTime() {
        return Stream.concat(Stream.of(process.toHandle()), descendants.stream())
                .flatMap(each -> each.info().totalCpuDuration().stream())
                .reduce(Duration.ZERO, Duration::plus);
    }

    /** Ends the process when it exceeds a limit. It counts its waits, so a suspension counts as one second. */
    private void guard() {
        Duration usedBefore = Duration.ZERO;
        int idleSeconds = 0;
        try {
            while (!process.waitFor(1, TimeUnit.SECONDS)) {
                descendants = process.descendants().toList();
                Duration used = processorTime();
                idleSeconds = isBusy && used.equals(usedBefore) ? idleSeconds + 1 : 0;
                usedBefore = used;
                boolean isOverdue = idleSeconds > MAX_IDLE_SECONDS
                        || used.minus(processorTimeAtRequest).compareTo(MAX_PROCESSOR_TIME) > 0;
                if ((isBusy && isOverdue) || descendants.size() > MAX_DESCENDANTS) {
                    close();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        Sandbox.end(process);
    }
}
