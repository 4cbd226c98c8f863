// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

/**
 * A histogram of latencies with a relative error of at most 2 %, for latencies of up to about an hour. From 64 µs on,
 * the range between consecutive powers of two is divided into 64 slots. Not thread-safe.
 */
public final class LatencyHistogram {
    private static final int SLOT_BITS = 6;
    private static final int SLOTS_PER_POWER = 1 << SLOT_BITS;
    private static final int POWERS = 26;

    private final long[] counts = new long[(POWERS + 1) * SLOTS_PER_POWER];
    private long count;
    private long maxMicros;

    /** Adds a latency. */
    public void record(long micros) {
        long nonNegative = Math.max(0, micros);
        counts[Math.min(slotOf(nonNegative), counts.length - 1)]++;
        count++;
        maxMicros = Math.max(maxMicros, nonNegative);
    }

    private static int slotOf(long micros) {
        if (micros < SLOTS_PER_POWER) {
            return (int) micros;
        }
        int power = Long.SIZE - 1 - Long.numberOfLeadingZeros(micros) - SLOT_BITS;
        return (power + 1) * SLOTS_PER_POWER + (int) (micros >> power) - SLOTS_PER_POWER;
    }

    /** The lowest latency that is counted in {@code slot}. */
    private static long lowerBoundOf(int slot) {
        int power = slot / SLOTS_PER_POWER - 1;
        return power < 0 ? slot : (long) (slot % SLOTS_PER_POWER + SLOTS_PER_POWER) << power;
    }

    /** Number of recorded latencies. */
    public long count() {
        return count;
    }

    /** The highest recorded latency. */
    public long maxMicros() {
        return maxMicros;
    }

    /** The quantile for {@code permille}, for example 990 for the 99th percentile; 0 if the histogram is empty. */
    public long quantileMicros(double permille) {
        long rank = (long) Math.ceil(count * permille / 1_000);
        long seen = 0;
        for (int slot = 0; slot < counts.length; slot++) {
            seen += counts[slot];
            if (seen >= rank && seen > 0) {
                return lowerBoundOf(slot);
            }
        }
        return maxMicros;
    }
}
