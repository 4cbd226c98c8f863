// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/**
 * Decides the orders that Java leaves open, such as that of {@code Set.of}, for the code that is running on a thread.
 * Each incarnation of a simulated server has a seed of its own, which follows from the seed of the run.
 */
public final class OrderSeed {
    private static final long RANDOM_STREAM = 0x4F524452;

    private static final ThreadLocal<OrderSeed> OF_THREAD = ThreadLocal.withInitial(OrderSeed::new);

    private long seed;

    /** The number of static initialisers that are running. */
    private int initializers;

    private final SequencedSet<String> places = new LinkedHashSet<>();

    private OrderSeed() {}

    /** The seed of the calling thread. */
    public static OrderSeed current() {
        return OF_THREAD.get();
    }

    /** The seed of one incarnation of a server. */
    static long ofServer(long runSeed, int server, int incarnation) {
        return SimRandom.of(runSeed, RANDOM_STREAM, server, incarnation).nextLong();
    }

    /** Begins a run. Its seed applies to the code that a test calls outside of any server. */
    public void beginRun(long runSeed) {
        seed = SimRandom.of(runSeed, RANDOM_STREAM).nextLong();
        places.clear();
    }

    /** Sets the seed, and returns the previous one. */
    public long set(long newSeed) {
        long previous = seed;
        seed = newSeed;
        return previous;
    }

    /** All servers share the constants of a class, so these must not depend on the server that uses the class first. */
    public long get() {
        return initializers > 0 ? 0 : seed;
    }

    /** A static initialiser begins (1) or ends (-1). */
    public void countInitializer(int change) {
        initializers += change;
    }

    /** The code at {@code place} has used an order that the seed has decided. */
    public void noteUse(String place) {
        if (initializers == 0) {
            places.addFirst(place);
        }
    }

    /** The places of such uses in this run, the most recent one first. */
    public List<String> places() {
        return List.copyOf(places);
    }
}
