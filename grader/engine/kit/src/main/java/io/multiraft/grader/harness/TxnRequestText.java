// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.harness;

import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.grader.check.txn.TxnText;
import io.multiraft.grader.text.Language;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.txn.layer.TxnCommands;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.Optional;
import java.util.stream.Collectors;

/** Describes the requests of transactions and their replies, which travel as bytes inside of commands. */
public final class TxnRequestText {
    private TxnRequestText() {}

    /** In a trace, for example {@code DECIDE(1,commit)}; the number is the id of the attempt. */
    private static String nameOf(TxnRequest request) {
        String id = request.getId() > 99_999 ? "…" + request.getId() % 10_000 : Long.toString(request.getId());
        return request.getType()
                + switch (request.getType()) {
                    case RUN -> "";
                    case DECIDE, FINISH -> "(" + id + (request.getCommit() ? ",commit)" : ",abort)");
                    default -> "(" + id + ")";
                };
    }

    /** For example {@code DECIDE T1 commit}, with the name of the attempt. */
    public static String nameOf(TxnRequest request, String attempt) {
        return request.getType()
                + switch (request.getType()) {
                    case RUN -> "";
                    case DECIDE, FINISH -> " " + attempt + (request.getCommit() ? " commit" : " abort");
                    default -> " " + attempt;
                };
    }

    /** The first attempt has the name of its transaction, such as {@code T1}, and the second is {@code T1.2}. */
    public static String nameOfAttempt(String transaction, int earlierAttempts) {
        return earlierAttempts == 0 ? transaction : transaction + "." + (earlierAttempts + 1);
    }

    /** The request that {@code message} is or carries. */
    public static Optional<TxnRequest> requestIn(com.google.protobuf.Message message) {
        if (message instanceof ShardRequest request) {
            return requestIn(request.getCommand());
        } else if (message instanceof KvCommand command) {
            return TxnCommands.requestIn(command);
        }
        return message instanceof TxnRequest request ? Optional.of(request) : Optional.empty();
    }

    /** The call of a whole transaction is traced as a {@code RUN} whose id is its number in the history. */
    static String of(TxnRequest request, Language language) {
        boolean isCall = request.getType() == TxnRequest.Type.RUN && request.getId() > 0;
        String name = isCall ? "T" + request.getId() + ":" : nameOf(request);
        return request.getOperationsCount() == 0
                ? name
                : name + " " + TxnText.of(request.getOperationsList()).in(language);
    }

    /** Describes the reply to a wrapped request. */
    public static String of(KvReply reply, Language language) {
        try {
            TxnReply inner = TxnReply.parseFrom(reply.getValue());
            String reads = inner.getReadsList().stream()
                    .map(read -> " "
                            + (read.hasValue()
                                    ? FieldText.describe(read.getValue()).in(language)
                                    : "∅"))
                    .collect(Collectors.joining());
            return reply.getError() == ErrorCode.OK ? inner.getStatus() + reads : FieldText.of(reply, language);
        } catch (InvalidProtocolBufferException e) {
            return FieldText.of(reply, language);
        }
    }
}
