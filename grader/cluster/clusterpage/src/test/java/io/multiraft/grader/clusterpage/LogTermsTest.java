// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.raft.rpc.AppendEntriesRequest;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogTermsTest {
    private final LogTerms log = new LogTerms();

    /** A request is given by its prevLogIndex, its prevLogTerm and the terms of its entries. */
    private void add(String numbers) {
        long[] values = Stream.of(numbers.split(" ")).mapToLong(Long::parseLong).toArray();
        AppendEntriesRequest.Builder request =
                AppendEntriesRequest.newBuilder().setPrevLogIndex(values[0]).setPrevLogTerm(values[1]);
        LongStream.of(values)
                .skip(2)
                .forEach(term -> request.addEntriesBuilder().setTerm(term));
        log.add(request.build());
    }

    /** The terms of the entries 1 to 6. */
    private String terms() {
        return ClusterView.Entry.endOfLog(1, 6, log::termAt).stream()
                .map(ClusterView.Entry::term)
                .collect(Collectors.joining());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            the entries of requests are known                            | 0 0 1 1 2; 3 2 2 2   | 11222?
            a heartbeat reveals one entry                                | 5 3                  | ????3?
            entries between two of the same term have that term          | 5 3; 2 3             | ?3333?
            a repeated request changes nothing                           | 0 0 1 1 2 3; 1 1 1   | 1123??
            a conflicting entry replaces all entries from its index on   | 0 0 1 1 1 2 2; 2 1 4 | 114???
            an older term can replace a newer one, as in Figure 8 (c)    | 0 0 1 3; 1 1 2 4     | 124???
            """)
    void requestsRevealTheTermsOfEntries(String rule, String requests, String expected) {
        Stream.of(requests.split("; ")).forEach(this::add);

        assertThat(terms()).as(rule).isEqualTo(expected);
    }

    @Test
    void entriesThatACrashHasLostAreForgotten() {
        add("0 0 1 1 1 2");
        log.truncateAfter(2);
        assertThat(terms()).isEqualTo("11????");
    }
}
