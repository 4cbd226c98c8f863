// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.node.Address;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * What the nodes in this process report to the page. Thread-safe.
 *
 * @param nodes the latest incarnation of each server
 * @param followed the commands of the page that have no result yet
 */
record Observations(
        Map<Address, ObservedNode> nodes, RecentEvents events, CommandMeter meter, List<FollowedCommand> followed) {

    Observations() {
        this(new ConcurrentHashMap<>(), new RecentEvents(), new CommandMeter(), new CopyOnWriteArrayList<>());
    }
}
