// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.campaign;

import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableSetMultimap;
import io.multiraft.grader.sim.SimRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The list of dimensions from which the random tests of a lab draw the {@link Situation} of each run. Many bugs need
 * two special values at once, such as a group of one server and a compacted log. Therefore every possible pair of
 * values occurs in every grading.
 *
 * <p>A run knows only its seed. The lowest bits of the seeds of a test count up, see {@link #seedOfRun}, and so give
 * each run a position in a cycle. Some positions prescribe values, which together contain all pairs. All other values
 * are drawn at random.
 */
public final class Dimensions {
    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x44494D53;

    private static final int LONGEST_CYCLE = 1 << 10;

    private record Value(String dimension, Object value) {
        @Override
        public String toString() {
            return dimension + "=" + value;
        }
    }

    private final List<Dimension<?>> dimensions;

    /** For a value, the values that never occur together with it. */
    private final ImmutableSetMultimap<Value, Value> excluded;

    /** The dimensions in which each value excludes another one. All others always have a value that fits. */
    private final List<Dimension<?>> constrained;

    private final int cycle;
    private final Supplier<List<Map<String, Object>>> prescriptions = Suppliers.memoize(this::coverAllPairs);

    private Dimensions(List<Dimension<?>> dimensions, ImmutableSetMultimap<Value, Value> excluded, int cycle) {
        this.dimensions = List.copyOf(dimensions);
        this.excluded = excluded;
        this.constrained = dimensions.stream()
                .filter(each ->
                        each.values().stream().allMatch(value -> excluded.containsKey(new Value(each.name(), value))))
                .toList();
        this.cycle = cycle;
    }

    /** A list in which all values can be combined, for a test with at least 1,024 runs. */
    public static Dimensions of(Dimension<?>... dimensions) {
        return new Dimensions(List.of(dimensions), ImmutableSetMultimap.of(), LONGEST_CYCLE);
    }

    /** Returns {@code randomSeed} with its lowest bits replaced, so that they count up from those of the first run. */
    public static long seedOfRun(long firstSeed, long runNumber, long randomSeed) {
        return (randomSeed & -LONGEST_CYCLE) | ((firstSeed + runNumber) & (LONGEST_CYCLE - 1));
    }

    /** The longest cycle that the seeds of so many {@code runs} complete. Only their lowest bits count up. */
    public static int cycleWithin(int runs) {
        return Math.min(LONGEST_CYCLE, Integer.highestOneBit(runs));
    }

    /** A copy in which any {@code runs} consecutive runs contain all pairs. It is rounded down to a power of two. */
    public Dimensions within(int runs) {
        return new Dimensions(dimensions, excluded, cycleWithin(runs));
    }

    /** A copy in which {@code dimension} keeps only some of its values, for a step that does not need the others. */
    public <T> Dimensions only(Dimension<T> dimension, Predicate<T> isKept) {
        List<Dimension<?>> changed = new ArrayList<>(dimensions);
        int position = dimensions.stream().map(Dimension::name).toList().indexOf(dimension.name());
        List<?> present = dimensions.get(position).values();
        List<T> kept = dimension.values().stream()
                .filter(isKept)
                .filter(present::contains)
                .toList();
        changed.set(position, new Dimension<>(dimension.name(), kept));
        return new Dimensions(changed, excluded, cycle);
    }

    /** A copy in which these values of two dimensions never occur together. */
    public <A, B> Dimensions never(Dimension<A> first, Predicate<A> these, Dimension<B> second, Predicate<B> those) {
        ImmutableSetMultimap.Builder<Value, Value> changed =
                ImmutableSetMultimap.<Value, Value>builder().putAll(excluded);
        for (A one : first.values()) {
            for (B other : second.values()) {
                if (these.test(one) && those.test(other)) {
                    changed.put(new Value(first.name(), one), new Value(second.name(), other));
                    changed.put(new Value(second.name(), other), new Value(first.name(), one));
                }
            }
        }
        return new Dimensions(dimensions, changed.build(), cycle);
    }

    /** The situation of the run with this seed. May be called by any thread. */
    public Situation draw(long seed) {
        List<Map<String, Object>> prescribed = prescriptions.get();
        // an odd factor permutes the positions, so that a part of the cycle has its share of the prescriptions
        int position = (int) ((seed * 37) & (cycle - 1));
        Map<String, Object> given = position < prescribed.size() ? prescribed.get(position) : Map.of();
        return new Situation(
                complete(dimensions, given, SimRandom.of(seed, RANDOM_STREAM)).orElseThrow());
    }

    /** The possible pairs of values that occur in none of {@code situations}, in words. */
    public List<String> missingPairs(Collection<Situation> situations) {
        return possiblePairs().stream()
                .filter(pair -> situations.stream().noneMatch(each -> contains(each.values(), pair)))
                .map(Object::toString)
                .toList();
    }

    private static boolean contains(Map<String, Object> values, List<Value> pair) {
        return pair.stream().allMatch(each -> each.value().equals(values.get(each.dimension())));
    }

    private List<List<Value>> possiblePairs() {
        List<Value> values = dimensions.stream()
                .flatMap(each -> each.values().stream().distinct().map(value -> new Value(each.name(), value)))
                .toList();
        List<List<Value>> pairs = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            for (Value other : values.subList(i + 1, values.size())) {
                List<Value> pair = List.of(values.get(i), other);
                if (extend(Map.of(), pair).isPresent()) {
                    pairs.add(pair);
                }
            }
        }
        return pairs;
    }

    /** Puts each pair into the prescription that needs the fewest new values for it. */
    private List<Map<String, Object>> coverAllPairs() {
        List<Map<String, Object>> rows = new ArrayList<>();
        for (List<Value> pair : possiblePairs()) {
            int best = rows.size();
            int fewestNew = 3;
            for (int i = 0; i < rows.size() && fewestNew > 0; i++) {
                Map<String, Object> row = rows.get(i);
                int added = 0;
                for (Value value : pair) {
                    added += row.containsKey(value.dimension()) ? 0 : 1;
                }
                if (added < fewestNew && extend(row, pair).isPresent()) {
                    best = i;
                    fewestNew = added;
                }
            }
            if (best == rows.size()) {
                rows.add(Map.of());
            }
            rows.set(best, extend(rows.get(best), pair).orElseThrow());
        }
        if (rows.size() > cycle) {
            throw new IllegalStateException("all pairs need " + rows.size() + " runs, but the cycle has " + cycle);
        }
        return rows;
    }

    /** Adds a pair to {@code row}; empty if no situation has all these values. */
    private Optional<Map<String, Object>> extend(Map<String, Object> row, List<Value> pair) {
        if (!fits(row, pair.get(0)) || !fits(row, pair.get(1))) {
            return Optional.empty(); // the usual case, which needs no copy of the row
        }
        Map<String, Object> extended = row;
        for (Value value : pair) {
            if (!fits(extended, value)) {
                return Optional.empty();
            }
            extended = plus(extended, value);
        }
        boolean isPossible = complete(constrained, extended, SimRandom.of(0)).isPresent();
        return isPossible ? Optional.of(extended) : Optional.empty();
    }

    private boolean fits(Map<String, Object> row, Value value) {
        if (row.containsKey(value.dimension())) {
            return row.get(value.dimension()).equals(value.value());
        }
        for (Value other : excluded.get(value)) {
            if (other.value().equals(row.get(other.dimension()))) {
                return false;
            }
        }
        return true;
    }

    private static Map<String, Object> plus(Map<String, Object> row, Value value) {
        Map<String, Object> extended = new HashMap<>(row);
        extended.put(value.dimension(), value.value());
        return extended;
    }

    /** Draws the values of {@code wanted} that {@code row} lacks; empty if there are none that fit. */
    private Optional<Map<String, Object>> complete(
            List<Dimension<?>> wanted, Map<String, Object> row, SimRandom random) {
        for (Dimension<?> open : constrained) {
            if (!row.containsKey(open.name())
                    && open.values().stream().noneMatch(value -> fits(row, new Value(open.name(), value)))) {
                return Optional.empty();
            }
        }
        int position = 0;
        while (position < wanted.size() && row.containsKey(wanted.get(position).name())) {
            position++;
        }
        if (position == wanted.size()) {
            return Optional.of(row);
        }
        Dimension<?> next = wanted.get(position);
        List<Object> untried = new ArrayList<>(next.values());
        while (!untried.isEmpty()) {
            Value value = new Value(next.name(), untried.get(random.nextInt(untried.size())));
            Optional<Map<String, Object>> whole = fits(row, value)
                    ? complete(wanted.subList(position + 1, wanted.size()), plus(row, value), random)
                    : Optional.empty();
            if (whole.isPresent()) {
                return whole;
            }
            untried.removeIf(value.value()::equals);
        }
        return Optional.empty();
    }
}
