// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.campaign;

import io.multiraft.grader.sim.Effect;
import io.multiraft.grader.sim.Fault;
import io.multiraft.grader.sim.Schedule;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Shortens the periods of a schedule in which there is no fault. A group recovers from a fault within about a second.
 * After that it only repeats the same messages, which costs most of the events of a run and reveals nothing new. The
 * faults keep their order and their durations. Those that overlap keep their distance, unless one waits for a trigger event.
 */
public final class IdlePeriods {
    /** A longer period is shortened to a length between this one and half of it. */
    private static final long MAX_IDLE_MICROS = 1_000_000;

    /** The virtual time from {@code start} on that is left out. */
    private record Omission(long start, long micros) {}

    private final List<Omission> omissions = new ArrayList<>();

    /** {@code busyPeriods} has the end of each period by its start. */
    private IdlePeriods(SortedMap<Long, Long> busyPeriods) {
        long busyUntil = 0;
        for (Map.Entry<Long, Long> period : busyPeriods.entrySet()) {
            omitMostOf(busyUntil, period.getKey());
            busyUntil = Math.max(busyUntil, period.getValue());
        }
    }

    /**
     * Returns {@code schedule} without most of its idle time.
     *
     * @param endOfCommands the parameter of the workload that says when the last command begins
     */
    public static Schedule shorten(Schedule schedule, String endOfCommands) {
        List<Fault> faults = schedule.faults().stream()
                .filter(fault -> fault.atMicros() < schedule.faultsEndMicros())
                .sorted(Comparator.comparingLong(Fault::atMicros))
                .toList();
        long commandsEnd = schedule.workload(endOfCommands);
        SortedMap<Long, Long> busyPeriods = new TreeMap<>();
        faults.forEach(fault -> busyPeriods.merge(fault.atMicros(), endOf(fault), Math::max));
        // a silence that begins in an idle period must not be left out with it
        busyPeriods.putIfAbsent(commandsEnd, commandsEnd);
        busyPeriods.put(schedule.faultsEndMicros(), schedule.faultsEndMicros());
        IdlePeriods idle = new IdlePeriods(busyPeriods);
        Map<String, Long> workload = new HashMap<>(schedule.workload());
        workload.put(endOfCommands, idle.newTimeOf(commandsEnd));
        return new Schedule(
                schedule.seed(),
                schedule.nodes(),
                idle.newTimeOf(schedule.faultsEndMicros()),
                schedule.network(),
                schedule.disk(),
                faults.stream()
                        .map(fault -> new Fault(idle.newTimeOf(fault.atMicros()), fault.forMicros(), fault.effect()))
                        .toList(),
                workload);
    }

    /** Waiting for a trigger event counts as idle time, because the event usually comes at once or never. */
    private static long endOf(Fault fault) {
        return fault.atMicros()
                + (fault.effect() instanceof Effect.When when ? endOf(when.fault()) : fault.forMicros());
    }

    private void omitMostOf(long start, long end) {
        if (end - start > MAX_IDLE_MICROS) {
            long kept = MAX_IDLE_MICROS / 2 + (end - start) % (MAX_IDLE_MICROS / 2);
            omissions.add(new Omission(start + kept, end - start - kept));
        }
    }

    private long newTimeOf(long time) {
        return time
                - omissions.stream()
                        .mapToLong(omission -> Math.clamp(time - omission.start(), 0, omission.micros()))
                        .sum();
    }
}
