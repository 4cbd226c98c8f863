// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.campaign;

import java.util.List;

/**
 * One way in which the runs of a random test differ, for example the size of the group. See {@link Dimensions}.
 *
 * @param values a value that is listed several times is more frequent
 * @param <T> the type of a value
 */
public record Dimension<T>(String name, List<T> values) {

    public Dimension {
        values = List.copyOf(values);
        if (values.isEmpty()) {
            throw new IllegalArgumentException("the dimension " + name + " has no values");
        }
    }

    /** A dimension with these values. */
    @SafeVarargs
    @SuppressWarnings("varargs") // the array is only copied
    public static <T> Dimension<T> of(String name, T... values) {
        return new Dimension<>(name, List.of(values));
    }
}
