// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.protobuf.ByteString;
import io.multiraft.grader.lab2.harness.StoreWrapper;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Keys;
import java.util.function.Consumer;

/**
 * Wraps the store under test and adds a write counter to its state. The counter is also cached in memory, as the
 * applications of labs 3 and 4 cache parts of their state. The wrapper reports a mistake if the cached counter is
 * stale, which happens if the service has not called {@link #stateReplaced}.
 */
final class CachingStore extends StoreWrapper {
    static final String WRITES = "number of writes";

    /** No key of a client has this length, so it cannot collide with them. */
    private static final ByteString WRITES_KEY = ByteString.copyFromUtf8(WRITES);

    private final GroupMember member;
    private final Consumer<Text> onMistake;
    private long writes;

    /** Wraps {@code store}; {@code onMistake} receives what the service has done wrong. */
    CachingStore(Application<KvCommand> store, GroupMember member, Consumer<Text> onMistake) {
        super(store);
        this.member = member;
        this.onMistake = onMistake;
    }

    private static long storedWrites(StateReader state) {
        return state.get(WRITES_KEY).map(stored -> Keys.toLong(stored, 0)).orElse(0L);
    }

    private void checkCache(StateReader state) {
        if (writes != storedWrites(state)) {
            onMistake.accept(Text.of("kv-spec.stale-application", storedWrites(state), writes)
                    .breaking(member.installedSnapshot().isPresent() ? "2C.6" : "2C.1"));
            writes = storedWrites(state);
        }
    }

    @Override
    public ExecutionResult execute(KvCommand command, State state) {
        checkCache(state);
        if (command.getOperation() != Operation.GET) {
            writes++;
            state.put(WRITES_KEY, Keys.ofLong(writes));
        }
        return super.execute(command, state);
    }

    @Override
    public ByteString read(KvCommand command, StateReader state) {
        checkCache(state);
        return super.read(command, state);
    }

    @Override
    public void stateReplaced(StateReader state) {
        writes = storedWrites(state);
        super.stateReplaced(state);
    }
}
