// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The parameters of a run, with its faults: everything that the run depends on besides the test and the code under
 * test.
 *
 * @param seed the seed of all random choices during the run
 * @param nodes the number of servers; in lab 4, the number of servers in each group
 * @param faultsEndMicros the virtual time at which all faults have ended; saved schedules call it {@code faultMicros}
 * @param network the behaviour of the network until {@code faultsEndMicros}; after that, the network is reliable
 * @param disk the behaviour of the disks during the whole run
 * @param faults the faults, in any order
 * @param workload the parameters of the client workload, by name; their meaning depends on the test
 */
public record Schedule(
        long seed,
        int nodes,
        @JsonProperty("faultMicros") long faultsEndMicros,
        NetworkModel network,
        DiskModel disk,
        List<Fault> faults,
        Map<String, Long> workload) {

    /**
     * Optional parameter of the workload. Unless it is 0, it is the seed of further faults, which begin at {@code
     * faultsEndMicros} and stay until the system has made progress in spite of them.
     */
    public static final String LASTING_FAULTS = "lastingFaults";

    /** Optional parameter of the workload. Unless it is 0, clients crash and restart between their commands. */
    public static final String CLIENT_RESTARTS = "clientRestarts";

    public Schedule {
        faults = List.copyOf(faults);
        workload = Collections.unmodifiableMap(new TreeMap<>(workload));
    }

    /** A copy of this schedule with other faults. */
    public Schedule withFaults(List<Fault> others) {
        return new Schedule(seed, nodes, faultsEndMicros, network, disk, others, workload);
    }

    /** A copy of this schedule with another workload. */
    public Schedule withWorkload(Map<String, Long> other) {
        return new Schedule(seed, nodes, faultsEndMicros, network, disk, faults, other);
    }

    /** A copy of this schedule with another seed. */
    public Schedule withSeed(long other) {
        return new Schedule(other, nodes, faultsEndMicros, network, disk, faults, workload);
    }

    /**
     * Returns a parameter of the workload.
     *
     * @throws IllegalArgumentException if the schedule does not have it
     */
    public long workload(String name) {
        Long value = workload.get(name);
        if (value == null) {
            throw new IllegalArgumentException(
                    "the workload has no parameter " + name + "; it has " + workload.keySet());
        }
        return value;
    }

    /** Returns a parameter of the workload that a stored schedule may lack. */
    public long workload(String name, long ifAbsent) {
        return workload.getOrDefault(name, ifAbsent);
    }
}
