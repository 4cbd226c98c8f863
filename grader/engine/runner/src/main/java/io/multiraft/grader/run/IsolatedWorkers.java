// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.isolation.ReplayedSubmission;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.text.Text;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * Judges tests in this process, which contains no class of the submission. A child process runs each test and records
 * what the submission does. This process repeats the test and replays that record instead of running the submission.
 * Finally, other processes repeat each server alone, to make sure that its behaviour depends on nothing but its own
 * messages, storage and random numbers; see ADR 18.
 */
final class IsolatedWorkers implements Workers {
    private static final int MAX_BLOCK_BYTES = 64 << 20;
    private static final int MAX_OUTCOME_BYTES = 16 << 20;

    /** Several times the size of the longest record of an honest submission. */
    private static final long MAX_RECORD_BYTES = 8L << 30;

    /**
     * Requests of the same kind can share a process. Hidden tests get separate processes, because a submission could
     * otherwise remember a hidden test and leak it in the failure message of a public test.
     */
    record ProcessKind(CompiledLayers classes, boolean runsHiddenTests) {
        static ProcessKind of(RunRequest request) {
            return new ProcessKind(request.classes(), request.test().hidden());
        }
    }

    private final Sandbox sandbox;
    private final List<String> options;
    private final ScanResults scanResults = new ScanResults();
    private final Map<ProcessKind, Deque<SubmissionProcess>> idle = new ConcurrentHashMap<>();
    private final IncarnationVerifier verifier;

    /**
     * Creates workers. Their processes start with the first request.
     *
     * @param options additional options of the JVMs
     */
    IsolatedWorkers(Sandbox sandbox, List<String> options) {
        this.sandbox = sandbox;
        this.options = options;
        this.verifier = new IncarnationVerifier(sandbox);
    }

    /** Two processes work on each request at the same time: one runs it, the other judges it. */
    @Override
    public int requestsAtATime(int jobs) {
        return (jobs + 1) / 2;
    }

    @Override
    public RunOutcome execute(RunRequest request) {
        Optional<Text> reasonNotRun = scanResults.reasonNotRun(request.classes());
        if (reasonNotRun.isPresent()) {
            return new RunOutcome.FailedOutsideRun(Property.FORBIDDEN_API, reasonNotRun.get());
        }
        // such code could carry what it learns in a hidden test into a public one, for example by waiting for the clock
        Optional<Text> nondeterminism = scanResults.nondeterminism(request.classes());
        if (request.test().hidden() && nondeterminism.isPresent()) {
            return new RunOutcome.FailedOutsideRun(Property.DETERMINISM, nondeterminism.get());
        }
        ProcessKind kind = ProcessKind.of(request);
        SubmissionProcess process = idleProcesses(kind).poll();
        return recordAndJudge(request, process == null ? startProcess(kind) : process, /* mayRetry= */ true);
    }

    private RunOutcome recordAndJudge(RunRequest request, SubmissionProcess process, boolean mayRetry) {
        ProcessKind kind = ProcessKind.of(request);
        SubmissionRecord record = new SubmissionRecord(process);
        process.send(ByteString.copyFromUtf8(Json.toSingleLine(request)));
        process.flush();
        ReplayedSubmission submission = new ReplayedSubmission(record::nextBlock);
        RunOutcome judged = judge(submission, request);
        RunOutcome outcome = scanResults.checkDeterminism(request.classes(), record.complete(judged, submission));
        process.requestCompleted();
        if (record.isComplete()) {
            idleProcesses(kind).push(process);
        } else if (mayRetry && process.wasKilledFromOutside()) {
            process.close();
            return recordAndJudge(request, startProcess(kind), /* mayRetry= */ false);
        } else {
            try (process) {
                process.requireFaultOfCode();
            }
        }
        if (!outcome.hasPassed() || !(request instanceof RunRequest.Runs runs)) {
            return outcome;
        } else if (submission.isOverInputLimit()) {
            return verifyOneByOne(runs).orElse(outcome);
        }
        verifier.add(request, submission.incarnations());
        return outcome;
    }

    /** Repeats runs whose input does not fit into the memory together. Returns the first failure. */
    private Optional<RunOutcome> verifyOneByOne(RunRequest.Runs runs) {
        if (runs.seeds().size() == 1) {
            return Optional.of(ReadLimit.exceeded(RunTotals.NONE));
        }
        return runs.seeds().stream()
                .map(seed -> execute(new RunRequest.Runs(runs.test(), runs.classes(), List.of(seed))))
                .filter(outcome -> !outcome.hasPassed())
                .findFirst();
    }

    private static RunOutcome judge(ReplayedSubmission submission, RunRequest request) {
        try {
            return new TestRunner(submission.implementations()).execute(request);
        } catch (OutOfMemoryError e) { // JUnit rethrows this error, even if it is only replayed from the record
            return new RunOutcome.FailedOutsideRun(Property.CRASH, Text.of("run.out-of-memory"));
        }
    }

    @Override
    public RunOutcome confirm(TestCase test, RunOutcome outcome) {
        return verifier.confirm(test.method(), outcome);
    }

    private Deque<SubmissionProcess> idleProcesses(ProcessKind kind) {
        return idle.computeIfAbsent(kind, key -> new ConcurrentLinkedDeque<>());
    }

    private SubmissionProcess startProcess(ProcessKind kind) {
        return new SubmissionProcess(sandbox, SubmissionWorker.RECORD, kind.classes(), options);
    }

    @Override
    public void close() {
        idle.values().forEach(processes -> processes.forEach(SubmissionProcess::close));
        idle.clear();
        verifier.close();
    }

    /** What a process sends about one request. */
    private static final class SubmissionRecord {
        private static final byte[] NOTHING = {};

        private final DataInputStream replies;
        private long bytes;
        /** The outcome according to the process, which the grader does not trust; null until it arrives. */
        private RunOutcome claimed;

        /** Why the record ends before the outcome; null if it does not. */
        private Text failure;

        SubmissionRecord(SubmissionProcess process) {
            this.replies = process.replies();
        }

        /** The next part of the record; empty if there is none. */
        byte[] nextBlock() {
            if (claimed != null || failure != null) {
                return NOTHING;
            }
            try {
                int length = replies.readInt();
                if (length == SubmissionWorker.END) {
                    claimed = Objects.requireNonNull(Json.parse(readText(), RunOutcome.class));
                } else if (length == SubmissionWorker.FAILURE) {
                    failure = Objects.requireNonNull(Json.parse(readText(), Text.class));
                } else if (isMemoryAlmostFull()) {
                    failure = Text.of("run.out-of-memory");
                } else {
                    return readBytes(length, MAX_BLOCK_BYTES);
                }
            } catch (IOException e) {
                failure = Text.of("run.process-ended-or-limit");
            } catch (RuntimeException e) {
                failure = Text.of("run.invalid-data");
            }
            return NOTHING;
        }

        /**
         * Servers can need more memory here than in their own process, for example if they store one large object under
         * many keys. Waiting for an {@link OutOfMemoryError} is not enough, because it can hit any thread.
         */
        private static boolean isMemoryAlmostFull() {
            if (usedShareOfMemory() < 0.9) {
                return false;
            }
            System.gc();
            return usedShareOfMemory() > 0.85;
        }

        private static double usedShareOfMemory() {
            Runtime runtime = Runtime.getRuntime();
            return (double) (runtime.totalMemory() - runtime.freeMemory()) / runtime.maxMemory();
        }

        private byte[] readBytes(int length, int maxLength) throws IOException {
            bytes += length;
            if (length < 0 || length > maxLength || bytes > MAX_RECORD_BYTES) {
                throw new IllegalStateException("too many bytes");
            }
            byte[] read = new byte[length];
            replies.readFully(read);
            return read;
        }

        private String readText() throws IOException {
            return new String(readBytes(replies.readInt(), MAX_OUTCOME_BYTES), StandardCharsets.UTF_8);
        }

        boolean isComplete() {
            return claimed != null;
        }

        /**
         * Returns the outcome of the test. The outcome that the submission's process claims can turn a success into a
         * failure, but never a failure into a success.
         *
         * @param judged the outcome according to this process
         * @param submission what this process has replayed
         */
        RunOutcome complete(RunOutcome judged, ReplayedSubmission submission) {
            while (nextBlock().length > 0) {
                // what the submission did after the end of the judged test does not matter
            }
            if (failure != null) {
                return new RunOutcome.FailedOutsideRun(Property.CRASH, failure);
            } else if (submission.isOverInputLimit() && submission.problem().isPresent()) {
                return ReadLimit.exceeded(RunTotals.NONE);
            } else if (submission.problem().isPresent()) {
                return new RunOutcome.FailedOutsideRun(
                        Property.DETERMINISM,
                        Text.of("run.record-does-not-fit", submission.problem().get()));
            }
            return judged.hasPassed() && !claimed.hasPassed()
                    ? new RunOutcome.FailedOutsideRun(
                            judged.totals(),
                            claimed.property() == null ? Property.CRASH : claimed.property(),
                            Objects.requireNonNullElse(claimed.facts(), Text.EMPTY))
                    : OpenOrders.copy(claimed, judged);
        }
    }
}
