// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import io.multiraft.node.port.NodeEffect;

/**
 * Observes a run. Effects that a crash has discarded are not shown to observers. An observer ends the run by throwing
 * an exception, for example a violation.
 */
public interface Observer {
    /** The kind of a report that only observers see. It is neither in the trace nor in its hash. */
    String UNTRACED_REPORT = "untraced";

    /** A node has booted; its {@link SimNode#incarnation()} has increased. */
    default void onBoot(SimNode node) {}

    /** A node has crashed. */
    default void onCrash(SimNode node) {}

    /** A node has sent a message. The network may lose it. */
    default void onSend(Message message) {}

    /** A node is about to handle a message. */
    default void onDeliver(Message message) {}

    /** A node has applied an entry or made a report, and this effect is released; see {@link Simulation}. */
    default void onEffect(SimNode node, NodeEffect effect) {}

    /**
     * A node has handled a batch of events, and all their effects have been released. {@link SimNode#durableImage()} is
     * up to date.
     */
    default void afterDurabilityBarrier(SimNode node) {}
}
