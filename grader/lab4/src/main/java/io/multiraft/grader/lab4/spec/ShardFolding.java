// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.shard.ShardTrait;
import io.multiraft.grader.spec.Folding;
import io.multiraft.grader.spec.StoryTrait;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Set;

/** Which sentences of a {@link ShardModelTest} make one event, and which of them a long story leaves out. */
final class ShardFolding {

    private ShardFolding() {}

    static Folding of(ShardTestProfile profile) {
        return new Folding(
                Set.of(StoryTrait.INTRODUCTION, StoryTrait.DURATION),
                (sentence, facts) -> isRoutine(profile, sentence, facts));
    }

    /**
     * A message is routine if it belongs to another handover than the failure, or to a later step. But a bucket that has
     * arrived in several chunks may have been damaged then.
     */
    private static boolean isRoutine(ShardTestProfile profile, Text sentence, Text facts) {
        return sentence.is(ShardTrait.TRANSFER)
                && (differ(Argument.Type.BUCKET, sentence, facts)
                        || (differ(Argument.Type.VERSION, sentence, facts) && !sentence.has(ShardTrait.CHUNK))
                        || (sentence.has(ShardTrait.DELETE) && !profile.hasDeletion()));
    }

    private static boolean differ(Argument.Type type, Text sentence, Text facts) {
        List<Object> named = new Finding(null, facts).valuesOf(type).toList();
        return !named.isEmpty() && new Finding(null, sentence).valuesOf(type).noneMatch(named::contains);
    }
}
