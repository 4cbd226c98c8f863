// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.shard.KnownConfigs.Transfer;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.TransferError;
import java.util.List;
import org.junit.jupiter.api.Test;

class DelayReasonsTest {
    private static final Address OLD_OWNER = new Address("g2-1");
    private static final Address NEW_OWNER = new Address("g1-1");

    private final Simulation simulation = new Simulation(1, NetworkModel.RELIABLE, DiskModel.FAST);
    private final DelayReasons delays = new DelayReasons(simulation, List.of());

    private static Transfer waitingFor(int bucket) {
        return new Transfer(new Handover(bucket, 4), 2, 1);
    }

    @Test
    void theChineseMessageSaysThatOnlyTheDifferentSessionsAreListed() {
        assertThat(Text.of("shard-spec.sessions-differ", 0, 2, "{101=1}", "{}").in(Language.CHINESE))
                .contains("{101=1}", "只列出有差异的会话");
    }

    @Test
    void saysWhetherABucketWasRequestedAndWhatTheReplyWas() {
        simulation.addNode(
                OLD_OWNER,
                report -> (context, services) -> services.handle(
                        ShardKvServiceGrpc.getPullMethod(),
                        request -> PullReply.newBuilder()
                                .setError(TransferError.NOT_YET)
                                .build()));
        simulation.addNode(NEW_OWNER, report -> (context, services) -> {
            PullRequest request = PullRequest.newBuilder()
                    .setGid(1)
                    .setBucket(0)
                    .setVersion(4)
                    .build();
            context.call(OLD_OWNER, ShardKvServiceGrpc.getPullMethod(), request, CallOptions.DEFAULT, reply -> {});
        });
        assertThat(delays.explainDelay(waitingFor(0)))
                .hasToString("the sender of the last request has got no reply in time");
        simulation.runUntil(1_000_000);
        assertThat(delays.explainDelay(waitingFor(0))).hasToString("the last reply was NOT_YET");
        assertThat(delays.explainDelay(waitingFor(5)))
                .hasToString("no server has sent a Pull or Push request for this handover");
    }
}
