// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.history.KvModel;
import io.multiraft.grader.check.history.Verdict;
import io.multiraft.grader.check.kv.KvHistoryChecker;
import io.multiraft.grader.cluster.StatusQuery;
import io.multiraft.kv.KvResult;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Checks that the system replies before the first fault, and that it recovers after the last one without losing an
 * acknowledged write.
 */
final class RecoveryChecker {
    private static final long POLL_INTERVAL_MILLIS = 100;

    private static final String FIRST_KEY = "k0.0";

    private final Deployment deployment;
    private final KvClients clients;
    private final HistoryRecorder recorder;
    private final long timeoutSeconds;

    /**
     * Prepares the checks.
     *
     * @param recorder the recorder of the commands of all clients
     * @param timeoutSeconds how long the system may take to reply, and a server to catch up
     */
    RecoveryChecker(Deployment deployment, KvClients clients, HistoryRecorder recorder, long timeoutSeconds) {
        this.deployment = deployment;
        this.clients = clients;
        this.recorder = recorder;
        this.timeoutSeconds = timeoutSeconds;
    }

    /** Waits until the system replies to a read; throws a {@link Violation} if it does not. */
    void awaitAvailable() throws InterruptedException {
        awaitValue(FIRST_KEY);
    }

    /** Reads all keys; throws a {@link Violation} if a read fails or an acknowledged append is missing. */
    void checkAllKeys() throws InterruptedException {
        for (String key : recorder.keys()) {
            Optional<String> value = awaitValue(key);
            if (key.startsWith(KvHistoryChecker.TOKEN_KEY_PREFIX)) {
                recorder.historyChecker().checkNoAppendIsLost(key, value);
            }
        }
    }

    private Optional<String> awaitValue(String key) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds);
        Optional<KvResult> result = clients.read(key);
        while (result.isEmpty()) {
            recorder.violation().ifPresent(found -> {
                throw found;
            });
            if (System.nanoTime() > deadlineNanos) {
                throw new Violation(
                        Property.LIVENESS,
                        "All servers have been running and all links have been working for " + timeoutSeconds
                                + " s, but no server replies to a read: " + describeDeployment() + ".");
            }
            Thread.sleep(POLL_INTERVAL_MILLIS);
            result = clients.read(key);
        }
        return recorder.historyChecker().lastReadValue();
    }

    /**
     * Waits until each server has applied all committed entries of its group; throws a {@link Violation} if one does
     * not.
     */
    void awaitAllCaughtUp() throws InterruptedException {
        for (ProcessGroup group : deployment.groups()) {
            awaitAllCaughtUp(group);
        }
    }

    private void awaitAllCaughtUp(ProcessGroup group) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds);
        while (!haveCaughtUp(group.status())) {
            if (System.nanoTime() > deadlineNanos) {
                throw new Violation(
                        Property.LIVENESS,
                        "All servers have been running and all links have been working for " + timeoutSeconds
                                + " s, but a server has not applied all committed entries: " + describe(group) + ".");
            }
            Thread.sleep(POLL_INTERVAL_MILLIS);
        }
    }

    private static boolean haveCaughtUp(List<StatusQuery.ServerStatus> servers) {
        if (!servers.stream().allMatch(StatusQuery.ServerStatus::reachable)) {
            return false;
        }
        long committed = servers.stream()
                .mapToLong(StatusQuery.ServerStatus::commitIndex)
                .max()
                .orElse(0);
        return servers.stream().allMatch(each -> each.lastApplied() >= committed);
    }

    private String describeDeployment() {
        return String.join(
                "; ",
                deployment.groups().stream().map(RecoveryChecker::describe).toList());
    }

    private static String describe(ProcessGroup group) {
        return String.join(
                "; ", group.status().stream().map(RecoveryChecker::describe).toList());
    }

    private static String describe(StatusQuery.ServerStatus status) {
        return status.reachable()
                ? status.server() + " is " + status.role() + " in term " + status.term() + ", log "
                        + status.firstIndex() + ".." + status.lastIndex() + ", committed " + status.commitIndex()
                        + ", applied " + status.lastApplied()
                : status.address() + " does not reply";
    }

    /** Checks whether the whole history is linearizable. */
    Verdict<KvModel.Input, KvModel.Output> historyVerdict() {
        return recorder.historyChecker().verdict();
    }
}
