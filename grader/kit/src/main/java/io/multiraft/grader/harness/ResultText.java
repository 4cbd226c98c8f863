// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.harness;

import io.multiraft.config.ConfigResult;
import io.multiraft.grader.check.txn.TxnText;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvResult;
import io.multiraft.raft.ReadIndex;
import io.multiraft.txn.TxnResult;

/** Describes the result of a command or of a read index request, for failure messages, traces and HTML pages. */
public final class ResultText {
    private ResultText() {}

    /** Describes {@code result} in a few words. */
    public static Text of(Object result) {
        if (result instanceof KvResult.Found found) {
            return Text.of("result.value", FieldText.describe(found.value()));
        } else if (result instanceof KvResult.Done) {
            return Text.of("result.done");
        } else if (result instanceof KvResult.NoSuchKey) {
            return Text.of("result.no-such-key");
        } else if (result instanceof KvResult.TooLarge tooLarge) {
            return Text.of("result.too-large", tooLarge.limitBytes());
        } else if (result instanceof KvResult.GaveUp gaveUp) {
            return Text.of("result.gave-up", gaveUp.reason());
        } else if (result instanceof ConfigResult.Changed changed) {
            return Text.of("result.version", changed.version());
        } else if (result instanceof ConfigResult.Found found) {
            return Text.of(
                    "result.config", found.config().version(), found.config().buckets());
        } else if (result instanceof ConfigResult.NoSuchVersion) {
            return Text.of("result.no-such-version");
        } else if (result instanceof ConfigResult.Refused refused) {
            return Text.of("result.refused", refused.message());
        } else if (result instanceof ConfigResult.GaveUp gaveUp) {
            return Text.of("result.gave-up", gaveUp.reason());
        } else if (result instanceof TxnResult ofTransaction) {
            return TxnText.of(ofTransaction);
        } else if (result instanceof ReadIndex.Ready ready) {
            return Text.of("result.read-index", ready.index());
        } else if (result instanceof ReadIndex.NotLeader notLeader) {
            return notLeader
                    .leaderHint()
                    .map(leader -> Text.of("result.not-leader", leader))
                    .orElse(Text.of("result.not-leader-without-hint"));
        }
        return Text.verbatim(result);
    }
}
