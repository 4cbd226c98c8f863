// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.harness;

import com.google.protobuf.ByteString;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.node.Address;
import io.multiraft.node.Services;
import java.util.ArrayDeque;
import java.util.Deque;

/** Runs actions of a test on the event loop of one simulated node, each as an event of its own. */
public final class NodeActions {
    private static final String TASK = "action";

    private final Deque<Runnable> actions = new ArrayDeque<>();

    /** Must be called when the node starts. */
    public void register(Services services) {
        services.handleTask(TASK, (ignored, reply) -> {
            actions.remove().run();
            reply.send(ByteString.EMPTY);
        });
    }

    /** Schedules {@code action}; {@code onDone} runs after its event. */
    public void submit(Simulation simulation, Address node, Runnable action, Runnable onDone) {
        actions.add(action);
        simulation.submit(node, TASK, ByteString.EMPTY, ignored -> onDone.run());
    }
}
