// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigRequest;
import io.multiraft.config.rpc.ConfigServiceGrpc;
import io.multiraft.host.rpc.ForgetRequest;
import io.multiraft.host.rpc.GroupServiceGrpc;
import io.multiraft.host.rpc.KnownGroup;
import io.multiraft.host.rpc.StatusRequest;
import io.multiraft.host.rpc.StatusServiceGrpc;
import io.multiraft.host.storage.DirectoryKey;
import io.multiraft.host.transport.RequiredCluster;
import io.multiraft.node.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A client says which cluster it means, and the server checks that. */
class RequiredClusterTest {
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final ConfigCommand JOIN = ConfigCommands.join(Map.of(1L, List.of(new Address("shard:1"))));

    @TempDir
    private Path folder;

    private ReferenceGroup config;
    private Address server;
    private Path directory;

    @BeforeEach
    void start() throws Exception {
        config = new ReferenceGroup(folder, 1, ReferenceGroup::config);
        ReferenceGroup.start(List.of(config));
        server = config.leader();
        directory = folder.resolve("config 1");
    }

    @AfterEach
    void stop() {
        config.close();
    }

    private static RequiredCluster runningOn(Path data) {
        return new RequiredCluster(Set.of(), any -> Optional.of(DirectoryKey.of(data)));
    }

    private ConfigResult execute(RequiredCluster cluster, Duration timeout, ConfigCommand command) {
        try (BlockingConfigClient client =
                BlockingConfigClient.open(new Destination(config.addresses, true, cluster), timeout)) {
            return client.execute(command);
        }
    }

    /** The directory of the server if it refuses the call. */
    private <Q> Optional<String> refusalOf(RequiredCluster cluster, MethodDescriptor<Q, ?> method, Q request) {
        try (GrpcCalls calls = new GrpcCalls(cluster, LONG)) {
            calls.poll(() -> calls.call(server, method, request).join(), any -> !calls.isUndecided());
            return calls.failureOf(server).flatMap(RequiredCluster::refusingDirectory);
        }
    }

    @Test
    void aServerExecutesNoRequestForAnotherClusterOrForACopyOfItsDirectory() throws IOException {
        Path copy = Files.createDirectory(folder.resolve("copy"));
        Files.createLink(copy.resolve("LOCK"), directory.resolve("LOCK"));
        RequiredCluster other = RequiredCluster.ANY.withGroup(
                KnownGroup.newBuilder().addDirectories("another").build());
        RequiredCluster own;
        try (ChosenCluster chosen =
                ChosenCluster.at(new Destination(config.addresses, true, runningOn(directory)), "--config", LONG)) {
            chosen.identify(config.addresses, /* acceptsAnyKind= */ false, 120);
            own = chosen.destination().requiredCluster();
        }
        ConfigRequest join = ConfigRequest.newBuilder().setCommand(JOIN).build();
        ForgetRequest forget = ForgetRequest.getDefaultInstance();

        for (RequiredCluster wrong : List.of(other, runningOn(copy), runningOn(folder.resolve("missing")))) {
            assertThat(refusalOf(wrong, ConfigServiceGrpc.getDoCommandMethod(), join))
                    .contains(directory.toRealPath().toString());
            assertThat(refusalOf(wrong, GroupServiceGrpc.getForgetMethod(), forget))
                    .isPresent();
            assertThat(execute(wrong, Duration.ofMillis(300), JOIN)).isInstanceOf(ConfigResult.GaveUp.class);
        }
        assertThat(refusalOf(runningOn(copy), StatusServiceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()))
                .isPresent();

        assertThat(own.directoryIds()).hasSize(1);
        assertThat(execute(own, LONG, JOIN)).isEqualTo(new ConfigResult.Changed(1));
        assertThat(execute(RequiredCluster.ANY, LONG, ConfigCommands.leave(List.of(1L))))
                .isEqualTo(new ConfigResult.Changed(2));
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aServerWhoseDirectoryIsMovedStopsInsteadOfAcknowledgingAWrite() throws IOException {
        assertThat(Files.getPosixFilePermissions(directory)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
        Files.move(directory, folder.resolve("aside"));

        assertThat(execute(RequiredCluster.ANY, Duration.ofSeconds(1), JOIN)).isInstanceOf(ConfigResult.GaveUp.class);

        assertThat(ReferenceGroup.await(() -> config.failures, all -> !all.isEmpty())
                        .get(0))
                .contains("was moved, replaced or deleted");
        assertThat(directory).doesNotExist();
    }
}
