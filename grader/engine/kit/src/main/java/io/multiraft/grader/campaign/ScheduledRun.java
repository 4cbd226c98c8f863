// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.campaign;

import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.sim.Simulation;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A run that follows a random schedule.
 *
 * <p>Stored schedules contain the names of the workload parameters, for example {@code thinkMicros}. So these strings
 * must not change.
 */
public abstract class ScheduledRun {
    /** Workload parameter: number of clients. */
    public static final String CLIENTS = "clients";

    /** Workload parameter: average time between a result and the next command of the client. */
    public static final String THINK_TIME = "thinkMicros";

    /** Workload parameter: number of bytes that are appended to the log between two compactions. */
    public static final String COMPACT_BYTES = "compactAfterBytes";

    /** So many bytes that no log is ever compacted. */
    public static final long NO_COMPACTION = 1L << 40;

    public final Schedule schedule;
    public final Simulation simulation;

    protected ScheduledRun(Schedule schedule) {
        this.schedule = schedule;
        this.simulation = new Simulation(schedule.seed(), schedule.network(), schedule.disk());
    }

    /** The simulation in which the run takes place. */
    public final Simulation simulation() {
        return simulation;
    }

    /** Executes the whole run, or throws the first violation. */
    public final void execute() {
        runAndCheck();
    }

    protected abstract void runAndCheck();

    /** How often the run has reached situations that the tests must cover, by name. */
    public Map<String, Long> coverage() {
        return new LinkedHashMap<>(Map.of("faults", (long) simulation.faults().injectedFaultCount()));
    }
}
