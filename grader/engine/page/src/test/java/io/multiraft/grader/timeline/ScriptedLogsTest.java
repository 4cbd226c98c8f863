// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.LogEntry;
import org.junit.jupiter.api.Test;

class ScriptedLogsTest {
    private final ScriptedLogs logs = new ScriptedLogs();

    /** A request of {@code term} with one entry of this term after an entry of term 1. */
    private static AppendEntriesRequest request(long term, long prevLogIndex) {
        return AppendEntriesRequest.newBuilder()
                .setTerm(term)
                .setPrevLogIndex(prevLogIndex)
                .setPrevLogTerm(1)
                .addEntries(LogEntry.newBuilder().setTerm(term))
                .build();
    }

    @Test
    void onlyTheMessagesOfTheLatestTermCount() {
        assertThat(logs.observe(0, request(2, 1), request(2, 1))).contains("1@1 2@2");
        assertThat(logs.observe(0, request(3, 3), request(3, 3))).contains("1..2@? 3@1 4@3");
        assertThat(logs.observe(0, request(2, 1), request(2, 1))).isEmpty();
    }

    @Test
    void aFollowerHasTheEntriesThatItConfirms() {
        AppendEntriesReply.Builder reply = AppendEntriesReply.newBuilder();

        assertThat(logs.observe(0, request(2, 1), reply.build())).isEmpty();
        assertThat(logs.observe(0, request(2, 1), reply.setSuccess(true).build()))
                .contains("1@1 2@2");
    }
}
