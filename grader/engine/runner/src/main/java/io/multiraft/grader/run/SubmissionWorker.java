// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.common.base.Suppliers;
import com.google.protobuf.ByteString;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.isolation.RecordedSubmission;
import io.multiraft.grader.isolation.RepeatedIncarnation;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.text.Text;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The child process that runs code under test for {@link IsolatedWorkers}. The grader does not trust anything that this
 * process sends. The process has one of two roles: it records whole tests, or repeats single incarnations of servers
 * without knowing the test.
 */
final class SubmissionWorker {
    static final String RECORD = "record";
    static final String REPEAT = "repeat";

    /** Sent instead of the length of the next block: the test has ended, and its outcome follows. */
    static final int END = 0;

    /** Sent instead of the length of the next block: the process ends, and the reason follows. */
    static final int FAILURE = -1;

    /** The first thing that the process sends, before it has loaded any code under test. */
    static final int STARTED = -2;

    private static final OutputMeter OUTPUT = new OutputMeter();

    private final DataInputStream requests = new DataInputStream(new BufferedInputStream(System.in, 1 << 16));
    private final DataOutputStream replies =
            new DataOutputStream(new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), 1 << 16));
    private final Implementations submission;
    private final Supplier<Object[]> factories;

    private SubmissionWorker() throws IOException {
        CompiledLayers classes = Json.parse(readText(), CompiledLayers.class);
        replies.writeInt(STARTED);
        replies.flush();
        submission = new Implementations(classes);
        factories = Suppliers.memoize(() -> RepeatedIncarnation.factories(submission));
    }

    /**
     * Entry point of the child process.
     *
     * @param args the role of the process
     */
    public static void main(String[] args) throws IOException {
        SubmissionWorker worker = new SubmissionWorker();
        OutputCapture.replaceStandardStreams(OUTPUT);
        try {
            if (args[0].equals(RECORD)) {
                worker.recordAll();
            } else {
                worker.repeatAll();
            }
        } catch (EOFException e) {
            // the grader needs this process no longer
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }

    private byte[] readBytes() throws IOException {
        byte[] bytes = new byte[requests.readInt()];
        requests.readFully(bytes);
        return bytes;
    }

    private String readText() throws IOException {
        return new String(readBytes(), StandardCharsets.UTF_8);
    }

    private void sendText(int kind, String text) {
        synchronized (replies) {
            try {
                byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
                replies.writeInt(kind);
                replies.writeInt(bytes.length);
                replies.write(bytes);
                replies.flush();
            } catch (IOException e) {
                Runtime.getRuntime().halt(1);
            }
        }
    }

    private void recordAll() throws IOException {
        while (true) {
            record();
        }
    }

    private void record() throws IOException {
        RunRequest request = Json.parse(readText(), RunRequest.class);
        RecordedSubmission recording = new RecordedSubmission(submission, replies);
        TestRunner runner = new TestRunner(recording.implementations());
        OUTPUT.reset();
        Watchdog watchdog = new Watchdog(Thread.currentThread(), runner::progress, Timeouts.current(), this::fail);
        try (watchdog) {
            RunOutcome outcome = OUTPUT.check(runner.executeWithoutFiles(request));
            recording.flush();
            sendText(END, Json.toSingleLine(outcome));
        } catch (OutOfMemoryError e) {
            fail(Text.of("run.out-of-memory"));
        }
    }

    private void fail(Text facts) {
        sendText(FAILURE, Json.toSingleLine(facts));
        Runtime.getRuntime().halt(0);
    }

    private void repeatAll() throws IOException {
        AtomicLong repeated = new AtomicLong();
        Watchdog watchdog = new Watchdog(
                Thread.currentThread(), repeated::get, Timeouts.current().forIncarnations(), this::fail);
        try (watchdog) {
            while (true) {
                repeat();
                repeated.incrementAndGet();
            }
        }
    }

    /** Repeats one incarnation of a server and sends a digest of what it did. */
    private void repeat() throws IOException {
        byte[] input = readBytes();
        ByteString digest = RepeatedIncarnation.repeat(factories.get(), input);
        replies.writeInt(digest.size());
        digest.writeTo(replies);
        if (requests.available() == 0) {
            replies.flush();
        }
    }
}
