// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.load.CodeUnderTest;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;

/** Discards the output of code under test, but counts its bytes for each thread. */
final class OutputMeter extends OutputStream {
    /** Even the longest run prints less than this if it prints one line for each event. */
    private static final long MAX_BYTES_PER_RUN = 64 << 20;

    private static final class Count {
        long bytes;

        /** The location in the code at which the output first exceeded the limit for one run; null until then. */
        String location;
    }

    private final ThreadLocal<Count> counts = ThreadLocal.withInitial(Count::new);

    /** Sets the counter of the calling thread to zero. */
    void reset() {
        counts.remove();
    }

    private Optional<String> excessiveOutput(long runs) {
        Count count = counts.get();
        return count.bytes <= MAX_BYTES_PER_RUN * Math.max(1, runs)
                ? Optional.empty()
                : Optional.of("the node's code prints too much: " + (count.bytes >> 20) + " MB in " + runs
                        + (runs == 1 ? " run" : " runs") + count.location + "; use context.trace instead");
    }

    /** Returns {@code outcome}, or a failure if all runs have passed but the calling thread has printed too much. */
    RunOutcome check(RunOutcome outcome) {
        return excessiveOutput(outcome.totals().runs())
                .filter(message -> outcome.hasPassed())
                .<RunOutcome>map(
                        message -> new RunOutcome.FailedOutsideRun(outcome.totals(), Property.SIZE_BUDGET, message))
                .orElse(outcome);
    }

    @Override
    public void write(int value) {
        add(1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        add(length);
    }

    private void add(int length) {
        Count count = counts.get();
        count.bytes += length;
        if (count.location == null && count.bytes > MAX_BYTES_PER_RUN) {
            count.location =
                    CodeUnderTest.location(List.of(Thread.currentThread().getStackTrace()));
        }
    }
}
