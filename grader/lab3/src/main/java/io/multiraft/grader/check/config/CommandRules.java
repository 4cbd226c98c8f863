// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.config;

import com.google.common.collect.Lists;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.Group;
import io.multiraft.config.rpc.Join;
import io.multiraft.config.rpc.Leave;
import io.multiraft.config.rpc.Move;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The effects of Join, Leave and Move on a configuration, as functions. They follow the handout: rules 3 to 5 and 8 to
 * 10 of step 3B, and the table of invalid commands. {@link BalanceChecker} has the rules for rebalancing.
 */
public final class CommandRules {
    /** Limits both their number and the length of each. */
    private static final int MAX_SHOWN_OF_ADDRESSES = 30;

    private CommandRules() {}

    /** A clause that says why {@code command} is not a valid change of {@code before}; empty if it is one. */
    public static Optional<Text> whyInvalid(Config before, ConfigCommand command) {
        return switch (command.getCommandCase()) {
            case JOIN -> whyInvalid(before, command.getJoin());
            case LEAVE -> whyInvalid(before, command.getLeave());
            case MOVE -> whyInvalid(before, command.getMove());
            case QUERY, COMMAND_NOT_SET -> Optional.of(Text.of("config.no-change"));
        };
    }

    /** Whether {@code command} is invalid in every configuration, so that no copy of it can ever succeed. */
    public static boolean isAlwaysInvalid(int nBuckets, ConfigCommand command) {
        List<Long> needed = command.hasMove()
                ? List.of(command.getMove().getGid())
                : command.getLeave().getGidsList();
        SortedMap<Long, List<Address>> groups = new TreeMap<>();
        needed.stream().filter(gid -> gid > 0).forEach(gid -> groups.put(gid, List.of(new Address("g" + gid))));
        return whyInvalid(new Config(1, Config.initial(nBuckets).buckets(), groups), command)
                .isPresent();
    }

    private static Optional<Text> whyInvalid(Config before, Join join) {
        Set<Long> gids = new HashSet<>();
        Set<String> addresses = new HashSet<>();
        before.groups().values().forEach(each -> each.forEach(address -> addresses.add(address.text())));
        for (Group group : join.getGroupsList()) {
            long gid = group.getGid();
            if (gid <= 0) {
                return Optional.of(Text.of("config.gid-not-positive", gid));
            } else if (before.groups().containsKey(gid)) {
                return Optional.of(Text.of("config.already-joined", gid));
            } else if (!gids.add(gid)) {
                return Optional.of(Text.of("config.group-named-twice", gid));
            } else if (group.getAddressesCount() == 0) {
                return Optional.of(Text.of("config.no-addresses", gid));
            }
            for (String address : group.getAddressesList()) {
                if (address.isBlank()) {
                    return Optional.of(Text.of("config.blank-address", gid));
                } else if (address.length() > Config.MAX_ADDRESS_LENGTH) {
                    return Optional.of(Text.of("config.long-address", gid, address.length()));
                } else if (!addresses.add(address)) {
                    return Optional.of(Text.of("config.address-twice", address));
                }
            }
        }
        return gids.isEmpty() ? Optional.of(Text.of("config.names-no-group")) : Optional.empty();
    }

    private static Optional<Text> whyInvalid(Config before, Leave leave) {
        Set<Long> gids = new HashSet<>();
        for (long gid : leave.getGidsList()) {
            if (!before.groups().containsKey(gid)) {
                return Optional.of(Text.of("config.unknown-group", gid));
            } else if (!gids.add(gid)) {
                return Optional.of(Text.of("config.group-named-twice", gid));
            }
        }
        return gids.isEmpty() ? Optional.of(Text.of("config.names-no-group")) : Optional.empty();
    }

    private static Optional<Text> whyInvalid(Config before, Move move) {
        if (move.getBucket() < 0 || move.getBucket() >= before.buckets().size()) {
            return Optional.of(Text.of("config.unknown-bucket", move.getBucket()));
        } else if (!before.groups().containsKey(move.getGid())) {
            return Optional.of(Text.of("config.unknown-group", move.getGid()));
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
    public static Text describe(ConfigCommand command) {
        return switch (command.getCommandCase()) {
            case JOIN -> {
                Text gids = Text.list(Lists.transform(command.getJoin().getGroupsList(), Group::getGid));
                yield command.getJoin().getNoRebalance()
                        ? Text.of("config.join-without-rebalancing", gids)
                        : Text.of("config.join", gids);
            }
            case LEAVE -> Text.of("config.leave", Text.list(command.getLeave().getGidsList()));
            case MOVE ->
                Text.of(
                        "config.move",
                        command.getMove().getBucket(),
                        command.getMove().getGid());
            case QUERY -> Text.of("config.query", command.getQuery().getVersion());
            case COMMAND_NOT_SET -> Text.of("config.empty-command");
        };
    }

    /** The same with the addresses of a Join, for which it may have been refused. */
    public static Text describeRefused(ConfigCommand command) {
        List<String> addresses = command.getJoin().getGroupsList().stream()
                .flatMap(group -> group.getAddressesList().stream())
                .map(address -> '"' + address + '"')
                .toList();
        return addresses.isEmpty()
                ? describe(command)
                : Text.of(
                        "config.with-addresses",
                        describe(command),
                        Text.list(addresses).limitedTo(MAX_SHOWN_OF_ADDRESSES));
    }

    /** What a query for {@code version} asks for. */
    public static Text describeVersion(long version) {
        return version == ConfigCommands.LATEST ? Text.of("config.latest-version") : Text.of("config.version", version);
    }
}
