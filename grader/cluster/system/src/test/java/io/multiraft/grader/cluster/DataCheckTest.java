// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.raft.StateMachine;
import io.multiraft.storage.Keys;
import io.multiraft.storage.WriteBatch;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DataCheckTest {
    private final SimulatedCluster cluster = new SimulatedCluster(1);
    private SimulatedCluster.Group group;
    private SimulatedCluster.Client client;

    private void start(SimulatedCluster.Kind kind) {
        group = cluster.addGroup(kind, 3);
        group.founders.forEach(SimulatedServer::start);
        client = cluster.connect(group.addresses());
        assertThat(client.put("a", SimulatedCluster.PATIENCE)).isTrue();
        cluster.run(1);
    }

    private void change(int server, String record, String value) {
        group.servers
                .get(server - 1)
                .tamper(WriteBatch.put(StateMachine.KEYSPACE, Keys.ofText(record), Keys.ofText(value)));
    }

    private List<String> problems() {
        try (UnaryCalls calls = cluster.newCalls()) {
            return new DataCheck(group.addresses(), calls)
                    .run().problems().stream().map(Text::toString).toList();
        }
    }

    @ParameterizedTest
    @CsvSource({"KV, record/a", "RAFT_ONLY, key/a"})
    void aServerWithOneChangedValueIsNamedAndItsReplacementAgrees(SimulatedCluster.Kind kind, String record) {
        start(kind);
        assertThat(problems()).isEmpty();
        change(2, record, "b");
        assertThat(problems())
                .singleElement()
                .asString()
                .startsWith("The data of s:2 differs")
                .contains("./lab group replace s:2");

        SimulatedServer wrong = group.servers.get(1);
        wrong.stop();
        group.replace(wrong);
        group.servers.remove(wrong);
        assertThat(problems()).isEmpty();
    }

    @Test
    void whatAServiceStoresForItselfMayDiffer() {
        start(SimulatedCluster.Kind.KV);
        change(1, "bytes since the last compaction", "17");
        assertThat(problems()).isEmpty();
    }

    @Test
    void withoutAMajorityNoServerIsBlamed() {
        start(SimulatedCluster.Kind.KV);
        change(1, "record/a", "b");
        group.servers.get(2).stop();
        assertThat(problems())
                .satisfiesExactly(
                        first -> assertThat(first).contains("no majority").doesNotContain("replace"),
                        second -> assertThat(second).startsWith("The data of s:3 was not compared"));
    }

    /** The load ends at various moments of the check. Its key is the last one, which is read several slices later. */
    @ParameterizedTest
    @ValueSource(ints = {3, 5, 8, 12, 1_000})
    void serversUnderLoadAreComparedAtTheSameIndex(int appends) {
        start(SimulatedCluster.Kind.KV);
        for (int i = 0; i < 3 * 3_000; i++) {
            change(1 + i % 3, "record/" + i / 3, "filler");
        }
        client.process().execute(done -> keepAppending(appends), Duration.ofMillis(10));
        assertThat(problems()).isEmpty();
        change(3, "record/a", "b");
        assertThat(problems()).singleElement().asString().startsWith("The data of s:3 differs");
    }

    private void keepAppending(int count) {
        if (count > 0) {
            client.client().execute(KvCommands.command(Operation.APPEND, "z", "+"), result -> keepAppending(count - 1));
        }
    }
}
