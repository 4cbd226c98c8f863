// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.runfile;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ActionTextTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            deliver n1 n2 2                  | Deliver n1's message to n2
            Drop n1 -> n2 RequestVote        | Drop n1's request to n2
            hold from n2 to n1 Pull reply 3  | Hold n2's reply to n1
            run 1.5s                         | Let 1.5 s pass
            run 10000                        | Let 10 s pass
            partition [n1, n2]               | Cut off n1 n2
            timeout g1-1 shard/poll          | g1-1: Poll for changes
            timeout n1 myTimer               | timeout n1 myTimer
            join admin 1, 2                  | admin: join g1 g2
            move admin 1 → 2                 | admin: move bucket 1 to g2
            put c1 k "A b"                   | c1: put k "A b"
            """)
    void anActionIsDescribedHoweverItWasTyped(String typed, String description) {
        assertThat(new RunFile(typed).actions().get(0).description()).isEqualTo(description);
    }
}
