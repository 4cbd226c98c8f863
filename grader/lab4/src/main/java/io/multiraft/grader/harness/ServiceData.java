// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.harness;

import com.google.protobuf.ByteString;
import io.multiraft.node.NodeContext;
import io.multiraft.raft.StateMachine;
import io.multiraft.storage.MemoryStorage.Image;
import io.multiraft.storage.WriteBatch;
import java.util.HashSet;
import java.util.Set;

/**
 * Measures how much data a server stores, not counting what its Raft has written. The data belongs in {@link
 * StateMachine#KEYSPACE}, but records that a service puts elsewhere count as well, so that it cannot hide them there.
 */
public final class ServiceData {
    private record Location(String keyspace, ByteString key) {}

    /** The keyspaces that count as a whole. */
    private final Set<String> keyspaces = new HashSet<>(Set.of(StateMachine.KEYSPACE));

    /** The records that a service has put into other keyspaces, which Raft may use, too. */
    private final Set<Location> otherRecords = new HashSet<>();

    private WriteBatch lastBatchOfRaft;

    /** Wraps the context of a server, through which all of its writes pass, including those of Raft. */
    NodeContext observeServer(NodeContext context) {
        return new WriteObservingContext(context, batch -> {
            if (!batch.equals(lastBatchOfRaft)) {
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

    /** Total size of the keys and values of the data in the storage of a server. */
    public long sizeBytes(Image image) {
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
