// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.campaign.Dimension;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.text.Text;
import java.util.List;

/**
 * Plainer values for a dimension, which are tried when a test has failed. All steps must be legal with each of them.
 *
 * @param values the plainest first
 * @param phrase describes the first value, if the report should say that the failure disappears with it; else empty
 */
public record PlainValues<T>(Dimension<T> dimension, List<T> values, Text phrase) {
    /** The phrase that accounts for the large numbers in a story. */
    public static final String SMALL_NUMBERS = "spec.small-numbers";

    /** A single plain value. */
    public static <T> PlainValues<T> of(Dimension<T> dimension, T value) {
        return new PlainValues<>(dimension, List.of(value), Text.EMPTY);
    }

    /** The lower a value of {@code dimension}, the plainer it is. */
    public static <T extends Comparable<T>> PlainValues<T> lowest(Dimension<T> dimension) {
        return new PlainValues<>(
                dimension, dimension.values().stream().distinct().sorted().toList(), Text.EMPTY);
    }

    /** A copy with the phrase that has this key. */
    public PlainValues<T> called(String key) {
        return new PlainValues<>(dimension, values, Text.of(key));
    }

    /** The situations that have a plainer value than {@code situation}, the plainest first. */
    List<Situation> plainerThan(Situation situation) {
        return values.stream()
                .takeWhile(value -> !value.equals(situation.get(dimension)))
                .map(value -> situation.with(dimension, value))
                .toList();
    }
}
