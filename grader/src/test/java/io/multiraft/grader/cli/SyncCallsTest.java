// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.multiraft.grader.cluster.BlockingKvClient;
import io.multiraft.grader.cluster.LocalCluster;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts system calls to check that a majority of servers syncs its storage to disk for each acknowledged write. */
@Tag("ci")
class SyncCallsTest {
    private static final int SERVERS = 3;
    private static final int WRITES = 50;

    @TempDir
    private Path folder;

    private final List<Process> processes = new ArrayList<>();

    @AfterEach
    void end() {
        processes.forEach(SyncCallsTest::end);
    }

    /** Kills the server and waits for strace to exit. Killing only strace would leave the server running. */
    private static void end(Process tracer) {
        tracer.descendants().forEach(ProcessHandle::destroyForcibly);
        try {
            tracer.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void aMajorityOfServersSyncsForEachAcknowledgedWrite() throws Exception {
        assumeTrue(canTrace(), "skipped: strace is not installed or not allowed to trace processes");
        List<Address> servers = LocalCluster.freeAddresses(SERVERS);
        for (int id = 1; id <= SERVERS; id++) {
            processes.add(start(id, servers));
        }
        Implementations code = new Implementations(new LayerCompiler(LabHome.path())
                .compile(ImplementationChoice.all("reference"), List.of(Layer.KV_CLIENT)));
        try (BlockingKvClient session = BlockingKvClient.open(
                code.kvClient().create(servers, KvClientOptions.DEFAULT.withDeadline(Duration.ofMinutes(3))),
                Duration.ofMinutes(3))) {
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

    private boolean canTrace() {
        try {
            return new ProcessBuilder("strace", "-o", folder.resolve("probe").toString(), "true")
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException e) {
            return false; // strace is not installed
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private Process start(int id, List<Address> servers) throws IOException {
        List<String> command = new ArrayList<>(List.of("strace", "-f", "-qq", "-e", "trace=msync,fdatasync,fsync"));
        command.addAll(List.of("-o", folder.resolve("calls-" + id).toString()));
        command.addAll(LabLauncher.command());
        command.addAll(List.of("server", "kv", "--until-eof", "--impl", "reference", "--id", Integer.toString(id)));
        command.addAll(List.of("--data", folder.resolve("server-" + id).toString()));
        command.addAll(List.of("--peers", servers.stream().map(Address::text).collect(Collectors.joining(","))));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("server-" + id + ".log").toFile())
                .start();
    }

    /** Number of system calls in {@code trace} that sync a file. */
    private static long syncs(Path trace) throws IOException {
        return Files.readAllLines(trace).stream()
                .filter(line -> line.contains("msync(") || line.contains("fdatasync(") || line.contains("fsync("))
                .count();
    }
}
