// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import io.multiraft.config.Rebalancer;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.campaign.ScheduledRun;
import io.multiraft.grader.check.config.ConfigAnalyzer;
import io.multiraft.grader.lab3.campaign.ConfigRun;
import io.multiraft.grader.lab3.campaign.ConfigSchedules;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.grader.text.Text;
import io.multiraft.service.Application;
import io.multiraft.service.ServiceOptions;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** One run of a graded test of lab 3. */
public final class ConfigTrial extends Trial {
    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x4C55434B;

    /** Only the page shows a larger input. */
    private static final int MAX_REPORTED_GIDS = 80;

    private static final Map<Boolean, ConfigSchedules> SCHEDULES = new ConcurrentHashMap<>();

    private final ConfigAnalyzer analyzer;

    ConfigTrial(Context context) {
        super(context);
        analyzer = new ConfigAnalyzer(nBuckets -> implementations().config().create(nBuckets), isPersistenceRequired());
    }

    /** The rebalancer under test, without a server. */
    public Rebalancer rebalancer() {
        Rebalancer underTest = implementations().config().rebalancer();
        return (owners, gids) -> {
            // copies, because the rebalancer may change its arguments
            Object[] before = owners.toArray();
            Object[] groups = gids.toArray();
            return directCalls()
                    .call(
                            underTest,
                            () -> Text.concat(
                                    "rebalance(", ConfigCallText.gids(before), ", ", ConfigCallText.gids(groups), ")"),
                            () -> underTest.rebalance(owners, gids),
                            after -> ConfigCallText.gids(after.toArray()),
                            /* isReported= */ before.length + groups.length <= MAX_REPORTED_GIDS);
        };
    }

    /** The replicated application of a config server, without a server. */
    public Application<ConfigCommand> application(int nBuckets) {
        return directCalls()
                .to(
                        implementations().config().create(nBuckets),
                        ConfigCallText::command,
                        ConfigCallText::reply,
                        Optional.of(analyzer));
    }

    /** A new random number generator for the test, seeded with the seed of the run. */
    public SimRandom random() {
        return SimRandom.of(seed(), RANDOM_STREAM);
    }

    /** A group of {@code size} config servers in a reliable network, without log compaction. */
    public ConfigCluster cluster(int size, int nBuckets) {
        return cluster(size, nBuckets, ServiceOptions.DEFAULT.withCompactAfterBytes(ScheduledRun.NO_COMPACTION));
    }

    /** A group of {@code size} config servers in a reliable network. */
    public ConfigCluster cluster(int size, int nBuckets, ServiceOptions options) {
        return new ConfigCluster(
                newSimulation(NetworkModel.RELIABLE),
                implementations(),
                size,
                options,
                nBuckets,
                isPersistenceRequired());
    }

    /** Executes random steps. If they fail, the report describes fewer steps that fail in the same way. */
    public void runRandomEvents(RandomSteps<?> steps) {
        execute(steps);
    }

    /** Runs a random schedule of network faults. */
    public void runRandomScheduleWithoutCrashes() {
        runRandomSchedule(false);
    }

    /** Runs a random schedule of network faults and crashes. */
    public void runRandomScheduleWithCrashes() {
        runRandomSchedule(true);
    }

    private void runRandomSchedule(boolean hasCrashes) {
        followSchedule(
                SCHEDULES.computeIfAbsent(hasCrashes, ConfigSchedules::new)::scheduleFor,
                schedule -> new ConfigRun(schedule, implementations()));
    }
}
