// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.multiraft.grader.testing.Releases;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each release has left a cluster that was killed in the middle of two handovers. */
class StoredClusterTest {
    private static final Map<String, StoredCluster> CLUSTERS = new HashMap<>();

    @TempDir
    private static Path folder;

    /** Each server first waits for its former peers, so all clusters start together. */
    @BeforeAll
    static void start() throws Exception {
        for (String release : Releases.all()) {
            StoredCluster cluster = new StoredCluster();
            CLUSTERS.put(release, cluster);
            cluster.start(Releases.unpack(release, "transfer", folder.resolve(release)));
        }
    }

    @AfterAll
    static void stop() {
        CLUSTERS.values().forEach(StoredCluster::stop);
        CLUSTERS.clear();
    }

    @ParameterizedTest
    @MethodSource("io.multiraft.grader.testing.Releases#all")
    void theHandoversAreCompletedAndAllValuesAreThereAndAcceptATransaction(String release) throws Exception {
        StoredCluster cluster = CLUSTERS.get(release);
        cluster.awaitHandovers();

        List<String> expected = Files.readAllLines(folder.resolve(release + "/transfer/expected.tsv"));
        assertThat(expected).hasSize(10);
        String newKey = "written by transactions";
        for (String line : expected) {
            List<String> fields = Splitter.on('\t').splitToList(line);
            String value = fields.get(1).repeat(Integer.parseInt(fields.get(2)));
            assertThat(cluster.transact(
                            Transaction.EMPTY.append(fields.get(0), "?").append(newKey, "?")))
                    .isInstanceOf(TxnResult.Committed.class);
            cluster.execute(Operation.APPEND, fields.get(0), "!");
            assertThat(cluster.execute(Operation.GET, fields.get(0), "").equals(value + "?!"))
                    .as(fields.get(0))
                    .isTrue();
        }
        assertThat(cluster.execute(Operation.GET, newKey, "")).hasSameSizeAs(expected);
    }
}
