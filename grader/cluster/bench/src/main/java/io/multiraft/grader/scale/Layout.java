// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

/**
 * The servers of a cluster, and their machines. The groups have the gids from 1 to {@code groups}. The first server of
 * each group becomes its leader.
 *
 * @param machines number of machines that the groups share; irrelevant if each server has its own
 */
record Layout(int groups, int buckets, Placement placement, int machines) {
    static final int SERVERS_PER_GROUP = 3;

    enum Placement {
        OWN_MACHINES,
        /** The machines take turns in getting a leader. */
        LEADERS_SPREAD,
        /** All leaders are on the first machine, and only followers on the others. */
        LEADERS_CROWDED
    }

    static Layout onOwnMachines(int groups, int buckets) {
        return new Layout(groups, buckets, Placement.OWN_MACHINES, groups * SERVERS_PER_GROUP);
    }

    /** The machine of a server. Groups, their servers and machines are all counted from 0 here. */
    int machineOf(int group, int server) {
        return switch (placement) {
            case OWN_MACHINES -> group * SERVERS_PER_GROUP + server;
            case LEADERS_SPREAD -> (group + server * (machines / SERVERS_PER_GROUP)) % machines;
            case LEADERS_CROWDED ->
                server == 0 ? 0 : 1 + (group * (SERVERS_PER_GROUP - 1) + server - 1) % (machines - 1);
        };
    }
}
