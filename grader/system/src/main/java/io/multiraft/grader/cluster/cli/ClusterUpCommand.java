// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import io.multiraft.config.Config;
import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.cluster.ClusterFile;
import io.multiraft.grader.cluster.ForegroundServers;
import io.multiraft.grader.cluster.LocalCluster;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.AllLayerOptions;
import io.multiraft.host.transport.Routes;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Starts all servers of a cluster in this process. */
@Command(
        name = "up",
        headerHeading = "Example: ./lab cluster up%n%n",
        description =
                "Start a cluster in one process and run it until Ctrl-C. It has three config servers and two groups of"
                        + " three servers; with --groups 0, it is a single group of lab 2. The next start continues"
                        + " with the same data.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class ClusterUpCommand implements Callable<Integer> {
    private static final int DEFAULT_PORT = 6081;
    private static final int MAX_GROUPS = 100;
    private static final int MAX_REPLICAS = 7;

    /** Leaves enough ports for the three config servers and the largest possible groups. */
    private static final int MAX_FIRST_PORT = 65_535 - 3 - MAX_GROUPS * MAX_REPLICAS;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--groups",
            paramLabel = "N",
            description =
                    "Number of groups, at most " + MAX_GROUPS + ". 0 starts a single group of lab 2 without config"
                            + " servers. Default: 2, or as in the last start.")
    private Integer groups;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description =
                    "Number of servers in each group, 1 to " + MAX_REPLICAS + ". Default: 3, or as in the last start.")
    private Integer replicas;

    @Option(
            names = "--buckets",
            paramLabel = "N",
            description = "Number of buckets. Default: " + Config.DEFAULT_BUCKETS + ", or as in the last start.")
    private Integer buckets;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Folder for all data of the cluster. Default: .lab/cluster in this repository.")
    private Path data;

    @Option(
            names = "--port",
            paramLabel = "N",
            description = "Port of the first server; the other servers use the following ports. 0 chooses free ports."
                    + " Default: " + DEFAULT_PORT + ", or as in the last start.")
    private Integer port;

    @Option(
            names = "--route",
            paramLabel = "PEER=HOST:PORT",
            description =
                    "Connect to the server PEER through another address, for example because its group has joined with a wrong one. Can be repeated.")
    private List<String> routes = List.of();

    @Option(names = "--trace", description = "Print all trace events of the nodes.")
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
        ForegroundServers foreground = new ForegroundServers(
                spec.commandLine().getOut(), spec.commandLine().getErr(), trace);
        if (start(folder, foreground)) {
            print("The cluster is running; Ctrl-C stops it. Try this in another terminal:");
            print("  ./lab kv put greeting hello" + (data == null ? "" : " --data " + data));
            foreground.awaitStopped();
        }
        return foreground.exitCode(); // servers stop only if they fail, or if the process is already exiting
    }

    private static void check(String option, Integer value, int min, int max) {
        if (value != null && (value < min || value > max)) {
            throw new IllegalArgumentException(option + " must be between " + min + " and " + max + ", not " + value);
        }
    }

    private boolean start(Path folder, ForegroundServers foreground) {
        LocalCluster.Shape shape =
                new LocalCluster.Shape(optional(groups), optional(replicas), optional(buckets), optional(port));
        LocalCluster cluster = LocalCluster.loadOrCreate(folder, shape, DEFAULT_PORT);
        if (!cluster.isSharded() && buckets != null) {
            throw new IllegalArgumentException(
                    "this cluster is a single group of lab 2, which has no buckets: omit --buckets");
        }
        Routes parsedRoutes = new Routes(Optional.empty(), Addresses.parseRoutes(routes));
        cluster.open(layers.loadRunnable(cluster.layers(), this::printNotice), foreground, parsedRoutes);
        if (!foreground.start() || !cluster.canRun(foreground)) {
            return false;
        }
        if (cluster.isSharded()) {
            print(ConfigTable.format(cluster.joinGroupsIfNew()));
        }
        return true;
    }

    private static OptionalInt optional(Integer number) {
        return number == null ? OptionalInt.empty() : OptionalInt.of(number);
    }

    private void print(String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(text);
    }

    private void printNotice(String line) {
        PrintWriter err = spec.commandLine().getErr();
        err.println("lab: " + line);
    }
}
