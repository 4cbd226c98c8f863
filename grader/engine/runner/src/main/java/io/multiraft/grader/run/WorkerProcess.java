// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.common.base.Ascii;
import com.google.common.util.concurrent.Uninterruptibles;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.JavaCommand;
import io.multiraft.grader.launcher.JavaOptions;
import io.multiraft.grader.text.Text;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The parent's handle to a child process that runs a {@link Worker}. */
final class WorkerProcess implements AutoCloseable {
    private static final int MAX_START_MESSAGE_LENGTH = 200;

    private final Process process;
    private final BufferedWriter requests;
    private final String nonce;
    private final Thread reader;
    private final Map<Long, CompletableFuture<Optional<RunOutcome>>> pending = new ConcurrentHashMap<>();
    private final AtomicLong lastId = new AtomicLong();
    private volatile boolean ended;
    private volatile boolean hasStarted;

    /** The beginning of what Java has printed before the worker started. */
    private volatile String startMessage = "";

    WorkerProcess(int threads, List<String> options) {
        byte[] secret = new byte[16];
        new SecureRandom().nextBytes(secret);
        nonce = HexFormat.of().formatHex(secret);
        List<String> command = JavaCommand.of(jvmOptions(options), Worker.class.getName());
        command.add(Integer.toString(threads));
        process =
                FileAccess.unchecked(new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD)::start);
        requests = process.outputWriter(StandardCharsets.UTF_8);
        send(nonce);
        reader = Thread.ofPlatform().name("worker-replies").daemon().start(this::readReplies);
    }

    /** The JVM options of each process that runs tests, followed by {@code more}. */
    static List<String> jvmOptions(List<String> more) {
        List<String> options = new ArrayList<>(
                List.of("-Xmx1g", "-Djqwik.database=", Timeouts.current().jvmOption()));
        options.addAll(JavaOptions.FOR_SIMULATIONS);
        options.addAll(more);
        return options;
    }

    /** Executes a request in the process; empty if the process ends before it replies. */
    Optional<RunOutcome> execute(RunRequest request) {
        CompletableFuture<Optional<RunOutcome>> reply = new CompletableFuture<>();
        long id = lastId.incrementAndGet();
        pending.put(id, reply);
        send(new Worker.NumberedRequest(id, request).line());
        if (ended) {
            reply.complete(Optional.empty());
        }
        return reply.join();
    }

    private synchronized void send(String line) {
        try {
            requests.write(line);
            requests.newLine();
            requests.flush();
        } catch (IOException e) {
            ended = true; // the process has ended; readReplies completes the pending requests
        }
    }

    private void readReplies() {
        try (BufferedReader replies = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = replies.readLine(); line != null; line = replies.readLine()) {
                if (line.equals(nonce)) {
                    hasStarted = true;
                } else if (line.startsWith(nonce)) {
                    completeRequest(line.substring(nonce.length() + 1));
                } else if (!hasStarted) {
                    startMessage = Ascii.truncate(startMessage + ": " + line, MAX_START_MESSAGE_LENGTH, "");
                }
            }
        } catch (IOException | RuntimeException e) {
            // the process ended, perhaps in the middle of a reply; the request counts as not answered
            process.destroyForcibly();
        }
        ended = true;
        pending.values().forEach(reply -> reply.complete(Optional.empty()));
    }

    private void completeRequest(String reply) {
        int blank = reply.indexOf(' ');
        long id = Long.parseLong(reply.substring(0, blank));
        RunOutcome outcome = Json.parse(reply.substring(blank + 1), RunOutcome.class);
        CompletableFuture<Optional<RunOutcome>> pendingReply = pending.remove(id);
        if (pendingReply != null) {
            pendingReply.complete(Optional.of(outcome));
        }
    }

    /** Why the process has ended before it could run any code; empty if it got further. Waits until it has ended. */
    Optional<Text> startFailure() {
        Uninterruptibles.joinUninterruptibly(reader);
        return hasStarted ? Optional.empty() : Optional.of(Text.of("run.worker-not-started", startMessage));
    }

    boolean isAlive() {
        return !ended && process.isAlive();
    }

    int exitCode() {
        try {
            return process.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return -1;
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
