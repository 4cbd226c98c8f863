// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.ConfigJson;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.Join;
import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sends commands to running config servers. */
@Command(name = "config", mixinStandardHelpOptions = true)
public final class ConfigClientCommand {
    @Command(name = "join", mixinStandardHelpOptions = true, sortOptions = false)
    int join(
            @Parameters(
                            arity = "2..*",
                            paramLabel = "GID HOST:PORT,… ...",
                            hideParamSyntax = true,
                            descriptionKey = "GID")
                    List<String> groups,
            @Option(names = "--no-rebalance") boolean noRebalance,
            @Option(names = "--allow-unreachable") boolean allowsUnreachable,
            @Mixin ConfigCommandRunner runner) {
        Join.Builder join = Join.newBuilder().setNoRebalance(noRebalance);
        for (int i = 0; i < groups.size(); ) {
            long gid = gid(groups.get(i++));
            List<Address> servers = new ArrayList<>();
            while (i < groups.size() && groups.get(i).contains(":")) {
                servers.addAll(Addresses.parse(Text.format("cluster.group", gid), groups.get(i++)));
            }
            if (servers.isEmpty()) {
                throw new IllegalArgumentException(Text.format("cluster.group-without-servers", gid));
            }
            join.addGroups(ConfigEncoding.encodeGroup(gid, servers));
        }
        return runner.change(ConfigCommand.newBuilder().setJoin(join).build(), allowsUnreachable);
    }

    private static long gid(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(Text.format("cluster.invalid-group-id", text), e);
        }
    }

    @Command(name = "leave", mixinStandardHelpOptions = true, sortOptions = false)
    int leave(
            @Parameters(arity = "1..*", paramLabel = "GID", descriptionKey = "GID") List<Long> gids,
            @Option(names = "--allow-unreachable") boolean allowsUnreachable,
            @Mixin ConfigCommandRunner runner) {
        return runner.change(ConfigCommands.leave(gids), allowsUnreachable);
    }

    @Command(name = "move", mixinStandardHelpOptions = true, sortOptions = false)
    int move(
            @Parameters(index = "0", paramLabel = "BUCKET", descriptionKey = "BUCKET") int bucket,
            @Parameters(index = "1", paramLabel = "GID", descriptionKey = "GID") long gid,
            @Option(names = "--allow-unreachable") boolean allowsUnreachable,
            @Mixin ConfigCommandRunner runner) {
        return runner.change(ConfigCommands.move(bucket, gid), allowsUnreachable);
    }

    @Command(name = "forget", mixinStandardHelpOptions = true, sortOptions = false)
    int forget(
            @Parameters(paramLabel = "GID", descriptionKey = "GID") long gid,
            @Option(names = "--accept-data-loss") boolean acceptsLoss,
            @Mixin ConfigCommandRunner runner) {
        return runner.forget(gid, acceptsLoss);
    }

    /** Shows a configuration. The standard help options are not mixed in, because they define another --version. */
    @Command(name = "query", sortOptions = false)
    int query(
            @Option(
                            names = {"-h", "--help"},
                            usageHelp = true,
                            descriptionKey = "mixinStandardHelpOptions.help")
                    boolean help,
            @Option(
                            names = "--version",
                            paramLabel = "N",
                            defaultValue = "" + ConfigCommands.LATEST,
                            showDefaultValue = Visibility.NEVER)
                    long version,
            @Option(names = "--json") boolean json,
            @Mixin ConfigCommandRunner runner) {
        if (version < ConfigCommands.LATEST) {
            throw new IllegalArgumentException(Text.format("cluster.invalid-version"));
        }
        return runner.execute(ConfigCommands.query(version), json ? ConfigJson::write : ConfigTable::format);
    }
}
