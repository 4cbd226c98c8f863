// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab3;

import com.google.common.collect.Lists;
import io.multiraft.config.Config;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;

/** All small arguments of a rebalancer. A bucket can also be unassigned, or belong to a group that has left. */
final class SmallRebalancerInputs {
    private static final int MAX_BUCKETS = 10;
    private static final int MAX_GROUPS = 5;
    private static final long DEPARTED_GID = 9;

    /** Up to so many buckets, the owners come in every order. Beyond it, only their numbers of buckets vary. */
    private static final int MAX_BUCKETS_IN_EVERY_ORDER = 4;

    /** Sorted by the number of buckets, and then by the number of groups. */
    static final List<RebalancerInput> ALL = enumerate();

    private SmallRebalancerInputs() {}

    private static List<RebalancerInput> enumerate() {
        List<RebalancerInput> inputs = new ArrayList<>();
        for (int buckets = 1; buckets <= MAX_BUCKETS; buckets++) {
            for (int groups = 0; groups <= MAX_GROUPS; groups++) {
                List<Long> gids = LongStream.rangeClosed(1, groups).boxed().toList();
                List<Long> owners = new ArrayList<>(gids);
                owners.add(Config.UNASSIGNED);
                owners.add(DEPARTED_GID);
                List<List<Long>> assignments = buckets <= MAX_BUCKETS_IN_EVERY_ORDER
                        ? Lists.cartesianProduct(Collections.nCopies(buckets, owners))
                        : distributions(buckets, owners);
                assignments.forEach(assignment -> inputs.add(new RebalancerInput(assignment, gids)));
            }
        }
        return List.copyOf(inputs);
    }

    /** Each way to divide {@code buckets} among {@code owners}, who get consecutive buckets. */
    private static List<List<Long>> distributions(int buckets, List<Long> owners) {
        if (owners.size() == 1) {
            return List.of(Collections.nCopies(buckets, owners.get(0)));
        }
        List<List<Long>> distributions = new ArrayList<>();
        for (int ofFirst = buckets; ofFirst >= 0; ofFirst--) {
            for (List<Long> rest : distributions(buckets - ofFirst, owners.subList(1, owners.size()))) {
                List<Long> distribution = new ArrayList<>(Collections.nCopies(ofFirst, owners.get(0)));
                distribution.addAll(rest);
                distributions.add(distribution);
            }
        }
        return distributions;
    }
}
