// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.random.RandomGenerator;

/**
 * A random number generator for runs: SplitMix64. The methods with bounds are implemented here, so that a seed gives
 * the same numbers on every JDK.
 *
 * <p>Each node, message and disk sync has a random stream of its own, which {@link #of} derives from the seed of the
 * run and some keys. Therefore a run changes as little as possible when one fault is removed from its schedule.
 */
public final class SimRandom implements RandomGenerator {
    /**
     * Seeds from this number up to twice this number are secret. SplitMix64 is invertible, so code under test could
     * compute the seed, and thus all faults, from its random numbers. To prevent this, {@link #of} hashes the initial
     * state with SHA-256 if the seed is secret. The streams of messages and disk syncs avoid this cost by starting from
     * a {@linkplain #mix mixed} seed; code under test sees only a few bits of their numbers, in the form of delays.
     */
    public static final long FIRST_SECRET_SEED = 1L << 48;

    private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;

    private long state;

    private SimRandom(long state) {
        this.state = state;
    }

    /** Creates a generator. It gives the same numbers whenever {@code seed} and {@code keys} are the same. */
    public static SimRandom of(long seed, long... keys) {
        long state = seed;
        for (long key : keys) {
            state = mix(state, key);
        }
        boolean isSecret = seed >= FIRST_SECRET_SEED && seed < 2 * FIRST_SECRET_SEED;
        return new SimRandom(isSecret ? sha256(state) : state);
    }

    private static long sha256(long value) {
        try {
            byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(value).array();
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(bytes))
                    .getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // every Java platform has it
        }
    }

    /** Hashes two numbers into one. */
    public static long mix(long left, long right) {
        return finish((finish(left + GOLDEN_GAMMA) ^ right) + GOLDEN_GAMMA);
    }

    /** Hashes a number and a name into one number. */
    public static long mix(long seed, String name) {
        long mixed = seed;
        for (int i = 0; i < name.length(); i++) {
            mixed = mix(mixed, name.charAt(i));
        }
        return mixed;
    }

    private static long finish(long value) {
        long z = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }

    @Override
    public long nextLong() {
        state += GOLDEN_GAMMA;
        return finish(state);
    }

    @Override
    public int nextInt() {
        return (int) (nextLong() >>> 32);
    }

    @Override
    public long nextLong(long bound) {
        if (bound <= 0) {
            throw new IllegalArgumentException("the bound must be positive, not " + bound);
        }
        return Math.floorMod(nextLong() >>> 1, bound);
    }

    @Override
    public long nextLong(long origin, long bound) {
        return origin + nextLong(bound - origin);
    }

    @Override
    public int nextInt(int bound) {
        return (int) nextLong(bound);
    }

    @Override
    public int nextInt(int origin, int bound) {
        return origin + nextInt(bound - origin);
    }

    @Override
    public double nextDouble() {
        return (nextLong() >>> 11) * 0x1.0p-53;
    }

    @Override
    public boolean nextBoolean() {
        return nextLong() < 0;
    }

    /**
     * Returns text that a server cannot compress by more than 30%. The size of the storage therefore shows whether a
     * server has kept a copy of it, however the copy is encoded.
     */
    public String nextLetters(int length) {
        char[] letters = new char[length];
        for (int i = 0; i < length; i++) {
            letters[i] = (char) ((nextBoolean() ? 'a' : 'A') + nextInt(26));
        }
        return new String(letters);
    }

    /** Returns true with a probability of {@code permille} / 1000. */
    public boolean chancePermille(int permille) {
        return permille > 0 && nextInt(1000) < permille;
    }
}
