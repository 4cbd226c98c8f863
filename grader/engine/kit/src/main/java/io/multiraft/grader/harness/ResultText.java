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
        return switch (result) {
            case KvResult.Found found -> Text.of("result.value", FieldText.describe(found.value()));
            case KvResult.Done _ -> Text.of("result.done");
            case KvResult.NoSuchKey _ -> Text.of("result.no-such-key");
            case KvResult.TooLarge tooLarge -> Text.of("result.too-large", tooLarge.limitBytes());
            case KvResult.GaveUp gaveUp -> Text.of("result.gave-up", gaveUp.reason());
            case ConfigResult.Changed changed -> Text.of("result.version", changed.version());
            case ConfigResult.Found found ->
                Text.of(
                        "result.config",
                        found.config().version(),
                        found.config().buckets());
            case ConfigResult.NoSuchVersion _ -> Text.of("result.no-such-version");
            case ConfigResult.Refused refused -> Text.of("result.refused", refused.message());
            case ConfigResult.GaveUp gaveUp -> Text.of("result.gave-up", gaveUp.reason());
            case TxnResult ofTransaction -> TxnText.of(ofTransaction);
            case ReadIndex.Ready ready -> Text.of("result.read-index", ready.index());
            case ReadIndex.NotLeader notLeader ->
                notLeader
                        .leaderHint()
                        .map(leader -> Text.of("result.not-leader", leader))
                        .orElse(Text.of("result.not-leader-without-hint"));
            case null, default -> Text.verbatim(result);
        };
    }
}
