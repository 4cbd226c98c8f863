// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.harness;

import io.multiraft.config.ConfigResult;
import io.multiraft.kv.KvResult;
import io.multiraft.raft.ReadIndex;

/** Describes the result of a command or of a read index request, for failure messages, traces and HTML pages. */
public final class ResultText {
    private ResultText() {}

    /** Describes {@code result} in a few words. */
    public static String of(Object result) {
        if (result instanceof KvResult.Found found) {
            return FieldText.of(found.value());
        } else if (result instanceof KvResult.Done) {
            return "done";
        } else if (result instanceof KvResult.NoSuchKey) {
            return "no such key";
        } else if (result instanceof KvResult.TooLarge tooLarge) {
            return "too large: the limit is " + tooLarge.limitBytes() + " bytes";
        } else if (result instanceof KvResult.GaveUp gaveUp) {
            return "gave up: " + gaveUp.reason();
        } else if (result instanceof ConfigResult.Changed changed) {
            return "version " + changed.version();
        } else if (result instanceof ConfigResult.Found found) {
            return "version " + found.config().version() + ": " + found.config().buckets();
        } else if (result instanceof ConfigResult.NoSuchVersion) {
            return "no such version";
        } else if (result instanceof ConfigResult.Refused refused) {
            return "refused: " + refused.message();
        } else if (result instanceof ConfigResult.GaveUp gaveUp) {
            return "gave up: " + gaveUp.reason();
        } else if (result instanceof ReadIndex.Ready ready) {
            return "the read index " + ready.index();
        } else if (result instanceof ReadIndex.NotLeader notLeader) {
            return "NotLeader with "
                    + notLeader.leaderHint().map(leader -> "the hint " + leader).orElse("no hint");
        }
        return String.valueOf(result);
    }
}
