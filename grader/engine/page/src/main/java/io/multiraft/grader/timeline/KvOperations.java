// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.history.KvModel;
import io.multiraft.grader.check.history.LinearizabilityChecker;
import io.multiraft.grader.check.history.Operation;
import io.multiraft.grader.check.history.Verdict;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The gets and writes of a recorded run, as a history that the checker understands. Each is known by its call's event. */
final class KvOperations {
    private static final long MAX_SEARCH_STEPS = 200_000;

    private final Map<Integer, Operation<KvModel.Input, KvModel.Output>> byCall = new LinkedHashMap<>();

    /** A command begins. A duplicate is not a command of its own. */
    void call(int event, int lane, KvCommand command) {
        KvModel.Kind kind = switch (command.getOperation()) {
            case GET -> KvModel.Kind.GET;
            case PUT -> KvModel.Kind.PUT;
            case APPEND -> KvModel.Kind.APPEND;
            case DELETE -> KvModel.Kind.DELETE;
            default -> null;
        };
        if (kind != null) {
            KvModel.Input input = new KvModel.Input(kind, text(command.getKey()), text(command.getValue()));
            byCall.put(
                    event,
                    new Operation<>(lane, input, Optional.empty(), event, Operation.PENDING, event, Operation.PENDING));
        }
    }

    /** The command gets a {@link KvResult} or a {@link KvReply}. After most errors, its effect stays unknown. */
    void complete(int call, int event, Object result) {
        Operation<KvModel.Input, KvModel.Output> pending = byCall.get(call);
        if (pending != null && event > call) {
            outputOf(result, pending.input().kind())
                    .ifPresent(output -> byCall.put(
                            call,
                            new Operation<>(
                                    pending.client(), pending.input(), Optional.of(output), call, event, call, event)));
        }
    }

    private static Optional<KvModel.Output> outputOf(Object result, KvModel.Kind kind) {
        return switch (result) {
            case KvReply reply ->
                switch (reply.getError()) {
                    case OK ->
                        Optional.of(
                                kind == KvModel.Kind.GET
                                        ? new KvModel.Found(text(reply.getValue()))
                                        : new KvModel.Done());
                    case NO_SUCH_KEY -> Optional.of(new KvModel.NoSuchKey());
                    default -> Optional.empty();
                };
            case KvResult.Found found -> Optional.of(new KvModel.Found(text(found.value())));
            case KvResult.NoSuchKey _ -> Optional.of(new KvModel.NoSuchKey());
            case KvResult.Done _ -> Optional.of(new KvModel.Done());
            case null, default -> Optional.empty();
        };
    }

    /** Whether the command is known to have had a result, and not only an error. */
    boolean hasSucceeded(int call) {
        return byCall.containsKey(call) && !byCall.get(call).isPending();
    }

    /** The call of the first command whose result no order of the commands explains. */
    Optional<Integer> firstImpossibleResult() {
        return LinearizabilityChecker.check(new KvModel(), List.copyOf(byCall.values()), MAX_SEARCH_STEPS)
                        instanceof Verdict.NotLinearizable<KvModel.Input, KvModel.Output> violation
                ? Optional.of((int) violation.offendingOperation().callIndex())
                : Optional.empty();
    }

    private static String text(ByteString bytes) {
        return bytes.toString(StandardCharsets.ISO_8859_1);
    }
}
