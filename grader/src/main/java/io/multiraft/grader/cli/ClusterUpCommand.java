// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.config.Config;
import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.cluster.ClusterFile;
import io.multiraft.grader.cluster.ForegroundServers;
import io.multiraft.grader.cluster.LocalCluster;
import io.multiraft.grader.cluster.RaftOnlyClient;
import io.multiraft.grader.cluster.RepositoryClients;
import io.multiraft.grader.cluster.ServerCode;
import io.multiraft.grader.cluster.ServerTimeouts;
import io.multiraft.grader.cluster.cli.ConfigTable;
import io.multiraft.grader.cluster.cli.ElectionTimeoutOption;
import io.multiraft.grader.cluster.cli.EngineOption;
import io.multiraft.grader.clusterpage.ClusterPage;
import io.multiraft.grader.clusterpage.RunningCluster;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.options.AllLayerOptions;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.report.ShellWords;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.Code;
import io.multiraft.host.transport.Routes;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** Starts all servers of a cluster in this process, and the page that shows them. */
@Command(name = "up")
final class ClusterUpCommand extends Subcommand {
    private static final int DEFAULT_PORT = 6081;
    private static final int MAX_PORT = 65_535;
    private static final int MAX_GROUPS = 100;
    private static final int MAX_REPLICAS = 7;

    /** Leaves enough ports for the three config servers and the largest possible groups. */
    private static final int MAX_FIRST_PORT = MAX_PORT - 3 - MAX_GROUPS * MAX_REPLICAS;

    private static final Set<String> OPTIONS_OF_SHAPE = Set.of("--groups", "--replicas", "--buckets", "--port");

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

    @Option(names = "--page-port", paramLabel = "N")
    private Integer pagePort;

    @Option(names = "--no-page")
    private boolean noPage;

    @Option(names = "--metrics-port", paramLabel = "N")
    private Integer metricsPort;

    @Option(names = "--raft-only")
    private boolean raftOnly;

    @Mixin
    private ElectionTimeoutOption electionTimeout;

    @Mixin
    private EngineOption engine;

    @Mixin
    private AllLayerOptions layers;

    @Override
    public Integer call() {
        checkOptions();
        engine.apply();
        ForegroundServers.limitHttpConnections();
        ServerTimeouts timeouts = electionTimeout.orElse(noPage ? ServerTimeouts.DEFAULT : ServerTimeouts.SHORT);
        LocalCluster cluster = loadCluster().withTimeouts(timeouts);
        Routes parsedRoutes = new Routes(Optional.empty(), Addresses.parseRoutes(routes));
        ServerCode code = ServerCode.forDirectories(
                cluster.folder(),
                cluster.directories(),
                raftOnly ? List.of(Layer.RAFT) : cluster.layers(),
                layers,
                this::printNotice);
        printLine(Text.format("cluster.code", code.describe()));
        Optional<ClusterPage> page = noPage
                ? Optional.empty()
                : Optional.of(ClusterPage.open(optional(pagePort).orElse(0)));
        ForegroundServers foreground = new ForegroundServers(
                out(),
                err(),
                trace,
                server -> page.map(each -> each.instrument(server)).orElse(server));
        if (metricsPort != null) {
            foreground.serveMetrics(
                    cluster.groups().get(cluster.groups().firstKey()).get(0), metricsPort);
        }
        cluster.open(code, foreground, parsedRoutes);
        if (foreground.start() && cluster.canRun(foreground)) {
            if (cluster.isSharded()) {
                printLine(ConfigTable.format(cluster.joinGroupsIfNew()));
            }
            RunningCluster running = new RunningCluster(cluster, code, foreground, parsedRoutes);
            Function<List<Layer>, Implementations> clientCode = client -> loadClient(client.getFirst(), code);
            ClusterPage.deleteKeysOfEarlierLoads(running, clientCode);
            printLine(Text.format("cluster.running"));
            printLine(Text.format("cluster.first-command")
                    + folder().map(path -> " --data " + ShellWords.quoted(path.toString()))
                            .orElse(""));
            page.map(each -> each.serve(running, clientCode, folder(), restartCommand()))
                    .ifPresent(address -> printLine(Text.format("clusterpage.address", address.toString())));
            foreground.awaitStopped();
        }
        return foreground.exitCode(); // servers stop only if they fail, or if the process is already exiting
    }

    private void checkOptions() {
        check("--groups", groups, 0, MAX_GROUPS);
        check("--replicas", replicas, 1, MAX_REPLICAS);
        check("--buckets", buckets, 1, Config.MAX_BUCKETS);
        check("--port", port, 0, MAX_FIRST_PORT);
        check("--page-port", pagePort, 0, MAX_PORT);
        if (noPage && pagePort != null) {
            throw new IllegalArgumentException(Text.format("cluster.page-options-conflict"));
        } else if (raftOnly && (groups != null || buckets != null)) {
            throw new IllegalArgumentException(Text.format("cluster.raft-only-has-no-groups"));
        }
    }

    private static void check(String option, Integer value, int min, int max) {
        if (value != null && (value < min || value > max)) {
            throw new IllegalArgumentException(Text.format("usage.out-of-range", option, min, max, value));
        }
    }

    /** The folder of the cluster; empty if it is the one in which clients look by default. */
    private Optional<Path> folder() {
        return Optional.ofNullable(data)
                .or(() -> raftOnly ? Optional.of(defaultFolder().resolveSibling("raft-only")) : Optional.empty());
    }

    private static Path defaultFolder() {
        return ClusterFile.defaultFolder(LabHome.path());
    }

    private LocalCluster loadCluster() {
        LocalCluster.Shape shape = new LocalCluster.Shape(
                raftOnly ? OptionalInt.of(0) : optional(groups), optional(replicas), optional(buckets), optional(port));
        LocalCluster cluster =
                LocalCluster.loadOrCreate(folder().orElseGet(ClusterUpCommand::defaultFolder), shape, DEFAULT_PORT);
        if (!cluster.isSharded() && buckets != null) {
            throw new IllegalArgumentException(Text.format("cluster.no-buckets"));
        }
        return cluster;
    }

    /** This command without the options that only describe a new cluster. The page may add groups. */
    private String restartCommand() {
        StringJoiner command = new StringJoiner(" ").add("./lab").add("cluster").add("up");
        for (OptionSpec option : spec.commandLine().getParseResult().matchedOptionsSet()) {
            if (option.arity().max() == 0) {
                command.add(option.longestName());
            } else if (!OPTIONS_OF_SHAPE.contains(option.longestName())) {
                option.originalStringValues()
                        .forEach(value -> command.add(option.longestName()).add(ShellWords.quoted(value)));
            }
        }
        return command.toString();
    }

    /** If the options choose the servers' code for the client, too, it is the version that they run. */
    private Implementations loadClient(Layer client, ServerCode servers) {
        if (raftOnly) {
            return RaftOnlyClient.implementations();
        }
        Layer server = client == Layer.KV_CLIENT ? Layer.KV : Layer.SHARD;
        Optional<Code> ofServers = Optional.of(servers.codeOf(server));
        RepositoryClients clients = new RepositoryClients(layers);
        return layers.choice().of(client).equals(layers.choice().of(server))
                        && !layers.choice().overrides().containsKey(client)
                ? clients.loadByDefault(client, ofServers)
                : clients.load(client, ofServers);
    }

    private static OptionalInt optional(Integer number) {
        return number == null ? OptionalInt.empty() : OptionalInt.of(number);
    }
}
