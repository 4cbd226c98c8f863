// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.config.Config;
import io.multiraft.grader.cluster.ShardedStatusQuery.BucketInfo;
import io.multiraft.node.Address;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class HandoversTest {
    private final Handovers handovers = new Handovers();
    private final NavigableMap<Long, Config> versions = new TreeMap<>();

    private void addVersion(Long... owners) {
        long version = versions.size() + 1L;
        Map<Long, List<Address>> groups = Map.of(1L, List.of(new Address("a")), 2L, List.of(new Address("b")));
        versions.put(version, new Config(version, List.of(owners), new TreeMap<>(groups)));
    }

    /** The handovers while each group has this version, and this status of bucket 1. */
    private List<String> view(long version, String status, long nowNanos) {
        GroupBuckets buckets =
                new GroupBuckets(version, List.of(new BucketInfo(1, status, version, 0L, 0L, false, null, null)));
        return handovers.view(versions, gid -> Optional.of(buckets), nowNanos).stream()
                .map(each -> each.buckets() + " " + each.from() + " to " + each.to() + (each.isDone() ? " done" : ""))
                .toList();
    }

    @Test
    void aHandoverBetweenTwoViewsIsShownForAWhileButOneBeforeTheFirstViewIsNot() {
        addVersion(1L, 2L);
        addVersion(1L, 1L);
        assertThat(view(2, "serving", 0)).isEmpty();

        addVersion(1L, 2L);

        assertThat(view(3, "serving", 1)).containsExactly("[1] 1 to 2 done");
        assertThat(view(3, "serving", Handovers.LINGER_NANOS)).hasSize(1);
        assertThat(view(3, "serving", Handovers.LINGER_NANOS + 1)).isEmpty();
    }

    @Test
    void afterATimeWithoutGroupsABucketComesFromItsLastOwner() {
        addVersion(1L, 1L);
        versions.put(2L, new Config(2, List.of(0L, 0L), new TreeMap<>()));
        addVersion(1L, 2L);

        assertThat(view(3, "pulling", 0)).containsExactly("[1] 1 to 2");
    }

    @Test
    void aHandoverIsInProgressUntilItsReceiverHasTheData() {
        addVersion(1L, 1L);
        addVersion(1L, 2L);
        long later = 10 * Handovers.LINGER_NANOS;

        assertThat(view(1, "serving", 0)).containsExactly("[1] 1 to 2");
        assertThat(view(2, "pulling", later)).containsExactly("[1] 1 to 2");
        assertThat(view(2, "serving", later + 1)).containsExactly("[1] 1 to 2 done");
    }
}
