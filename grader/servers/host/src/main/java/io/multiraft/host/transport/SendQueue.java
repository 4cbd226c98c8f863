// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import io.multiraft.host.rpc.Frame;
import io.multiraft.host.rpc.Item;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A bounded queue of items to send on one stream. */
final class SendQueue {
    /** Why {@link #add} rejects an item. */
    static final String DROP_REASON = "the message is too large, or the send queue is full";

    /** Maximum size of an item's tag and length in a frame. */
    private static final int ITEM_OVERHEAD_BYTES = 5;

    private final TransportLimits limits;
    private final long maxBytes;
    private final ArrayDeque<QueuedItem> items = new ArrayDeque<>();
    private long bytes;

    private record QueuedItem(Item item, int bytes, long deadlineNanos) {}

    SendQueue(TransportLimits limits, long maxBytes) {
        this.maxBytes = maxBytes;
        this.limits = limits;
    }

    boolean isEmpty() {
        return items.isEmpty();
    }

    void clear() {
        items.clear();
        bytes = 0;
    }

    /** Total size of the queued items. */
    long bytes() {
        return bytes;
    }

    /**
     * Adds an item and returns true, or returns false if the item is too large or the queue is full.
     *
     * @param deadlineNanos if the item is still queued at this time, it is discarded
     */
    boolean add(Item item, long deadlineNanos, long nowNanos) {
        while (!items.isEmpty() && items.element().deadlineNanos() - nowNanos < 0) {
            remove();
        }
        int size = item.getSerializedSize() + ITEM_OVERHEAD_BYTES;
        if (size > limits.maxMessageBytes() || bytes + size > maxBytes) {
            return false;
        }
        items.add(new QueuedItem(item, size, deadlineNanos));
        bytes += size;
        return true;
    }

    /** Sends queued items in frames until the stream is no longer ready. */
    void flush(long nowNanos, BooleanSupplier isReady, Consumer<Frame> stream) {
        while (!items.isEmpty() && isReady.getAsBoolean()) {
            Frame frame = nextFrame(nowNanos);
            if (frame.getItemsCount() > 0) {
                stream.accept(frame);
            }
        }
    }

    private Frame nextFrame(long nowNanos) {
        Frame.Builder frame = Frame.newBuilder();
        int size = 0;
        while (!items.isEmpty() && (size == 0 || size + items.element().bytes() <= limits.maxFrameBytes())) {
            QueuedItem next = remove();
            if (next.deadlineNanos() - nowNanos >= 0) {
                frame.addItems(next.item());
                size += next.bytes();
            }
        }
        return frame.build();
    }

    private QueuedItem remove() {
        QueuedItem next = items.remove();
        bytes -= next.bytes();
        return next;
    }
}
