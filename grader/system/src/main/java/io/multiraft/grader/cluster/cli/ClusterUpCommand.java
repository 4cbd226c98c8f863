// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import io.multiraft.config.Config;
import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.cluster.ClusterFile;
import io.multiraft.grader.cluster.ForegroundServers;
import io.multiraft.grader.cluster.LocalCluster;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.AllLayerOptions;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.text.Text;
import io.multiraft.host.transport.Routes;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Starts all servers of a cluster in this process. */
@Command(name = "up")
final class ClusterUpCommand extends Subcommand {
    private static final int DEFAULT_PORT = 6081;
    private static final int MAX_GROUPS = 100;
    private static final int MAX_REPLICAS = 7;

    /** Leaves enough ports for the three config servers and the largest possible groups. */
    private static final int MAX_FIRST_PORT = 65_535 - 3 - MAX_GROUPS * MAX_REPLICAS;

    @Option(names = "--groups", paramLabel = "N")
    private Integer groups;

    @Option(names = "--replicas", paramLabel = "N")
    private Integer replicas;

    @Option(names = "--buckets", paramLabel = "N")
    private Integer buckets;

    @Option(names = "--data", paramLabel = "DIR")
    private Path data;

    @Option(names = "--port", paramLabel = "N")
    private Integer port;

    @Option(names = "--route", paramLabel = "PEER=HOST:PORT")
    private List<String> routes = List.of();

    @Option(names = "--trace")
    private boolean trace;

    @Mixin
    private AllLayerOptions layers;

    @Override
    public Integer call() {
        check("--groups", groups, 0, MAX_GROUPS);
        check("--replicas", replicas, 1, MAX_REPLICAS);
        check("--buckets", buckets, 1, Config.MAX_BUCKETS);
        check("--port", port, 0, MAX_FIRST_PORT);
        Path folder = data == null ? ClusterFile.defaultFolder(LabHome.path()) : data;
        ForegroundServers foreground = new ForegroundServers(out(), err(), trace);
        if (start(folder, foreground)) {
            printLine(Text.format("cluster.running"));
            printLine(Text.format("cluster.first-command") + (data == null ? "" : " --data " + data));
            foreground.awaitStopped();
        }
        return foreground.exitCode(); // servers stop only if they fail, or if the process is already exiting
    }

    private static void check(String option, Integer value, int min, int max) {
        if (value != null && (value < min || value > max)) {
            throw new IllegalArgumentException(Text.format("usage.out-of-range", option, min, max, value));
        }
    }

    private boolean start(Path folder, ForegroundServers foreground) {
        LocalCluster.Shape shape =
                new LocalCluster.Shape(optional(groups), optional(replicas), optional(buckets), optional(port));
        LocalCluster cluster = LocalCluster.loadOrCreate(folder, shape, DEFAULT_PORT);
        if (!cluster.isSharded() && buckets != null) {
            throw new IllegalArgumentException(Text.format("cluster.no-buckets"));
        }
        Routes parsedRoutes = new Routes(Optional.empty(), Addresses.parseRoutes(routes));
        cluster.open(layers.loadRunnable(cluster.layers(), this::printNotice), foreground, parsedRoutes);
        if (!foreground.start() || !cluster.canRun(foreground)) {
            return false;
        }
        if (cluster.isSharded()) {
            printLine(ConfigTable.format(cluster.joinGroupsIfNew()));
        }
        return true;
    }

    private static OptionalInt optional(Integer number) {
        return number == null ? OptionalInt.empty() : OptionalInt.of(number);
    }
}
