// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import static io.multiraft.grader.live.LiveRun.TIMEOUT_SECONDS;

import io.multiraft.grader.check.KvHistoryChecker;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.cluster.DataCheck;
import io.multiraft.grader.cluster.DataComparison;
import io.multiraft.grader.cluster.GrpcCalls;
import io.multiraft.grader.cluster.StatusQuery;
import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Checks that the system replies before the first fault, and that it recovers after the last one without losing an
 * acknowledged write.
 *
 * @param recorder the recorder of the commands of all clients
 */
record RecoveryChecker(Deployment deployment, KvClients clients, HistoryRecorder recorder) {

    private static final String FIRST_KEY = "k0.0";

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
        require("no server replies to a read", () -> clients.read(key));
        return recorder.historyChecker().lastReadValue();
    }

    private void require(String problem, BooleanSupplier hasRecovered) throws InterruptedException {
        try {
            Polling.until("the recovery", () -> {
                recorder.requireNoViolation();
                return hasRecovered.getAsBoolean();
            });
        } catch (NotReadyException e) {
            String servers = deployment.groups().stream()
                    .flatMap(group -> group.status().stream())
                    .map(RecoveryChecker::describe)
                    .collect(Collectors.joining("; "));
            throw new Violation(
                    Property.LIVENESS,
                    "All servers have been running and all links have been working for " + TIMEOUT_SECONDS + " s, but "
                            + problem + ": " + servers + ".");
        }
    }

    /**
     * Waits until each server has applied all committed entries of its group; throws a {@link Violation} if one does
     * not.
     */
    void awaitAllCaughtUp() throws InterruptedException {
        for (ProcessGroup group : deployment.groups()) {
            require("a server has not applied all committed entries", () -> haveCaughtUp(group.status()));
        }
    }

    /** Compares the data of the servers of {@code group}; throws a {@link Violation} if it differs. */
    void compareData(ProcessGroup group, EventLog eventLog) {
        List<String> names = group.serverNames();
        List<Address> addresses = deployment.addresses(names);
        DataComparison comparison;
        try (GrpcCalls calls = new GrpcCalls()) {
            comparison = new DataCheck(addresses, calls).run();
        }
        List<String> sets = new ArrayList<>();
        for (List<Address> equal : comparison.serversByData()) {
            sets.add(equal.stream()
                    .map(server -> names.get(addresses.indexOf(server)))
                    .collect(Collectors.joining(", ")));
        }
        if (sets.size() > 1) {
            throw new Violation(
                    Property.STATE_MACHINE_SAFETY,
                    "At the applied index " + comparison.index() + ", the data of server " + sets.get(1)
                            + " differs from that of " + sets.get(0) + ".");
        } else if (comparison.problems().isEmpty()) {
            eventLog.append("servers " + sets.get(0) + " have the same data at index " + comparison.index());
        } else if (comparison.isUnsupported()) {
            eventLog.append(comparison.problems().get(0).toString());
        } else {
            throw new NotReadyException(comparison.problems().get(0).toString());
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

    private static String describe(StatusQuery.ServerStatus status) {
        return status.reachable()
                ? status.server() + " is " + status.role() + " in term " + status.term() + ", log "
                        + status.firstIndex() + ".." + status.lastIndex() + ", committed " + status.commitIndex()
                        + ", applied " + status.lastApplied()
                : status.address() + " does not reply";
    }
}
