// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import java.util.List;
import java.util.Optional;

/**
 * How a client must react to a reply, as functions: rules 16 to 19 of step 2B, apart from their timing.
 * {@link ClientJudge} checks how long a client waits.
 */
public final class ClientSpecification {
    private ClientSpecification() {}

    /** What a client does after a reply to its latest attempt. */
    enum Reaction {
        /** The reply contains the result. */
        REPORT_RESULT,
        /** 2B.16: the reply names another server as the leader. The client must try that one. */
        FOLLOW_HINT,
        /** 2B.17: the client must send the command again, after the backoff. */
        RETRY,
        /** Trying again is useless. */
        GIVE_UP
    }

    /**
     * The reaction to a reply of {@code server}.
     *
     * @param servers all servers that the client knows
     */
    static Reaction reaction(KvReply reply, String server, List<String> servers) {
        return switch (reply.getError()) {
            case OK, NO_SUCH_KEY, TOO_LARGE -> Reaction.REPORT_RESULT;
            case NOT_LEADER ->
                servers.contains(reply.getLeaderHint())
                                && !reply.getLeaderHint().equals(server)
                        ? Reaction.FOLLOW_HINT
                        : Reaction.RETRY;
            case TIMEOUT, WRONG_GROUP -> Reaction.RETRY;
            default -> Reaction.GIVE_UP;
        };
    }

    /** 2B.18 and 2B.19: the result that a reply contains, if there is one. */
    public static Optional<KvResult> result(Operation operation, KvReply reply) {
        return switch (reply.getError()) {
            case OK ->
                Optional.of(operation == Operation.GET ? new KvResult.Found(reply.getValue()) : new KvResult.Done());
            case NO_SUCH_KEY -> Optional.of(new KvResult.NoSuchKey());
            case TOO_LARGE -> Optional.of(new KvResult.TooLarge(reply.getLimitBytes()));
            default -> Optional.empty();
        };
    }
}
