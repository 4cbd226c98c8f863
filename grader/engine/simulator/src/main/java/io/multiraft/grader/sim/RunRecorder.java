// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import io.multiraft.grader.text.Text;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import java.util.List;
import java.util.function.Supplier;

/**
 * Records a run. In contrast to an {@link Observer}, it does not judge the run, and also learns about effects that a
 * crash discards. Only runs that are replayed have a recorder, so that other runs are not slowed down.
 */
@FunctionalInterface
public interface RunRecorder {

    /** Adds a line to the trace. */
    void record(TraceRecord line);

    /** Whether the trace needs no lines for messages and effects at the moment. Describing them takes time. */
    default boolean isOmitting() {
        return false;
    }

    /** A simulation begins. A run can consist of several simulations, one after the other. */
    default void onStart(Simulation simulation) {}

    /**
     * A node is about to handle an event.
     *
     * @param message the request or reply that the event comes from; null for other events
     */
    default void beforeHandler(SimNode node, NodeEvent event, Message message) {}

    /** The constructors or a handler of a node are about to run. No observer runs until {@link #afterCode}. */
    default void beforeCode(SimNode node) {}

    /** That code has returned or thrown. */
    default void afterCode() {}

    /** The node has handled the event. Its messages are sent later if they have to wait for the disk. */
    default void afterHandler(SimNode node, List<NodeEffect> effects) {}

    /**
     * A node or a scripted peer sends a message. This is called before {@link Observer#onSend}, which is not called at
     * all if the sender is a scripted peer.
     */
    default void onSend(Message message) {}

    /**
     * A copy of a sent message will arrive at {@code arrivalMicros} unless the link is cut by then. This is not called
     * if the message is lost immediately.
     */
    default void onEnRoute(Message message, long arrivalMicros) {}

    /** The test says what it does or observes. */
    default void onTestStep(Text sentence) {}

    /** The test describes the event in progress, or else the next one, for the list of events in a report. */
    default void onSentence(Text sentence) {}

    /** The test knows more about the event that it has described with the object {@code earlier}. */
    default void onSentenceReplaced(Text earlier, Text exact) {}

    /** The test does something inside {@code node}, which is handling an event. */
    default void onScripted(SimNode node, Scripted action) {}

    /**
     * The test calls a method of {@code target} without a simulation.
     *
     * @param call the method with its arguments
     */
    default void beforeDirectCall(Object target, Supplier<Text> call) {}

    /** That call has returned. */
    default void afterDirectCall(Supplier<Text> result) {}

    /** A scripted peer receives a message. */
    default void onReceivedByScriptedPeer(Message message) {}
}
