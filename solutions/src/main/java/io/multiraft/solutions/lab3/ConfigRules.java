// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab3;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigChange;
import io.multiraft.config.ConfigChange.NewVersion;
import io.multiraft.config.ConfigChange.Refused;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.Rebalancer;
import io.multiraft.config.rpc.Join;
import io.multiraft.config.rpc.Leave;
import io.multiraft.config.rpc.Move;
import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The effects of the commands on a configuration. The methods are pure functions, so that all servers compute the same
 * result. A command either creates exactly one version, even if it names several groups, or is refused and changes
 * nothing.
 */
final class ConfigRules {
    private final Rebalancer rebalancer;

    ConfigRules(Rebalancer rebalancer) {
        this.rebalancer = rebalancer;
    }

    /** Join: adds groups, and rebalances the buckets unless the command disables this. */
    ConfigChange join(Config config, Join join) {
        // region 3B: add the groups, and rebalance unless no_rebalance is set
        Optional<String> refusal = CommandValidator.checkJoin(config, join);
        if (refusal.isPresent()) {
            return new Refused(refusal.get());
        }
        NavigableMap<Long, List<Address>> groups = new TreeMap<>(config.groups());
        join.getGroupsList().forEach(group -> groups.put(group.getGid(), ConfigEncoding.decodeAddresses(group)));
        return join.getNoRebalance() ? newVersion(config, config.buckets(), groups) : rebalance(config, groups);
        // endregion
    }

    /** Leave: removes groups, and rebalances the buckets over the remaining groups. */
    ConfigChange leave(Config config, Leave leave) {
        // region 3B: remove all named groups, then rebalance once
        Optional<String> refusal = CommandValidator.checkLeave(config, leave);
        if (refusal.isPresent()) {
            return new Refused(refusal.get());
        }
        NavigableMap<Long, List<Address>> groups = new TreeMap<>(config.groups());
        leave.getGidsList().forEach(groups::remove);
        return rebalance(config, groups);
        // endregion
    }

    /** Move: assigns one bucket to a group. It does not rebalance, as that could move the bucket back immediately. */
    ConfigChange move(Config config, Move move) {
        // region 3B: assign the bucket to the group
        Optional<String> refusal = CommandValidator.checkMove(config, move);
        if (refusal.isPresent()) {
            return new Refused(refusal.get());
        }
        List<Long> buckets = new ArrayList<>(config.buckets());
        buckets.set(move.getBucket(), move.getGid());
        return newVersion(config, buckets, config.groups());
        // endregion
    }

    // region 3B
    private ConfigChange rebalance(Config config, SortedMap<Long, List<Address>> groups) {
        return newVersion(config, rebalancer.rebalance(config.buckets(), groups.keySet()), groups);
    }

    private static ConfigChange newVersion(Config config, List<Long> buckets, SortedMap<Long, List<Address>> groups) {
        Config next = new Config(config.version() + 1, buckets, groups);
        int bytes = ConfigEncoding.encode(next).getSerializedSize();
        return bytes > Config.MAX_ENCODED_BYTES
                ? new Refused(
                        "the configuration would be " + bytes + " bytes long; the limit is " + Config.MAX_ENCODED_BYTES)
                : new NewVersion(next);
    }
    // endregion
}
