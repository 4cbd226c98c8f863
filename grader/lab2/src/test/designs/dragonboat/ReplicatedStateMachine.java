// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab2;

import com.google.protobuf.ByteString;
import io.multiraft.lab2.SessionManager.Session;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.Outcome;
import io.multiraft.service.PrefixedStorage;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.Storage;
import io.multiraft.storage.WriteBatch;
import java.util.Optional;

/** Wraps an application with sessions and an applied index. It knows nothing about waiting requests. */
final class ReplicatedStateMachine<C> implements StateMachine {

    /** The result of an entry that has a command. */
    record Update(Entry entry, Outcome outcome) {}

    /** Is told about each change, after the change is complete. */
    interface Listener {
        void entryApplied(Position position, Optional<Update> update);

        void snapshotRestored(Position position);
    }

    private static final ByteString DATA_PREFIX = Keys.ofText("d");
    private static final ByteString SESSION_PREFIX = Keys.ofText("s");
    private static final ByteString APPLIED_KEY = Keys.ofText("a");

    private final Storage storage;
    private final Application<C> application;
    private final Listener listener;
    private final SessionManager sessions;
    private final ManagedState state;
    private Position applied = Position.START;

    ReplicatedStateMachine(Storage storage, Application<C> application, Listener listener) {
        this.storage = storage;
        this.application = application;
        this.listener = listener;
        this.sessions = new SessionManager(new PrefixedStorage(storage, KEYSPACE, SESSION_PREFIX));
        this.state = new ManagedState(new PrefixedStorage(storage, KEYSPACE, DATA_PREFIX), sessions);
    }

    void recover() {
        applied = storage.get(KEYSPACE, APPLIED_KEY).map(Position::decode).orElse(Position.START);
        application.stateReplaced(state);
    }

    StateReader state() {
        return state;
    }

    ByteString lookup(ByteString query) {
        return application.read(application.decode(query), state);
    }

    @Override
    public long appliedIndex() {
        return applied.index();
    }

    @Override
    public void apply(long index, ByteString payload) {
        Optional<Update> update = Optional.empty();
        if (!payload.isEmpty()) {
            Entry entry = Entry.decode(payload);
            update = Optional.of(new Update(entry, handle(entry)));
        }
        applied = new Position(index, applied.bytes() + payload.size());
        storage.write(Durability.RELAXED, WriteBatch.put(KEYSPACE, APPLIED_KEY, applied.encode()));
        listener.entryApplied(applied, update);
    }

    @Override
    public Snapshot snapshot() {
        return new Snapshot(applied.index(), storage.view());
    }

    @Override
    public void install(long lastIncludedIndex, String keyspace) {
        storage.write(
                Durability.DURABLE,
                WriteBatch.builder().replace(KEYSPACE, keyspace).build());
        recover();
        listener.snapshotRestored(applied);
    }

    private Outcome handle(Entry entry) {
        C command = application.decode(entry.command());
        if (!entry.isSessionManaged()) {
            return new Outcome.Replied(application.execute(command, state).reply());
        }
        long scope = application.sessionScope(command);
        Optional<Session> session = sessions.find(scope, entry.clientId());
        if (session.isPresent() && entry.seriesId() <= session.get().seriesId()) {
            return entry.seriesId() == session.get().seriesId()
                    ? new Outcome.Replied(session.get().response())
                    : new Outcome.Superseded();
        }
        ExecutionResult result = application.execute(command, state);
        if (result.isRecorded()) {
            sessions.addResponse(scope, entry, result.reply());
        }
        return new Outcome.Replied(result.reply());
    }
}
