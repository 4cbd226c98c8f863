// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether a history is linearizable: whether the model allows some sequential order of the operations (a
 * linearization) in which each operation takes effect between its call and its return. The algorithm is that of Wing
 * and Gong with the cache of visited states by Lowe (G. Lowe, "Testing for linearizability", 2017).
 *
 * <p>The partitions of a history are searched round-robin, each for a limited number of steps per turn. So a partition
 * that is hard to decide does not hide a violation in another one. The first violation ends the search.
 */
public final class LinearizabilityChecker {
    /** Number of steps after which the search continues with the next partition. */
    private static final long STEPS_PER_TURN = 4_096;

    /**
     * Minimum step limit for each search of {@link FirstViolation}. The limit is higher if the search that detected the
     * violation took more steps.
     */
    private static final long MIN_FIRST_VIOLATION_STEPS = 50_000;

    private LinearizabilityChecker() {}

    /** Checks {@code history} with {@link Pruning#FULL}. */
    public static <S, I, O> Verdict<I, O> check(Model<S, I, O> model, List<Operation<I, O>> history, long maxSteps) {
        return check(model, history, maxSteps, Pruning.FULL);
    }

    /**
     * Checks {@code history}.
     *
     * @param history the operations, in any order
     * @param maxSteps limit for all partitions together; each step needs about 100 bytes of memory until the check ends
     */
    public static <S, I, O> Verdict<I, O> check(
            Model<S, I, O> model, List<Operation<I, O>> history, long maxSteps, Pruning pruning) {
        Deque<PartitionCheck<S, I, O>> undecided = new ArrayDeque<>();
        partitions(model, history).forEach((key, operations) -> {
            Model<?, I, O> searchedModel = pruning == Pruning.FULL ? model.specialisedFor(operations) : model;
            PartitionSearch<?, I, O> search = new PartitionSearch<>(searchedModel, operations, pruning);
            undecided.add(new PartitionCheck<>(model, key, operations, search));
        });
        long steps = 0;
        while (!undecided.isEmpty() && steps < maxSteps) {
            PartitionCheck<S, I, O> partitionCheck = undecided.remove();
            long stepsBefore = partitionCheck.search().steps();
            PartitionSearch.Status status = partitionCheck.search().advance(Math.min(STEPS_PER_TURN, maxSteps - steps));
            steps += partitionCheck.search().steps() - stepsBefore;
            if (status == PartitionSearch.Status.VIOLATED) {
                return partitionCheck.violation(steps);
            } else if (status == PartitionSearch.Status.SEARCHING) {
                undecided.add(partitionCheck);
            }
        }
        return undecided.isEmpty()
                ? new Verdict.Linearizable<>(steps)
                : new Verdict.Undecided<>(
                        steps, undecided.stream().map(PartitionCheck::partition).toList(), Optional.empty());
    }

    /**
     * Decides one partition without locating a violation; empty if {@code maxSteps} are not enough.
     *
     * @param operations in the order of their calls
     */
    public static <S, I, O> Optional<Boolean> isLinearizable(
            Model<S, I, O> model, List<Operation<I, O>> operations, long maxSteps) {
        PartitionSearch.Status status = new PartitionSearch<>(model, operations, Pruning.FULL).advance(maxSteps);
        return status == PartitionSearch.Status.SEARCHING
                ? Optional.empty()
                : Optional.of(status == PartitionSearch.Status.LINEARIZABLE);
    }

    /**
     * Checks {@code history}. If it cannot be decided within the limit, checks shorter and shorter prefixes of the
     * undecided partitions until one can be decided. A violation in a prefix is a violation of the whole history. If a
     * prefix is linearizable, the verdict is still {@link Verdict.Undecided}, but contains that prefix.
     *
     * @param maxSteps limit for the whole history, and again for each prefix
     */
    public static <S, I, O> Verdict<I, O> checkPrefixIfUndecided(
            Model<S, I, O> model, List<Operation<I, O>> history, long maxSteps) {
        Verdict<I, O> verdict = check(model, history, maxSteps);
        if (!(verdict instanceof Verdict.Undecided<I, O> undecided)) {
            return verdict;
        }
        List<Operation<I, O>> prefix = history.stream()
                .filter(each -> undecided.partitions().contains(model.partition(each.input())))
                .sorted(Comparator.comparingLong(Operation::callIndex))
                .toList();
        int total = prefix.size();
        long steps = verdict.steps();
        for (int size = sizeOfFirstHalf(prefix); size > 0; size = sizeOfFirstHalf(prefix)) {
            Operation<I, O> next = prefix.get(size);
            prefix = FirstViolation.prefixBefore(prefix, next.callIndex());
            Verdict<I, O> prefixVerdict = check(model, prefix, maxSteps);
            steps += prefixVerdict.steps();
            if (prefixVerdict instanceof Verdict.NotLinearizable<I, O> violation) {
                return violation.withSteps(steps);
            } else if (prefixVerdict instanceof Verdict.Linearizable) {
                return new Verdict.Undecided<>(
                        steps,
                        undecided.partitions(),
                        Optional.of(new Verdict.CheckedPrefix(size, total, next.callTime())));
            }
        }
        return new Verdict.Undecided<>(steps, undecided.partitions(), Optional.empty());
    }

    /**
     * The size of the first half of {@code operations}, which are in the order of their calls. If possible, the half
     * ends at a moment at which no operation is running, except those that never return. This may make it shorter, but
     * not shorter than a quarter of all operations.
     */
    private static <I, O> int sizeOfFirstHalf(List<Operation<I, O>> operations) {
        int half = operations.size() / 2;
        for (int cut = half; cut > half / 2; cut--) {
            long nextCall = operations.get(cut).callIndex();
            if (operations.stream().limit(cut).allMatch(each -> each.isPending() || each.returnIndex() < nextCall)) {
                return cut;
            }
        }
        return half;
    }

    /** A partition and the search for its linearization. */
    private record PartitionCheck<S, I, O>(
            Model<S, I, O> model, Object partition, List<Operation<I, O>> operations, PartitionSearch<?, I, O> search) {
        Verdict.NotLinearizable<I, O> violation(long steps) {
            FirstViolation<I, O> first = FirstViolation.find(
                    model.specialisedFor(operations), operations, Math.max(MIN_FIRST_VIOLATION_STEPS, search.steps()));
            return new Verdict.NotLinearizable<>(
                    steps,
                    partition,
                    operations,
                    first.longestLinearization(),
                    first.offendingOperation(),
                    new PossibleStatesSearch<>(
                                    model, operations, first.longestLinearization(), first.offendingOperation())
                            .findDetails());
        }
    }

    static <S, I, O> Map<Object, List<Operation<I, O>>> partitions(
            Model<S, I, O> model, List<Operation<I, O>> history) {
        Map<Object, List<Operation<I, O>>> partitions = new LinkedHashMap<>();
        history.stream()
                .sorted(Comparator.comparingLong(Operation::callIndex))
                .forEach(each -> partitions
                        .computeIfAbsent(model.partition(each.input()), key -> new ArrayList<>())
                        .add(each));
        return partitions;
    }
}
