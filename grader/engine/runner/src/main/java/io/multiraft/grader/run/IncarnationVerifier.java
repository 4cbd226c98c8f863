// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.multiraft.grader.campaign.FutureResults;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.isolation.IncarnationRecord;
import io.multiraft.grader.run.IsolatedWorkers.ProcessKind;
import io.multiraft.grader.text.Text;
import java.io.DataInputStream;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/**
 * Lets another process repeat each incarnation of a server, that is, everything from a boot to the next crash, without
 * the other servers. A server that shares information outside of its messages behaves differently when it is repeated,
 * because the process gets the servers of many tests in random order.
 *
 * <p>If a test has few incarnations, the random order can match the one in the test. Its incarnations are therefore
 * repeated again in a second process, in reverse order, so that every pair of them runs in both orders.
 */
final class IncarnationVerifier implements AutoCloseable {
    /**
     * Incarnations are collected until their inputs together exceed this size. Two batches can be in memory at once.
     */
    private static final long BATCH_BYTES = Runtime.getRuntime().maxMemory() / 8;

    /** A test with more incarnations than this in a batch is repeated in one order only. */
    private static final int MAX_REVERSED_INCARNATIONS = 100;

    private static final int DIGEST_BYTES = 32;

    private record Task(TestMethod test, IncarnationRecord incarnation) {}

    private final Sandbox sandbox;
    private final SecureRandom random = new SecureRandom();
    private final Map<ProcessKind, List<Task>> waiting = new HashMap<>();
    private final List<Future<?>> running = new ArrayList<>();
    private final Set<TestMethod> failed = ConcurrentHashMap.newKeySet();
    private final Set<TestMethod> retried = ConcurrentHashMap.newKeySet();
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final Repeater forward = new Repeater();
    private final Repeater backward = new Repeater();
    private long waitingBytes;

    IncarnationVerifier(Sandbox sandbox) {
        this.sandbox = sandbox;
    }

    /** Adds the incarnations of all servers in the runs of {@code request}, which have passed. */
    synchronized void add(RunRequest request, List<IncarnationRecord> incarnations) {
        List<Task> tasks = waiting.computeIfAbsent(ProcessKind.of(request), key -> new ArrayList<>());
        for (IncarnationRecord incarnation : incarnations) {
            tasks.add(new Task(request.test(), incarnation));
            waitingBytes += incarnation.input().size();
        }
        boolean isOversized = waitingBytes > BATCH_BYTES * 3 / 2;
        if (waitingBytes > BATCH_BYTES) {
            startBatches();
        }
        if (isOversized) {
            awaitBatches(); // the next test may need as much memory
        }
    }

    private void startBatches() {
        awaitBatches(); // otherwise a slow process would let the batches fill the memory
        waiting.forEach((kind, tasks) -> {
            Collections.shuffle(tasks, random);
            running.add(thread.submit(() -> verifyInBothOrders(kind, tasks)));
        });
        waiting.clear();
        waitingBytes = 0;
    }

    /**
     * Waits until all servers have been repeated. Returns {@code outcome}, or a failure if a server of {@code test}
     * behaved differently.
     */
    synchronized RunOutcome confirm(TestMethod test, RunOutcome outcome) {
        startBatches();
        awaitBatches();
        return failed.contains(test)
                ? new RunOutcome.FailedOutsideRun(outcome.totals(), Property.DETERMINISM, Text.of("run.not-repeatable"))
                : outcome;
    }

    private void awaitBatches() {
        running.forEach(FutureResults::await);
        running.clear();
    }

    private void verifyInBothOrders(ProcessKind kind, List<Task> tasks) {
        forward.verify(kind, tasks);
        if (tasks.size() > 1) {
            Map<TestMethod, Long> counts =
                    tasks.stream().collect(Collectors.groupingBy(Task::test, Collectors.counting()));
            backward.verify(
                    kind,
                    tasks.reversed().stream()
                            .filter(task -> counts.get(task.test()) <= MAX_REVERSED_INCARNATIONS)
                            .toList());
        }
    }

    private List<Task> withoutFailedTests(List<Task> tasks) {
        return tasks.stream().filter(task -> !failed.contains(task.test())).toList();
    }

    /** Repeats incarnations in a process. It keeps this process for the next batch, because a new JVM is slow. */
    private final class Repeater {
        private ProcessKind processKind;
        private SubmissionProcess process;

        /**
         * Verifies all {@code tasks}. If a server behaves differently or ends the process, its test fails, and the
         * tasks of the other tests continue in a new process.
         */
        void verify(ProcessKind kind, List<Task> tasks) {
            List<Task> remaining = withoutFailedTests(tasks);
            while (!remaining.isEmpty()) {
                SubmissionProcess current = processFor(kind);
                int passed = countMatchingDigests(current, remaining);
                if (passed < remaining.size()) {
                    TestMethod test = remaining.get(passed).test();
                    boolean getsSecondAttempt = current.wasKilledFromOutside() && retried.add(test);
                    if (!getsSecondAttempt) {
                        current.requireFaultOfCode();
                        failed.add(test);
                    }
                    endProcess();
                }
                remaining = withoutFailedTests(remaining.subList(passed, remaining.size()));
            }
        }

        private synchronized SubmissionProcess processFor(ProcessKind kind) {
            if (thread.isShutdown()) {
                throw new CancellationException();
            } else if (process == null || !process.isAlive() || !kind.equals(processKind)) {
                endProcess();
                process = new SubmissionProcess(sandbox, SubmissionWorker.REPEAT, kind.classes(), List.of());
                processKind = kind;
            }
            return process;
        }

        synchronized void endProcess() {
            if (process != null) {
                process.close();
                process = null;
            }
        }
    }

    /** Lets {@code process} repeat the tasks, and returns the number of tasks before the first wrong digest. */
    private static int countMatchingDigests(SubmissionProcess process, List<Task> tasks) {
        Thread sender = Thread.ofPlatform().daemon().start(() -> {
            process.flush();
            tasks.forEach(task -> process.send(task.incarnation().input()));
            process.flush();
        });
        for (int i = 0; i < tasks.size(); i++) {
            if (!readDigest(process.replies()).equals(tasks.get(i).incarnation().digest())) {
                return i;
            }
        }
        Uninterruptibles.joinUninterruptibly(sender); // its last flush would start the time limits again
        process.requestCompleted();
        return tasks.size();
    }

    /** The next digest; shorter than a digest if the process has ended or has sent anything else. */
    private static ByteString readDigest(DataInputStream replies) {
        try {
            return replies.readInt() == DIGEST_BYTES
                    ? ByteString.copyFrom(replies.readNBytes(DIGEST_BYTES))
                    : ByteString.EMPTY;
        } catch (IOException e) {
            return ByteString.EMPTY;
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
        forward.endProcess();
        backward.endProcess();
    }
}
