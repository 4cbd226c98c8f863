// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

import java.util.List;

/**
 * What the options of the command choose.
 *
 * @param real whether the servers are processes; of the costs, only the rate of the disk applies to them
 * @param groups the numbers of groups to compare, in ascending order
 * @param commandsPerGroup length of a measurement
 * @param machines number of machines in the experiment in which groups share them
 */
public record Settings(
        boolean real,
        long seed,
        List<Integer> groups,
        int buckets,
        int clientsPerGroup,
        int commandsPerGroup,
        int machines,
        Costs costs) {}
