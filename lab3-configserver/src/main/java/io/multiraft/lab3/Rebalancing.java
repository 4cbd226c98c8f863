// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab3;

import io.multiraft.config.Rebalancer;
import io.multiraft.node.TodoException;
import java.util.List;
import java.util.Set;

/** Distributes the buckets evenly and moves as few of them as possible. */
final class Rebalancing implements Rebalancer {

    @Override
    public List<Long> rebalance(List<Long> buckets, Set<Long> gids) {
        throw new TodoException("3A", "distribute the buckets evenly, with the fewest moves");
    }
}
