// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab2;

import com.google.protobuf.ByteString;
import io.multiraft.node.TodoException;
import io.multiraft.service.PrefixedStorage;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;

/**
 * The client sessions, which ensure that each command is executed only once. A client has one session in each
 * {@linkplain io.multiraft.service.Application#sessionScope scope}. A session contains the sequence number of the
 * client's last executed command and the reply to that command. Earlier commands need not be remembered, because a
 * client has at most one command in progress. Sessions are stored with the application's data, so that they survive
 * restarts and are part of snapshots.
 */
final class Sessions {
    /** Stores the sessions in {@code records}, which must contain nothing else. */
    Sessions(PrefixedStorage records) {
        // TODO 2B
    }

    /** Scans the sessions of {@code scope}, starting at the key {@code from}. The keys are the encoded client ids. */
    Cursor scan(long scope, ByteString from) {
        throw new TodoException("2B", "return a cursor over the sessions of the scope");
    }

    /**
     * Adds a session that another group's {@link #scan} returned. If the client already has a session in this scope,
     * the one with the higher sequence number is kept.
     */
    void merge(long scope, StoredRecord session) {
        throw new TodoException("2B", "add the session, unless the existing one is newer");
    }

    /** Deletes all sessions of {@code scope}. */
    void drop(long scope) {
        throw new TodoException("2B", "delete all sessions of the scope");
    }
}
