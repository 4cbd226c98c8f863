// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import com.google.common.base.Suppliers;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.cluster.BlockedBuckets;
import io.multiraft.grader.cluster.BlockingConfigClient;
import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.grader.cluster.ChangeCheck;
import io.multiraft.grader.cluster.ClusterFile;
import io.multiraft.grader.cluster.CurrentMembers;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.cluster.ExpectedServers;
import io.multiraft.grader.cluster.GroupChangeException;
import io.multiraft.grader.cluster.LocalMembers;
import io.multiraft.grader.cluster.LostGroup;
import io.multiraft.grader.cluster.ReceiverCheck;
import io.multiraft.grader.cluster.StatusQuery;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.CommandOutput;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntBiFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Executes commands on the config servers and prints the results. Has the options that all these commands share. */
@Command(sortOptions = false)
final class ConfigCommandRunner extends CommandOutput {
    /** Environment variable with the addresses of the config servers. */
    static final String CONFIG_SERVERS_VARIABLE = "LAB_CONFIG_SERVERS";

    /** How long a change waits for a group that may be starting. A group of one server needs four seconds for that. */
    private static final int START_SECONDS = 10;

    @Option(names = "--servers", paramLabel = "HOST:PORT,…", descriptionKey = "servers-of-config")
    private String servers;

    @Option(names = "--data", paramLabel = "DIR", descriptionKey = "data-of-config")
    private Path data;

    @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = WaitingNotice.DEFAULT_TIMEOUT)
    private int timeout;

    private final Supplier<Destination.Sharded> cluster = Suppliers.memoize(this::findCluster);

    /**
     * Executes a command that changes the configuration, prints the new version, and warns of groups that do not answer.
     * Returns the exit code.
     */
    int change(ConfigCommand command) {
        return withClient((client, configServers) -> {
            ConfigResult latest = await(client, configServers, ConfigCommands.query(ConfigCommands.LATEST));
            Optional<Text> obstacle = findObstacle(configServers, latest, command);
            if (obstacle.isPresent()) {
                return refuse(obstacle.get().shown());
            }
            ConfigResult result = await(client, configServers, command);
            int exitCode = print(result, command, config -> "");
            if (result instanceof ConfigResult.Changed changed) {
                warnOfSilentGroups(client, changed.version(), CurrentMembers.knownTo(configServers));
                warnOfBlockedBuckets(client, configServers, changed.version());
            }
            return exitCode;
        });
    }

    private Optional<Text> findObstacle(List<Address> configServers, ConfigResult latest, ConfigCommand change) {
        if (latest instanceof ConfigResult.Found found) {
            Duration patience = Duration.ofSeconds(Math.min(timeout, START_SECONDS));
            return ReceiverCheck.findObstacle(
                    configServers, found.config(), change, patience, new LocalMembers(localFolder()));
        }
        return latest instanceof ConfigResult.GaveUp gaveUp
                ? Optional.of(Text.verbatim(gaveUp.reason()))
                : Optional.empty();
    }

    /** Lets empty servers take the place of the lost group {@code gid}. Returns the exit code. */
    int forget(long gid, boolean acceptsLoss) {
        return withClient((client, configServers) -> {
            try {
                query(client, configServers, ConfigCommands.LATEST); // waits for config servers that are starting
                Text result = LostGroup.forget(
                        gid,
                        configServers,
                        version -> query(client, configServers, version),
                        acceptsLoss,
                        warning -> printNotice(Text.format("usage.warning", warning)));
                return print(result.shown());
            } catch (GroupChangeException | CannotRunException e) {
                return printError(e.getMessage());
            }
        });
    }

    private Config query(BlockingConfigClient client, List<Address> configServers, long version) {
        ConfigResult result = await(client, configServers, ConfigCommands.query(version));
        if (result instanceof ConfigResult.Found found) {
            return found.config();
        }
        throw new CannotRunException(Text.format(
                "cluster.query-failed", result instanceof ConfigResult.GaveUp gaveUp ? gaveUp.reason() : result));
    }

    /** Executes a query and prints its result; {@code format} formats a configuration. Returns the exit code. */
    int execute(ConfigCommand command, Function<Config, String> format) {
        return withClient((client, configServers) -> print(await(client, configServers, command), command, format));
    }

    private int withClient(ToIntBiFunction<BlockingConfigClient, List<Address>> action) {
        try (BlockingConfigClient client = BlockingConfigClient.open(cluster.get(), Duration.ofSeconds(timeout))) {
            return action.applyAsInt(client, cluster.get().configServers());
        }
    }

    private ConfigResult await(BlockingConfigClient client, List<Address> configServers, ConfigCommand command) {
        return WaitingNotice.execute(
                () -> client.execute(command),
                timeout,
                () -> StatusQuery.query(StatusQuery.allMembers(configServers))
                        .describeMissingLeader(Text.of("cluster.config-servers")),
                this::printError);
    }

    private void warnOfSilentGroups(BlockingConfigClient client, long version, CurrentMembers members) {
        if (client.execute(ConfigCommands.query(version - 1)) instanceof ConfigResult.Found before
                && client.execute(ConfigCommands.query(version)) instanceof ConfigResult.Found after) {
            ChangeCheck.warnings(members.in(before.config()), members.in(after.config()))
                    .forEach(line -> printError(Text.format("usage.warning", line)));
        }
    }

    private void warnOfBlockedBuckets(BlockingConfigClient client, List<Address> configServers, long version) {
        try {
            BlockedBuckets.warnings(configServers, earlier -> query(client, configServers, earlier), version)
                    .forEach(warning -> printNotice(Text.format("usage.warning", warning)));
        } catch (CannotRunException e) {
            printNotice(Text.format("usage.warning", e.getMessage())); // the change itself has succeeded
        }
    }

    /** What the config servers know about groups whose members have changed. */
    CurrentMembers currentMembers() {
        return CurrentMembers.knownTo(cluster.get().configServers());
    }

    /** Reports a change that was not sent. Returns the exit code. */
    int refuse(String reason) {
        return printError(Text.format("cluster.change-refused-early", reason));
    }

    private Path localFolder() {
        return data == null ? ClusterFile.defaultFolder(LabHome.path()) : data;
    }

    private Destination.Sharded findCluster() {
        if (timeout < 1) {
            throw new IllegalArgumentException(Text.format("usage.not-positive", "--timeout"));
        } else if (servers != null && data != null) {
            throw new IllegalArgumentException(Text.format("cluster.folder-and-addresses", "--servers"));
        } else if (servers != null) {
            return new Destination.Sharded(
                    ExpectedServers.CONFIG_SERVERS.require("--servers", Addresses.parse("--servers", servers)));
        } else if (data == null && DestinationOptions.isSet(CONFIG_SERVERS_VARIABLE)) {
            return new Destination.Sharded(DestinationOptions.configServersIn(CONFIG_SERVERS_VARIABLE));
        }
        Path folder = localFolder();
        List<Address> localServers = ClusterFile.readIfPresent(folder)
                .map(cluster -> cluster.configServers(folder))
                .orElse(List.of());
        if (localServers.isEmpty()) {
            throw new IllegalArgumentException(
                    Text.format("cluster.no-config-servers", folder, CONFIG_SERVERS_VARIABLE));
        }
        return (Destination.Sharded) DestinationOptions.awaitServersOf(
                folder, new Destination.Sharded(localServers), timeout, this::printNotice);
    }

    private int print(ConfigResult result, ConfigCommand command, Function<Config, String> format) {
        if (result instanceof ConfigResult.Changed changed) {
            return print(Text.format("cluster.new-version", changed.version()));
        } else if (result instanceof ConfigResult.Found found) {
            return print(format.apply(found.config()));
        } else if (result instanceof ConfigResult.NoSuchVersion) {
            return printError(
                    Text.format("cluster.no-such-version", command.getQuery().getVersion()));
        } else if (result instanceof ConfigResult.Refused refused) {
            return printError(Text.format("cluster.change-refused", refused.message()));
        }
        String reason = ((ConfigResult.GaveUp) result).reason();
        return printError(command.hasQuery() ? reason : Text.format("cluster.change-may-take-effect", reason));
    }

    private int print(String text) {
        printLine(text);
        return ExitCode.OK;
    }

    private int printError(String line) {
        printNotice(line);
        return ExitCode.FAILURE;
    }
}
