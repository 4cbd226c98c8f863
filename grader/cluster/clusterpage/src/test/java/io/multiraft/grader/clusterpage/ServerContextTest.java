// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.host.Timers;
import io.multiraft.host.storage.VolatileStorage;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Slow motion and cuts, on a node whose real time the test sets. */
class ServerContextTest {
    private static final Address SELF = new Address("n1");
    private static final Address PEER = new Address("n2");

    private final Conditions conditions = new Conditions();
    private final Timers timers = new Timers();
    private final List<String> events = new ArrayList<>();
    private final List<Long> callIds = new ArrayList<>();
    private NodeRuntime runtime;
    private long realMillis;

    private void start(Consumer<NodeContext> code) {
        Node node = (real, services) -> code.accept(new ServerContext(real, conditions, new LogTerms(), event -> {}));
        runtime = new NodeRuntime(SELF, report -> node, new VolatileStorage(), new Random(1));
        deliver(new NodeEvent.Start());
    }

    private void deliver(NodeEvent event) {
        for (NodeEffect effect : runtime.deliver(event, realMillis * 1_000)) {
            if (effect instanceof NodeEffect.SetTimer timer) {
                timers.set(timer.name(), realMillis * 1_000 + timer.delayMicros());
            } else if (effect instanceof NodeEffect.Call call) {
                callIds.add(call.callId());
                note("request");
            }
        }
    }

    private void runUntil(long millis) {
        while (realMillis < millis) {
            realMillis++;
            timers.pollDue(realMillis * 1_000).ifPresent(name -> deliver(new NodeEvent.TimerFired(name)));
        }
    }

    private void note(String event) {
        events.add(event + " at " + realMillis);
    }

    private void setTimer(NodeContext context) {
        context.setTimer("election", Duration.ofMillis(200), () -> note("timer"));
    }

    private void requestVote(NodeContext context) {
        context.call(
                PEER,
                RaftServiceGrpc.getRequestVoteMethod(),
                RequestVoteRequest.getDefaultInstance(),
                CallOptions.DEFAULT.withDeadline(Duration.ofMillis(100)),
                reply -> note("reply"));
    }

    private void reply() {
        deliver(new NodeEvent.Reply(callIds.get(0), ByteString.EMPTY));
    }

    @Test
    void atNormalSpeedNothingIsDelayed() {
        start(context -> {
            setTimer(context);
            requestVote(context);
        });
        reply();
        runUntil(1_000);
        assertThat(events).containsExactly("request at 0", "reply at 0", "timer at 200");
    }

    @Test
    void aTimerThatIsAlreadySetSlowsDown() {
        start(this::setTimer);
        conditions.setSlowdown(20);
        runUntil(5_000);
        assertThat(events).containsExactly("timer at 4000");
    }

    @Test
    void aTimerThatIsAlreadySetSpeedsUp() {
        conditions.setSlowdown(20);
        start(this::setTimer);
        runUntil(2_000);
        conditions.setSlowdown(1);
        runUntil(5_000);
        assertThat(events).containsExactly("timer at 2100");
    }

    @Test
    void inSlowMotionMessagesTakeTimeAndDeadlinesAreLonger() {
        conditions.setSlowdown(20);
        start(this::requestVote);
        runUntil(1_000);
        reply();
        runUntil(2_000);
        assertThat(events).containsExactly("request at 400", "reply at 1400");
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void noReplyAndNoRequestPassesACut(String server) {
        start(context -> {
            requestVote(context);
            context.setTimer("again", Duration.ofMillis(10), () -> requestVote(context));
        });
        conditions.cutOff(new Address(server));
        reply();
        runUntil(1_000);
        assertThat(events).containsExactly("request at 0");
    }
}
