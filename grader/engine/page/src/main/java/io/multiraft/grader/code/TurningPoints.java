// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.code;

import com.google.common.collect.Streams;
import io.multiraft.grader.probe.MethodCall;
import io.multiraft.grader.probe.ProbedMethod;
import io.multiraft.grader.probe.ProbedMethod.Block;
import io.multiraft.grader.probe.Recording.CallLine;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Finds where the student's code has turned away in one event: at a condition after which its method has done nothing
 * more, although it has further work to do in the other case.
 *
 * @param bucket calls that are only about other buckets are passed over
 */
public record TurningPoints(RecordedCode code, MethodSources sources, int bucket) {
    /**
     * The last such condition in one of the {@code methods}.
     *
     * @param acceptsOthers whether a condition of another method will do. Most events also pass conditions that concern
     *     other work, so this must be the only one of its event
     */
    public Optional<CallLine> lastIn(Collection<String> methods, boolean acceptsOthers) {
        List<CallLine> all = code.calls().stream()
                .filter(call -> sources.isOwn(call) && !code.isAside(call, bucket))
                .filter(call -> !isQuestion(call))
                .flatMap(call -> in(call).stream())
                .toList();
        return Streams.findLast(all.stream()
                        .filter(line -> methods.contains(line.call().method().qualifiedName())))
                .or(() -> acceptsOthers && all.size() == 1 ? Optional.of(all.getFirst()) : Optional.empty());
    }

    /** A method that returns a truth value only answers the condition of its caller. */
    private boolean isQuestion(MethodCall call) {
        return call.resultFor(bucket)
                .filter(result -> result.value() instanceof Boolean)
                .isPresent();
    }

    private static Optional<CallLine> in(MethodCall call) {
        ProbedMethod method = call.method();
        boolean hasSkippedWork = false;
        for (int number = method.endBlock() - 1; number >= method.firstBlock(); number--) {
            Block block = method.blocks().get(number);
            if (!call.hasRun(number)) {
                hasSkippedWork |= block.content().acts();
            } else if (block.content().hasCondition() && hasSkippedWork) {
                return Optional.of(new CallLine(call, block.line()));
            } else if (block.content().acts()
                    && !block.content().hasCondition()
                    && !block.content().returnsValue()) {
                return Optional.empty();
            }
        }
        return Optional.empty();
    }
}
