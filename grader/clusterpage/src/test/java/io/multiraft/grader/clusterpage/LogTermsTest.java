// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.raft.rpc.AppendEntriesRequest;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LogTermsTest {
    private final LogTerms log = new LogTerms();

    private void add(long prevLogIndex, long prevLogTerm, long... terms) {
        AppendEntriesRequest.Builder request =
                AppendEntriesRequest.newBuilder().setPrevLogIndex(prevLogIndex).setPrevLogTerm(prevLogTerm);
        LongStream.of(terms).forEach(term -> request.addEntriesBuilder().setTerm(term));
        log.add(request.build());
    }

    /** The terms of the entries 1 to 6. */
    private String terms() {
        return ClusterView.Entry.endOfLog(1, 6, log::termAt).stream()
                .map(ClusterView.Entry::term)
                .collect(Collectors.joining());
    }

    @Test
    void theEntriesOfRequestsAreKnown() {
        add(0, 0, 1, 1, 2);
        add(3, 2, 2, 2);
        assertThat(terms()).isEqualTo("11222?");
    }

    @Test
    void aHeartbeatRevealsOneEntryAndTheEntriesUpToAnotherOfItsTerm() {
        add(5, 3);
        assertThat(terms()).isEqualTo("????3?");
        add(2, 3);
        assertThat(terms()).isEqualTo("?3333?");
    }

    @Test
    void aRepeatedRequestChangesNothing() {
        add(0, 0, 1, 1, 2, 3);
        add(1, 1, 1);
        assertThat(terms()).isEqualTo("1123??");
    }

    @Test
    void aConflictingEntryReplacesAllEntriesFromItsIndexOn() {
        add(0, 0, 1, 1, 1, 2, 2);
        add(2, 1, 4);
        assertThat(terms()).isEqualTo("114???");
    }

    @Test
    void anEntryOfAnOlderTermCanReplaceOneOfANewerTerm() { // Figure 8 (c)
        add(0, 0, 1, 3);
        add(1, 1, 2, 4);
        assertThat(terms()).isEqualTo("124???");
    }

    @Test
    void entriesThatACrashHasLostAreForgotten() {
        add(0, 0, 1, 1, 1, 2);
        log.truncateAfter(2);
        assertThat(terms()).isEqualTo("11????");
    }
}
