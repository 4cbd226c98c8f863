// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import io.multiraft.grader.campaign.Situation;
import java.util.List;
import java.util.stream.Stream;

/** A fixed input of a {@link ShardModelTest}: one of the {@link io.multiraft.grader.spec.Cases}, or of a task's check. */
record ShardCase(Situation situation, List<ShardStep> steps) {
    /** Replaces each sequence by its parts, so that a failure can be shrunk step by step. */
    static ShardCase of(Situation situation, ShardStep... steps) {
        return new ShardCase(
                situation, Stream.of(steps).flatMap(ShardCase::partsOf).toList());
    }

    private static Stream<ShardStep> partsOf(ShardStep step) {
        return step instanceof ShardStep.Sequence(List<ShardStep> parts)
                ? parts.stream().flatMap(ShardCase::partsOf)
                : Stream.of(step);
    }
}
