// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import com.google.common.base.Suppliers;
import com.google.common.collect.Comparators;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.cluster.BlockingConfigClient;
import io.multiraft.grader.cluster.ChangeReview;
import io.multiraft.grader.cluster.ChosenCluster;
import io.multiraft.grader.cluster.ClusterFile;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.cluster.GroupChangeException;
import io.multiraft.grader.cluster.GrpcCalls;
import io.multiraft.grader.cluster.LocalMembers;
import io.multiraft.grader.cluster.LostGroup;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.CommandOutput;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Executes commands on the config servers and prints the results. Has the options that all these commands share. */
@Command(sortOptions = false)
final class ConfigCommandRunner extends CommandOutput {
    /** Environment variable with the addresses of the config servers. */
    static final String CONFIG_SERVERS_VARIABLE = "LAB_CONFIG_SERVERS";

    /** How long a change waits for a group that may be starting. Its servers may have to compile their code first. */
    private static final Duration START_TIME = Duration.ofSeconds(30);

    @Option(names = "--servers", paramLabel = "HOST:PORT,…", descriptionKey = "servers-of-config")
    private String servers;

    @Option(names = "--data", paramLabel = "DIR", descriptionKey = "data-of-config")
    private Path data;

    @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = WaitingNotice.DEFAULT_TIMEOUT)
    private int timeout;

    private final Supplier<ChosenCluster> cluster = Suppliers.memoize(this::findCluster);
    private BlockingConfigClient client;

    /**
     * Executes a command that changes the configuration, prints the new version, and warns of groups that do not answer.
     * Returns the exit code.
     */
    int change(ConfigCommand command, boolean allowsUnreachable) {
        return withClient(() -> {
            Config latest = query(ConfigCommands.LATEST);
            ChangeReview review = new ChangeReview(configServers(), calls(), new LocalMembers(localFolder()));
            Duration patience = Comparators.min(START_TIME, calls().timeLeft().dividedBy(2));
            Optional<Text> refusal = WaitingNotice.execute(
                    () -> review.findRefusal(latest, command, patience, allowsUnreachable),
                    (int) patience.toSeconds(),
                    () -> Optional.of(Text.format("cluster.missing-receivers")),
                    this::printNotice);
            if (refusal.isPresent()) {
                return printError(refusal.get().shown());
            }
            ConfigResult result = await(command);
            int exitCode = print(result, command, config -> "");
            if (result instanceof ConfigResult.Changed changed) {
                review.warnings(this::query, changed.version()).forEach(this::warn);
            }
            return exitCode;
        });
    }

    /** Lets empty servers take the place of the lost group {@code gid}. Returns the exit code. */
    int forget(long gid, boolean acceptsLoss) {
        return withClient(() -> {
            query(ConfigCommands.LATEST); // waits for config servers that are starting
            return print(new LostGroup(gid, configServers(), calls())
                    .forget(this::query, acceptsLoss, this::warn)
                    .shown());
        });
    }

    private Config query(long version) {
        return BlockingConfigClient.configIn(await(ConfigCommands.query(version)));
    }

    /** Executes a query and prints its result; {@code format} formats a configuration. Returns the exit code. */
    int execute(ConfigCommand command, Function<Config, String> format) {
        return withClient(() -> print(await(command), command, format));
    }

    private int withClient(IntSupplier action) {
        try (ChosenCluster chosen = cluster.get()) {
            DestinationOptions.identify(chosen, timeout, this::printNotice);
            try (BlockingConfigClient opened = BlockingConfigClient.open(chosen.destination(), calls().timeLeft())) {
                client = opened;
                return action.getAsInt();
            }
        } catch (GroupChangeException e) {
            return printError(e.getMessage());
        }
    }

    private List<Address> configServers() {
        return cluster.get().listed().servers();
    }

    private GrpcCalls calls() {
        return cluster.get().calls();
    }

    private ConfigResult await(ConfigCommand command) {
        ConfigResult late = new ConfigResult.GaveUp(Text.format("cluster.no-config-result", timeout));
        return WaitingNotice.execute(
                () -> client.start(command)
                        .completeOnTimeout(late, calls().timeLeft().toNanos(), TimeUnit.NANOSECONDS)
                        .join(),
                timeout,
                () -> cluster.get().listed().findMissing(List.of()),
                this::printNotice);
    }

    private void warn(Object warning) {
        printNotice(Text.format("usage.warning", warning));
    }

    private Path localFolder() {
        return data == null ? ClusterFile.defaultFolder(LabHome.path()) : data;
    }

    private ChosenCluster findCluster() {
        Duration limit = DestinationOptions.requirePositive(timeout);
        if (servers != null && data != null) {
            throw new IllegalArgumentException(Text.format("cluster.folder-and-addresses", "--servers"));
        } else if (servers != null || (data == null && DestinationOptions.isSet(CONFIG_SERVERS_VARIABLE))) {
            String source = servers != null ? "--servers" : CONFIG_SERVERS_VARIABLE;
            return ChosenCluster.at(
                    Destination.sharded(DestinationOptions.addressesIn(source, servers)), source, limit);
        } else if (ClusterFile.readIfPresent(localFolder())
                .filter(ClusterFile::isSharded)
                .isEmpty()) {
            throw new IllegalArgumentException(
                    Text.format("cluster.no-config-servers", localFolder(), CONFIG_SERVERS_VARIABLE));
        }
        return ChosenCluster.in(localFolder(), limit);
    }

    private int print(ConfigResult result, ConfigCommand command, Function<Config, String> format) {
        return switch (result) {
            case ConfigResult.Changed changed -> print(Text.format("cluster.new-version", changed.version()));
            case ConfigResult.Found found -> print(format.apply(found.config()));
            case ConfigResult.NoSuchVersion _ ->
                printError(Text.format(
                        "cluster.no-such-version", command.getQuery().getVersion()));
            case ConfigResult.Refused refused -> printError(Text.format("cluster.change-refused", refused.message()));
            case ConfigResult.GaveUp gaveUp ->
                printError(
                        command.hasQuery()
                                ? gaveUp.reason()
                                : Text.format("cluster.change-may-take-effect", gaveUp.reason()));
        };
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
