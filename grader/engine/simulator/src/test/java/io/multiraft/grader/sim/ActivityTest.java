// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.WriteBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the simulation says about nodes in messages and traces. */
class ActivityTest {
    private static final Address CALLER = new Address("caller");
    private static final Address SERVER = new Address("server");

    private final Simulation simulation = new Simulation(1, NetworkModel.RELIABLE, DiskModel.FAST);

    private static void call(NodeContext context) {
        context.call(
                SERVER,
                RaftServiceGrpc.getRequestVoteMethod(),
                RequestVoteRequest.getDefaultInstance(),
                CallOptions.DEFAULT,
                reply -> {});
    }

    @Test
    void aTimerWithAnExtremelyLongDelayStaysPending() {
        simulation.addNode(
                CALLER,
                report -> (context, services) -> context.setTimer("never", Duration.ofNanos(Long.MAX_VALUE), () -> {}));
        simulation.runUntil(5_000_000);
        assertThat(simulation.describeActivity(List.of(CALLER))).contains("its next timer is \"never\"");
    }

    @Test
    void theDescriptionOfAStalledNodeShowsWhatItLastSentAndWhatIsPending() {
        simulation.addNode(
                SERVER,
                report -> (context, services) ->
                        services.handleAsync(RaftServiceGrpc.getRequestVoteMethod(), (request, reply) -> {}));
        simulation.addNode(CALLER, report -> (context, services) -> {
            call(context);
            context.setTimer("later", Duration.ofSeconds(60), () -> {});
        });
        simulation.runUntil(5_000_000);
        assertThat(simulation.describeActivity(List.of(CALLER)))
                .isEqualTo("caller last sent RequestVote to server at 0.000 s, and its next timer is \"later\" at"
                        + " 60.000 s.");
        assertThat(simulation.describeActivity(List.of(CALLER, SERVER, new Address("unknown"))))
                .as("only the node that is stalled")
                .isEqualTo(
                        "server has not sent any requests since it started, and no timer is pending, so it only reacts"
                                + " to messages. It has not replied to the RequestVote that caller sent at 0.000 s.");
        simulation.powerOff(simulation.node(SERVER), 0);
        assertThat(simulation.describeActivity(List.of(SERVER))).isEqualTo("server is down.");
    }

    @Test
    void aFailureSaysWhatWasHandledAndKeepsTheCauses() {
        simulation.addNode(
                SERVER,
                report -> (context, services) -> services.handle(RaftServiceGrpc.getRequestVoteMethod(), request -> {
                    throw new IllegalStateException("outer", new IllegalArgumentException("inner"));
                }));
        simulation.addNode(CALLER, report -> (context, services) -> call(context));
        NodeFailure failure = catchThrowableOfType(NodeFailure.class, () -> simulation.runUntil(1_000_000));
        assertThat(failure.activityText().toString()).isEqualTo("handled RequestVote from caller");
        assertThat(failure.thrown().causes())
                .extracting(cause -> cause.description().toString())
                .containsExactly("java.lang.IllegalArgumentException: inner");
    }

    @Test
    void theTraceShowsTheKeysOfWrites() {
        List<String> writes = new ArrayList<>();
        simulation.recordTo(
                line -> {
                    if (line.kind().equals("writes")) {
                        writes.add(line.detail());
                    }
                },
                Describer.SIZES_ONLY);
        simulation.addNode(CALLER, report -> (context, services) -> {
            WriteBatch.Builder batch = WriteBatch.builder().clear("old").delete("raft", Keys.ofText("vote"));
            for (int i = 0; i < 8; i++) {
                batch.put("raft", Keys.ofText("k".repeat(i + 1)), Keys.ofLong(i));
            }
            context.storage().write(Durability.DURABLE, batch.build());
        });
        assertThat(writes)
                .containsExactly("durable old: delete all; raft: delete 4 bytes, put 1 bytes 2 bytes 3 bytes 4 bytes"
                        + " 5 bytes 6 bytes … (8 in total)");
    }
}
