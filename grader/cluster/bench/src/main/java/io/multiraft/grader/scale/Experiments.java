// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

import io.multiraft.config.Config;
import io.multiraft.grader.scale.ScaleReport.Run;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.text.Text;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Runs experiments and collects their results. Each measurement has a new cluster and a history of its own. */
final class Experiments {
    /**
     * Where one group is expected to get most commands, it gets the clients of at most this many groups. More would
     * wait for so long that they repeat their requests.
     */
    private static final int MAX_GROUPS_OF_CLIENTS = 8;

    /** A measurement is at least so long that each client has this many results on average. */
    private static final int MIN_COMMANDS_PER_CLIENT = 16;

    private final Settings settings;
    private final Function<Layout, Testbed> simulation;
    private final Function<Layout, Testbed> testbeds;

    private List<Run> uniform = List.of();
    private List<Run> predicted;
    private Run moreClients;
    private ScaleReport.Skewed skewed;
    private ScaleReport.Shared shared;
    private ScaleReport.Join join;
    private long checkedCommands;

    /** {@code testbeds} creates the clusters to measure, which are those of {@code simulation} unless they are real. */
    Experiments(Settings settings, Function<Layout, Testbed> simulation, Function<Layout, Testbed> testbeds) {
        this.settings = settings;
        this.simulation = simulation;
        this.testbeds = testbeds;
    }

    /** Runs {@code chosen} until one of them fails. {@code layers} is only copied to the report. */
    ScaleReport run(Set<Experiment> chosen, Map<String, String> layers, Consumer<Experiment> onBegin) {
        Text failure = null;
        try {
            for (Experiment experiment : chosen) {
                onBegin.accept(experiment);
                switch (experiment) {
                    case UNIFORM -> runUniform();
                    case SKEWED -> runSkewed();
                    case SHARED -> runShared();
                    case JOIN -> runJoin();
                }
            }
        } catch (ExperimentFailure e) {
            failure = e.reason();
        }
        return new ScaleReport(
                settings, layers, uniform, predicted, moreClients, skewed, shared, join, checkedCommands, failure);
    }

    private void runUniform() {
        KeyDistribution keys = KeyDistribution.uniform(settings.buckets());
        Function<Function<Layout, Testbed>, List<Run>> growth =
                where -> series(groups -> measure(where, ownMachines(groups), groups, keys, /* moves= */ false));
        List<Run> simulated = growth.apply(simulation);
        if (settings.real()) {
            uniform = growth.apply(testbeds);
            predicted = simulated;
            return;
        }
        int load = Math.min(Collections.max(settings.groups()), MAX_GROUPS_OF_CLIENTS);
        if (load > 1) {
            moreClients = measure(testbeds, ownMachines(1), load, keys, /* moves= */ false)
                    .relativeTo(simulated.get(0));
        }
        uniform = simulated;
    }

    private void runSkewed() {
        KeyDistribution keys = KeyDistribution.skewed(settings.buckets(), SimRandom.of(settings.seed(), -1));
        Function<Boolean, List<Run>> growth = moves -> series(
                groups -> measure(testbeds, ownMachines(groups), Math.min(groups, MAX_GROUPS_OF_CLIENTS), keys, moves));
        skewed = new ScaleReport.Skewed(rounded(keys.hottestShare()), growth.apply(false), growth.apply(true));
    }

    /** The load is what the machines could take if each had one leader. */
    private void runShared() {
        KeyDistribution keys = KeyDistribution.uniform(settings.buckets());
        Function<Layout.Placement, List<Run>> growth = placement -> series(groups -> measure(
                testbeds,
                new Layout(groups, settings.buckets(), placement, settings.machines()),
                settings.machines(),
                keys,
                /* moves= */ false));
        shared = new ScaleReport.Shared(
                growth.apply(Layout.Placement.LEADERS_SPREAD), growth.apply(Layout.Placement.LEADERS_CROWDED));
    }

    private void runJoin() {
        try (Testbed testbed = testbeds.apply(JoinExperiment.layout(settings))) {
            SimRandom random = SimRandom.of(settings.seed(), -2);
            Load load = new Load(testbed, random);
            ScaleReport.Join result = new JoinExperiment(settings, testbed, load, random).run();
            checkedCommands += load.finish();
            join = result;
        }
    }

    private Layout ownMachines(int groups) {
        return Layout.onOwnMachines(groups, settings.buckets());
    }

    private List<Run> series(IntFunction<Run> measurement) {
        List<Run> runs = settings.groups().stream().map(measurement::apply).toList();
        return runs.stream().map(run -> run.relativeTo(runs.get(0))).toList();
    }

    /**
     * Measures a new cluster.
     *
     * @param loadGroups the numbers of clients and commands are those for this many groups
     * @param moves whether buckets are first moved away from busy groups
     */
    private Run measure(
            Function<Layout, Testbed> where, Layout layout, int loadGroups, KeyDistribution keys, boolean moves) {
        int clients = loadGroups * settings.clientsPerGroup();
        int commands = Math.max(loadGroups * settings.commandsPerGroup(), MIN_COMMANDS_PER_CLIENT * clients);
        try (Testbed testbed = where.apply(layout)) {
            SimRandom random = SimRandom.of(settings.seed(), -2);
            Load load = new Load(testbed, random);
            Config config = assignBuckets(new Administrator(testbed), layout, load, keys, moves);
            load.start(clients, client -> keys.randomKey(random));
            int warmUp = commands / 4;
            load.awaitResults(warmUp);
            Supplier<Optional<ScaleReport.Bottleneck>> bottleneck = testbed.watchDevices();
            load.awaitResults(commands);
            List<Load.Sample> all = load.samples();
            List<Load.Sample> measured = all.subList(warmUp, warmUp + commands);
            long micros =
                    measured.get(commands - 1).endMicros() - all.get(warmUp - 1).endMicros();
            Run run = new Run(
                    layout.groups(),
                    clients,
                    Math.round(1e6 * commands / Math.max(1, micros)),
                    1,
                    Load.latencyMillis(measured, 50),
                    Load.latencyMillis(measured, 99),
                    rounded(Collections.max(keys.sharesOfGroups(config).values())),
                    bottleneck.get().orElse(null));
            checkedCommands += load.finish();
            return run;
        }
    }

    /** Lets all groups join, and returns the final configuration when they all serve their buckets. */
    private static Config assignBuckets(
            Administrator administrator, Layout layout, Load load, KeyDistribution keys, boolean moves) {
        administrator.join(1, layout.groups());
        List<Integer> moved = moves ? administrator.balance(keys) : List.of();
        Config config = administrator.latest();
        Stream<Integer> oneOfEachGroup = config.buckets().stream().distinct().map(config.buckets()::indexOf);
        load.executeWithNewClient(Stream.concat(moved.stream(), oneOfEachGroup)
                .map(bucket -> Load.get(keys.firstKeyOf(bucket)))
                .toList());
        return config;
    }

    private static double rounded(double share) {
        return Math.round(1_000 * share) / 1_000.0;
    }
}
