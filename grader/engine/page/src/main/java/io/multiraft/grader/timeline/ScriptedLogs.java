// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.protobuf.Message;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The logs of the Raft servers that a test plays, as far as their messages claim them. Only the messages of a server's
 * latest term count, because the test need not say how its log has changed in between.
 */
final class ScriptedLogs {
    private record Claim(long term, ObservedLog log) {}

    private final Map<Integer, Claim> claims = new HashMap<>();

    /**
     * Returns the log of the server in {@code lane} in the notation of {@link ObservedLog#text}; empty if the message
     * says nothing new about it.
     *
     * @param sent the message that it sends: {@code request} itself, or the reply to it
     */
    Optional<String> observe(int lane, Message request, Message sent) {
        if (sent instanceof RequestVoteRequest candidacy) {
            return logIn(lane, candidacy.getTerm()).map(log -> {
                log.set(candidacy.getLastLogIndex(), candidacy.getLastLogTerm());
                return log.text();
            });
        } else if (request instanceof AppendEntriesRequest entries
                && !(sent instanceof AppendEntriesReply reply && !reply.getSuccess())) {
            return logIn(lane, entries.getTerm()).map(log -> {
                log.addEntries(entries);
                return log.text();
            });
        }
        return Optional.empty();
    }

    private Optional<ObservedLog> logIn(int lane, long term) {
        Claim latest =
                claims.merge(lane, new Claim(term, new ObservedLog()), (old, next) -> term > old.term ? next : old);
        return latest.term == term ? Optional.of(latest.log) : Optional.empty();
    }
}
