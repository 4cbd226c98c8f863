// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import io.multiraft.node.NodeContext;
import io.multiraft.raft.ReadIndex;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Asks Raft for one read index for all reads of a batch of the host. Otherwise, the first read would begin a round of
 * heartbeats alone, and the others would wait for a second round. The index is requested after the last of the reads has
 * arrived, so it is valid for each of them.
 */
final class ReadBatcher {
    private static final String TIMER = "host/read-index";

    private final NodeContext context;
    private final Consumer<Consumer<ReadIndex>> readIndex;
    private final List<Consumer<ReadIndex>> waiting = new ArrayList<>();

    /** Uses a timer of {@code context} to call {@code readIndex}, which is Raft's method of that name. */
    ReadBatcher(NodeContext context, Consumer<Consumer<ReadIndex>> readIndex) {
        this.context = context;
        this.readIndex = readIndex;
    }

    void add(Consumer<ReadIndex> onResult) {
        if (waiting.isEmpty()) {
            context.setTimer(TIMER, Duration.ZERO, this::requestIndex); // fires at the end of the current batch
        }
        waiting.add(onResult);
    }

    private void requestIndex() {
        List<Consumer<ReadIndex>> reads = List.copyOf(waiting);
        waiting.clear();
        readIndex.accept(result -> reads.forEach(read -> read.accept(result)));
    }
}
