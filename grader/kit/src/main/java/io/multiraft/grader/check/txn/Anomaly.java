// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.txn;

import com.google.protobuf.ByteString;
import io.multiraft.grader.text.Text;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * Why a history is not strictly serializable.
 *
 * @param name the end of the key in the catalogue
 * @param involved the transactions that contradict each other, first the one whose result shows it
 */
record Anomaly(String name, Text reason, List<RecordedTxn> involved, Set<ByteString> keys) {
    private static final int MAX_WORDS = 85;

    Text summary() {
        return Text.of("txn-history." + name, reason);
    }

    /** The summary, and as many of the transactions as a short message can hold. */
    Text facts() {
        Text facts = summary();
        for (RecordedTxn each : involved.stream()
                .distinct()
                .sorted(Comparator.comparingInt(txn -> txn.number))
                .toList()) {
            Text longer = Text.sentences(facts, each.describe(keys).asSentence());
            if (longer.toString().split(" ", -1).length > MAX_WORDS) {
                break;
            }
            facts = longer;
        }
        return facts;
    }
}
