// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.spec.SimulatedTest.MILLI;

import io.multiraft.config.Config;
import io.multiraft.grader.lab4.spec.ShardStep.Change;
import io.multiraft.grader.lab4.spec.ShardStep.Configure;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Plays the administrator of a {@link ShardModelTest}, who creates configurations.
 *
 * @param allGroups the addresses of all groups that can join, by gid
 */
record ScriptedAdministrator(
        ShardModelTest test,
        ShardTestProfile profile,
        List<Config> history,
        ShardKeys keys,
        SortedMap<Long, List<Address>> allGroups) {

    void configure(Configure step) {
        if (!profile.hasMigration() && history.size() > 1) {
            return;
        }
        Config last = latest();
        List<Long> joinedGids = List.copyOf(last.groups().keySet());
        List<Long> others = allGroups.keySet().stream()
                .filter(gid -> !joinedGids.contains(gid))
                .toList();
        if (!profile.hasMigration() && keys.usedBuckets().size() < keys.bucketCount()) {
            // no later version can bring the buckets with special numbers to the group under test
            List<Long> owners = new ArrayList<>(Collections.nCopies(owners().size(), GroupUnderTest.GID));
            owners.set(0, allGroups.lastKey());
            add(owners, allGroups, Text.of("shard-spec.groups-join", Text.list(others)));
        } else if (joinedGids.isEmpty() || (step.change() == Change.JOIN && !others.isEmpty())) {
            long gid = step.group().from(others);
            join(profile.hasMigration() ? List.of(gid) : others);
        } else if (step.change() == Change.ALL_LEAVE) {
            leaveAll();
        } else if (step.change() == Change.LEAVE) {
            leave(step.group().from(joinedGids));
        } else {
            move(step.bucket().from(keys.usedBuckets()), step.group().from(joinedGids));
        }
        test.run(step.pauseMillis() * MILLI);
    }

    Config latest() {
        return history.getLast();
    }

    /** The owners of the buckets that clients use, in the latest configuration. */
    private List<Long> owners() {
        return keys.usedBuckets().stream().map(latest().buckets()::get).toList();
    }

    /** Gives a bucket to a group that has joined. */
    void move(int bucket, long gid) {
        if (latest().buckets().get(bucket) != gid) {
            List<Long> owners = new ArrayList<>(owners());
            owners.set(keys.usedBuckets().indexOf(bucket), gid);
            add(owners, latest().groups(), Text.of("shard-spec.bucket-moves", bucket, gid));
        }
    }

    /** Adds an even number of versions in which a group joins without getting a bucket, and leaves again. */
    void addVersionsWithoutOwners(int count) {
        for (int i = 0; i < count; i++) {
            history.add(new Config(
                    history.size(),
                    latest().buckets(),
                    i % 2 == 0 ? allGroups.tailMap(allGroups.lastKey()) : new TreeMap<>()));
        }
        test.record(Text.of("shard-spec.versions-without-owners", latest().version(), allGroups.lastKey()));
    }

    /** Adds an even number of versions in which a further group joins without getting a bucket, and leaves again. */
    void addVersionsWithoutMoves(int count) {
        Config last = latest();
        long gid = allGroups.lastKey() + 1;
        SortedMap<Long, List<Address>> joined = new TreeMap<>(last.groups());
        joined.put(gid, List.of(new Address("g" + gid + "-1")));
        for (int i = 0; i < count; i++) {
            history.add(new Config(history.size(), last.buckets(), i % 2 == 0 ? joined : last.groups()));
        }
        test.record(Text.of("shard-spec.versions-without-moves", latest().version(), gid));
        test.extraTime += count * ShardHandoverChecks.TIME_PER_VERSION;
    }

    /** Groups join, and the buckets are distributed evenly. */
    void join(List<Long> gids) {
        Map<Long, List<Address>> groups = new HashMap<>(latest().groups());
        gids.forEach(gid -> groups.put(gid, allGroups.get(gid)));
        addBalanced(
                gids.size() == 1
                        ? Text.of("shard-spec.group-joins", gids.get(0))
                        : Text.of("shard-spec.groups-join", Text.list(gids)),
                groups);
    }

    /** A group leaves if necessary, and joins again with so many {@code servers}. It gets no bucket yet. */
    void rejoin(long gid, int servers) {
        leave(gid);
        List<Address> addresses = gid == GroupUnderTest.GID
                ? test.group.addresses().reversed().subList(0, servers)
                : test.neighbours.changeAddresses(ShardCases.neighbour((int) gid), servers);
        allGroups.put(gid, addresses);
        Map<Long, List<Address>> groups = new HashMap<>(latest().groups());
        groups.put(gid, addresses);
        boolean wasMember =
                history().stream().anyMatch(config -> config.groups().containsKey(gid));
        add(
                owners(),
                groups,
                Text.of(
                        wasMember ? "shard-spec.group-rejoins" : "shard-spec.group-joins-at",
                        gid,
                        Text.list(addresses)));
    }

    /** Does nothing if the group has left already. */
    void leave(long gid) {
        Map<Long, List<Address>> remaining = new HashMap<>(latest().groups());
        if (remaining.remove(gid) != null) {
            addBalanced(Text.of("shard-spec.group-leaves", gid), remaining);
        }
    }

    void leaveAll() {
        addBalanced(Text.of("shard-spec.all-leave"), Map.of());
    }

    /** All groups leave except {@code gid}, which joins first if necessary. */
    void keepOnly(long gid) {
        if (!latest().groups().containsKey(gid)) {
            join(List.of(gid));
        }
        addBalanced(Text.of("shard-spec.group-remains", gid), Map.of(gid, allGroups.get(gid)));
    }

    private void addBalanced(Text change, Map<Long, List<Address>> groups) {
        add(balance(owners(), groups), groups, change);
    }

    void add(List<Long> owners, Map<Long, List<Address>> groups, Text change) {
        List<Integer> used = keys.usedBuckets();
        List<Long> allOwners = new ArrayList<>(latest().buckets());
        for (int i = 0; i < used.size(); i++) {
            allOwners.set(used.get(i), owners.get(i));
        }
        Config next = new Config(history.size(), allOwners, new TreeMap<>(groups));
        boolean hasMoves = !allOwners.equals(latest().buckets());
        history.add(next);
        if (!hasMoves) {
            test.record(Text.of("shard-spec.config-without-moves", next.version(), change));
            return;
        }
        test.record(
                used.size() == keys.bucketCount()
                        ? Text.of("shard-spec.new-config", next.version(), change, Text.list(owners))
                        : Text.of(
                                "shard-spec.new-config-of-many-buckets",
                                next.version(),
                                change,
                                Text.list(used),
                                Text.list(owners),
                                keys.bucketCount()));
    }

    /** Distributes the buckets evenly, and moves only as many as necessary. */
    private static List<Long> balance(List<Long> owners, Map<Long, List<Address>> groups) {
        List<Long> balanced = new ArrayList<>(owners);
        balanced.replaceAll(gid -> groups.containsKey(gid) ? gid : Config.UNASSIGNED);
        if (groups.isEmpty()) {
            return balanced;
        }
        Comparator<Long> bySize = Comparator.<Long>comparingLong(gid -> Collections.frequency(balanced, gid))
                .thenComparing(Comparator.naturalOrder());
        while (true) {
            long smallest = groups.keySet().stream().min(bySize).orElseThrow();
            long largest = groups.keySet().stream().max(bySize).orElseThrow();
            int unassigned = balanced.indexOf(Config.UNASSIGNED);
            if (unassigned >= 0) {
                balanced.set(unassigned, smallest);
            } else if (Collections.frequency(balanced, largest) - Collections.frequency(balanced, smallest) > 1) {
                balanced.set(balanced.indexOf(largest), smallest);
            } else {
                return balanced;
            }
        }
    }
}
