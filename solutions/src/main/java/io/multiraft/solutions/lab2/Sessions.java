// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab2;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.service.Outcome;
import io.multiraft.service.PrefixedStorage;
import io.multiraft.service.record.Session;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Keys;
import io.multiraft.storage.StoredRecord;
import java.util.Optional;

/**
 * The client sessions, which ensure that each command is executed only once. A client has one session in each
 * {@linkplain io.multiraft.service.Application#sessionScope scope}. A session contains the sequence number of the
 * client's last executed command and the reply to that command. Earlier commands need not be remembered, because a
 * client has at most one command in progress. Sessions are stored with the application's data, so that they survive
 * restarts and are part of snapshots.
 */
final class Sessions {
    // region 2B
    private final PrefixedStorage records;
    // endregion

    /** Stores the sessions in {@code records}, which must contain nothing else. */
    Sessions(PrefixedStorage records) {
        // region 2B (empty in the skeleton)
        this.records = records;
        // endregion
    }

    // region 2B
    /**
     * Checks whether a command was executed before.
     *
     * @param session the client's session, if it has one
     * @param sequence the sequence number of the command
     * @return the outcome of a duplicate; empty if the command is new and must be executed
     */
    static Optional<Outcome> checkDuplicate(Optional<Session> session, long sequence) {
        if (session.isEmpty() || sequence > session.get().getSequence()) {
            return Optional.empty();
        }
        return sequence == session.get().getSequence()
                ? Optional.of(new Outcome.Replied(session.get().getReply()))
                : Optional.of(new Outcome.Superseded());
    }

    Optional<Session> find(long scope, long clientId) {
        return records.get(key(scope, clientId)).map(Sessions::decode);
    }

    /** Records that a client's command was executed, and the reply to it. */
    void recordReply(long scope, long clientId, long sequence, ByteString reply) {
        Session session =
                Session.newBuilder().setSequence(sequence).setReply(reply).build();
        records.put(key(scope, clientId), session.toByteString());
    }
    // endregion

    /** Scans the sessions of {@code scope}, starting at the key {@code from}. The keys are the encoded client ids. */
    Cursor scan(long scope, ByteString from) {
        // region 2B: return a cursor over the sessions of the scope
        return records.withSubPrefix(Keys.ofLong(scope)).scan(from, ByteString.EMPTY);
        // endregion
    }

    /**
     * Adds a session that another group's {@link #scan} returned. If the client already has a session in this scope,
     * the one with the higher sequence number is kept.
     */
    void merge(long scope, StoredRecord session) {
        // region 2B: add the session, unless the existing one is newer
        PrefixedStorage sessionsInScope = records.withSubPrefix(Keys.ofLong(scope));
        Optional<Session> existing = sessionsInScope.get(session.key()).map(Sessions::decode);
        if (existing.isEmpty()
                || existing.get().getSequence() < decode(session.value()).getSequence()) {
            sessionsInScope.put(session.key(), session.value());
        }
        // endregion
    }

    /** Deletes all sessions of {@code scope}. */
    void drop(long scope) {
        // region 2B: delete all sessions of the scope
        records.withSubPrefix(Keys.ofLong(scope)).deleteRange(ByteString.EMPTY, ByteString.EMPTY);
        // endregion
    }

    // region 2B
    private static ByteString key(long scope, long clientId) {
        return Keys.ofLong(scope).concat(Keys.ofLong(clientId));
    }

    private static Session decode(ByteString stored) {
        try {
            return Session.parseFrom(stored);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a stored session is invalid: " + stored, e);
        }
    }
    // endregion
}
