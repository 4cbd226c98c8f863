// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Simulation;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * A {@link ModelBasedTest} that takes place in a simulation. All times are in microseconds.
 *
 * @param <S> the type of a step
 */
public abstract class SimulatedTest<S> extends ModelBasedTest<S> {
    public static final long MILLI = 1_000;
    public static final long SECOND = 1_000 * MILLI;

    public final Simulation simulation;

    protected SimulatedTest(Simulation simulation) {
        this.simulation = simulation;
    }

    /** A test with fast disks, whose messages arrive in order. */
    protected SimulatedTest(long seed) {
        this(new Simulation(seed, NetworkModel.IN_ORDER, DiskModel.FAST));
    }

    @Override
    public final Optional<Simulation> simulation() {
        return Optional.of(simulation);
    }

    public final long nowMicros() {
        return simulation.nowMicros();
    }

    /** Lets so much time pass. */
    public void run(long micros) {
        simulation.runUntil(nowMicros() + micros);
    }

    /** Runs until {@code condition} holds; false if it does not within {@code micros}. */
    public final boolean await(long micros, BooleanSupplier condition) {
        return simulation.runUntil(nowMicros() + micros, condition);
    }
}
