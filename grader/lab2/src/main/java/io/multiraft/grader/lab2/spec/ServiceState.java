// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.protobuf.ByteString;
import io.multiraft.service.Outcome;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What all members of a group have stored after the same entry of the log: the data, and a session for each client in
 * each scope. Immutable.
 *
 * @param closedScopes the scopes in which {@link ScopedStore} rejects the commands of clients
 * @param specialRules for each part that a special case has shaped, the rule of that case
 */
record ServiceState(
        Map<ByteString, ByteString> data,
        Map<ServiceState.SessionKey, Session> sessions,
        Set<Long> closedScopes,
        Map<Part, String> specialRules) {

    /** The state before the first command. */
    static final ServiceState EMPTY = new ServiceState(Map.of(), Map.of(), Set.of(), Map.of());

    /** A client has a separate session in each scope. */
    record SessionKey(long scope, long clientId) {}

    /** The last command of a client, and its outcome. */
    record Session(long sequence, Outcome outcome) {}

    /** What a test can observe of a state, with the rule that demands it in the usual case. */
    enum Part {
        VALUES("2A.operations"),
        DUPLICATES("2B.1"),
        SESSION_COUNT("2B.8");

        private final String usualRule;

        Part(String usualRule) {
            this.usualRule = usualRule;
        }
    }

    /**
     * The rules that demand this {@code part}. A failed run is shrunk before it is reported, so a special case that
     * remains in it has a share in the failure, and its rule comes first.
     */
    String[] rulesOf(Part part) {
        return isUsual(part) ? new String[] {part.usualRule} : new String[] {specialRules.get(part), part.usualRule};
    }

    boolean isUsual(Part part) {
        return !specialRules.containsKey(part);
    }

    /** The same state, in which {@code rule} demands these {@code parts}. */
    ServiceState shapedBy(String rule, Part... parts) {
        Map<Part, String> next = new HashMap<>(specialRules);
        for (Part part : parts) {
            next.put(part, rule);
        }
        return new ServiceState(data, sessions, closedScopes, next);
    }

    /** The same state with another value for {@code key}; {@code Optional.empty()} removes the key. */
    ServiceState withValue(ByteString key, Optional<ByteString> value) {
        Map<ByteString, ByteString> next = new HashMap<>(data);
        value.ifPresentOrElse(present -> next.put(key, present), () -> next.remove(key));
        return new ServiceState(next, sessions, closedScopes, specialRules);
    }

    ServiceState withSession(SessionKey key, Session session) {
        Map<SessionKey, Session> next = new HashMap<>(sessions);
        next.put(key, session);
        return new ServiceState(data, next, closedScopes, specialRules);
    }

    /** Copies the sessions of one scope to another. If a client has a session in both, the newer one wins. */
    ServiceState withMergedSessions(long from, long to) {
        Map<SessionKey, Session> next = new HashMap<>(sessions);
        sessions.forEach((key, session) -> {
            if (key.scope() == from) {
                next.merge(
                        new SessionKey(to, key.clientId()),
                        session,
                        (existing, merged) -> merged.sequence() > existing.sequence() ? merged : existing);
            }
        });
        return new ServiceState(data, next, closedScopes, specialRules);
    }

    ServiceState withoutSessions(long scope) {
        Map<SessionKey, Session> next = new HashMap<>(sessions);
        next.keySet().removeIf(key -> key.scope() == scope);
        return new ServiceState(data, next, closedScopes, specialRules);
    }

    ServiceState withScopeClosed(long scope, boolean closed) {
        Set<Long> next = new HashSet<>(closedScopes);
        if (closed) {
            next.add(scope);
        } else {
            next.remove(scope);
        }
        return new ServiceState(data, sessions, next, specialRules);
    }
}
