// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.grpc.MethodDescriptor;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.group.Handover;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The calls of one action to other groups. Each handover walks through its previous owner's servers in order. */
final class PeerCalls {
    private final NodeContext context;
    private final CallOptions callOptions;
    private final long timeoutMicros;
    private final Map<Handover, Task> tasks = new TreeMap<>();

    PeerCalls(NodeContext context, ShardOptions options) {
        this.context = context;
        callOptions = CallOptions.DEFAULT.withDeadline(options.transferTimeout());
        timeoutMicros = options.transferTimeout().toNanos() / 1_000;
    }

    Task taskFor(Handover handover) {
        return tasks.computeIfAbsent(handover, key -> new Task());
    }

    void retainOnly(Set<Handover> unfinished) {
        tasks.keySet().retainAll(unfinished);
    }

    private enum Phase {
        IDLE,
        CALLING,
        HANDLING
    }

    final class Task {
        private Phase phase = Phase.IDLE;
        private int position;
        private long calls;
        private long sentAtMicros;

        /** Sends the request unless the task is busy. The handler must call {@link #finish} or {@link #fail}. */
        <Q, R> void call(List<Address> servers, MethodDescriptor<Q, R> rpc, Q request, Consumer<R> handler) {
            if (phase == Phase.CALLING && context.nowMicros() - sentAtMicros > timeoutMicros) {
                fail();
            }
            if (phase != Phase.IDLE || servers.isEmpty()) {
                return;
            }
            phase = Phase.CALLING;
            sentAtMicros = context.nowMicros();
            position %= servers.size();
            long call = ++calls;
            context.call(servers.get(position), rpc, request, callOptions, reply -> {
                if (call == calls && phase == Phase.CALLING) {
                    phase = Phase.HANDLING;
                    handler.accept(reply);
                }
            });
        }

        void finish() {
            phase = Phase.IDLE;
        }

        void fail() {
            phase = Phase.IDLE;
            position++;
        }
    }
}
