// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

import io.multiraft.grader.text.Text;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import picocli.CommandLine.Option;

/** The options that choose the experiments and their settings. */
final class ScaleOptions {
    private static final int MAX_GROUPS = 128;
    private static final int MAX_REAL_GROUPS = 8;
    private static final int MAX_BUCKETS = 4_096;
    private static final int MAX_MACHINES = 16;
    private static final int MAX_CLIENTS_PER_GROUP = 128;
    private static final int DEFAULT_CLIENTS_PER_GROUP = 64;

    /** The history and the logs of a run must fit into the memory. */
    private static final int MAX_COMMANDS = 260_000;

    /** In kB/s. On a slower disk, a batch takes so long that the followers start an election. */
    private static final int MIN_DISK_RATE = 100;

    private static final int MAX_DISK_RATE = 10_000_000;

    /** A disk needs this many kB/s for each client, or else the batches take too long. */
    private static final int DISK_RATE_PER_CLIENT = 12;

    @Option(names = "--groups", paramLabel = "N", split = ",")
    private List<Integer> groups;

    @Option(names = "--experiments", paramLabel = "NAME", split = ",")
    private List<Experiment> experiments;

    @Option(names = "--real")
    private boolean real;

    @Option(names = "--disk-rate", paramLabel = "KB/S")
    private Integer diskRate;

    @Option(names = "--buckets", paramLabel = "N", defaultValue = "1024")
    private int buckets;

    @Option(names = "--clients", paramLabel = "N")
    private Integer clientsPerGroup;

    @Option(names = "--commands", paramLabel = "N")
    private Integer commandsPerGroup;

    @Option(names = "--machines", paramLabel = "N", defaultValue = "3")
    private int machines;

    @Option(names = "--seed", paramLabel = "N", defaultValue = "1")
    private long seed;

    /** The chosen experiments, in the order of their numbers. */
    Set<Experiment> experiments() {
        if (experiments == null) {
            return real ? EnumSet.of(Experiment.UNIFORM) : EnumSet.allOf(Experiment.class);
        } else if (experiments.isEmpty()) {
            throw new IllegalArgumentException(Text.format("scale.empty-list", "--experiments", "uniform,join"));
        } else if (real && experiments.contains(Experiment.SHARED)) {
            throw new IllegalArgumentException(Text.format("scale.shared-is-simulated"));
        }
        return EnumSet.copyOf(experiments);
    }

    /**
     * The settings, with the defaults for simulated or for real servers.
     *
     * @throws IllegalArgumentException if a value is out of range
     */
    Settings settings() {
        List<Integer> counts = groupCounts();
        int mostGroups = counts.getLast();
        requireRange("--buckets", buckets, 1, MAX_BUCKETS);
        if (buckets < mostGroups) {
            throw new IllegalArgumentException(Text.format("scale.too-few-buckets", mostGroups));
        }
        requireRange("--machines", machines, Layout.SERVERS_PER_GROUP, MAX_MACHINES);
        int defaultRate = real ? MIN_DISK_RATE : (int) (Costs.DEFAULT.diskBytesPerSecond() / 1_000);
        int rate = requireRange(
                "--disk-rate", Objects.requireNonNullElse(diskRate, defaultRate), MIN_DISK_RATE, MAX_DISK_RATE);
        int maxClients = Math.min(MAX_CLIENTS_PER_GROUP, rate / DISK_RATE_PER_CLIENT);
        int clients = Objects.requireNonNullElse(clientsPerGroup, Math.min(DEFAULT_CLIENTS_PER_GROUP, maxClients));
        if (clients > maxClients && clients <= MAX_CLIENTS_PER_GROUP) {
            throw new IllegalArgumentException(Text.format("scale.too-many-clients", rate, maxClients));
        }
        requireRange("--clients", clients, 1, MAX_CLIENTS_PER_GROUP);
        int commands = Objects.requireNonNullElse(commandsPerGroup, real ? 4_000 : 2_000);
        requireRange("--commands", commands, 100, MAX_COMMANDS / Math.max(mostGroups, machines));
        return new Settings(
                real, seed, counts, buckets, clients, commands, machines, Costs.DEFAULT.withDiskRate(1_000L * rate));
    }

    private List<Integer> groupCounts() {
        if (groups == null) {
            return real ? List.of(1, 2, 3) : List.of(1, 2, 4, 8);
        } else if (groups.isEmpty()) {
            throw new IllegalArgumentException(Text.format("scale.empty-list", "--groups", "1,2,4"));
        }
        groups.forEach(count -> requireRange("--groups", count, 1, real ? MAX_REAL_GROUPS : MAX_GROUPS));
        return groups.stream().distinct().sorted().toList();
    }

    private static int requireRange(String option, int value, int min, int max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(Text.format("usage.out-of-range", option, min, max, value));
        }
        return value;
    }
}
