// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.digest;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.ReadIndex;
import io.multiraft.raft.Role;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.ServiceFactory;
import io.multiraft.service.ServiceOptions;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Storage;
import io.multiraft.storage.StorageReader;
import io.multiraft.storage.StorageView;
import io.multiraft.storage.WriteBatch;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds the application's records in a snapshot. Only the service knows how it stores them, and what else it stores may
 * differ between correct servers. So a second instance of the service starts on the snapshot, as after a restart. It has
 * no network and no timers, and its writes are discarded.
 */
record SnapshotReader(ServiceFactory factory, List<Address> members, ServiceOptions options) {
    /** The records of {@code snapshot}, which the server with {@code context} has taken. */
    Cursor read(Snapshot snapshot, NodeContext context) {
        RaftFactory raft = (config, machine, roleListener) -> new IdleRaft(machine, snapshot.lastIncludedIndex());
        ReplicatedService service = factory.create(raft, members, new IdleApplication(), options);
        new NodeRuntime(context.self(), report -> service, new FrozenStorage(snapshot.view()), context.random())
                .deliver(new NodeEvent.Start(), context.nowMicros());
        return service.state().scan(ByteString.EMPTY, ByteString.EMPTY);
    }

    private record FrozenStorage(StorageReader content) implements Storage {
        @Override
        public Optional<ByteString> get(String keyspace, ByteString key) {
            return content.get(keyspace, key);
        }

        @Override
        public Cursor scan(String keyspace, ByteString from, ByteString to) {
            return content.scan(keyspace, from, to);
        }

        @Override
        public void write(Durability durability, WriteBatch batch) {}

        @Override
        public StorageView view() {
            throw new UnsupportedOperationException("a snapshot is only read");
        }
    }

    private record IdleRaft(StateMachine machine, long index) implements Raft {
        @Override
        public void start(NodeContext context, Services services) {
            if (machine.appliedIndex() != index) {
                throw new IllegalStateException(
                        "the service starts at index " + machine.appliedIndex() + " instead of " + index);
            }
        }

        @Override
        public RaftStatus status() {
            return new RaftStatus(Role.FOLLOWER, 0, Optional.empty(), index, index, index + 1, index);
        }

        @Override
        public Proposal propose(ByteString command) {
            return new Proposal.NotLeader(Optional.empty());
        }

        @Override
        public void compact(long upTo) {}

        @Override
        public void readIndex(Consumer<ReadIndex> onResult) {}
    }

    private static final class IdleApplication implements Application<ByteString> {
        @Override
        public ByteString decode(ByteString command) {
            return command;
        }

        @Override
        public ExecutionResult execute(ByteString command, State state) {
            throw new UnsupportedOperationException("a snapshot is only read");
        }

        @Override
        public ByteString read(ByteString command, StateReader state) {
            throw new UnsupportedOperationException("a snapshot is only read");
        }
    }
}
