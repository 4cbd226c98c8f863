// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.cluster.ForegroundServers;
import io.multiraft.grader.cluster.ServerCode;
import io.multiraft.grader.cluster.ServerTimeouts;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.options.CommandOutput;
import io.multiraft.grader.options.LayerOptions;
import io.multiraft.grader.text.Text;
import io.multiraft.host.server.GroupPosition;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.host.transport.Routes;
import io.multiraft.node.Address;
import io.multiraft.service.ServiceOptions;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs a server. Has the options that all kinds of servers share. */
@Command(sortOptions = false)
final class ServerRunner extends CommandOutput {
    @Option(names = "--id", paramLabel = "N", required = true)
    private int id;

    @Option(names = "--peers", paramLabel = "HOST:PORT,…", required = true)
    private String peers;

    @Option(names = "--data", paramLabel = "DIR", required = true, descriptionKey = "data-of-server")
    private Path data;

    @Option(names = "--join", paramLabel = "HOST:PORT")
    private String join;

    @Option(names = "--listen", paramLabel = "HOST:PORT")
    private String listen;

    @Option(names = "--route", paramLabel = "PEER=HOST:PORT")
    private List<String> routes = List.of();

    @Option(names = "--first-start")
    private boolean firstStart;

    @Option(names = "--until-eof")
    private boolean untilEof;

    @Option(names = "--compact-after", paramLabel = "BYTES")
    private long compactAfterBytes = ServiceOptions.REAL_SERVERS.compactAfterBytes();

    @Mixin
    private ElectionTimeoutOption electionTimeout;

    @Option(names = "--disk-rate", paramLabel = "KB/S")
    private Integer diskKilobytesPerSecond;

    @Option(names = "--metrics-port", paramLabel = "N")
    private Integer metricsPort;

    @Option(names = "--trace")
    private boolean trace;

    @Mixin
    private EngineOption engine;

    /** Where this server belongs in its group. */
    GroupPosition position() {
        if (join != null) {
            return joiningPosition();
        }
        if (id < 1 || id > peers().size()) {
            throw new IllegalArgumentException(Text.format("cluster.id-out-of-range", peers().size(), id));
        }
        return GroupPosition.of(id, peers());
    }

    private GroupPosition joiningPosition() {
        Address address = Addresses.parseOne("--join", join.strip());
        requirePositive("--id", id);
        if (peers().contains(address)) {
            throw new IllegalArgumentException(Text.format("cluster.joining-among-peers", address));
        }
        return new GroupPosition(id, address, peers());
    }

    private List<Address> peers() {
        return Addresses.parseWithoutLookup("--peers", peers);
    }

    /** Options of the replicated service. */
    ServiceOptions serviceOptions() {
        requirePositive("--compact-after", compactAfterBytes);
        return timeouts().service().withCompactAfterBytes(compactAfterBytes);
    }

    ServerTimeouts timeouts() {
        return electionTimeout.orElse(ServerTimeouts.DEFAULT);
    }

    private long diskBytesPerSecond() {
        return diskKilobytesPerSecond == null ? 0 : 1_000 * requirePositive("--disk-rate", diskKilobytesPerSecond);
    }

    static long requirePositive(String option, long value) {
        if (value < 1) {
            throw new IllegalArgumentException(Text.format("usage.value-not-positive", option, value));
        }
        return value;
    }

    /** Runs a server with the code of {@code layers} until it stops, and returns the exit code. */
    int run(LayerOptions options, List<Layer> layers, Function<Implementations, ServerDefinition> server) {
        ForegroundServers.limitHttpConnections();
        engine.apply();
        Routes parsedRoutes = new Routes(Optional.ofNullable(listen).map(Address::new), Addresses.parseRoutes(routes));
        ServerDefinition definition = ServerCode.forDirectories(data, List.of(data), layers, options, this::printNotice)
                .define(data, server);
        parsedRoutes.overrides().keySet().stream() // only a shard server connects to others than its peers
                .filter(peer -> definition.configLink().isEmpty() && !peers().contains(peer))
                .forEach(peer -> printNotice(Text.format("cluster.route-without-peer", peer)));
        ForegroundServers foreground = new ForegroundServers(out(), err(), trace, UnaryOperator.identity());
        if (metricsPort != null) {
            foreground.serveMetrics(parsedRoutes.listen().orElse(definition.address()), metricsPort);
        }
        foreground.open(definition.withFirstStart(firstStart).withDiskRate(diskBytesPerSecond()), data, parsedRoutes);
        definition.peers().stream()
                .filter(peer -> !Addresses.hasKnownHost(parsedRoutes.overrides().getOrDefault(peer, peer)))
                .sorted()
                .forEach(peer -> printNotice(Text.format("cluster.peer-unknown", peer)));
        if (untilEof) {
            exitAtEndOfInput();
        }
        if (foreground.start()) {
            foreground.awaitStopped();
        }
        return foreground.exitCode(); // a server stops only if it fails, or if the process is already exiting
    }

    /** Ends this process as soon as standard input ends or fails. Returns immediately. */
    private static void exitAtEndOfInput() {
        Thread.ofPlatform().daemon().name("standard-input").start(() -> {
            try {
                System.in.transferTo(OutputStream.nullOutputStream());
            } catch (IOException e) {
                // same as the end of input: the parent process has ended
            }
            System.exit(ExitCode.OK);
        });
    }
}
