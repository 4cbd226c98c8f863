// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import com.google.common.base.Throwables;
import io.multiraft.grader.cluster.GroupAdmin;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A leadership transfer or the replacement of a member, as {@code ./lab group} does it. The change runs in its own
 * thread, so that other faults can hit the group in the meantime.
 */
final class GroupChange implements AutoCloseable {
    private static final long POLL_INTERVAL_MILLIS = 50;

    private final LiveFault fault;
    private final Deployment deployment;
    private final RunFolder folder;
    private final EventLog eventLog;
    private final ProcessGroup group;
    private final String target;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("group change").factory());
    private Future<?> result = CompletableFuture.completedFuture(null);

    /** Prepares the change; {@code target} becomes the leader, or is replaced. All servers must be running. */
    GroupChange(LiveFault fault, String target, Deployment deployment, RunFolder folder, EventLog eventLog) {
        this.fault = fault;
        this.target = target;
        this.deployment = deployment;
        this.folder = folder;
        this.eventLog = eventLog;
        this.group = deployment.group(fault.group());
    }

    /**
     * Begins the change.
     *
     * @throws Violation if the new server cannot be started
     * @throws GroupChangeException if the group's Raft cannot change its members
     */
    void begin() throws InterruptedException {
        if (fault.kind() == LiveFault.Kind.TRANSFER) {
            eventLog.append("transfer the leadership to server " + target);
            runInBackground(admin -> admin.transfer(Optional.of(addressOf(target))), "server " + target + " leads");
            return;
        }
        try (GroupAdmin admin = openAdmin()) {
            admin.requireChangeableMembers();
        }
        String successor = deployment.startNewServer(group);
        group.process(successor).awaitReady();
        boolean losesDisk = fault.seed() % 2 == 0;
        eventLog.append("replace server " + target + (losesDisk ? ", which is killed and loses its disk," : "") + " by "
                + successor);
        if (losesDisk) {
            group.retire(target);
            FileAccess.deleteFolder(folder.dataDirectory(target));
        }
        runInBackground(
                admin -> admin.replace(addressOf(target), addressOf(successor)),
                "server " + successor + " has replaced " + target);
    }

    private void runInBackground(Consumer<GroupAdmin> change, String success) {
        GroupAdmin admin = openAdmin();
        result = thread.submit(() -> {
            try (admin) {
                change.accept(admin);
                eventLog.append(success);
            }
        });
    }

    private GroupAdmin openAdmin() {
        return new GroupAdmin(
                deployment.addresses(group.serverNames()), Duration.ofSeconds(LiveRun.TIMEOUT_SECONDS), missing -> {});
    }

    private Address addressOf(String server) {
        return deployment.addresses(List.of(server)).get(0);
    }

    /**
     * Waits for the end of the change, or until {@code stop} is counted down. Then stops a replaced server.
     *
     * @throws Violation if a server has exited by itself
     * @throws GroupChangeException if the change has failed
     */
    void finish(CountDownLatch stop) throws InterruptedException {
        while (!result.isDone()) {
            deployment.requireNoExit();
            if (stop.await(POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
                return;
            }
        }
        try {
            result.get();
        } catch (ExecutionException e) {
            Throwables.throwIfUnchecked(e.getCause());
            throw new IllegalStateException(e);
        }
        if (fault.kind() == LiveFault.Kind.REPLACE) {
            group.retire(target);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
