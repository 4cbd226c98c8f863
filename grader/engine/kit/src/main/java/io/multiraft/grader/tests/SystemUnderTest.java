// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Simulated servers or clients under the control of a test. The test decides when time passes, and says what it expects
 * of them.
 */
public abstract class SystemUnderTest {
    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x53434E;

    final Simulation simulation;
    private final SimRandom random;

    /** Creates a system in {@code simulation}. Several systems may share one simulation. */
    SystemUnderTest(Simulation simulation) {
        this.simulation = simulation;
        this.random = SimRandom.of(simulation.seed(), RANDOM_STREAM);
    }

    /** A random number generator for the test, seeded with the seed of the run. */
    public final SimRandom random() {
        return random;
    }

    /** Runs the simulation for {@code time}. */
    public final void run(Duration time) {
        simulation.runUntil(simulation.nowMicros() + time.toNanos() / 1_000);
    }

    /** Runs the simulation for {@code millis} milliseconds. */
    public final void runMillis(long millis) {
        run(Duration.ofMillis(millis));
    }

    /** Runs the simulation until {@code condition} holds; false if it does not hold within {@code timeout}. */
    public final boolean await(Duration timeout, BooleanSupplier condition) {
        return simulation.runUntil(simulation.nowMicros() + timeout.toNanos() / 1_000, condition);
    }

    /** Virtual time since the start of the run. */
    public final Duration now() {
        return Duration.ofNanos(simulation.nowMicros() * 1_000);
    }

    /** Fails the run unless {@code holds}; {@code facts} say what must happen and what happened instead. */
    public final void require(boolean holds, Property property, Text facts) {
        require(holds, property, () -> facts);
    }

    /** Like {@link #require(boolean, Property, Text)}; {@code facts} is called only if the run fails. */
    public final void require(boolean holds, Property property, Supplier<Text> facts) {
        Violation.require(
                holds,
                property,
                () -> Text.sentences(
                        facts.get().asSentence(), property == Property.LIVENESS ? explainStall() : Text.EMPTY));
    }

    /** Like {@link #require(boolean, Property, Text)}, with words that are not in the catalogue. */
    public final void expect(boolean holds, Property property, String message) {
        expect(holds, property, () -> message);
    }

    /** Like {@link #require(boolean, Property, Supplier)}, with words that are not in the catalogue. */
    public final void expect(boolean holds, Property property, Supplier<String> message) {
        require(holds, property, () -> Text.verbatim(message.get()));
    }

    /**
     * Sentences that help to explain why nothing happens: what the nodes did last and what they wait for, or their
     * state.
     */
    Text explainStall() {
        return simulation.activityOf(
                simulation.nodes().stream().map(SimNode::address).toList());
    }
}
