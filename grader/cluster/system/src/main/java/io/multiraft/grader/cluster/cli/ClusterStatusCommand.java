// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.cluster.ChosenCluster;
import io.multiraft.grader.cluster.DataCheck;
import io.multiraft.grader.cluster.DataComparison;
import io.multiraft.grader.cluster.GrpcCalls;
import io.multiraft.grader.cluster.ShardedStatusQuery;
import io.multiraft.grader.cluster.ShardedStatusQuery.ClusterStatus;
import io.multiraft.grader.cluster.StatusQuery;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.text.Columns;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the status of all servers of a cluster. */
@Command(name = "status")
public final class ClusterStatusCommand extends Subcommand {
    private static final int DEFAULT_TIMEOUT_SECONDS = 30;

    @Mixin
    private DestinationOptions destinationOptions;

    @Option(names = "--json")
    private boolean json;

    @Option(names = "--wait", paramLabel = "SECONDS")
    private int waitSeconds;

    @Option(names = "--timeout", paramLabel = "SECONDS")
    private Integer timeoutSeconds;

    @Option(names = "--check-data")
    private boolean checksData;

    /** A line for each group whose servers have the same data. */
    private final List<String> agreements = new ArrayList<>();

    @Override
    public Integer call() {
        if (waitSeconds < 0) {
            throw new IllegalArgumentException(Text.format("cluster.negative-wait"));
        } else if (waitSeconds > 0 && timeoutSeconds != null) {
            throw new IllegalArgumentException(Text.format("cluster.wait-and-timeout"));
        }
        int seconds =
                waitSeconds > 0 ? waitSeconds : Objects.requireNonNullElse(timeoutSeconds, DEFAULT_TIMEOUT_SECONDS);
        try (ChosenCluster cluster = destinationOptions.choose(seconds)) {
            if (json) {
                Language.ENGLISH.select(); // the problems are values of the JSON
            }
            return (cluster.listed().isSharded() ? showCluster(cluster) : showGroup(cluster))
                    ? ExitCode.OK
                    : ExitCode.FAILURE;
        }
    }

    private boolean showCluster(ChosenCluster cluster) {
        ShardedStatusQuery query = new ShardedStatusQuery(cluster.listed().servers(), cluster.calls());
        ClusterStatus found = waitSeconds > 0
                ? query.awaitSettled(() -> identify(cluster))
                : poll(cluster, query::query, ClusterStatus::isHealthy);
        ClusterStatus checked = found.withEachGroup(group -> withDataCheck(group, cluster));
        show(checked);
        return waitSeconds > 0 ? checked.isSettled() : checked.isHealthy();
    }

    private boolean showGroup(ChosenCluster cluster) {
        StatusQuery.GroupStatus checked = withDataCheck(
                poll(
                        cluster,
                        () -> StatusQuery.examine(cluster.listed().servers(), cluster.calls()),
                        StatusQuery.GroupStatus::isHealthy),
                cluster);
        show(checked);
        return checked.isHealthy();
    }

    /** Without {@code --wait}, a problem is reported at once, unless a slow machine could be its only reason. */
    private <T> T poll(ChosenCluster cluster, Supplier<T> query, Predicate<T> isHealthy) {
        Supplier<T> round = () -> {
            identify(cluster);
            return query.get();
        };
        return cluster.calls()
                .poll(
                        round,
                        found -> isHealthy.test(found)
                                || (waitSeconds == 0 && !cluster.calls().isUndecided()));
    }

    /** The option {@code --servers} may name a group of any kind. */
    private static void identify(ChosenCluster cluster) {
        cluster.tryToIdentify(cluster.listed().servers(), !cluster.listed().isSharded());
    }

    /** With {@code --check-data}, adds the problems that a comparison of the servers' data finds. */
    private StatusQuery.GroupStatus withDataCheck(StatusQuery.GroupStatus group, ChosenCluster cluster) {
        if (!checksData) {
            return group;
        }
        List<Address> named = group.servers().stream()
                .map(server -> new Address(server.address()))
                .toList();
        DataComparison comparison;
        // reading all data takes as long as it takes
        try (GrpcCalls calls = new GrpcCalls(cluster.destination().requiredCluster(), Duration.ofDays(1))) {
            comparison = new DataCheck(StatusQuery.allMembers(named, calls), calls).run();
        }
        if (comparison.problems().isEmpty()) {
            String servers = Addresses.format(comparison.members());
            agreements.add(
                    comparison.members().size() == 1
                            ? Text.format("cluster.data-alone", servers)
                            : Text.format("cluster.data-agrees", servers, comparison.index()));
        }
        return group.withProblems(
                comparison.problems().stream().map(Text::shown).toList());
    }

    private void show(StatusQuery.GroupStatus group) {
        if (json) {
            printLine(Json.toIndentedText(group));
        } else {
            printHeader();
            print(group);
            printProblems(group.problems());
        }
    }

    private void show(ClusterStatus cluster) {
        if (json) {
            printLine(Json.toIndentedText(cluster));
            return;
        }
        printHeader();
        print(cluster.configServers());
        cluster.groups().forEach((gid, group) -> print(group.servers()));
        printLine("");
        if (cluster.config() == null) {
            printLine(Text.format("cluster.configuration-unknown"));
        } else {
            printLine(ConfigTable.format(cluster.config()));
            cluster.groups().forEach((gid, group) -> group.describe(gid).forEach(line -> printLine(line.shown())));
        }
        printProblems(cluster.problems());
    }

    private void printProblems(List<String> problems) {
        agreements.forEach(this::printLine);
        problems.forEach(problem -> printLine(Text.format("cluster.problem", problem)));
    }

    private void printHeader() {
        line((Object[]) Text.format("cluster.status-columns").split(",", -1));
    }

    private void print(StatusQuery.GroupStatus group) {
        for (StatusQuery.ServerStatus each : group.servers()) {
            if (each.reachable()) {
                line(
                        each.server(),
                        each.address(),
                        each.isWaitingForAdmission() ? Text.format("cluster.empty") : each.role(),
                        each.term(),
                        each.commitIndex(),
                        each.lastApplied(),
                        each.firstIndex() + ".." + each.lastIndex(),
                        ShardedStatusQuery.megabytes(each.diskBytes()),
                        ShardedStatusQuery.megabytes(each.memoryBytes()),
                        each.processId());
            } else {
                line("?", each.address(), Text.format("cluster.no-reply"), "", "", "", "", "", "", "");
            }
        }
        printLine(
                group.leader() == null
                        ? Text.format("cluster.no-leader")
                        : Text.format("cluster.leader", group.leader()));
    }

    private void line(Object... cells) {
        printLine(Columns.row(List.of(-12, -22, -10, 8, 10, 10, -22, 10, 10, 8), cells)
                .stripTrailing());
    }
}
