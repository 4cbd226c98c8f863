// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import java.util.List;
import java.util.Optional;

/**
 * An event that a node has handled, with all its effects. A crash may still discard them.
 *
 * @param position identifies the event in the recording of the run; empty if the recording leaves it out
 * @param number its number in the trace
 * @param message the request or reply that the node has received, if any
 */
public record HandledEvent(
        Optional<Integer> position,
        long number,
        SimNode node,
        NodeEvent input,
        Optional<Message> message,
        List<NodeEffect> effects) {}
