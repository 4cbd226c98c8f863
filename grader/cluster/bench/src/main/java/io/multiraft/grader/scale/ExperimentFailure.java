// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

import io.multiraft.grader.load.CodeUnderTest;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.sim.ThrowableSummary;
import io.multiraft.grader.text.Text;
import io.multiraft.node.TodoException;
import java.util.function.Supplier;

/** The code under test has failed, so an experiment has no result. */
final class ExperimentFailure extends RuntimeException {
    private final transient Text reason;

    ExperimentFailure(Text reason) {
        super(reason.key());
        this.reason = reason.limitedTo(1_000); // parts of it come from the code under test
    }

    Text reason() {
        return reason;
    }

    /** Runs code of {@code node}, and turns whatever it throws into a failure. */
    static <T> T guard(Object node, Supplier<T> code) {
        try {
            return code.get();
        } catch (OutOfMemoryError | ImplementationException e) {
            throw e;
        } catch (Throwable e) {
            throw thrownBy(node, e);
        }
    }

    static ExperimentFailure thrownBy(Object node, Throwable thrown) {
        return new ExperimentFailure(
                thrown instanceof TodoException todo
                        ? Text.of("scale.unwritten-code", todo.step(), todo.getMessage())
                        : Text.of("scale.threw", node, CodeUnderTest.description(ThrowableSummary.of(thrown))));
    }
}
