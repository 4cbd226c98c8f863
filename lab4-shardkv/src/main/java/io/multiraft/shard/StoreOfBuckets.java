// SPDX-License-Identifier: Apache-2.0
package io.multiraft.shard;

import com.google.protobuf.ByteString;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;

/**
 * Keeps the promise of {@link Application#stateReplaced} for the store of lab 2. That store was written for one state,
 * which only its own commands change. In a group, each command may come with the view of another bucket, and snapshots
 * and transfers change a bucket between two commands. So for the store, the state is replaced before each command.
 */
final class StoreOfBuckets implements Application<KvCommand> {
    private final Application<KvCommand> store;

    StoreOfBuckets(Application<KvCommand> store) {
        this.store = store;
    }

    @Override
    public KvCommand decode(ByteString command) {
        return store.decode(command);
    }

    @Override
    public ExecutionResult execute(KvCommand command, State bucket) {
        store.stateReplaced(bucket);
        return store.execute(command, bucket);
    }

    @Override
    public ByteString read(KvCommand command, StateReader bucket) {
        store.stateReplaced(bucket);
        return store.read(command, bucket);
    }

    @Override
    public long sessionScope(KvCommand command) {
        return store.sessionScope(command);
    }

    @Override
    public void stateReplaced(StateReader state) {
        store.stateReplaced(state);
    }
}
