// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.lab2.harness.StoreWrapper;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Keys;
import io.multiraft.storage.StoredRecord;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The store under test as an application that uses session scopes, like the sharded store of lab 4. The first character
 * of a key chooses its scope. Commands of the service itself copy and drop sessions, and close scopes. In a closed
 * scope, no command of a client has an effect, and no reply is recorded.
 */
final class ScopedStore extends StoreWrapper {

    /** What the service itself does with a scope. */
    enum Change {
        COPY_SESSIONS,
        DROP_SESSIONS,
        CLOSE,
        OPEN
    }

    private static final String PREFIX = "#";

    /** The beginning of the key that marks a scope as closed. */
    static final String CLOSED = PREFIX + "closed";

    /** The reply in a closed scope. */
    static final ByteString WRONG_GROUP =
            KvReply.newBuilder().setError(ErrorCode.WRONG_GROUP).build().toByteString();

    private final List<Long> scopes;
    private final Consumer<Text> onMistake;

    /** Wraps {@code store}; {@code onMistake} receives what the service has done wrong. */
    ScopedStore(Application<KvCommand> store, List<Long> scopes, Consumer<Text> onMistake) {
        super(store);
        this.scopes = scopes;
        this.onMistake = onMistake;
    }

    /** A command of the service itself that changes {@code scope}. Sessions are copied to {@code target}. */
    static KvCommand changeCommand(Change change, long scope, long target) {
        return KvCommands.command(
                Operation.PUT,
                ByteString.copyFromUtf8(PREFIX + change),
                Keys.ofLong(scope).concat(Keys.ofLong(target)));
    }

    static boolean changesScope(KvCommand command) {
        return command.getKey().toStringUtf8().startsWith(PREFIX);
    }

    static Change change(KvCommand command) {
        return Change.valueOf(command.getKey().toStringUtf8().substring(PREFIX.length()));
    }

    /** Says what a command of {@link #changeCommand} does. */
    static Text describe(KvCommand command) {
        long scope = argument(command, 0);
        return switch (change(command)) {
            case COPY_SESSIONS -> Text.of("kv-spec.copy-sessions", scope, argument(command, 1));
            case DROP_SESSIONS -> Text.of("kv-spec.drop-sessions", scope);
            case CLOSE -> Text.of("kv-spec.close-scope", scope);
            case OPEN -> Text.of("kv-spec.open-scope", scope);
        };
    }

    /** The scope that a command of {@link #changeCommand} names: its scope at position 0, its target at position 1. */
    static long argument(KvCommand command, int position) {
        return Keys.toLong(command.getValue(), position * Long.BYTES);
    }

    /** The scope of a client's command. Keys that do not begin with a digit belong to the first scope. */
    static long scopeOf(KvCommand command, List<Long> scopes) {
        int first = command.getKey().isEmpty() ? '0' : command.getKey().byteAt(0);
        return scopes.get(Math.max(0, Character.digit(first, 10)));
    }

    private static ByteString closedKey(long scope) {
        return ByteString.copyFromUtf8(CLOSED + scope);
    }

    @Override
    public long sessionScope(KvCommand command) {
        return scopeOf(command, scopes);
    }

    @Override
    public ExecutionResult execute(KvCommand command, State state) {
        if (changesScope(command)) {
            change(command, state);
            return ExecutionResult.recorded(KvReply.getDefaultInstance().toByteString());
        }
        return state.get(closedKey(scopeOf(command, scopes))).isPresent()
                ? ExecutionResult.notRecorded(WRONG_GROUP)
                : super.execute(command, state);
    }

    private void change(KvCommand command, State state) {
        long scope = argument(command, 0);
        switch (change(command)) {
            case COPY_SESSIONS -> copySessions(scope, argument(command, 1), state);
            case DROP_SESSIONS -> state.dropSessions(scope);
            case CLOSE -> state.put(closedKey(scope), ByteString.EMPTY);
            case OPEN -> state.delete(closedKey(scope));
        }
    }

    /** Copies the sessions one by one. Each is found by a new scan that begins after the previous session's key. */
    private void copySessions(long scope, long target, State state) {
        ByteString start = ByteString.EMPTY;
        Optional<StoredRecord> next = firstSession(scope, start, state);
        while (next.isPresent()) {
            ByteString key = next.get().key();
            if (ByteString.unsignedLexicographicalComparator().compare(key, start) < 0) {
                onMistake.accept(Text.of("kv-spec.scan-begins-early"));
                return;
            }
            if (!firstSession(scope, key, state).equals(next)) {
                onMistake.accept(Text.of("kv-spec.scan-omits-start", FieldText.of(key)));
                return;
            }
            state.mergeSession(target, next.get());
            start = key.concat(ByteString.copyFrom(new byte[1]));
            next = firstSession(scope, start, state);
        }
    }

    private static Optional<StoredRecord> firstSession(long scope, ByteString from, State state) {
        try (Cursor sessions = state.sessions(scope, from)) {
            return sessions.hasNext() ? Optional.of(sessions.next()) : Optional.empty();
        }
    }

    @Override
    public ByteString read(KvCommand command, StateReader state) {
        return state.get(closedKey(scopeOf(command, scopes))).isPresent() ? WRONG_GROUP : super.read(command, state);
    }
}
