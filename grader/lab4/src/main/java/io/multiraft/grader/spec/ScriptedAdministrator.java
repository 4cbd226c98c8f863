// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import static io.multiraft.grader.spec.ShardModelTest.MILLI;

import io.multiraft.config.Config;
import io.multiraft.grader.spec.ShardStep.Change;
import io.multiraft.grader.spec.ShardStep.Configure;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/** Plays the administrator of a {@link ShardModelTest}, who creates configurations. */
record ScriptedAdministrator(
        ShardModelTest test, ShardTestProfile profile, List<Config> history, LongFunction<List<Address>> addresses) {

    void configure(Configure step) {
        if (!profile.hasMigration() && history.size() > 1) {
            return;
        }
        Config last = latest();
        List<Long> joinedGids = List.copyOf(last.groups().keySet());
        List<Long> others =
                Stream.of(1L, 2L, 3L).filter(gid -> !joinedGids.contains(gid)).toList();
        if (joinedGids.isEmpty() || (step.change() == Change.JOIN && !others.isEmpty())) {
            long gid = step.group().from(others);
            join(profile.hasMigration() ? List.of(gid) : others);
        } else if (step.change() == Change.ALL_LEAVE) {
            addBalanced(Text.of("shard-spec.all-leave"), Map.of());
        } else if (step.change() == Change.LEAVE) {
            long gid = step.group().from(joinedGids);
            Map<Long, List<Address>> remaining = new HashMap<>(last.groups());
            remaining.remove(gid);
            addBalanced(Text.of("shard-spec.group-leaves", gid), remaining);
        } else {
            int bucket = step.bucket().below(last.buckets().size());
            long gid = step.group().from(joinedGids);
            List<Long> owners = new ArrayList<>(last.buckets());
            if (owners.get(bucket) != gid) {
                owners.set(bucket, gid);
                add(owners, last.groups(), Text.of("shard-spec.bucket-moves", bucket, gid));
            }
        }
        test.run(step.pauseMillis() * MILLI);
    }

    private Config latest() {
        return history.get(history.size() - 1);
    }

    private void join(List<Long> gids) {
        Map<Long, List<Address>> groups = new HashMap<>(latest().groups());
        gids.forEach(gid -> groups.put(gid, addresses.apply(gid)));
        addBalanced(
                gids.size() == 1
                        ? Text.of("shard-spec.group-joins", gids.get(0))
                        : Text.of("shard-spec.groups-join", Text.list(gids)),
                groups);
    }

    /** All groups leave except {@code gid}, which joins first if necessary. */
    void keepOnly(long gid) {
        if (!latest().groups().containsKey(gid)) {
            join(List.of(gid));
        }
        addBalanced(Text.of("shard-spec.group-remains", gid), Map.of(gid, addresses.apply(gid)));
    }

    private void addBalanced(Text change, Map<Long, List<Address>> groups) {
        add(balance(latest().buckets(), groups), groups, change);
    }

    private void add(List<Long> owners, Map<Long, List<Address>> groups, Text change) {
        Config next = new Config(history.size(), owners, new TreeMap<>(groups));
        history.add(next);
        test.record(Text.of("shard-spec.new-config", next.version(), change, Text.list(owners)));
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
