// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import io.multiraft.grader.harness.ResultText;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvResult;
import java.util.Optional;

/** The result of a command or another request of a test; empty until it arrives. */
public final class PendingResult<R> {
    private R result;

    PendingResult() {}

    void complete(R newResult) {
        result = newResult;
    }

    /** Whether there is a result. */
    public boolean isDone() {
        return result != null;
    }

    /** The result, if there is one. */
    public Optional<R> result() {
        return Optional.ofNullable(result);
    }

    /** The result in a few words, or that there is none. */
    public Text text() {
        if (result instanceof KvResult.GaveUp gaveUp) {
            return Text.of("result.gave-up-because", gaveUp.reason());
        }
        return result == null ? Text.of("result.none") : ResultText.of(result);
    }

    @Override
    public String toString() {
        return text().toString();
    }
}
