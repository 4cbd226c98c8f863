// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.campaign;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The values that the {@link Dimensions} of a lab have in one run.
 *
 * @param values by the name of the dimension
 */
public record Situation(Map<String, Object> values) {

    /** The situation without any dimension. */
    public static final Situation EMPTY = new Situation(Map.of());

    public Situation {
        values = Collections.unmodifiableMap(new TreeMap<>(values));
    }

    /** The value of {@code dimension}. */
    @SuppressWarnings("unchecked") // values are put there with their dimension
    public <T> T get(Dimension<T> dimension) {
        Object value = values.get(dimension.name());
        if (value == null) {
            throw new IllegalArgumentException("no dimension " + dimension.name() + " in " + values);
        }
        return (T) value;
    }

    /** A copy with all values of {@code other}. */
    public Situation with(Situation other) {
        Map<String, Object> changed = new TreeMap<>(values);
        changed.putAll(other.values);
        return new Situation(changed);
    }

    /** A copy in which {@code dimension} has this value. */
    public <T> Situation with(Dimension<T> dimension, T value) {
        Map<String, Object> changed = new TreeMap<>(values);
        changed.put(dimension.name(), value);
        return new Situation(changed);
    }
}
