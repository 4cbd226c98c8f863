// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.cluster.GroupChangeException;
import io.multiraft.grader.live.LiveFault.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Injects the faults of a schedule into a running system, and logs them. */
final class LiveFaultInjector {
    /** If several servers are killed at once, each restarts up to this much later than the previous one. */
    private static final int MAX_RESTART_STAGGER_MILLIS = 700;

    /** Slow links delay messages by at least {@link #MIN_DELAY_MILLIS}, and by less than this. */
    private static final int MAX_DELAY_MILLIS = 220;

    private static final long MIN_DELAY_MILLIS = 20;

    private final Deployment deployment;
    private final RunFolder folder;
    private final EventLog eventLog;
    private final CountDownLatch stop;
    private final Map<String, Long> counts = new LinkedHashMap<>();

    private final PriorityQueue<ScheduledAction> pendingActions =
            new PriorityQueue<>(Comparator.comparingLong(ScheduledAction::atMillis));
    private final Set<String> killedServers = new LinkedHashSet<>();
    private final Set<Kind> unimplemented = EnumSet.noneOf(Kind.class);
    private long episodeStartNanos;

    /** An action and its time, relative to the end of the episode's gap. */
    private record ScheduledAction(long atMillis, Runnable action) {}

    /**
     * Prepares the injection; {@link #run} starts it.
     *
     * @param stop a latch that ends the injection when it is counted down
     */
    LiveFaultInjector(Deployment deployment, RunFolder folder, EventLog eventLog, CountDownLatch stop) {
        this.deployment = deployment;
        this.folder = folder;
        this.eventLog = eventLog;
        this.stop = stop;
        for (Kind kind : Kind.values()) {
            counts.put(kind.label(), 0L);
        }
    }

    /** How many faults of each kind have been injected. */
    Map<String, Long> counts() {
        return counts;
    }

    /**
     * Injects all faults of the schedule at their times, unless the injection is stopped before.
     *
     * @throws Violation if a server has exited by itself or cannot be restarted
     */
    void run(LiveSchedule schedule) throws InterruptedException {
        for (LiveSchedule.Episode episode : schedule.episodes()) {
            if (stop.await(episode.gapMillis(), TimeUnit.MILLISECONDS)) {
                return;
            }
            deployment.requireNoExit();
            LiveFault first = episode.faults().get(0);
            if (first.kind().isDirectoryMistake()) {
                counts.merge(first.kind().label(), 1L, Long::sum);
                new DirectoryMistake(first, deployment, folder, eventLog).run();
            } else if (first.kind().isGroupChange()) {
                runGroupChange(
                        first, episode.faults().subList(1, episode.faults().size()));
            } else {
                runOverlapping(episode.faults());
            }
        }
    }

    /** Does nothing if the implementation is known to lack the optional step for the change. */
    private void runGroupChange(LiveFault fault, List<LiveFault> disturbances) throws InterruptedException {
        if (unimplemented.contains(fault.kind())) {
            return;
        }
        ProcessGroup group = deployment.group(fault.group());
        String target = selectTargets(fault, group, group.leader()).get(0);
        try (GroupChange change = new GroupChange(fault, target, deployment, folder, eventLog)) {
            change.begin();
            runOverlapping(disturbances);
            change.finish(stop);
            counts.merge(fault.kind().label(), 1L, Long::sum);
        } catch (GroupChangeException e) {
            if (e.reason() != GroupChangeException.Reason.NOT_IMPLEMENTED) {
                throw new Violation(
                        Property.LIVENESS,
                        "./lab group " + fault.kind().label() + " has failed for server " + target + ": "
                                + e.getMessage());
            }
            unimplemented.add(fault.kind());
            eventLog.append("this Raft lacks the optional step " + (fault.kind() == Kind.TRANSFER ? "1F" : "1G")
                    + "; the run has no faults of the kind " + fault.kind().label());
        }
    }

    private void runOverlapping(List<LiveFault> faults) throws InterruptedException {
        faults.forEach(fault -> pendingActions.add(new ScheduledAction(fault.startMillis(), () -> inject(fault))));
        episodeStartNanos = System.nanoTime();
        for (ScheduledAction next = pendingActions.poll(); next != null; next = pendingActions.poll()) {
            if (stop.await(Math.max(0, next.atMillis() - millisSinceEpisodeStart()), TimeUnit.MILLISECONDS)) {
                return;
            }
            deployment.requireNoExit();
            next.action().run();
        }
        deployment.awaitReady();
        if (!killedServers.isEmpty()) {
            eventLog.append((killedServers.size() == 1 ? "restarted server " : "restarted servers ")
                    + String.join(", ", killedServers));
        }
        killedServers.clear();
    }

    private long millisSinceEpisodeStart() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - episodeStartNanos);
    }

    private void inject(LiveFault fault) {
        counts.merge(fault.kind().label(), 1L, Long::sum);
        ProcessGroup group = deployment.group(fault.group());
        Optional<String> leader = group.leader();
        List<String> targets = selectTargets(fault, group, leader);
        String targetText = (targets.size() == 1 ? "server " : "servers ")
                + String.join(
                        ", ",
                        targets.stream()
                                .map(name -> leader.filter(name::equals).isPresent() ? name + " (leader)" : name)
                                .toList());
        String durationText = " for " + String.format(Locale.ROOT, "%.1f s", fault.durationMillis() / 1e3);
        switch (fault.kind()) {
            case KILL -> kill(fault, group, targets, targetText);
            case PAUSE -> pause(fault, group, targets, targetText + durationText);
            case CUT, CUT_ONE_WAY, SLOW ->
                disruptLinks(
                        fault, selectPeers(fault, group, targets.get(0)), targets.get(0), targetText, durationText);
            case CUT_FROM_CLIENTS -> cutFromClients(fault, targets.get(0), targetText + durationText);
            case WIPE, SWAP, TRANSFER, REPLACE -> throw new IllegalArgumentException(fault + " must begin an episode");
        }
    }

    private static List<String> selectTargets(LiveFault fault, ProcessGroup group, Optional<String> leader) {
        List<String> names = ProcessGroup.shuffled(group.serverNames(), fault.seed());
        String leaderOrRandom = leader.orElse(names.get(0));
        List<String> others =
                names.stream().filter(name -> !name.equals(leaderOrRandom)).toList();
        return switch (fault.target()) {
            case LEADER -> List.of(leaderOrRandom);
            case FOLLOWER -> others.subList(0, 1);
            case MAJORITY -> {
                List<String> majority = new ArrayList<>(others.subList(0, names.size() / 2));
                majority.add(leaderOrRandom);
                yield majority;
            }
            case EVERYBODY -> names;
        };
    }

    /**
     * Schedules {@code action} for {@code extraMillis} after the end of a fault that begins now. The fault has its full
     * duration, even if it begins later than planned.
     */
    private void scheduleEnd(LiveFault fault, long extraMillis, Runnable action) {
        long atMillis = millisSinceEpisodeStart() + fault.durationMillis() + extraMillis;
        pendingActions.add(new ScheduledAction(atMillis, action));
    }

    private void kill(LiveFault fault, ProcessGroup group, List<String> targets, String targetText) {
        eventLog.append("kill -9 " + targetText + ", restart after "
                + String.format(Locale.ROOT, "%.1f s", fault.durationMillis() / 1e3));
        targets.forEach(name -> group.process(name).kill());
        long extraMillis = 0;
        for (String name : ProcessGroup.shuffled(targets, fault.seed() + 1)) {
            killedServers.add(name);
            scheduleEnd(fault, extraMillis, () -> group.process(name).start());
            extraMillis += fault.seed() % MAX_RESTART_STAGGER_MILLIS;
        }
    }

    private void pause(LiveFault fault, ProcessGroup group, List<String> targets, String description) {
        eventLog.append("SIGSTOP to " + description);
        targets.forEach(name -> group.process(name).setPaused(true));
        scheduleEnd(fault, 0, () -> {
            eventLog.append("SIGCONT to " + String.join(", ", targets));
            targets.forEach(name -> group.process(name).setPaused(false));
        });
    }

    /**
     * The servers whose links to the target are affected: all other members of the target's group, a single one of
     * these members, or all servers of the other groups.
     */
    private List<String> selectPeers(LiveFault fault, ProcessGroup group, String target) {
        List<String> otherGroups = deployment.serverNames().stream()
                .filter(name -> !group.serverNames().contains(name))
                .toList();
        if (fault.seed() % 5 < 2 && !otherGroups.isEmpty()) {
            return otherGroups;
        }
        List<String> sameGroup = ProcessGroup.shuffled(group.serverNames(), fault.seed()).stream()
                .filter(name -> !name.equals(target))
                .toList();
        return fault.seed() % 4 == 0 ? sameGroup.subList(0, 1) : sameGroup;
    }

    private void disruptLinks(
            LiveFault fault, List<String> peers, String target, String targetText, String durationText) {
        String between = targetText + " and " + String.join(", ", peers);
        Links links = deployment.links();
        switch (fault.kind()) {
            case CUT -> {
                eventLog.append("cut the links between " + between + durationText);
                peers.forEach(other -> cutBothWays(target, other, fault));
            }
            case SLOW -> {
                long millis = MIN_DELAY_MILLIS + fault.seed() % (MAX_DELAY_MILLIS - MIN_DELAY_MILLIS);
                eventLog.append("delay messages by " + millis + " ms between " + between + durationText);
                peers.forEach(other -> {
                    links.delay(target, other, fault, millis);
                    links.delay(other, target, fault, millis);
                });
            }
            default -> { // CUT_ONE_WAY
                boolean isOutgoing = fault.seed() % 2 == 0;
                eventLog.append("cut the links " + (isOutgoing ? "from " : "to ") + targetText
                        + (isOutgoing ? " to " : " from ")
                        + String.join(", ", peers) + durationText);
                peers.forEach(other -> links.cut(isOutgoing ? target : other, isOutgoing ? other : target, fault));
            }
        }
        scheduleLinkRepair(fault, target, peers);
    }

    private void cutFromClients(LiveFault fault, String target, String description) {
        eventLog.append("cut the links between the clients and " + description);
        cutBothWays(target, Links.CLIENTS, fault);
        scheduleLinkRepair(fault, target, List.of(Links.CLIENTS));
    }

    private void cutBothWays(String one, String other, LiveFault fault) {
        deployment.links().cut(one, other, fault);
        deployment.links().cut(other, one, fault);
    }

    /**
     * Heals the links when the fault ends. Data that was held back is then delivered, or lost because its connection
     * closes.
     */
    private void scheduleLinkRepair(LiveFault fault, String target, List<String> peers) {
        boolean losesData = fault.seed() % 3 == 0 && fault.kind() != Kind.SLOW;
        scheduleEnd(fault, 0, () -> {
            if (losesData) {
                peers.forEach(other -> deployment.links().reset(target, other));
            }
            deployment.links().heal(fault);
            eventLog.append("healed the links of server " + target
                    + (losesData ? "; the data that was held back is lost" : ""));
        });
    }
}
