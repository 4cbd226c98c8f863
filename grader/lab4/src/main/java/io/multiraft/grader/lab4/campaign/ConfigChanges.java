// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.campaign;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.sim.Simulation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * The random configuration changes of a run. When a change has completed, the next one follows, sometimes immediately.
 */
final class ConfigChanges {
    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x4348414E;

    private final Schedule schedule;
    private final SimulatedShardSystem system;
    private final Simulation simulation;
    private final SimRandom random;
    private final List<Long> gids;

    /** The next changes. When all of them have been sent, new ones are planned. */
    private final Queue<ConfigCommand> plannedChanges = new ArrayDeque<>();

    private boolean isChangePending;

    ConfigChanges(Schedule schedule, SimulatedShardSystem system) {
        this.schedule = schedule;
        this.system = system;
        this.simulation = system.simulation();
        this.random = SimRandom.of(schedule.seed(), RANDOM_STREAM);
        this.gids = List.copyOf(system.groups().keySet());
    }

    /** Lets some random groups join. In a run without later configuration changes, all groups join. */
    void createFirstConfig() {
        boolean all = schedule.workload(ShardRun.CHANGE_INTERVAL) == 0;
        system.executeAndWait(ConfigCommands.join(system.addresses(all ? gids : randomSubset(gids))));
    }

    /**
     * Schedules the next change, which then schedules another one, until all faults have ended. Does nothing if {@link
     * ShardRun#CHANGE_INTERVAL} is 0.
     */
    void scheduleNextChange() {
        long interval = schedule.workload(ShardRun.CHANGE_INTERVAL);
        if (interval == 0) {
            return;
        }
        boolean immediately = random.chancePermille((int) schedule.workload(ShardRun.IMMEDIATE_CHANGE_PERMILLE));
        simulation.after(immediately ? 1_000 : random.nextLong(interval * 2), () -> {
            if (simulation.nowMicros() < schedule.faultsEndMicros()) {
                executeNextChange();
            }
        });
    }

    private void executeNextChange() {
        if (plannedChanges.isEmpty()) {
            planChanges();
        }
        isChangePending = true;
        system.execute(plannedChanges.remove(), result -> {
            isChangePending = false;
            scheduleNextChange();
        });
    }

    /** Whether no change is in progress. */
    boolean isIdle() {
        return !isChangePending;
    }

    /** Makes sure that each bucket has an owner, so that clients can read all keys at the end of the run. */
    void assignAllBuckets() {
        system.executeAndWait(ConfigCommands.query(ConfigCommands.LATEST));
        boolean hasUnassignedBuckets = system.configs().latest().stream()
                .allMatch(config -> config.buckets().contains(Config.UNASSIGNED));
        if (hasUnassignedBuckets) {
            List<Long> joined = joinedGids();
            List<Long> absent = absentGids();
            // a Join assigns all buckets, but needs an absent group; if there is none, one group leaves first
            if (absent.isEmpty()) {
                system.executeAndWait(ConfigCommands.leave(List.of(joined.get(0))));
                absent = List.of(joined.get(0));
            }
            system.executeAndWait(ConfigCommands.join(system.addresses(randomSubset(absent))));
        }
    }

    /** Moves a bucket to a group other than its owner. This group joins first if necessary. */
    void moveToAnotherGroup(int bucket) {
        long owner = system.configs().ownerOf(bucket);
        long gid = gids.stream().filter(each -> each != owner).findFirst().orElseThrow();
        if (absentGids().contains(gid)) {
            system.executeAndWait(ConfigCommands.joinWithoutRebalance(system.addresses(List.of(gid))));
        }
        system.executeAndWait(ConfigCommands.move(bucket, gid));
    }

    private List<Long> joinedGids() {
        return system.configs()
                .latest()
                .map(config -> List.copyOf(config.groups().keySet()))
                .orElse(List.of());
    }

    private List<Long> absentGids() {
        List<Long> joined = joinedGids();
        return gids.stream().filter(gid -> !joined.contains(gid)).toList();
    }

    private void planChanges() {
        List<Long> joined = joinedGids();
        List<Long> absent = absentGids();
        int kind = random.nextInt(10);
        if (joined.isEmpty() || (kind < 3 && !absent.isEmpty())) {
            List<Long> groups = randomSubset(absent);
            plannedChanges.add(
                    random.chancePermille(200)
                            ? ConfigCommands.joinWithoutRebalance(system.addresses(groups))
                            : ConfigCommands.join(system.addresses(groups)));
        } else if (kind < 6) {
            plannedChanges.add(ConfigCommands.leave(random.chancePermille(250) ? joined : randomSubset(joined)));
        } else {
            int bucket = random.nextInt(system.nBuckets());
            long owner = system.configs().ownerOf(bucket);
            plannedChanges.add(ConfigCommands.move(bucket, joined.get(random.nextInt(joined.size()))));
            if (kind < 8 && owner != Config.UNASSIGNED) {
                plannedChanges.add(ConfigCommands.move(bucket, owner)); // back to the previous owner
            }
        }
    }

    /** A random subset with at least one element; empty if {@code all} is empty. */
    private List<Long> randomSubset(List<Long> all) {
        List<Long> subset = new ArrayList<>(all);
        while (subset.size() > 1 && random.chancePermille(400)) {
            subset.remove(random.nextInt(subset.size()));
        }
        return subset;
    }
}
