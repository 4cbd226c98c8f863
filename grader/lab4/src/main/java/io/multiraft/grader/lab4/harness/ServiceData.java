// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.harness;

import com.google.protobuf.ByteString;
import io.multiraft.grader.lab1.harness.WriteObservingContext;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.raft.StateMachine;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.MemoryStorage.Image;
import io.multiraft.storage.WriteBatch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Measures how much data a server stores, not counting what its Raft has written. The data belongs in {@link
 * StateMachine#KEYSPACE}, but records that a service puts elsewhere count as well, so that it cannot hide them there.
 *
 * <p>Lab 2 also allows a service that keeps its state in memory, and stores it only when it compacts its log. Its disk
 * shows an older state, on which lab 4 has no influence. Such a server is asked for its current state instead.
 */
public final class ServiceData {
    /** Returns the records and the sessions of the state. Its argument is the number of buckets. */
    private static final String STATE_TASK = "currentState";

    private static final ByteString SEPARATOR = ByteString.copyFromUtf8("\n");

    private record Location(String keyspace, ByteString key) {}

    /** The keyspaces that count as a whole. */
    private final Set<String> keyspaces = new HashSet<>(Set.of(StateMachine.KEYSPACE));

    /** The records that a service has put into other keyspaces, which Raft may use, too. */
    private final Set<Location> otherRecords = new HashSet<>();

    private WriteBatch lastBatchOfRaft;
    private long writesOfServices;
    private boolean isStateInMemory;

    /** Wraps the context of a server, through which all of its writes pass, including those of Raft. */
    NodeContext observeServer(NodeContext context) {
        return new WriteObservingContext(context, batch -> {
            if (!batch.equals(lastBatchOfRaft)) {
                writesOfServices++;
                batch.operations().forEach(this::addWriteOfService);
            }
        });
    }

    /** Wraps the context that a service passes to its Raft. */
    NodeContext observeRaft(NodeContext context) {
        return new WriteObservingContext(context, batch -> lastBatchOfRaft = batch);
    }

    private void addWriteOfService(WriteBatch.Operation operation) {
        if (operation instanceof WriteBatch.Put put && !keyspaces.contains(put.keyspace())) {
            otherRecords.add(new Location(put.keyspace(), put.key()));
        } else if (operation instanceof WriteBatch.Replace replace) {
            keyspaces.add(replace.target());
        }
    }

    long writesOfServices() {
        return writesOfServices;
    }

    /** A service has applied an entry that changes its state, without writing to its storage. */
    void noteStateInMemory() {
        isStateInMemory = true;
    }

    static void registerTask(Services services, Supplier<StateReader> state) {
        services.handleTask(STATE_TASK, (buckets, reply) -> {
            List<ByteString> parts = new ArrayList<>();
            addRecords(state.get().scan(ByteString.EMPTY, ByteString.EMPTY), parts);
            for (int bucket = 0; bucket < Integer.parseInt(buckets.toStringUtf8()); bucket++) {
                addRecords(state.get().sessions(bucket, ByteString.EMPTY), parts);
            }
            reply.send(ByteString.copyFrom(parts));
        });
    }

    private static void addRecords(Cursor records, List<ByteString> parts) {
        try (records) {
            records.forEachRemaining(each -> parts.addAll(List.of(each.key(), SEPARATOR, each.value(), SEPARATOR)));
        }
    }

    /** Empty if the disk of {@code server} has its current state. */
    private Optional<ByteString> stateInMemory(SimNode server, int buckets, long nowMicros) {
        if (isStateInMemory && server.isUp()) {
            NodeEvent task = new NodeEvent.Task(-1, STATE_TASK, ByteString.copyFromUtf8(Integer.toString(buckets)));
            for (NodeEffect effect : server.query(task, nowMicros)) {
                if (effect instanceof NodeEffect.TaskResult state) {
                    return Optional.of(state.result());
                }
            }
        }
        return Optional.empty();
    }

    /** Byte strings that contain all values in the data of {@code server}. */
    public Collection<ByteString> values(SimNode server, int buckets, long nowMicros) {
        Optional<ByteString> inMemory = stateInMemory(server, buckets, nowMicros);
        if (inMemory.isPresent()) {
            return List.of(inMemory.get());
        }
        return server.currentImage()
                .toMap()
                .getOrDefault(StateMachine.KEYSPACE, Map.of())
                .values();
    }

    /** Total size of the keys and values in the data of {@code server}. */
    public long sizeBytes(SimNode server, int buckets, long nowMicros) {
        Optional<ByteString> inMemory = stateInMemory(server, buckets, nowMicros);
        return inMemory.isPresent() ? inMemory.get().size() : sizeBytes(server.currentImage());
    }

    private long sizeBytes(Image image) {
        long bytes = keyspaces.stream().mapToLong(image::sizeBytes).sum();
        for (Location location : otherRecords) {
            if (!keyspaces.contains(location.keyspace())) {
                bytes += image.get(location.keyspace(), location.key())
                        .map(value -> location.key().size() + value.size())
                        .orElse(0);
            }
        }
        return bytes;
    }
}
