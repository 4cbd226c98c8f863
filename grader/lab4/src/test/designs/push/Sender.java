// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.raft.Role;
import io.multiraft.service.ReplicatedService;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.PushRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.TransferError;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;

/**
 * Pushes the frozen copies to their receivers, and never gives up. Its progress is not replicated: another leader
 * begins with the first chunk, and the receiver acknowledges again what it already has.
 */
final class Sender {
    private static final int MAX_IN_FLIGHT_PER_GROUP = 16;

    private final NodeContext context;
    private final ReplicatedService service;
    private final GroupMachine machine;
    private final ConfigFeed configs;
    private final ShardOptions options;
    private final Map<Integer, Transfer> transfers = new TreeMap<>();
    private final Map<Long, Link> links = new TreeMap<>();

    Sender(
            NodeContext context,
            ReplicatedService service,
            GroupMachine machine,
            ConfigFeed configs,
            ShardOptions options) {
        this.context = context;
        this.service = service;
        this.machine = machine;
        this.configs = configs;
        this.options = options;
    }

    /** Starts a transfer for each frozen copy that has a receiver, unless one is running. */
    void startTransfers() {
        List<Transfer> added = new ArrayList<>();
        machine.slots().forEach((bucket, slot) -> {
            Transfer running = transfers.get(bucket);
            if (slot.receiver != 0 && (running == null || running.version != slot.frozenIn)) {
                added.add(new Transfer(bucket, slot.frozenIn, links.computeIfAbsent(slot.receiver, gid -> new Link())));
            }
        });
        for (Transfer transfer : added) {
            transfers.put(transfer.bucket, transfer);
            transfer.enqueue();
        }
    }

    /** The transfers to one group. They take turns, and share no limit with those to other groups (step 4C). */
    private static final class Link {
        final Queue<Transfer> ready = new ArrayDeque<>();
        int inFlight;

        /** The position of the server that is most likely the leader. */
        int preferred;

        void drain() {
            while (inFlight < MAX_IN_FLIGHT_PER_GROUP && !ready.isEmpty()) {
                ready.remove().sendChunk();
            }
        }
    }

    private final class Transfer {
        final int bucket;
        final long version;
        private final Link link;
        private final String timer;
        private ByteString cursor = ByteString.EMPTY;

        /** The position of the server that got the last request. After a failure, the next one gets its turn. */
        private int position;

        private boolean hasFailed;

        /** Counts the requests that have ended, so that a reply after the timeout is ignored. */
        private long ended;

        Transfer(int bucket, long version, Link link) {
            this.bucket = bucket;
            this.version = version;
            this.link = link;
            this.timer = "push/" + bucket + "/" + version;
        }

        void enqueue() {
            link.ready.add(this);
            link.drain();
        }

        void sendChunk() {
            Slot slot = machine.slot(bucket);
            if (service.status().role() != Role.LEADER || !slot.keepsCopyOf(version)) {
                transfers.remove(bucket, this);
                return;
            }
            Chunk chunk = new ChunkCutter(bucket, version, cursor, options.chunkBytes()).cut(service.state());
            PushRequest push = PushRequest.newBuilder()
                    .setGid(machine.gid)
                    .setConfigVersion(slot.receiverGainedIn)
                    .setChunk(chunk)
                    .build();
            List<Address> servers = configs.newestServersOf(slot.receiver);
            position = (hasFailed ? position + 1 : link.preferred) % servers.size();
            long number = ended;
            link.inFlight++;
            context.setTimer(timer, options.transferTimeout(), () -> end(chunk, TransferError.TIMEOUT, servers.size()));
            CallOptions call = CallOptions.DEFAULT.withDeadline(options.transferTimeout());
            context.call(servers.get(position), ShardKvServiceGrpc.getPushMethod(), push, call, reply -> {
                if (number == ended) {
                    context.cancelTimer(timer);
                    end(chunk, reply.getError(), servers.size());
                }
            });
        }

        private void end(Chunk chunk, TransferError error, int groupSize) {
            ended++;
            link.inFlight--;
            hasFailed = error != TransferError.OK;
            if (hasFailed) {
                if (link.preferred % groupSize == position) {
                    link.preferred = position + 1;
                }
                context.setTimer(timer, options.pollInterval(), this::enqueue);
            } else {
                link.preferred = position;
                acknowledged(chunk);
            }
            link.drain();
        }

        private void acknowledged(Chunk chunk) {
            if (chunk.getDone()) {
                discardCopy();
            } else {
                cursor = chunk.getNextCursor();
                enqueue();
            }
        }

        /** If the proposal fails, the copy stays, and a new transfer gets the acknowledgements again. */
        private void discardCopy() {
            DeleteRequest copy = DeleteRequest.newBuilder()
                    .setBucket(bucket)
                    .setVersion(version)
                    .build();
            service.proposeInternal(Op.encode(Op.Type.DISCARD, copy), outcome -> transfers.remove(bucket, this));
        }
    }
}
