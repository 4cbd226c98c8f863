// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.campaign;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.shard.HandoverMessages;
import io.multiraft.grader.check.shard.RepeatedChunks;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.text.Text;
import io.multiraft.shard.rpc.StatusReply;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Finds a real group that commits one entry after the other, and yet asks for the same chunk again and again. */
public final class HandoverLoops implements Observer {
    private final SimulatedShardSystem system;
    private final Map<Long, RepeatedChunks> chunksByGid = new TreeMap<>();

    /** For each request, what its group had committed when the last reply to it was counted. */
    private final Map<ByteString, Long> committedIndices = new HashMap<>();

    HandoverLoops(SimulatedShardSystem system) {
        this.system = system;
    }

    @Override
    public void onDeliver(Message message) {
        if (HandoverMessages.isOkReply(message, "Pull")) {
            system.gidOf(message.to()).ifPresent(gid -> count(gid, message.request()));
        }
    }

    /**
     * Counts a Pull, unless the group has committed nothing since it last sent the same one. A group that cannot commit
     * has a reason to ask again.
     */
    private void count(long gid, Message pull) {
        long committed = system.groups().get(gid).monitor().committedIndex();
        if (!Objects.equals(committedIndices.put(pull.payload(), committed), committed)) {
            chunksByGid.computeIfAbsent(gid, any -> new RepeatedChunks()).add(pull);
        }
    }

    /**
     * Wraps a {@code condition} that needs the handovers to the groups of the latest configuration. The result throws the
     * violation for {@code problem} as soon as one of these goes round in a circle.
     */
    public BooleanSupplier guard(BooleanSupplier condition, Supplier<Text> problem) {
        chunksByGid.clear();
        return () -> {
            boolean holds = condition.getAsBoolean();
            chunksByGid.forEach((gid, chunks) -> {
                if (!holds && chunks.loop().isPresent() && neededGroups().contains(gid)) {
                    throw system.stalls()
                            .violationFor(Text.sentences(
                                    problem.get().asSentence(), chunks.loop().get()));
                }
            });
            return holds;
        };
    }

    /** The groups of the latest configuration, and those that must reach a later version for a group that is needed. */
    private Set<Long> neededGroups() {
        Set<Long> needed = new HashSet<>();
        system.configs().latest().ifPresent(latest -> latest.groups().keySet().forEach(gid -> addNeeded(gid, needed)));
        return needed;
    }

    private void addNeeded(long gid, Set<Long> needed) {
        if (needed.add(gid)) {
            system.awaitedTransfers(gid)
                    .filter(transfer -> statusOf(transfer.fromGid()).getConfigVersion()
                            < transfer.handover().version())
                    .forEach(transfer -> addNeeded(transfer.fromGid(), needed));
        }
    }

    private StatusReply statusOf(long gid) {
        return Optional.of(gid)
                .filter(system.groups()::containsKey)
                .flatMap(system::status)
                .orElse(StatusReply.getDefaultInstance());
    }
}
