// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.cluster.BlockingKvClient;
import io.multiraft.grader.cluster.LocalCluster;
import io.multiraft.grader.testing.Programs;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Counts system calls to check that a majority of servers syncs its storage to disk for each acknowledged write. */
@Tag("ci")
class SyncCallsTest {
    private static final int SERVERS = 3;
    private static final int WRITES = 50;

    @TempDir
    private Path folder;

    @RegisterExtension
    private final RealServers processes = new RealServers();

    private final List<LabProcess> tracers = new ArrayList<>();

    /** Killing only strace would leave its server running. */
    @AfterEach
    void end() {
        tracers.forEach(LabProcess::killWrapped);
    }

    @Test
    void aMajorityOfServersSyncsForEachAcknowledgedWrite() throws Exception {
        assumeTrue(
                Programs.succeeds("strace", "true"),
                "skipped: strace is not installed or not allowed to trace processes");
        List<Address> servers = LocalCluster.freeAddresses(SERVERS);
        for (int id = 1; id <= SERVERS; id++) {
            tracers.add(start(id, servers));
        }
        try (BlockingKvClient session = RealServers.openClient(servers)) {
            for (int i = 0; i < WRITES; i++) {
                ByteString value = ByteString.copyFromUtf8(Integer.toString(i));
                assertThat(session.execute(Operation.PUT, ByteString.copyFromUtf8("key"), value))
                        .isEqualTo(new KvResult.Done());
            }
        }
        end();
        List<Long> calls = new ArrayList<>();
        for (int id = 1; id <= SERVERS; id++) {
            calls.add(syncs(folder.resolve("calls-" + id)));
        }
        calls.sort(Comparator.reverseOrder());
        assertThat(calls.get(SERVERS / 2)).as("syncs of each server: " + calls).isGreaterThanOrEqualTo(WRITES);
    }

    private LabProcess start(int id, List<Address> servers) throws IOException {
        String calls = folder.resolve("calls-" + id).toString();
        List<String> strace = List.of("strace", "-f", "-qq", "-e", "trace=msync,fdatasync,fsync", "-o", calls);
        String server = "server kv --until-eof --id " + id + " --peers " + Addresses.format(servers);
        return processes.start(strace, List.of(), server, folder.resolve("server-" + id));
    }

    /** Number of system calls in {@code trace} that sync a file. */
    private static long syncs(Path trace) throws IOException {
        return Files.readAllLines(trace).stream()
                .filter(line -> line.contains("msync(") || line.contains("fdatasync(") || line.contains("fsync("))
                .count();
    }
}
