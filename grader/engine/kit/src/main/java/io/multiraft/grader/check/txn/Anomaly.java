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
 * @param involved the transactions that contradict each other
 */
record Anomaly(String name, Text reason, List<RecordedTxn> involved, Set<ByteString> keys) {
    private static final int MAX_WORDS = 85;

    Anomaly {
        involved = involved.stream()
                .distinct()
                .sorted(Comparator.comparingInt(txn -> txn.number))
                .toList();
    }

    /** What is wrong with {@code txn}; empty if it is not involved. */
    Text problemOf(RecordedTxn txn) {
        List<String> others = involved.stream()
                .filter(each -> !each.equals(txn))
                .map(RecordedTxn::name)
                .toList();
        if (others.size() == involved.size()) {
            return Text.EMPTY;
        }
        return others.isEmpty()
                ? Text.of("txn-history.impossible")
                : Text.of("txn-history.contradicts", Text.list(others));
    }

    /** Where to find the transactions in a file. */
    Text lines() {
        return Text.list(involved.stream()
                        .map(txn -> Text.of("txn-history.called-at", txn.name(), Text.of("history.line", txn.callTime)))
                        .toList())
                .asSentence();
    }

    /** The name, the reason, and as many of the transactions as a short message can hold. */
    Text facts() {
        Text facts = Text.of("txn-history." + name, reason);
        for (RecordedTxn each : involved) {
            Text longer = Text.sentences(facts, each.describe(keys).asSentence());
            if (longer.toString().split(" ", -1).length > MAX_WORDS) {
                break;
            }
            facts = longer;
        }
        return facts;
    }
}
