// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.txn.Transaction;
import java.util.List;
import org.junit.jupiter.api.Test;

class TxnWordsTest {
    private static Transaction parse(String words) {
        return TxnWords.parse(List.of(words.split(" ", -1)));
    }

    @Test
    void keysAndValuesMayBeEmptyOrTheNamesOfOperations() {
        assertThat(parse("expect put get expect-missing b get get delete c append d e put f "))
                .isEqualTo(Transaction.EMPTY
                        .expect("put", "get")
                        .expectMissing("b")
                        .get("get")
                        .delete("c")
                        .append("d", "e")
                        .put("f", ""));
    }

    @Test
    void aMistakeNamesItsOperation() {
        assertThatThrownBy(() -> parse("get a put b")).hasMessageContainingAll("operation 2", "put KEY VALUE");
        assertThatThrownBy(() -> parse("put a two words")).hasMessageContainingAll("operation 2", "\"words\"");
    }
}
