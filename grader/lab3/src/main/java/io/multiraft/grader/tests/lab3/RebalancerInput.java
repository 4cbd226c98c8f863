// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab3;

import io.multiraft.config.Config;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.spec.PlainValues;
import io.multiraft.grader.text.Text;
import io.multiraft.node.TodoException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The arguments of a rebalancer, which are shrunk if a check fails with them. */
record RebalancerInput(List<Long> owners, List<Long> gids) {
    private static final int MAX_CALLS = 300;

    /** What is added to gids that count from 1. Above 127, equal gids are different objects. */
    private static final List<Long> GID_BASES = List.of(0L, 1_000L);

    /** A new list of the owners, in which each gid is boxed on its own. */
    List<Long> newOwners() {
        return owners.stream().mapToLong(Long::longValue).boxed().collect(Collectors.toCollection(ArrayList::new));
    }

    Set<Long> newGids() {
        return new LinkedHashSet<>(gids);
    }

    /**
     * If {@code check} fails with this input, returns its failure with the smallest input found. That is also the input
     * of the last call, which the report shows.
     */
    Optional<RuntimeException> smallestFailure(Consumer<RebalancerInput> check) {
        Optional<RuntimeException> first = failure(check);
        if (first.isEmpty() || first.get() instanceof TodoException) {
            return first;
        }
        RebalancerInput smallest = this;
        Iterator<RebalancerInput> candidates = simpler().iterator();
        for (int calls = 0; calls < MAX_CALLS && candidates.hasNext(); calls++) {
            RebalancerInput candidate = candidates.next();
            if (candidate.failure(check).map(RebalancerInput::kindOf).equals(first.map(RebalancerInput::kindOf))) {
                smallest = candidate;
                candidates = smallest.simpler().iterator();
            }
        }
        boolean needsLargeGids = smallest.renumbered(0).failure(check).isEmpty();
        return smallest.failure(check).map(failure -> needsLargeGids ? withRemark(failure) : failure);
    }

    Optional<RuntimeException> failure(Consumer<RebalancerInput> check) {
        try {
            check.accept(this);
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(e);
        }
    }

    private static Object kindOf(RuntimeException failure) {
        return failure instanceof Violation violation ? violation.finding().kind() : failure.getClass();
    }

    private static RuntimeException withRemark(RuntimeException failure) {
        Text remark = Text.of("spec.values-matter", Text.of(PlainValues.SMALL_NUMBERS));
        return failure instanceof Violation violation
                ? new Violation(
                        violation.property(), Text.sentences(violation.finding().facts(), remark))
                : failure;
    }

    /** Inputs with lower gids, then without some buckets or groups: first many, then few. */
    private Stream<RebalancerInput> simpler() {
        Stream<RebalancerInput> lower = GID_BASES.stream()
                .map(this::renumbered)
                .filter(other -> Collections.max(other.allGids()) < Collections.max(allGids()));
        Stream<RebalancerInput> shorter = Stream.of(2, 4, 8, 16)
                .flatMap(parts -> Stream.concat(
                        withoutOnePart(owners, parts).map(fewer -> new RebalancerInput(fewer, gids)),
                        withoutOnePart(gids, parts).map(fewer -> new RebalancerInput(owners, fewer))));
        return Stream.concat(lower, shorter).distinct();
    }

    private static Stream<List<Long>> withoutOnePart(List<Long> all, int parts) {
        return IntStream.range(0, parts)
                .mapToObj(part -> {
                    List<Long> rest = new ArrayList<>(all);
                    rest.subList(part * all.size() / parts, (part + 1) * all.size() / parts)
                            .clear();
                    return rest;
                })
                .filter(rest -> !rest.isEmpty() && rest.size() < all.size());
    }

    /** In ascending order, beginning with {@link Config#UNASSIGNED}. */
    private List<Long> allGids() {
        return Stream.of(List.of(Config.UNASSIGNED), owners, gids)
                .flatMap(List::stream)
                .distinct()
                .sorted()
                .toList();
    }

    private RebalancerInput renumbered(long base) {
        List<Long> all = allGids();
        UnaryOperator<Long> rank =
                gid -> gid == Config.UNASSIGNED ? Config.UNASSIGNED : base + Collections.binarySearch(all, gid);
        return new RebalancerInput(
                owners.stream().map(rank).toList(), gids.stream().map(rank).toList());
    }
}
