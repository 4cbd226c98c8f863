// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.probe;

import java.util.BitSet;
import java.util.List;

/** The calls of one method in one event that have run the same blocks. Lambdas that run within it are part of it. */
public final class MethodCall {
    final BitSet blocks = new BitSet();
    private final ProbedMethod method;
    long sequence;
    int depth;
    int times = 1;
    int exceptionLine;

    /** The equal call that stands for this one; this call itself if there is none. */
    MethodCall representative = this;

    MethodCall(ProbedMethod method, long sequence, int depth) {
        this.method = method;
        this.sequence = sequence;
        this.depth = depth;
    }

    void merge(MethodCall equal) {
        times++;
        equal.representative = this;
        if (equal.sequence < sequence) { // in a recursion, the first call ends last
            sequence = equal.sequence;
            depth = equal.depth;
        }
    }

    public ProbedMethod method() {
        return method;
    }

    /** The number of recorded calls that were in progress when the first of these calls began. */
    public int depth() {
        return depth;
    }

    public int times() {
        return times;
    }

    /** The line at which an exception has ended the call; 0 if it has returned. */
    public int exceptionLine() {
        return exceptionLine;
    }

    /** The lines that have run, wholly or in part. */
    public BitSet lines() {
        BitSet lines = new BitSet();
        for (int i = blocks.nextSetBit(0); i >= 0; i = blocks.nextSetBit(i + 1)) {
            if (method.blocks().get(i).beginsLine()) {
                lines.set(method.blocks().get(i).line());
            }
        }
        return lines;
    }

    /** The lines of which only a part has run, such as {@code if (done) return;} with a false condition. */
    public BitSet partialLines() {
        List<ProbedMethod.Block> all = method.blocks();
        BitSet lines = new BitSet();
        for (int i = blocks.nextSetBit(0); i >= 0; i = blocks.nextSetBit(i + 1)) {
            if (i + 1 < all.size() && !all.get(i + 1).beginsLine() && !blocks.get(i + 1)) {
                lines.set(all.get(i).line());
            }
        }
        lines.and(lines());
        return lines;
    }
}
