// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.ConfigJson;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.Join;
import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.cluster.ChangeCheck;
import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sends commands to running config servers. */
@Command(
        name = "config",
        headerHeading = "Example: ./lab config query" + ClusterCommand.NEEDS_CLUSTER,
        description = "Show or change which group owns which bucket.",
        mixinStandardHelpOptions = true)
public final class ConfigClientCommand {
    @Command(
            name = "join",
            headerHeading = "Example: ./lab config join 3 127.0.0.1:7083 --no-rebalance" + ClusterCommand.NEEDS_CLUSTER,
            description = "Add one or more groups and rebalance the buckets. This creates one new version of the"
                    + " configuration.",
            mixinStandardHelpOptions = true,
            sortOptions = false)
    int join(
            @Parameters(
                            arity = "2..*",
                            paramLabel = "GID HOST:PORT,… ...",
                            hideParamSyntax = true,
                            description = "Id of a group and the addresses of its servers; can be repeated.")
                    List<String> groups,
            @Option(names = "--no-rebalance", description = "Do not move any buckets.") boolean noRebalance,
            @Mixin ConfigCommandRunner runner) {
        Join.Builder join = Join.newBuilder().setNoRebalance(noRebalance);
        for (int i = 0; i < groups.size(); ) {
            long gid = gid(groups.get(i++));
            List<Address> servers = new ArrayList<>();
            while (i < groups.size() && groups.get(i).contains(":")) {
                servers.addAll(Addresses.parse("group " + gid, groups.get(i++)));
            }
            if (servers.isEmpty()) {
                throw new IllegalArgumentException(
                        "group " + gid + " has no server addresses: write GID HOST:PORT,… for each group");
            }
            Optional<String> mistake = ChangeCheck.findWrongAddress(gid, servers);
            if (mistake.isPresent()) {
                return runner.refuse(mistake.get());
            }
            join.addGroups(ConfigEncoding.encodeGroup(gid, servers));
        }
        return runner.change(ConfigCommand.newBuilder().setJoin(join).build());
    }

    private static long gid(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a group id: write GID HOST:PORT,… for each group, for example"
                            + " 1 host:6088,host:6089",
                    e);
        }
    }

    @Command(
            name = "leave",
            headerHeading = "Example: ./lab config leave 2" + ClusterCommand.NEEDS_CLUSTER,
            description =
                    "Remove one or more groups and distribute their buckets to the other groups. This creates one new"
                            + " version of the configuration.",
            mixinStandardHelpOptions = true,
            sortOptions = false)
    int leave(
            @Parameters(arity = "1..*", paramLabel = "GID", description = "Id of a group to remove.") List<Long> gids,
            @Mixin ConfigCommandRunner runner) {
        return runner.change(ConfigCommands.leave(gids));
    }

    @Command(
            name = "move",
            headerHeading = "Example: ./lab config move 0 2" + ClusterCommand.NEEDS_CLUSTER,
            description = "Move one bucket to a group. This creates a new version of the configuration.",
            mixinStandardHelpOptions = true,
            sortOptions = false)
    int move(
            @Parameters(index = "0", paramLabel = "BUCKET", description = "Number of the bucket, from 0.") int bucket,
            @Parameters(index = "1", paramLabel = "GID", description = "Id of the new owner.") long gid,
            @Mixin ConfigCommandRunner runner) {
        return runner.change(ConfigCommands.move(bucket, gid));
    }

    /** Shows a configuration. The standard help options are not mixed in, because they define another --version. */
    @Command(
            name = "query",
            headerHeading = "Example: ./lab config query" + ClusterCommand.NEEDS_CLUSTER,
            description = "Show the latest or an earlier version of the configuration.",
            sortOptions = false)
    int query(
            @Option(
                            names = {"-h", "--help"},
                            usageHelp = true,
                            description = "Show this help message and exit.")
                    boolean help,
            @Option(
                            names = "--version",
                            paramLabel = "N",
                            description = "Version to show. Default: the latest.",
                            defaultValue = "" + ConfigCommands.LATEST,
                            showDefaultValue = Visibility.NEVER)
                    long version,
            @Option(names = "--json", description = "Print the configuration as one line of JSON.") boolean json,
            @Mixin ConfigCommandRunner runner) {
        if (version < ConfigCommands.LATEST) {
            throw new IllegalArgumentException("--version must be 0 or higher, or -1 for the latest version");
        }
        return runner.execute(ConfigCommands.query(version), json ? ConfigJson::write : ConfigTable::format);
    }
}
