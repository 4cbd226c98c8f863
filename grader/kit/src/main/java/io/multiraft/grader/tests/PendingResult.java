// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import io.multiraft.grader.harness.ResultText;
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

    /** The result in a few words, or "no result". */
    @Override
    public String toString() {
        if (result instanceof KvResult.GaveUp gaveUp) {
            return "GaveUp with the reason \"" + gaveUp.reason() + '"';
        }
        return result == null ? "no result" : ResultText.of(result);
    }
}
