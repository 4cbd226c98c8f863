// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.host.rpc.GroupView;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.ReadIndex;
import io.multiraft.raft.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LogRetentionTest {
    private static final int HEAP_BYTES = 400_000;

    private final ScriptedContext context = new ScriptedContext();
    private final List<Address> members = new ArrayList<>(List.of(context.self(), new Address("peer")));
    private final LogRetention retention = new LogRetention(context, new FakeRaft(), () -> members, HEAP_BYTES);
    private Role role = Role.LEADER;
    private long applied;
    private long compacted;

    /** Applies entries that take 1,000 bytes of the heap each, and allows a compaction after each one. */
    private void apply(int entries) {
        for (int i = 0; i < entries; i++) {
            retention.recordApplied(900);
            retention.compact(++applied);
            context.run(Duration.ofMillis(10));
        }
    }

    private void peerReaches(long index) {
        context.views.put("peer", GroupView.newBuilder().setLastApplied(index).build());
        context.run(Duration.ofSeconds(2));
    }

    @ParameterizedTest
    @EnumSource
    void entriesStayUntilAllMembersHaveAppliedThem(Role ownRole) {
        role = ownRole;
        apply(5);
        context.run(Duration.ofMinutes(1));
        assertThat(compacted).isZero();
        peerReaches(3);
        assertThat(compacted).isEqualTo(3);
        peerReaches(5);
        assertThat(compacted).isEqualTo(5);

        context.asked.clear();
        context.run(Duration.ofMinutes(1));
        assertThat(context.asked).isEmpty();
    }

    @Test
    void theTailIsLimitedAndEndsWhenItIsOfNoUse() {
        apply(20);
        assertThat(compacted).isEqualTo(20 - LogRetention.MAX_HELD_REQUESTS);
        context.run(Duration.ofSeconds(12));
        assertThat(compacted).isEqualTo(20);
    }

    @Test
    void theTailIsAlsoLimitedByTheHeap() {
        apply(1);
        retention.recordApplied(HEAP_BYTES / 16);
        apply(1);
        assertThat(compacted).isOne();
    }

    @Test
    void theEntriesAfterASnapshotStayUpToAQuarterOfTheHeapWhileItsReceiverReplies() {
        peerReaches(0);
        retention.recordSnapshot();
        apply(100);
        context.run(Duration.ofMinutes(1));
        assertThat(compacted).isZero();
        apply(11);
        assertThat(compacted).isEqualTo(10);

        context.views.clear();
        context.run(Duration.ofSeconds(12));
        assertThat(compacted).isEqualTo(applied);
    }

    @Test
    void nothingIsKeptForARemovedMember() {
        apply(3);
        members.remove(1);
        context.run(Duration.ofSeconds(1));
        assertThat(compacted).isEqualTo(3);
    }

    private final class FakeRaft implements Raft {
        @Override
        public RaftStatus status() {
            return new RaftStatus(role, 1, Optional.empty(), applied, applied, compacted + 1, applied);
        }

        @Override
        public void compact(long index) {
            compacted = index;
        }

        @Override
        public void start(NodeContext nodeContext, Services services) {}

        @Override
        public Proposal propose(ByteString command) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void readIndex(Consumer<ReadIndex> onResult) {
            throw new UnsupportedOperationException();
        }
    }
}
