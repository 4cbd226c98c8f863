// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.harness;

import com.google.protobuf.ByteString;
import io.multiraft.grader.load.ForwardingApplication;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Passes all calls on to an application, and shows each record that it puts into its state to {@code onPut}. */
final class PutObservingApplication<C> extends ForwardingApplication<C> {
    private final BiConsumer<ByteString, ByteString> onPut;

    PutObservingApplication(Application<C> application, BiConsumer<ByteString, ByteString> onPut) {
        super(application);
        this.onPut = onPut;
    }

    @Override
    public ExecutionResult execute(C command, State state) {
        return super.execute(command, new ObservedState(state, onPut));
    }

    private record ObservedState(State state, BiConsumer<ByteString, ByteString> onPut) implements State {

        @Override
        public Optional<ByteString> get(ByteString key) {
            return state.get(key);
        }

        @Override
        public Cursor scan(ByteString from, ByteString to) {
            return state.scan(from, to);
        }

        @Override
        public Cursor sessions(long scope, ByteString from) {
            return state.sessions(scope, from);
        }

        @Override
        public void put(ByteString key, ByteString value) {
            state.put(key, value);
            onPut.accept(key, value);
        }

        @Override
        public void delete(ByteString key) {
            state.delete(key);
        }

        @Override
        public void deleteRange(ByteString from, ByteString to) {
            state.deleteRange(from, to);
        }

        @Override
        public void mergeSession(long scope, StoredRecord session) {
            state.mergeSession(scope, session);
        }

        @Override
        public void dropSessions(long scope) {
            state.dropSessions(scope);
        }
    }
}
