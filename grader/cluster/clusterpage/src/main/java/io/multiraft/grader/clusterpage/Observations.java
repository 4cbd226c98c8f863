// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.node.Address;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the nodes in this process report to the page. Thread-safe.
 *
 * @param nodes the latest incarnation of each server
 * @param followed the commands of the page that have no result yet
 */
record Observations(
        Map<Address, ObservedNode> nodes, RecentEvents events, CommandMeter meter, List<FollowedCommand> followed) {
    private static final Pattern ADDRESS = Pattern.compile("\\b[\\d.]{7,15}:\\d{1,5}");

    Observations() {
        this(new ConcurrentHashMap<>(), new RecentEvents(), new CommandMeter(), new CopyOnWriteArrayList<>());
    }

    /** Replaces the address of each server of this process by the name that it has on the page. */
    String withNames(String text) {
        return ADDRESS.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(Optional.ofNullable(nodes.get(new Address(found.group())))
                        .map(node -> ClusterView.nameOf(node.identity()))
                        .orElse(found.group())));
    }
}
