// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.config.ConfigCommands;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class ShardedStatusQueryTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    @Test
    void aGroupThatIsNotHealthyCountsItsKeysOnlyForTheFinalStatus(@TempDir Path data) throws Exception {
        try (ReferenceGroup config = new ReferenceGroup(data, 1, ReferenceGroup::config);
                ReferenceGroup group = config.newShardGroup(1, 3)) {
            ReferenceGroup.start(List.of(config, group));
            config.change(ConfigCommands.join(Map.of(1L, group.addresses)));
            assertThat(ShardedStatusQuery.awaitSettled(config.addresses, LONG).isSettled())
                    .isTrue();

            group.servers.get(2).halt();

            try (GrpcCalls calls = new GrpcCalls()) {
                var polled =
                        calls.poll(new ShardedStatusQuery(config.addresses, calls)::poll, any -> !calls.isUndecided());
                assertThat(polled.groups().get(1L).buckets()).isEmpty();
            }
            var last = ShardedStatusQuery.awaitSettled(config.addresses, Duration.ofSeconds(10));
            assertThat(last.isSettled()).isFalse();
            assertThat(last.groups().get(1L).buckets()).hasSize(10);
        }
    }
}
