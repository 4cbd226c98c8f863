// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.raft.rpc.AppendEntriesRequest;
import org.junit.jupiter.api.Test;

class ObservedLogTest {
    private static final AppendEntriesRequest HEARTBEAT = AppendEntriesRequest.newBuilder()
            .setPrevLogIndex(1)
            .setPrevLogTerm(2)
            .build();

    private final ObservedLog log = new ObservedLog();

    @Test
    void aWrongConfirmationDoesNotChangeAKnownEntry() {
        log.set(1, 1);

        log.addConfirmed(HEARTBEAT);

        assertThat(log.text()).isEqualTo("1@1");
    }

    @Test
    void afterACrashAConfirmationCorrectsTheEntry() {
        log.set(1, 1);
        log.doubt();

        log.addConfirmed(HEARTBEAT);

        assertThat(log.text()).isEqualTo("1@2");
    }
}
