// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.spec.Folding;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Set;

/** Which sentences of a {@link ShardModelTest} make one event, and which of them a long story leaves out. */
final class ShardFolding {
    private static final Set<String> TRANSFERS =
            Set.of("shard-spec.neighbour-pulls", "shard-spec.neighbour-replies", "shard-spec.neighbour-pushes");

    private ShardFolding() {}

    static Folding of(ShardTestProfile profile) {
        return Folding.NONE
                .withResults(
                        "shard-spec.replies",
                        "shard-spec.replies-with",
                        "shard-spec.replies-to-client",
                        "shard-spec.neighbour-adopts")
                .withIntroductions(
                        "spec.group-size",
                        "shard-spec.request-again",
                        "shard-spec.config-without-moves",
                        "shard-spec.final-checks",
                        "shard-spec.silent-final-checks",
                        "spec.time-passed")
                .withRepetitive(
                        "shard-spec.neighbour-pulls",
                        "shard-spec.neighbour-deletes",
                        "shard-spec.neighbour-replies",
                        "shard-spec.neighbour-pushes")
                .withRoutine((sentence, facts) -> isRoutine(profile, sentence, facts));
    }

    /**
     * A message is routine if it belongs to another handover than the failure, or to a later step. But a bucket that has
     * arrived in several chunks may have been damaged then.
     */
    private static boolean isRoutine(ShardTestProfile profile, Text sentence, Text facts) {
        return TRANSFERS.contains(sentence.key())
                && (differ(Argument.Type.BUCKET, sentence, facts)
                        || (differ(Argument.Type.VERSION, sentence, facts) && !sentence.has("shard-spec.chunk"))
                        || (sentence.has("shard-spec.delete") && !profile.hasDeletion()));
    }

    private static boolean differ(Argument.Type type, Text sentence, Text facts) {
        List<Object> named = new Finding(null, facts).valuesOf(type).toList();
        return !named.isEmpty() && new Finding(null, sentence).valuesOf(type).noneMatch(named::contains);
    }
}
