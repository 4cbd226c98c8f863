// SPDX-License-Identifier: Apache-2.0
package io.multiraft.node.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.multiraft.node.Address;
import io.multiraft.node.LayerContext;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.storage.MemoryStorage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

class TimersOfLayersTest {
    private final List<String> fired = new ArrayList<>();

    /** Starts a node with two layers, fires each timer that it has set, and returns the names of these timers. */
    private List<String> run(BiConsumer<NodeContext, NodeContext> start) {
        Node node = (context, services) -> {
            NodeContext service = new LayerContext(context, "service");
            start.accept(service, new LayerContext(service, "raft"));
        };
        NodeRuntime runtime = new NodeRuntime(
                new Address("n1"),
                report -> node,
                new MemoryStorage(MemoryStorage.Image.EMPTY),
                new SplittableRandom(1));
        List<String> names = runtime.deliver(new NodeEvent.Start(), 0).stream()
                .filter(NodeEffect.SetTimer.class::isInstance)
                .map(effect -> ((NodeEffect.SetTimer) effect).name())
                .toList();
        names.forEach(name -> runtime.deliver(new NodeEvent.TimerFired(name), 1));
        return names;
    }

    private void set(NodeContext context, String name, String label) {
        context.setTimer(name, Duration.ZERO, () -> fired.add(label));
    }

    @Test
    void aLayerReplacesOnlyItsOwnTimer() {
        List<String> names = run((service, raft) -> {
            set(raft, "election", "old");
            set(service, "election", "service");
            set(raft, "election", "new");
        });

        assertThat(fired).containsExactly("new", "service");
        assertThat(names).containsExactly("election", "election (service)", "election");
    }

    @Test
    void aLayerCancelsOnlyItsOwnTimer() {
        run((service, raft) -> {
            set(raft, "election", "raft");
            service.cancelTimer("election");
            set(service, "timeout", "service");
            service.cancelTimer("timeout");
        });

        assertThat(fired).containsExactly("raft");
    }

    @Test
    void theNameThatTellsTwoTimersApartIsNotReserved() {
        run((service, raft) -> {
            set(raft, "tick (service)", "first");
            set(raft, "tick", "second");
            set(service, "tick", "third");
        });

        assertThat(fired).containsExactly("first", "second", "third");
    }

    @Test
    void aNameMustBeTheSameInEachRun() {
        Runnable lambda = () -> {};
        for (Object part : List.of(this, lambda, new Object(), new byte[1], new String[1])) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> run((service, raft) -> set(service, "timeout-" + part, "")))
                    .withMessageContaining("identity of an object");
        }
        assertThat(run((service, raft) -> set(service, "n1@1234", ""))).containsExactly("n1@1234");
    }
}
