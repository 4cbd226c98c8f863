// SPDX-License-Identifier: Apache-2.0
package io.multiraft.node;

import java.time.Duration;

/**
 * The context of one layer of a node, such as Raft. Its timers are its own: if another layer uses the same name, neither
 * replaces or cancels the other's timer. The framework gives such a context to each layer.
 */
public class LayerContext extends ForwardingNodeContext {
    /** Separates the name of a timer from the layers through which it has passed. */
    public static final char SEPARATOR = '\0';

    private final String suffix;

    /** A context for {@code layer}. Traces show that name beside a timer only if it is needed to tell two apart. */
    public LayerContext(NodeContext context, String layer) {
        super(context);
        this.suffix = SEPARATOR + layer;
    }

    /** The name that a layer has given to a timer, for a context below this one, which receives {@code marked}. */
    public static String chosenName(String marked) {
        int end = marked.indexOf(SEPARATOR);
        return end < 0 ? marked : marked.substring(0, end);
    }

    @Override
    public final void setTimer(String name, Duration delay, Runnable task) {
        super.setTimer(name.concat(suffix), delay, task);
    }

    @Override
    public final void cancelTimer(String name) {
        super.cancelTimer(name.concat(suffix));
    }
}
