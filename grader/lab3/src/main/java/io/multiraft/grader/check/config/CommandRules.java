// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.config;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.Group;
import io.multiraft.config.rpc.Join;
import io.multiraft.config.rpc.Leave;
import io.multiraft.config.rpc.Move;
import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The effects of Join, Leave and Move on a configuration, as functions. They follow the handout: rules 3 to 5 and 8 to
 * 10 of step 3B, and the table of invalid commands. {@link BalanceChecker} has the rules for rebalancing.
 */
public final class CommandRules {
    private CommandRules() {}

    /** A clause that says why {@code command} is not a valid change of {@code before}; empty if it is one. */
    public static Optional<String> whyInvalid(Config before, ConfigCommand command) {
        return switch (command.getCommandCase()) {
            case JOIN -> whyInvalid(before, command.getJoin());
            case LEAVE -> whyInvalid(before, command.getLeave());
            case MOVE -> whyInvalid(before, command.getMove());
            case QUERY, COMMAND_NOT_SET -> Optional.of("it contains no change");
        };
    }

    private static Optional<String> whyInvalid(Config before, Join join) {
        Set<Long> gids = new HashSet<>();
        Set<String> addresses = new HashSet<>();
        before.groups().values().forEach(each -> each.forEach(address -> addresses.add(address.text())));
        for (Group group : join.getGroupsList()) {
            long gid = group.getGid();
            if (gid <= 0) {
                return Optional.of("the gid " + gid + " is not positive");
            } else if (before.groups().containsKey(gid)) {
                return Optional.of("group " + gid + " has already joined");
            } else if (!gids.add(gid)) {
                return Optional.of("it names group " + gid + " twice");
            } else if (group.getAddressesCount() == 0) {
                return Optional.of("group " + gid + " has no addresses");
            }
            for (String address : group.getAddressesList()) {
                if (address.isBlank()) {
                    return Optional.of("an address of group " + gid + " is empty or blank");
                } else if (address.length() > Config.MAX_ADDRESS_LENGTH) {
                    return Optional.of("an address of group " + gid + " has " + address.length() + " characters");
                } else if (!addresses.add(address)) {
                    return Optional.of("the address " + address + " would occur twice in the configuration");
                }
            }
        }
        return gids.isEmpty() ? Optional.of("it names no group") : Optional.empty();
    }

    private static Optional<String> whyInvalid(Config before, Leave leave) {
        Set<Long> gids = new HashSet<>();
        for (long gid : leave.getGidsList()) {
            if (!before.groups().containsKey(gid)) {
                return Optional.of("group " + gid + " is not in the configuration");
            } else if (!gids.add(gid)) {
                return Optional.of("it names group " + gid + " twice");
            }
        }
        return gids.isEmpty() ? Optional.of("it names no group") : Optional.empty();
    }

    private static Optional<String> whyInvalid(Config before, Move move) {
        if (move.getBucket() < 0 || move.getBucket() >= before.buckets().size()) {
            return Optional.of("bucket " + move.getBucket() + " does not exist");
        } else if (!before.groups().containsKey(move.getGid())) {
            return Optional.of("group " + move.getGid() + " is not in the configuration");
        }
        return Optional.empty();
    }

    /** The groups after {@code command}, which must be valid in {@code before}. */
    static Map<Long, List<Address>> groupsAfter(Config before, ConfigCommand command) {
        Map<Long, List<Address>> groups = new TreeMap<>(before.groups());
        for (Group group : command.getJoin().getGroupsList()) {
            groups.put(group.getGid(), ConfigEncoding.decodeAddresses(group));
        }
        command.getLeave().getGidsList().forEach(groups::remove);
        return groups;
    }

    /**
     * The owners of the buckets after {@code command}, which must be valid in {@code before}. Empty if the command
     * rebalances, because then several results are correct.
     */
    static Optional<List<Long>> bucketsAfter(Config before, ConfigCommand command) {
        if (command.hasMove()) {
            List<Long> moved = new ArrayList<>(before.buckets());
            moved.set(command.getMove().getBucket(), command.getMove().getGid());
            return Optional.of(moved);
        }
        return command.hasJoin() && command.getJoin().getNoRebalance()
                ? Optional.of(before.buckets())
                : Optional.empty();
    }

    /** A short description of {@code command} for messages. */
    public static String describe(ConfigCommand command) {
        return switch (command.getCommandCase()) {
            case JOIN ->
                "Join"
                        + command.getJoin().getGroupsList().stream()
                                .map(Group::getGid)
                                .toList()
                        + (command.getJoin().getNoRebalance() ? " without rebalancing" : "");
            case LEAVE -> "Leave" + command.getLeave().getGidsList();
            case MOVE ->
                "Move(bucket " + command.getMove().getBucket() + " to group "
                        + command.getMove().getGid() + ")";
            case QUERY -> "Query(" + command.getQuery().getVersion() + ")";
            case COMMAND_NOT_SET -> "An empty command";
        };
    }
}
