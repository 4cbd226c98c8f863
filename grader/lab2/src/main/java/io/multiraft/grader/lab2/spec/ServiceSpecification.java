// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import static io.multiraft.grader.lab2.spec.ServiceState.Part.DUPLICATES;
import static io.multiraft.grader.lab2.spec.ServiceState.Part.SESSION_COUNT;
import static io.multiraft.grader.lab2.spec.ServiceState.Part.VALUES;

import com.google.protobuf.ByteString;
import io.multiraft.grader.lab2.spec.ServiceState.Session;
import io.multiraft.grader.lab2.spec.ServiceState.SessionKey;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.service.Outcome;
import java.util.List;
import java.util.Optional;

/**
 * What the commands of a replicated store do, as functions: the numbered rules of the handout of lab 2 that describe
 * the effect of a committed command. A function takes the state before the command, and returns the state after it and
 * the outcome. {@link ServiceJudge} checks when a request completes, and what may happen to it before.
 *
 * @param limits the longest key and the longest value
 * @param scopes all scopes in which clients can have sessions; several if the application is a {@link ScopedStore}
 */
record ServiceSpecification(KvLimits limits, List<Long> scopes) {
    /** A higher client id or sequence number is cut off if a service stores it in too few bytes. */
    private static final long LARGEST_USUAL_NUMBER = 127;

    /**
     * A command in the log.
     *
     * @param sequence the client's number of the command; 0 for a command of the service itself
     */
    public record LoggedCommand(long clientId, long sequence, KvCommand command) {}

    /**
     * What a command in the log does.
     *
     * @param outcome the outcome of the request
     * @param isRecorded whether the outcome is recorded in the client's session
     * @param rule the rule that demands this effect and this outcome
     */
    record Execution(ServiceState next, Outcome outcome, boolean isRecorded, String rule) {
        boolean isDuplicate() {
            return rule.equals("2B.1");
        }

        /** The same execution, in which the {@code special} rule decides what becomes of the sessions. */
        private Execution withSessionsBy(String special) {
            return new Execution(next.shapedBy(special, DUPLICATES, SESSION_COUNT), outcome, isRecorded, rule);
        }
    }

    boolean hasScopes() {
        return scopes.size() > 1;
    }

    // ==== 2B: exactly once ===========================================================================================

    /** 2B.1: executes a committed command, unless the client's session shows that it is a duplicate. */
    Execution apply(ServiceState before, LoggedCommand logged) {
        if (logged.sequence() == 0) {
            Execution execution = execute(before, logged.command());
            return isChangeOfScope(logged.command()) ? execution : execution.withSessionsBy("2B.7");
        }
        Optional<Outcome> known = duplicate(before, logged);
        if (known.isPresent()) {
            return new Execution(before, known.get(), false, "2B.1");
        }
        Execution execution = execute(before, logged.command());
        if (!execution.isRecorded()) {
            return execution;
        }
        return new Execution(withSession(execution, logged), execution.outcome(), true, execution.rule());
    }

    /** Records the outcome of an {@code execution} in the client's session, even if it is an error. */
    private ServiceState withSession(Execution execution, LoggedCommand logged) {
        SessionKey key = sessionKey(logged);
        ServiceState next = execution.next().withSession(key, new Session(logged.sequence(), execution.outcome()));
        if (!next.isUsual(DUPLICATES)) {
            return next;
        } else if (next.sessions().keySet().stream().anyMatch(other -> other.scope() != key.scope())) {
            return next.shapedBy("2B.8", DUPLICATES);
        } else if (logged.clientId() <= 0 || Math.max(logged.clientId(), logged.sequence()) > LARGEST_USUAL_NUMBER) {
            return next.shapedBy("2B.6", DUPLICATES);
        }
        return isError(execution.outcome()) ? next.shapedBy("2B.3", DUPLICATES) : next;
    }

    private static boolean isError(Outcome outcome) {
        return outcome instanceof Outcome.Replied replied
                && ServiceJudge.decode(replied.reply()).getError() != ErrorCode.OK;
    }

    /** 2B.1: the outcome of a command that is not newer than the last one of the same client; empty if it is newer. */
    Optional<Outcome> duplicate(ServiceState state, LoggedCommand logged) {
        Session last = state.sessions().get(sessionKey(logged));
        if (logged.sequence() == 0 || last == null || logged.sequence() > last.sequence()) {
            return Optional.empty();
        }
        return Optional.of(logged.sequence() == last.sequence() ? last.outcome() : new Outcome.Superseded());
    }

    /** 2B.8: a client has a separate session in each scope. */
    private SessionKey sessionKey(LoggedCommand logged) {
        return new SessionKey(hasScopes() ? ScopedStore.scopeOf(logged.command(), scopes) : 0, logged.clientId());
    }

    // ==== 2A: the store ==============================================================================================

    /** 2A.8: executes a command on the state after all earlier commands. */
    private Execution execute(ServiceState before, KvCommand command) {
        if (isChangeOfScope(command)) {
            return changeScope(before, command);
        }
        if (hasScopes() && before.closedScopes().contains(ScopedStore.scopeOf(command, scopes))) {
            Outcome rejection = replied(KvReply.newBuilder().setError(ErrorCode.WRONG_GROUP));
            return new Execution(before.shapedBy("2B.11", DUPLICATES, SESSION_COUNT), rejection, false, "2B.11");
        }
        if (command.getKey().size() > limits.maxKeyBytes()) {
            return tooLarge(before, limits.maxKeyBytes());
        }
        Optional<ByteString> value = Optional.ofNullable(before.data().get(command.getKey()));
        return switch (command.getOperation()) {
            case GET ->
                value.isPresent()
                        ? new Execution(
                                before, replied(KvReply.newBuilder().setValue(value.get())), true, "2A.operations")
                        : recorded(before, ErrorCode.NO_SUCH_KEY);
            case PUT -> put(before, command.getKey(), command.getValue());
            case APPEND ->
                put(before, command.getKey(), value.orElse(ByteString.EMPTY).concat(command.getValue()));
            case DELETE ->
                recorded(
                        before.withValue(command.getKey(), Optional.empty()),
                        value.isPresent() ? ErrorCode.OK : ErrorCode.NO_SUCH_KEY);
            case UNRECOGNIZED -> throw new IllegalArgumentException("the model-based tests contain no such command");
        };
    }

    private Execution put(ServiceState before, ByteString key, ByteString value) {
        return value.size() > limits.maxValueBytes()
                ? tooLarge(before, limits.maxValueBytes())
                : recorded(before.withValue(key, Optional.of(value)), ErrorCode.OK);
    }

    private static Execution tooLarge(ServiceState before, int limit) {
        KvReply.Builder reply =
                KvReply.newBuilder().setError(ErrorCode.TOO_LARGE).setLimitBytes(limit);
        return new Execution(before.shapedBy("2A.10", VALUES), replied(reply), true, "2A.10");
    }

    private static Execution recorded(ServiceState next, ErrorCode error) {
        return new Execution(next, replied(KvReply.newBuilder().setError(error)), true, "2A.operations");
    }

    private static Outcome replied(KvReply.Builder reply) {
        return new Outcome.Replied(reply.build().toByteString());
    }

    private boolean isChangeOfScope(KvCommand command) {
        return hasScopes() && ScopedStore.changesScope(command);
    }

    /** The commands of {@link ScopedStore}. */
    private static Execution changeScope(ServiceState before, KvCommand command) {
        long scope = ScopedStore.argument(command, 0);
        return switch (ScopedStore.change(command)) {
            case COPY_SESSIONS ->
                recorded(before.withMergedSessions(scope, ScopedStore.argument(command, 1)), ErrorCode.OK)
                        .withSessionsBy("2B.9");
            case DROP_SESSIONS ->
                recorded(before.withoutSessions(scope), ErrorCode.OK).withSessionsBy("2B.10");
            case CLOSE -> recorded(before.withScopeClosed(scope, true), ErrorCode.OK);
            case OPEN -> recorded(before.withScopeClosed(scope, false), ErrorCode.OK);
        };
    }

    // ==== 2D: reads ==================================================================================================

    /** What a Get returns in this state, whether or not it goes through the log. */
    Outcome read(ServiceState state, KvCommand get) {
        return execute(state, get).outcome();
    }

    /**
     * The parts of a reply that the handout specifies: the error, the value of a Get, and the limit that was exceeded.
     */
    static KvReply relevantFields(Operation operation, KvReply reply) {
        KvReply.Builder relevant = KvReply.newBuilder().setErrorValue(reply.getErrorValue());
        if (operation == Operation.GET && reply.getError() == ErrorCode.OK) {
            relevant.setValue(reply.getValue());
        } else if (reply.getError() == ErrorCode.TOO_LARGE) {
            relevant.setLimitBytes(reply.getLimitBytes());
        }
        return relevant.build();
    }
}
