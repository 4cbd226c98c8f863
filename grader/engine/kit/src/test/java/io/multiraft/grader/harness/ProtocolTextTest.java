// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.TextFormat.ParseException;
import io.grpc.MethodDescriptor;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.kv.rpc.KvServiceGrpc;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ProtocolTextTest {
    private static final Address N1 = new Address("n1");
    private static final Address N2 = new Address("n2");

    @Test
    void requestVoteIsDescribedInOneLine() throws ParseException {
        var method = RaftServiceGrpc.getRequestVoteMethod();
        String request = "term: 6 last_log_index: 5 last_log_term: 2";
        assertThat(exchange(method, request + " candidate: 'n1'", "term: 6"))
                .containsExactly(
                        "RequestVote n1 -> n2 term=6 last=5@2", "RequestVote reply n2 -> n1 term=6 granted=false");
        // the candidate is only shown if it is not the sender
        assertThat(exchange(method, request + " candidate: 'n3'", "term: 6").get(0))
                .endsWith("last=5@2 candidate=n3");
    }

    @Test
    void appendEntriesIsDescribedInOneLine() throws ParseException {
        var method = RaftServiceGrpc.getAppendEntriesMethod();
        String heartbeat = "term: 2 leader: 'n1' prev_log_index: 1 prev_log_term: 1 leader_commit: 1";
        String request = heartbeat + " entries: [{term: 1}, {term: 1}, {term: 2}]";
        assertThat(exchange(method, request, "term: 2 conflict_index: 4"))
                .containsExactly(
                        "AppendEntries n1 -> n2 term=2 prev=1@1 entries=2..3@1,4@2 commit=1",
                        "AppendEntries reply n2 -> n1 term=2 success=false conflict=4");
        assertThat(exchange(method, heartbeat, "term: 2 conflict_index: 4 conflict_term: 1"))
                .containsExactly(
                        "AppendEntries n1 -> n2 term=2 prev=1@1 commit=1",
                        "AppendEntries reply n2 -> n1 term=2 success=false conflict=4@1");
        assertThat(exchange(method, request, "term: 2 success: true"))
                .endsWith("AppendEntries reply n2 -> n1 term=2 success=true");
    }

    @Test
    void installSnapshotIsDescribedInOneLine() throws ParseException {
        String request = "term: 2 leader: 'n1' last_included_index: 10 last_included_term: 2"
                + " offset: 40 records: {key: 'k'} done: true";
        assertThat(exchange(RaftServiceGrpc.getInstallSnapshotMethod(), request, "term: 2 done: true"))
                .containsExactly(
                        "InstallSnapshot n1 -> n2 term=2 last=10@2 offset=40 records=1 done",
                        "InstallSnapshot reply n2 -> n1 term=2 done");
    }

    @Test
    void otherMessagesAreDescribedFieldByField() throws ParseException {
        String request = "client_id: 7 sequence: 1 command: {operation: PUT key: 'k' value: '" + "v".repeat(100) + "'}";
        assertThat(exchange(KvServiceGrpc.getDoCommandMethod(), request, ""))
                .containsExactly(
                        "DoCommand n1 -> n2 client_id=7 sequence=1 command={operation=PUT key=\"k\" value=\"v…\" (100 bytes)}",
                        "DoCommand reply n2 -> n1 error=OK");
    }

    private static <M extends Message> M parse(String text, MethodDescriptor.Marshaller<M> type) throws ParseException {
        return TextFormat.parse(text, ((MethodDescriptor.ReflectableMarshaller<M>) type).getMessageClass());
    }

    /** Sends {@code request} from n1 to n2 and {@code reply} back. Returns how the trace describes the two messages. */
    private static <Q extends Message, R extends Message> List<String> exchange(
            MethodDescriptor<Q, R> method, String request, String reply) throws ParseException {
        Simulation simulation = new Simulation(1, NetworkModel.RELIABLE, DiskModel.FAST);
        List<String> received = new ArrayList<>();
        simulation.recordTo(
                line -> {
                    if (line.kind().equals("receives")) {
                        received.add(line.detail());
                    }
                },
                new ProtocolText());
        ScriptedPeer n1 = simulation.addScriptedPeer(N1);
        ScriptedPeer n2 = simulation.addScriptedPeer(N2);
        n1.send(N2, method, parse(request, method.getRequestMarshaller()));
        simulation.runUntil(1_000_000);
        n2.reply(n2.take(method, ignored -> true).orElseThrow(), parse(reply, method.getResponseMarshaller()));
        simulation.runUntil(2_000_000);
        return received;
    }
}
