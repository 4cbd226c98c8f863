// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.load.CodeUnderTest;
import io.multiraft.grader.text.Text;
import java.io.OutputStream;
import java.util.List;

/** Discards the output of code under test, but counts its bytes for each thread. */
final class OutputMeter extends OutputStream {
    /** Even the longest run prints less than this if it prints one line for each event. */
    private static final long MAX_BYTES_PER_RUN = 64 << 20;

    private static final class Count {
        long bytes;

        /** The stack at which the output first exceeded the limit for one run; null until then. */
        List<StackTraceElement> frames;
    }

    private final ThreadLocal<Count> counts = ThreadLocal.withInitial(Count::new);

    /** Sets the counter of the calling thread to zero. */
    void reset() {
        counts.remove();
    }

    /** Returns {@code outcome}, or a failure if all runs have passed but the calling thread has printed too much. */
    RunOutcome check(RunOutcome outcome) {
        Count count = counts.get();
        long runs = outcome.totals().runs();
        if (!outcome.hasPassed() || count.bytes <= MAX_BYTES_PER_RUN * Math.max(1, runs)) {
            return outcome;
        }
        Text facts = Text.of("run.prints-too-much", count.bytes >> 20, runs, CodeUnderTest.place(count.frames));
        return new RunOutcome.FailedOutsideRun(outcome.totals(), Property.SIZE_BUDGET, facts);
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
        if (count.frames == null && count.bytes > MAX_BYTES_PER_RUN) {
            count.frames = List.of(Thread.currentThread().getStackTrace());
        }
    }
}
