// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab2;

import com.google.protobuf.ByteString;
import io.multiraft.grader.lab2.harness.ClientNode;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Cursor;
import java.util.Optional;

/**
 * A small application that uses sessions as the sharded store of lab 4 does. It stores values under keys like
 * {@code 1/k}; the first character is the scope of the command's session. While the key {@code 1/closed} exists,
 * appends in scope 1 are rejected. The reply to a write is the new value of its key.
 */
final class ScopedSessionStore implements Application<KvCommand> {

    /** The reply to an append in a closed scope. */
    static final String CLOSED = "closed";

    private static final String COPY = "copy";
    private static final String DROP = "drop";

    /** A command that copies all sessions of one scope into another. */
    static KvCommand copySessions(int from, int to) {
        return KvCommands.command(Operation.PUT, COPY, from + "" + to);
    }

    /** A command that drops all sessions of a scope. */
    static KvCommand dropSessions(int scope) {
        return KvCommands.command(Operation.PUT, DROP, Integer.toString(scope));
    }

    @Override
    public long sessionScope(KvCommand command) {
        return scopeOf(command.getKey().toStringUtf8(), 0);
    }

    private static long scopeOf(String text, int position) {
        return Character.digit(text.charAt(position), 10);
    }

    @Override
    public ExecutionResult execute(KvCommand command, State state) {
        String key = command.getKey().toStringUtf8();
        String scopes = command.getValue().toStringUtf8();
        if (key.equals(COPY)) {
            copySessions(scopeOf(scopes, 0), scopeOf(scopes, 1), state);
            return ExecutionResult.recorded(reply(ByteString.EMPTY));
        } else if (key.equals(DROP)) {
            state.dropSessions(scopeOf(scopes, 0));
            return ExecutionResult.recorded(reply(ByteString.EMPTY));
        }
        return executeWrite(command, state);
    }

    private static void copySessions(long from, long to, State state) {
        try (Cursor sessions = state.sessions(from, ByteString.EMPTY)) {
            while (sessions.hasNext()) {
                state.mergeSession(to, sessions.next());
            }
        }
    }

    private static ExecutionResult executeWrite(KvCommand command, State state) {
        ByteString key = command.getKey();
        if (command.getOperation() == Operation.APPEND
                && state.get(closedKey(key)).isPresent()) {
            return ExecutionResult.notRecorded(reply(ByteString.copyFromUtf8(CLOSED)));
        }
        Optional<ByteString> before = state.get(key);
        switch (command.getOperation()) {
            case APPEND -> state.put(key, before.orElse(ByteString.EMPTY).concat(command.getValue()));
            case PUT -> state.put(key, command.getValue());
            default -> state.delete(key);
        }
        return ExecutionResult.recorded(readKey(key, state));
    }

    private static ByteString closedKey(ByteString key) {
        return key.substring(0, 2).concat(ByteString.copyFromUtf8(CLOSED));
    }

    @Override
    public ByteString read(KvCommand command, StateReader state) {
        return readKey(command.getKey(), state);
    }

    private static ByteString readKey(ByteString key, StateReader state) {
        return reply(state.get(key).orElse(ByteString.EMPTY));
    }

    private static ByteString reply(ByteString value) {
        return KvReply.newBuilder().setValue(value).build().toByteString();
    }

    @Override
    public KvCommand decode(ByteString command) {
        return ClientNode.decode(KvCommand.parser(), command);
    }
}
