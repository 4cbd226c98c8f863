// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab3;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigChange;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.Rebalancer;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.Group;
import io.multiraft.config.rpc.Join;
import io.multiraft.config.rpc.Leave;
import io.multiraft.config.rpc.Move;
import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Accepts or rejects a change of the configuration, and computes the version that results from it. */
final class Membership {
    private final Rebalancer rebalancer;

    Membership(Rebalancer rebalancer) {
        this.rebalancer = rebalancer;
    }

    ConfigChange handleChange(Config latest, ConfigCommand command) {
        return switch (command.getCommandCase()) {
            case JOIN -> join(latest, command.getJoin());
            case LEAVE -> leave(latest, command.getLeave());
            case MOVE -> move(latest, command.getMove());
            default -> new ConfigChange.Refused("the command is not a Join, Leave or Move");
        };
    }

    private ConfigChange join(Config latest, Join join) {
        if (join.getGroupsCount() == 0) {
            return new ConfigChange.Refused("the Join names no group");
        }
        SortedMap<Long, List<Address>> groups = new TreeMap<>(latest.groups());
        Set<String> usedAddresses = new HashSet<>();
        groups.values().forEach(addresses -> addresses.forEach(address -> usedAddresses.add(address.text())));
        for (Group group : join.getGroupsList()) {
            if (group.getGid() <= 0) {
                return new ConfigChange.Refused("the gid " + group.getGid() + " is not positive");
            }
            if (groups.containsKey(group.getGid())) {
                return new ConfigChange.Refused("group " + group.getGid() + " exists already, or is named twice");
            }
            Optional<String> problem = claimAddresses(group, usedAddresses);
            if (problem.isPresent()) {
                return new ConfigChange.Refused("group " + group.getGid() + " " + problem.get());
            }
            groups.put(group.getGid(), ConfigEncoding.decodeAddresses(group));
        }
        List<Long> buckets =
                join.getNoRebalance() ? latest.buckets() : rebalancer.rebalance(latest.buckets(), groups.keySet());
        return nextVersion(latest, buckets, groups);
    }

    private static Optional<String> claimAddresses(Group group, Set<String> usedAddresses) {
        if (group.getAddressesCount() == 0) {
            return Optional.of("has no address");
        }
        for (String address : group.getAddressesList()) {
            if (address.isBlank()) {
                return Optional.of("has a blank address");
            }
            if (address.length() > Config.MAX_ADDRESS_LENGTH) {
                return Optional.of("has an address of more than " + Config.MAX_ADDRESS_LENGTH + " characters");
            }
            if (!usedAddresses.add(address)) {
                return Optional.of("has the address " + address + ", which is in use already");
            }
        }
        return Optional.empty();
    }

    private ConfigChange leave(Config latest, Leave leave) {
        if (leave.getGidsCount() == 0) {
            return new ConfigChange.Refused("the Leave names no group");
        }
        SortedMap<Long, List<Address>> groups = new TreeMap<>(latest.groups());
        for (long gid : leave.getGidsList()) {
            if (groups.remove(gid) == null) {
                return new ConfigChange.Refused("group " + gid + " does not exist, or is named twice");
            }
        }
        return nextVersion(latest, rebalancer.rebalance(latest.buckets(), groups.keySet()), groups);
    }

    private static ConfigChange move(Config latest, Move move) {
        if (move.getBucket() < 0 || move.getBucket() >= latest.buckets().size()) {
            return new ConfigChange.Refused("bucket " + move.getBucket() + " does not exist");
        }
        if (!latest.groups().containsKey(move.getGid())) {
            return new ConfigChange.Refused("group " + move.getGid() + " does not exist");
        }
        List<Long> buckets = new ArrayList<>(latest.buckets());
        buckets.set(move.getBucket(), move.getGid());
        return nextVersion(latest, buckets, latest.groups());
    }

    private static ConfigChange nextVersion(Config latest, List<Long> buckets, SortedMap<Long, List<Address>> groups) {
        Config next = new Config(latest.version() + 1, buckets, groups);
        if (ConfigEncoding.encode(next).getSerializedSize() > Config.MAX_ENCODED_BYTES) {
            return new ConfigChange.Refused("the configuration would exceed " + Config.MAX_ENCODED_BYTES + " bytes");
        }
        return new ConfigChange.NewVersion(next);
    }
}
