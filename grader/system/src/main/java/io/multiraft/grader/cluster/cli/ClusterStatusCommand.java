// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.cluster.DataCheck;
import io.multiraft.grader.cluster.DataComparison;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.cluster.FolderServers;
import io.multiraft.grader.cluster.ShardedStatusQuery;
import io.multiraft.grader.cluster.ShardedStatusQuery.BucketInfo;
import io.multiraft.grader.cluster.ShardedStatusQuery.ShardGroupStatus;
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
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the status of all servers of a cluster. */
@Command(name = "status")
public final class ClusterStatusCommand extends Subcommand {
    private static final int POLL_INTERVAL_MILLIS = 200;

    @Mixin
    private DestinationOptions destinationOptions;

    @Option(names = "--json")
    private boolean json;

    @Option(names = "--wait", paramLabel = "SECONDS")
    private int waitSeconds;

    @Option(names = "--check-data")
    private boolean checksData;

    /** A line for each group whose servers have the same data. */
    private final List<String> agreements = new ArrayList<>();

    @Override
    public Integer call() throws InterruptedException {
        if (waitSeconds < 0) {
            throw new IllegalArgumentException(Text.format("cluster.negative-wait"));
        }
        Destination target = destinationOptions.clusterOrGroup();
        if (waitSeconds > 0) {
            requireNoOtherCluster(); // and again afterwards, because another one may start meanwhile
        }
        if (json) {
            Language.ENGLISH.select(); // the problems are values of the JSON
        }
        boolean isSuccessful;
        if (target instanceof Destination.Sharded sharded) {
            ShardedStatusQuery.ClusterStatus found = ShardedStatusQuery.awaitSettled(
                            sharded.configServers(), Duration.ofSeconds(waitSeconds))
                    .withEachGroup(this::withDataCheck);
            requireNoOtherCluster();
            show(found);
            isSuccessful = waitSeconds > 0 ? found.isSettled() : found.isHealthy();
        } else {
            List<Address> servers = ((Destination.SingleGroup) target).servers();
            StatusQuery.GroupStatus found = withDataCheck(awaitHealthy(servers));
            requireNoOtherCluster();
            show(found);
            isSuccessful = found.isHealthy();
        }
        return isSuccessful ? ExitCode.OK : ExitCode.FAILURE;
    }

    private void requireNoOtherCluster() {
        destinationOptions.localFolder().map(FolderServers::new).ifPresent(FolderServers::requireNoOtherCluster);
    }

    /** With {@code --check-data}, adds the problems that a comparison of the servers' data finds. */
    private StatusQuery.GroupStatus withDataCheck(StatusQuery.GroupStatus group) {
        if (!checksData) {
            return group;
        }
        List<Address> named = group.servers().stream()
                .map(server -> new Address(server.address()))
                .toList();
        DataComparison comparison = DataCheck.compare(StatusQuery.allMembers(named));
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

    /** Returns the status as soon as the group is healthy, or when the time of {@code --wait} is over. */
    private StatusQuery.GroupStatus awaitHealthy(List<Address> servers) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(waitSeconds);
        StatusQuery.GroupStatus result = StatusQuery.examine(servers);
        while (!result.isHealthy() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_INTERVAL_MILLIS));
            result = StatusQuery.examine(servers);
        }
        return result;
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

    private void show(ShardedStatusQuery.ClusterStatus cluster) {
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
            cluster.groups().forEach((gid, group) -> print(gid, group));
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
                        megabytes(each.diskBytes()),
                        megabytes(each.memoryBytes()),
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

    /** Prints how many buckets a group serves, and which ones are being transferred or deleted. */
    private void print(long gid, ShardGroupStatus group) {
        if (group.configVersion() == null) {
            printLine(Text.format("cluster.no-reply-of-group", gid));
            return;
        }
        List<BucketInfo> serving = group.buckets().stream()
                .filter(bucket -> bucket.status().equals("serving"))
                .toList();
        printLine(Text.format(
                "cluster.group-status",
                gid,
                group.configVersion(),
                serving.size(),
                String.format(
                        Locale.ROOT,
                        "%,d",
                        serving.stream().mapToLong(BucketInfo::records).sum()),
                megabytes(serving.stream().mapToLong(BucketInfo::bytes).sum())));
        group.buckets().stream()
                .filter(bucket -> !bucket.status().equals("serving"))
                .forEach(bucket -> printLine(Text.format(
                        "cluster.bucket-status",
                        bucket.bucket(),
                        bucket.status().toUpperCase(Locale.ROOT),
                        bucket.version(),
                        String.format(Locale.ROOT, "%,d", bucket.records()),
                        megabytes(bucket.bytes()),
                        bucket.note() == null ? "" : ": " + bucket.note())));
        if (group.buckets().stream().anyMatch(BucketInfo::atLeast)) {
            printLine(Text.format("cluster.counts-are-lower-bounds", gid));
        }
    }

    private void line(Object... cells) {
        printLine(Columns.row(List.of(-12, -22, -10, 8, 10, 10, -22, 10, 10, 8), cells)
                .stripTrailing());
    }

    private static String megabytes(long bytes) {
        return String.format(Locale.ROOT, "%.1f MB", bytes / 1e6);
    }
}
