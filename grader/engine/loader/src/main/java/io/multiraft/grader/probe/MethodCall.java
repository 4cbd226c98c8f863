// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.probe;

import io.multiraft.grader.sim.SimRandom;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The calls of one method in one event that have run the same blocks. Lambdas that run within it are part of it. */
public final class MethodCall {
    /** Stands for the bucket of a call that is about none. */
    public static final int NO_BUCKET = -1;

    private static final int MAX_OTHER_RECORDS = 32;

    /** What a call has returned at a line. A short list is copied, but other objects may have changed since. */
    public record Result(Object value, int line) {}

    final BitSet blocks = new BitSet();
    private final ProbedMethod method;
    long sequence;
    int depth;
    int times = 1;
    int exceptionLine;
    int bucket = NO_BUCKET;
    Result result;

    /** The results of the equal calls that were about other buckets than this one; null until there is one. */
    private Map<Integer, Result> otherBuckets;

    /** The records that the first of the equal calls have returned. */
    private final List<Result> otherRecords = new ArrayList<>();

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
        if (equal.result != null && equal.result.value instanceof Record && otherRecords.size() < MAX_OTHER_RECORDS) {
            otherRecords.add(equal.result);
        }
        if (equal.bucket != bucket) {
            otherBuckets = otherBuckets == null ? new HashMap<>() : otherBuckets;
            otherBuckets.putIfAbsent(equal.bucket, equal.result);
        }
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

    /** Whether one of these calls was about this bucket. */
    public boolean isAbout(int wanted) {
        return bucket == wanted || (otherBuckets != null && otherBuckets.containsKey(wanted));
    }

    /** The bucket of the first of these calls. */
    public int bucket() {
        return bucket;
    }

    /** The number of different buckets of these calls. */
    public int bucketCount() {
        return otherBuckets == null ? 1 : 1 + otherBuckets.size();
    }

    /** The result of the first call about this bucket, or else one with its number, or else the first one. */
    public Optional<Result> resultFor(int wanted) {
        if (!isAbout(wanted)) {
            return recordWith(wanted).or(() -> Optional.ofNullable(result));
        }
        return Optional.ofNullable(otherBuckets == null ? result : otherBuckets.getOrDefault(wanted, result));
    }

    /** A result of these calls that is a record with this number in it. */
    public Optional<Result> recordWith(int number) {
        return Stream.concat(Stream.ofNullable(result), otherRecords.stream())
                .filter(each -> BucketOfArgument.occursIn(each.value, number))
                .findFirst();
    }

    /** Whether the block with this number has run. */
    public boolean hasRun(int block) {
        return blocks.get(block);
    }

    /** The blocks that have run. */
    public List<ProbedMethod.Block> blocks() {
        return blocks.stream().mapToObj(method.blocks()::get).toList();
    }

    /** A hash that is equal for calls of the same method that have taken the same branches. */
    public long path() {
        long hash = SimRandom.mix(method.id(), isTrue() ? 1 : 0);
        for (long word : blocks.toLongArray()) {
            hash = SimRandom.mix(hash, word);
        }
        return hash;
    }

    boolean isTrue() {
        return result != null && result.value instanceof Boolean truth && truth;
    }
}
