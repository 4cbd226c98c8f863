// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import io.multiraft.grader.text.Text;
import java.util.Optional;
import java.util.function.Supplier;

/** Remembers which command was running when the code of a node threw an exception. */
public final class RunningCommand {
    private static final ThreadLocal<Text> FAILED = new ThreadLocal<>();

    private RunningCommand() {}

    /** Runs {@code apply}, which applies the entry at {@code index}. */
    public static void apply(long index, Supplier<Text> command, Runnable apply) {
        during(() -> Text.of("sim.applied-entry", index, command.get()), apply);
    }

    /** Runs {@code handler}, which passes a command to the code under test. */
    public static void receive(Text command, Runnable handler) {
        during(() -> Text.of("sim.received-command", command), handler);
    }

    private static void during(Supplier<Text> activity, Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            if (FAILED.get() == null) {
                FAILED.set(activity.get());
            }
            throw e;
        }
    }

    /** Must be called before each event. */
    static void reset() {
        if (FAILED.get() != null) {
            FAILED.set(null);
        }
    }

    /** What the node was doing at the innermost place that an exception has left in this event. */
    static Optional<Text> activity() {
        return Optional.ofNullable(FAILED.get());
    }
}
