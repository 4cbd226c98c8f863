// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab3;

import io.multiraft.config.*;
import io.multiraft.config.rpc.*;
import io.multiraft.node.Address;
import java.util.*;

/** Pure: from the latest configuration and a command to a verdict. */
final class Planner {
    sealed interface Verdict {}

    record Accept(Config next) implements Verdict {}

    record Reject(String why) implements Verdict {}

    static Verdict plan(Config head, ConfigCommand command) {
        Verdict verdict = switch (command.getCommandCase()) {
            case JOIN -> join(head, command.getJoin());
            case LEAVE -> leave(head, command.getLeave());
            case MOVE -> move(head, command.getMove());
            default -> new Reject("not a command");
        };
        return switch (verdict) {
            case Accept(Config next)
            when ConfigEncoding.encode(next).getSerializedSize() > Config.MAX_ENCODED_BYTES ->
                new Reject("the configuration would be too large");
            default -> verdict;
        };
    }

    private static Verdict join(Config head, Join join) {
        if (join.getGroupsCount() == 0) return new Reject("no group");
        var groups = new TreeMap<>(head.groups());
        Set<String> taken = new HashSet<>();
        groups.values().forEach(servers -> servers.forEach(server -> taken.add(server.text())));
        for (Group group : join.getGroupsList()) {
            if (group.getGid() <= 0) return new Reject("bad gid " + group.getGid());
            if (groups.containsKey(group.getGid())) return new Reject("group " + group.getGid() + " exists");
            if (group.getAddressesCount() == 0) return new Reject("no address");
            for (String address : group.getAddressesList()) {
                if (address.isBlank() || address.length() > Config.MAX_ADDRESS_LENGTH) return new Reject("bad address");
                if (!taken.add(address)) return new Reject("address in use: " + address);
            }
            groups.put(group.getGid(), ConfigEncoding.decodeAddresses(group));
        }
        var owners = join.getNoRebalance() ? head.buckets() : Levelling.level(head.buckets(), groups.keySet());
        return next(head, owners, groups);
    }

    private static Verdict leave(Config head, Leave leave) {
        if (leave.getGidsCount() == 0) return new Reject("no group");
        var groups = new TreeMap<>(head.groups());
        for (long gid : leave.getGidsList()) {
            if (groups.remove(gid) == null) return new Reject("no group " + gid);
        }
        return next(head, Levelling.level(head.buckets(), groups.keySet()), groups);
    }

    private static Verdict move(Config head, Move move) {
        if (move.getBucket() < 0 || move.getBucket() >= head.buckets().size()) return new Reject("no such bucket");
        if (!head.groups().containsKey(move.getGid())) return new Reject("no such group");
        var owners = new ArrayList<>(head.buckets());
        owners.set(move.getBucket(), move.getGid());
        return next(head, owners, head.groups());
    }

    private static Verdict next(Config head, List<Long> owners, SortedMap<Long, List<Address>> groups) {
        return new Accept(new Config(head.version() + 1, owners, groups));
    }
}
