// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.raft.Role;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.rpc.TransferError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * Sends a request about each outbox of a list, and proposes a command after each OK, until the outbox leaves the list.
 * It has no timers: {@link #run} is called regularly, and compares times.
 */
abstract class RequestLoop {
    private static final int WINDOW_PER_GROUP = 12;

    private enum Stage {
        IDLE,
        CALLING,
        PROPOSING
    }

    private static final class Progress {
        Stage stage = Stage.IDLE;

        /** When the pause ends, or when the call times out. */
        long dueMicros;

        long calls;

        /** Chooses the server. It increases after each failure, so that every server is asked. */
        int turn;
    }

    final NodeContext context;
    private final ReplicatedService log;
    private final ConfigWatcher configs;
    private final long pauseMicros;
    private final long timeoutMicros;
    private final Map<Outbox, Progress> open = new TreeMap<>();

    /** By gid: the turn with which the request about a new outbox begins. */
    private final Map<Long, Integer> firstTurns = new TreeMap<>();

    RequestLoop(NodeContext context, ReplicatedService log, ConfigWatcher configs, ShardOptions options) {
        this.context = context;
        this.log = log;
        this.configs = configs;
        pauseMicros = options.pollInterval().toNanos() / 1000;
        timeoutMicros = options.transferTimeout().toNanos() / 1000;
    }

    abstract Collection<Outbox> outboxes();

    /** Sends the request. Passes on the error of its reply, and the command to propose if that is OK. */
    abstract void request(Outbox outbox, Address server, BiConsumer<TransferError, ByteString> onReply);

    final void run() {
        if (log.status().role() != Role.LEADER) {
            return;
        }
        open.keySet().retainAll(new TreeSet<>(outboxes()));
        Map<Long, Integer> busy = new TreeMap<>();
        List<Outbox> due = new ArrayList<>();
        for (Outbox outbox : outboxes()) {
            Progress progress = open.computeIfAbsent(outbox, added -> new Progress());
            if (progress.stage == Stage.CALLING && progress.dueMicros < context.nowMicros()) {
                failed(outbox, progress);
            } else if (progress.stage != Stage.IDLE) {
                busy.merge(outbox.gid(), 1, Integer::sum);
            } else if (progress.dueMicros <= context.nowMicros()) {
                due.add(outbox);
            }
        }
        // the longest wait first, so that outboxes that are not ready cannot fill the window (rule 4C.4)
        due.sort(Comparator.comparingLong(outbox -> open.get(outbox).dueMicros));
        for (Outbox outbox : due) {
            if (busy.merge(outbox.gid(), 1, Integer::sum) <= WINDOW_PER_GROUP) {
                call(outbox, open.get(outbox));
            }
        }
    }

    private void call(Outbox outbox, Progress progress) {
        if (progress.calls == 0) {
            progress.turn = firstTurns.getOrDefault(outbox.gid(), 0);
        }
        long call = ++progress.calls;
        progress.stage = Stage.CALLING;
        progress.dueMicros = context.nowMicros() + timeoutMicros;
        List<Address> servers = configs.serversOf(outbox.gid());
        request(outbox, servers.get(Math.floorMod(progress.turn, servers.size())), (error, command) -> {
            if (progress.stage != Stage.CALLING || progress.calls != call) {
                return;
            }
            if (error == TransferError.OK) {
                firstTurns.put(outbox.gid(), progress.turn);
                propose(command, progress);
            } else {
                failed(outbox, progress);
            }
        });
    }

    private void failed(Outbox outbox, Progress progress) {
        progress.stage = Stage.IDLE;
        progress.dueMicros = context.nowMicros() + pauseMicros;
        progress.turn++;
        firstTurns.put(outbox.gid(), progress.turn);
    }

    private void propose(ByteString command, Progress progress) {
        progress.stage = Stage.PROPOSING;
        log.proposeInternal(command, outcome -> {
            progress.stage = Stage.IDLE;
            progress.dueMicros = context.nowMicros();
            if (outcome instanceof Outcome.Replied) {
                run();
            }
        });
    }
}
