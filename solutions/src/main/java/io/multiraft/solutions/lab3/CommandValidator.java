// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab3;

import io.multiraft.config.Config;
import io.multiraft.config.rpc.Group;
import io.multiraft.config.rpc.Join;
import io.multiraft.config.rpc.Leave;
import io.multiraft.config.rpc.Move;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks whether a command is valid. Each {@code check} method returns the reason why the command must be refused, or
 * empty if it is valid. Commands are checked when they are executed, not when they are received, because earlier
 * commands in the log affect the result.
 */
final class CommandValidator {
    private CommandValidator() {}

    /** The reason why this Join must be refused; empty if it is valid. */
    static Optional<String> checkJoin(Config config, Join join) {
        // region 3B (in the skeleton: return Optional.empty();)
        if (join.getGroupsCount() == 0) {
            return Optional.of("a join must name at least one group");
        }
        Map<String, Long> gidByAddress = new HashMap<>();
        config.groups()
                .forEach((gid, addresses) -> addresses.forEach(address -> gidByAddress.put(address.text(), gid)));
        Set<Long> namedGids = new HashSet<>();
        for (Group group : join.getGroupsList()) {
            Optional<String> refusal = checkNewGroup(config, group, namedGids, gidByAddress);
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        return Optional.empty();
        // endregion
    }

    /** The reason why this Leave must be refused; empty if it is valid. */
    static Optional<String> checkLeave(Config config, Leave leave) {
        // region 3B (in the skeleton: return Optional.empty();)
        if (leave.getGidsCount() == 0) {
            return Optional.of("a leave must name at least one group");
        }
        Set<Long> namedGids = new HashSet<>();
        for (long gid : leave.getGidsList()) {
            if (!namedGids.add(gid)) {
                return Optional.of("group " + gid + " is named twice");
            }
            if (!config.groups().containsKey(gid)) {
                return Optional.of(unknownGroup(gid));
            }
        }
        return Optional.empty();
        // endregion
    }

    /** The reason why this Move must be refused; empty if it is valid. */
    static Optional<String> checkMove(Config config, Move move) {
        // region 3B (in the skeleton: return Optional.empty();)
        int nBuckets = config.buckets().size();
        if (move.getBucket() < 0 || move.getBucket() >= nBuckets) {
            return Optional.of("there is no bucket " + move.getBucket() + "; the buckets are 0 to " + (nBuckets - 1));
        }
        return config.groups().containsKey(move.getGid()) ? Optional.empty() : Optional.of(unknownGroup(move.getGid()));
        // endregion
    }

    // region 3B
    /**
     * Checks one group of a Join.
     *
     * @param namedGids the gids that the command has named so far; the method adds the gid of {@code group}
     * @param gidByAddress the gid that each known address belongs to; the method adds the addresses of {@code group}
     */
    private static Optional<String> checkNewGroup(
            Config config, Group group, Set<Long> namedGids, Map<String, Long> gidByAddress) {
        long gid = group.getGid();
        if (gid <= 0) {
            return Optional.of(gidNotPositive(gid));
        }
        if (config.groups().containsKey(gid)) {
            return Optional.of("group " + gid + " has joined already");
        }
        if (!namedGids.add(gid)) {
            return Optional.of("group " + gid + " is named twice");
        }
        if (group.getAddressesCount() == 0) {
            return Optional.of("group " + gid + " has no addresses");
        }
        for (String address : group.getAddressesList()) {
            if (address.isBlank()) {
                return Optional.of("group " + gid + " has an empty address");
            }
            if (address.length() > Config.MAX_ADDRESS_LENGTH) {
                return Optional.of("group " + gid + " has an address of " + address.length()
                        + " characters; the limit is " + Config.MAX_ADDRESS_LENGTH);
            }
            Long owner = gidByAddress.putIfAbsent(address, gid);
            if (owner != null) {
                return Optional.of(addressInUse(gid, address, owner));
            }
        }
        return Optional.empty();
    }

    private static String addressInUse(long gid, String address, long owner) {
        return owner == gid
                ? "group " + gid + " has the address " + address + " twice"
                : "group " + gid + " has the address " + address + ", which belongs to group " + owner;
    }

    private static String unknownGroup(long gid) {
        return gid <= 0 ? gidNotPositive(gid) : "there is no group " + gid;
    }

    private static String gidNotPositive(long gid) {
        return "a gid must be positive, not " + gid;
    }
    // endregion
}
