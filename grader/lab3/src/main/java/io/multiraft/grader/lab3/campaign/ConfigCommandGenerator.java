// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab3.campaign;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.Group;
import io.multiraft.config.rpc.Join;
import io.multiraft.grader.lab3.campaign.ConfigDimensions.Addresses;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Generates random commands for config servers. Groups join and leave again. In {@link #randomChange}, they have new
 * addresses each time, so that no two valid Joins are equal, and some commands are invalid.
 */
public final class ConfigCommandGenerator {
    private final int nBuckets;
    private final long gidBase;
    private final int groupCount;
    private final Addresses style;

    /** Addresses of the groups in earlier Joins. */
    private final List<String> usedAddresses = new ArrayList<>();

    private int lastPort;

    /**
     * Creates a generator of commands for {@code groupCount} groups. The lowest gid is {@code gidBase + 1}. If
     * {@code gidBase} is not 0, the gids come in pairs that have the same lower 32 bits.
     */
    public ConfigCommandGenerator(int nBuckets, long gidBase, int groupCount) {
        this(nBuckets, gidBase, groupCount, Addresses.PLAIN);
    }

    /** Like the constructor above, for groups with such addresses. */
    public ConfigCommandGenerator(int nBuckets, long gidBase, int groupCount, Addresses style) {
        this.style = style;
        this.nBuckets = nBuckets;
        this.gidBase = gidBase;
        this.groupCount = groupCount;
    }

    /** Returns a random Join, Leave or Move, which may be invalid, or an empty command. */
    public ConfigCommand randomChange(SimRandom random) {
        return switch (random.nextInt(9)) {
            case 0, 1, 2, 3 -> randomJoin(random);
            case 4, 5 -> ConfigCommands.leave(randomGids(random));
            case 6, 7 -> ConfigCommands.move(random.nextInt(nBuckets), randomGid(random));
            default -> invalidCommand(random);
        };
    }

    /**
     * Returns a Join or Leave that is usually valid in {@code latest}. It often undoes what has happened since {@code
     * earlier}: the new groups leave, or those that have left join again. A group may get the addresses of one of those.
     */
    public ConfigCommand joinOrLeave(Config latest, Config earlier, SimRandom random) {
        Set<Long> present = latest.groups().keySet();
        if (present.size() == groupCount || (!present.isEmpty() && random.nextBoolean())) {
            return ConfigCommands.leave(
                    choose(present, Sets.difference(present, earlier.groups().keySet()), random));
        }
        Set<Long> departed = Sets.difference(earlier.groups().keySet(), present);
        List<Long> donors = new ArrayList<>(departed);
        List<Group> groups = choose(absentGids(latest), departed, random).stream()
                .map(gid -> donors.isEmpty() || random.nextBoolean()
                        ? group(gid, random)
                        : ConfigEncoding.encodeGroup(
                                gid, earlier.groups().get(donors.remove(random.nextInt(donors.size())))))
                .toList();
        return join(/* noRebalance= */ random.chancePermille(250), groups);
    }

    /** Either the {@code changed} gids, or one to three of {@code all}. */
    private static List<Long> choose(Collection<Long> all, Set<Long> changed, SimRandom random) {
        Stream<Long> any = Stream.generate(() -> Iterables.get(all, random.nextInt(all.size())));
        return changed.isEmpty() || random.nextBoolean()
                ? any.limit(1 + random.nextInt(3)).distinct().toList()
                : List.copyOf(changed);
    }

    private List<Long> absentGids(Config config) {
        return IntStream.range(0, groupCount)
                .mapToObj(this::gid)
                .filter(gid -> !config.groups().containsKey(gid))
                .toList();
    }

    /** A Join of all groups that are not in {@code config}. */
    public ConfigCommand joinOfAllOthers(Config config, SimRandom random) {
        return join(absentGids(config).stream()
                .map(gid -> ConfigEncoding.encodeGroup(
                        gid, List.of(address("g" + gid + ":" + ++lastPort, 1 + random.nextInt(3)))))
                .toArray(Group[]::new));
    }

    private ConfigCommand randomJoin(SimRandom random) {
        boolean noRebalance = random.chancePermille(250);
        return join(
                noRebalance,
                randomGids(random).stream().map(gid -> group(gid, random)).toList());
    }

    private Group group(long gid, SimRandom random) {
        lastPort++;
        int count = (lastPort % 8 == 0 ? 5 : 1) + random.nextInt(3);
        List<Address> addresses = new ArrayList<>(IntStream.rangeClosed(1, count)
                .mapToObj(server -> address("g" + gid + "-" + (9 - server) + ":" + lastPort, server))
                .toList());
        if (!usedAddresses.isEmpty() && random.chancePermille(80)) {
            // invalid if the address still belongs to another group
            addresses.add(new Address(usedAddresses.get(random.nextInt(usedAddresses.size()))));
        }
        addresses.forEach(address -> usedAddresses.add(address.text()));
        return ConfigEncoding.encodeGroup(gid, addresses);
    }

    private Address address(String name, int server) {
        return new Address(
                switch (style) {
                    case PLAIN -> name;
                    case LONG -> "x".repeat((server == 2 ? Config.MAX_ADDRESS_LENGTH : 128) - name.length()) + name;
                    case UNUSUAL -> " \u00dc,;|\"" + name + "= ";
                });
    }

    private long randomGid(SimRandom random) {
        return gid(random.nextInt(groupCount));
    }

    private long gid(long number) {
        return gidBase == 0 ? 1 + number : gidBase + 1 + number / 2 + (number % 2 << Integer.SIZE);
    }

    /** One to three gids, in random order. */
    private Set<Long> randomGids(SimRandom random) {
        Set<Long> gids = new LinkedHashSet<>();
        int count = 1 + random.nextInt(3);
        for (int i = 0; i < count; i++) {
            gids.add(randomGid(random));
        }
        return gids;
    }

    /** A command that is invalid in every configuration. */
    private ConfigCommand invalidCommand(SimRandom random) {
        long gid = randomGid(random);
        return switch (random.nextInt(12)) {
            case 0 -> ConfigCommand.getDefaultInstance();
            case 1 -> join();
            case 2 -> join(group(-random.nextInt(2), random));
            case 3 -> join(group(gid, random), group(gid, random));
            case 4 -> join(Group.newBuilder().setGid(gid).build());
            case 5 -> join(withAddress(group(gid, random), ""));
            case 6 -> {
                Group group = group(gid, random);
                yield join(withAddress(group, group.getAddresses(0)));
            }
            case 7 -> join(withAddress(group(gid, random), "x".repeat(Config.MAX_ADDRESS_LENGTH + 1)));
            case 8 -> ConfigCommands.leave(List.of());
            case 9 -> ConfigCommands.leave(List.of(gid, gid));
            case 10 -> ConfigCommands.move(random.chancePermille(500) ? nBuckets : -1, gid);
            default -> ConfigCommands.move(random.nextInt(nBuckets), Config.UNASSIGNED);
        };
    }

    private static Group withAddress(Group group, String address) {
        return group.toBuilder().addAddresses(address).build();
    }

    /** A Join of exactly these groups, which need not be valid. */
    public static ConfigCommand join(boolean noRebalance, List<Group> groups) {
        Join.Builder join = Join.newBuilder().setNoRebalance(noRebalance).addAllGroups(groups);
        return ConfigCommand.newBuilder().setJoin(join).build();
    }

    /** Like {@link #join(boolean, List)}, with rebalancing. */
    public static ConfigCommand join(Group... groups) {
        return join(/* noRebalance= */ false, List.of(groups));
    }

    /** A Join that fills the log with more than {@code bytes} bytes, and is refused because of its gid. */
    public static ConfigCommand refusedCommandOf(int bytes) {
        return ConfigCommands.join(Map.of(0L, List.of(new Address("x".repeat(bytes)))));
    }
}
