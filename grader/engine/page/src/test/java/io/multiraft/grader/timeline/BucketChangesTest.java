// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.StatusReply;
import org.junit.jupiter.api.Test;

class BucketChangesTest {
    private final BucketChanges changes = new BucketChanges();
    private int events;

    @Test
    void servingANewBucketWithoutWaitingForItsDataIsMarked() {
        assertThat(observe(1, 1, BucketStatus.SERVING)).isEqualTo("group 1 serves bucket 5");
        assertThat(observe(2, 1, BucketStatus.SERVING))
                .isEqualTo("group 2 serves bucket 5 without waiting for the data");
    }

    @Test
    void aGroupThatHasPulledABucketServesIt() {
        observe(1, 1, BucketStatus.SERVING);
        assertThat(observe(2, 1, BucketStatus.PULLING)).isEqualTo("group 2 waits for the data of bucket 5");
        assertThat(observe(2, 2, BucketStatus.SERVING)).isEqualTo("group 2 serves bucket 5");
    }

    /** Observes that bucket 5 of a group has a new status, and returns the text that describes this. */
    private String observe(long gid, long appliedIndex, BucketStatus status) {
        Event event = new Event();
        BucketState bucket =
                BucketState.newBuilder().setBucket(5).setStatus(status).build();
        changes.observe(
                events++,
                event,
                /* lane= */ 0,
                appliedIndex,
                StatusReply.newBuilder().setGid(gid).addBuckets(bucket).build());
        return event.marks.get(0).text();
    }
}
