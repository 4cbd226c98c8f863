// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.host.rpc.KnownGroup;
import io.multiraft.node.Address;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client that has identified its cluster, and then finds another one at the same addresses. */
class RequiredClusterTest {
    @TempDir
    private Path folder;

    @Test
    void onlyServersOfTheRequiredClusterGetCommands() throws Exception {
        try (ReferenceGroup config = new ReferenceGroup(folder, 1, ReferenceGroup::config);
                GroupClient directories = new GroupClient(config.addresses)) {
            ReferenceGroup.start(List.of(config));
            config.leader();
            KnownGroup own = ReferenceGroup.await(() -> directories.survey().group(), Optional::isPresent)
                    .orElseThrow();
            ConfigCommand join = ConfigCommands.join(Map.of(1L, List.of(new Address("shard:1"))));

            assertThat(execute(config, Set.of("another"), Duration.ofSeconds(1), join))
                    .isInstanceOf(ConfigResult.GaveUp.class);
            assertThat(execute(config, Set.copyOf(own.getDirectoriesList()), Duration.ofMinutes(2), join))
                    .isEqualTo(new ConfigResult.Changed(1));
        }
    }

    private static ConfigResult execute(
            ReferenceGroup config, Set<String> cluster, Duration timeout, ConfigCommand command) {
        try (BlockingConfigClient client =
                BlockingConfigClient.open(new Destination.Sharded(config.addresses, cluster), timeout)) {
            return client.execute(command);
        }
    }
}
