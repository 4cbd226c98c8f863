// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.cluster.BlockingConfigClient;
import io.multiraft.grader.cluster.ChangeCheck;
import io.multiraft.grader.cluster.ClusterFile;
import io.multiraft.grader.cluster.CurrentMembers;
import io.multiraft.grader.cluster.ExpectedServers;
import io.multiraft.grader.cluster.StatusQuery;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.CommandOutput;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Executes commands on the config servers and prints the results. Has the options that all these commands share. */
@Command(sortOptions = false)
final class ConfigCommandRunner extends CommandOutput {
    /** Environment variable with the addresses of the config servers. */
    static final String CONFIG_SERVERS_VARIABLE = "LAB_CONFIG_SERVERS";

    @Option(names = "--servers", paramLabel = "HOST:PORT,…", descriptionKey = "servers-of-config")
    private String servers;

    @Option(names = "--data", paramLabel = "DIR", descriptionKey = "data-of-config")
    private Path data;

    @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = WaitingNotice.DEFAULT_TIMEOUT)
    private int timeout;

    /**
     * Executes a command that changes the configuration, prints the new version, and warns of groups that do not answer.
     * Returns the exit code.
     */
    int change(ConfigCommand command) {
        return execute(command, config -> "");
    }

    /** Executes a command and prints its result; {@code format} formats a configuration. Returns the exit code. */
    int execute(ConfigCommand command, Function<Config, String> format) {
        if (timeout < 1) {
            throw new IllegalArgumentException(Text.format("usage.not-positive", "--timeout"));
        }
        List<Address> configServers = addresses();
        try (BlockingConfigClient client = BlockingConfigClient.open(configServers, Duration.ofSeconds(timeout))) {
            ConfigResult result = WaitingNotice.execute(
                    () -> client.execute(command),
                    timeout,
                    () -> StatusQuery.query(StatusQuery.allMembers(configServers))
                            .describeMissingLeader(Text.of("cluster.config-servers")),
                    this::printError);
            int exitCode = print(result, command, format);
            if (result instanceof ConfigResult.Changed changed) {
                warnOfSilentGroups(client, changed.version(), CurrentMembers.knownTo(configServers));
            }
            return exitCode;
        }
    }

    private void warnOfSilentGroups(BlockingConfigClient client, long version, CurrentMembers members) {
        if (client.execute(ConfigCommands.query(version - 1)) instanceof ConfigResult.Found before
                && client.execute(ConfigCommands.query(version)) instanceof ConfigResult.Found after) {
            ChangeCheck.warnings(members.in(before.config()), members.in(after.config()))
                    .forEach(line -> printError(Text.format("usage.warning", line)));
        }
    }

    /** What the config servers know about groups whose members have changed. */
    CurrentMembers currentMembers() {
        return CurrentMembers.knownTo(addresses());
    }

    /** Reports a change that was not sent. Returns the exit code. */
    int refuse(String reason) {
        return printError(Text.format("cluster.change-refused-early", reason));
    }

    private List<Address> addresses() {
        if (servers != null) {
            return ExpectedServers.CONFIG_SERVERS.require("--servers", Addresses.parse("--servers", servers));
        } else if (data == null && DestinationOptions.isSet(CONFIG_SERVERS_VARIABLE)) {
            return DestinationOptions.configServersIn(CONFIG_SERVERS_VARIABLE);
        }
        Path folder = data == null ? ClusterFile.defaultFolder(LabHome.path()) : data;
        List<Address> localServers = ClusterFile.readIfPresent(folder)
                .map(cluster -> cluster.configServers(folder))
                .orElse(List.of());
        if (localServers.isEmpty()) {
            throw new IllegalArgumentException(
                    Text.format("cluster.no-config-servers", folder, CONFIG_SERVERS_VARIABLE));
        }
        return localServers;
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
