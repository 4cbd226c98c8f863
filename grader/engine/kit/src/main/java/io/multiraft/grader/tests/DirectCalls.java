// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.CallAnalyzer;
import io.multiraft.grader.check.RunAnalyzer;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.text.Text;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Calls the code under test without a simulation, so that trace, page and report can show the calls. */
public final class DirectCalls {
    private final RunMetrics metrics;

    DirectCalls(RunMetrics metrics) {
        this.metrics = metrics;
    }

    /**
     * Calls a method of {@code target}. If it throws, the call is the last event of the report.
     *
     * @param call describes the method and its arguments, also after it has returned
     * @param isReported whether the call is that last event also if it returns, as for a pure function
     */
    public <R> R call(
            Object target, Supplier<Text> call, Supplier<R> method, Function<R, Text> describe, boolean isReported) {
        metrics.setLastCall(() -> Text.of("result.call-throws", call.get()));
        metrics.recorder().ifPresent(recorder -> recorder.beforeDirectCall(target, call));
        R result = method.get();
        Supplier<Text> words = () -> result == null ? Text.verbatim("null") : describe.apply(result);
        metrics.setLastCall(() -> isReported ? Text.of("result.call-returns", call.get(), words.get()) : Text.EMPTY);
        metrics.recorder().ifPresent(recorder -> recorder.afterDirectCall(words));
        return result;
    }

    /** An application that makes its calls to {@code target} in this way. */
    public <C> Application<C> to(
            Application<C> target, Function<C, Text> commandText, Function<ByteString, Text> replyText) {
        return to(target, commandText, replyText, Optional.empty());
    }

    /** The same, with an {@code analyzer} that follows the calls while they are recorded. */
    <C> Application<C> to(
            Application<C> target,
            Function<C, Text> commandText,
            Function<ByteString, Text> replyText,
            Optional<CallAnalyzer<C>> analyzer) {
        return new Application<>() {
            @Override
            public C decode(ByteString command) {
                metrics.setLastCall(
                        () -> Text.of("result.call-throws", Text.concat("decode(", FieldText.describe(command), ")")));
                C decoded = target.decode(command);
                metrics.setLastCall(null);
                return decoded;
            }

            @Override
            public ExecutionResult execute(C command, State state) {
                ExecutionResult executed = call(
                        target,
                        () -> describe("execute", command),
                        () -> target.execute(command, state),
                        result -> Text.concat(
                                result.isRecorded() ? "recorded(" : "notRecorded(",
                                result.reply() == null ? "null" : replyText.apply(result.reply()),
                                ")"),
                        false);
                Violation.requireResult(executed == null ? null : executed.reply(), () -> describe("execute", command));
                analyze(command, state, executed.reply());
                return executed;
            }

            @Override
            public ByteString read(C command, StateReader state) {
                ByteString reply = call(
                        target, () -> describe("read", command), () -> target.read(command, state), replyText, false);
                Violation.requireResult(reply, () -> describe("read", command));
                analyze(command, state, reply);
                return reply;
            }

            @Override
            public long sessionScope(C command) {
                return call(
                        target,
                        () -> describe("sessionScope", command),
                        () -> target.sessionScope(command),
                        Text::verbatim,
                        false);
            }

            @Override
            public void stateReplaced(StateReader state) {
                call(
                        target,
                        () -> Text.verbatim("stateReplaced(state)"),
                        () -> {
                            target.stateReplaced(state);
                            return "void";
                        },
                        Text::verbatim,
                        false);
                ifAnalyzed((each, number) -> each.onStateReplaced(target, state));
            }

            private void analyze(C command, StateReader state, ByteString reply) {
                if (command != null) {
                    ifAnalyzed((each, number) ->
                            each.onCall(new CallAnalyzer.Call<>(number, target, command, state, reply)));
                }
            }

            private void ifAnalyzed(BiConsumer<CallAnalyzer<C>, Long> action) {
                if (metrics.recorder().orElse(null) instanceof RunAnalyzer.Recorder recorder) {
                    analyzer.ifPresent(each -> action.accept(each, recorder.analyzeCallWith(each)));
                }
            }

            private Text describe(String method, C command) {
                return Text.concat(method, "(", command == null ? "null" : commandText.apply(command), ")");
            }
        };
    }
}
