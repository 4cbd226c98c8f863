// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import io.multiraft.config.Config;
import io.multiraft.grader.cluster.StatusQuery.ServerStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Kills servers in the middle of snapshots and of handovers of buckets: first the receiver, and in another transfer the
 * sender. The proxies count the bytes, so this works with any implementation.
 */
final class TransferKills {
    /** The kill comes when this part of the data has been sent. */
    private static final int SENT_PART = 4;

    /** The transfer is slowed down until the kill, so that it does not end between two polls. */
    private static final long DELAY_MILLIS = 3;

    private static final long BYTES_POLL_MILLIS = 5;
    private static final long STATUS_POLL_MILLIS = 500;

    private enum Victim {
        RECEIVER,
        SENDER
    }

    private final LiveSystem system;
    private final Deployment deployment;
    private final RecoveryChecker recovery;
    private final EventLog eventLog;
    private final Map<String, Long> counts;
    private final long storedBytes;
    private final Random random;

    /** Prepares the kills, which are added to {@code counts}. */
    TransferKills(
            LiveSystem system, LiveSetup setup, RecoveryChecker recovery, EventLog eventLog, Map<String, Long> counts) {
        this.system = system;
        this.deployment = system.deployment();
        this.recovery = recovery;
        this.eventLog = eventLog;
        this.counts = counts;
        this.storedBytes = setup.megabytes() * 1_000_000L;
        this.random = new Random(setup.seed());
    }

    /** To be called while clients write, before any other fault or change of the configuration. */
    void run() throws InterruptedException {
        List<ProcessGroup> groups = deployment.groups().stream()
                .filter(group -> !group.name().equals(LiveSystem.CONFIG))
                .toList();
        for (Victim victim : Victim.values()) {
            interruptSnapshot(groups.get(random.nextInt(groups.size())), storedBytes / groups.size(), victim);
        }
        if (system.reconfigurer().isPresent()) {
            for (Victim victim : Victim.values()) {
                interruptHandover(system.reconfigurer().get(), victim);
            }
        }
    }

    private void interruptSnapshot(ProcessGroup group, long bytes, Victim victim) throws InterruptedException {
        List<String> others = new ArrayList<>(group.serverNames());
        String follower = others.remove((others.indexOf(leaderOf(group)) + 1) % others.size());
        eventLog.append("kill -9 server " + follower + ", restart when it needs a snapshot");
        group.process(follower).kill();
        long lastIndex =
                replying(group).mapToLong(ServerStatus::lastIndex).max().orElse(0);
        Predicate<ServerStatus> hasCompacted = server -> server.firstIndex() > lastIndex + 1;
        await("a compaction", STATUS_POLL_MILLIS, () -> count(group, hasCompacted) == others.size());
        String target = victim == Victim.RECEIVER ? follower : leaderOf(group);
        Transfer snapshot = new Transfer("snapshot", others, List.of(follower), bytes);
        group.process(follower).start();
        snapshot.killAndRestart(group, target);
        long committed =
                replying(group).mapToLong(ServerStatus::commitIndex).max().orElse(0);
        Predicate<ServerStatus> hasCaughtUp = server -> server.lastApplied() >= committed;
        await("the end of a snapshot", STATUS_POLL_MILLIS, () -> count(group, hasCaughtUp) == others.size() + 1);
        recovery.compareData(group, eventLog); // now, because a later snapshot would hide the damage
    }

    private void interruptHandover(Reconfigurer reconfigurer, Victim victim) throws InterruptedException {
        int bucket = random.nextInt(Config.DEFAULT_BUCKETS);
        int from = (int) reconfigurer.ownerOf(bucket);
        int to = from % (deployment.groups().size() - 1) + 1;
        ProcessGroup group = deployment.group(victim == Victim.SENDER ? from : to);
        String target = leaderOf(group);
        Transfer handover = new Transfer(
                "handover",
                deployment.group(from).serverNames(),
                deployment.group(to).serverNames(),
                storedBytes / Config.DEFAULT_BUCKETS);
        await("a move", BYTES_POLL_MILLIS, () -> reconfigurer.move(bucket, to));
        handover.killAndRestart(group, target);
        system.settle();
    }

    /** A transfer of about {@code bytes} between two sets of servers. It must be created before the transfer begins. */
    private final class Transfer {
        private final String kind;
        private final List<String> senders;
        private final List<String> receivers;
        private final long bytes;
        private final long earlierBytes;

        Transfer(String kind, List<String> senders, List<String> receivers, long bytes) {
            this.kind = kind;
            this.senders = senders;
            this.receivers = receivers;
            this.bytes = bytes;
            this.earlierBytes = deployment.links().bytesBetween(senders, receivers);
        }

        private long sentBytes() {
            return deployment.links().bytesBetween(senders, receivers) - earlierBytes;
        }

        void killAndRestart(ProcessGroup group, String server) throws InterruptedException {
            for (String sender : senders) {
                receivers.forEach(receiver -> deployment.links().delay(sender, receiver, this, DELAY_MILLIS));
            }
            await("a " + kind, BYTES_POLL_MILLIS, () -> sentBytes() >= bytes / SENT_PART);
            group.process(server).kill();
            eventLog.append(String.format(
                    Locale.ROOT,
                    "kill -9 server %s after %.1f MB of a %s to %s",
                    server,
                    sentBytes() / 1e6,
                    kind,
                    String.join(", ", receivers)));
            counts.merge("kill-in-" + kind, 1L, Long::sum);
            deployment.links().heal(this);
            group.process(server).start();
            deployment.awaitReady();
        }
    }

    private static String leaderOf(ProcessGroup group) {
        List<String> running = group.serverNames().stream()
                .filter(name -> group.process(name).isAlive())
                .toList();
        return group.leader().orElse(running.get(0));
    }

    private static Stream<ServerStatus> replying(ProcessGroup group) {
        return group.status().stream().filter(ServerStatus::reachable);
    }

    private static long count(ProcessGroup group, Predicate<ServerStatus> condition) {
        return replying(group).filter(condition).count();
    }

    private void await(String event, long pollMillis, BooleanSupplier hasHappened) throws InterruptedException {
        Polling.until(event, pollMillis, () -> {
            deployment.requireNoExit();
            recovery.recorder().requireNoViolation();
            return hasHappened.getAsBoolean();
        });
    }
}
