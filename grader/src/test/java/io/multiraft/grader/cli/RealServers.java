// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.lab;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.multiraft.grader.cluster.BlockingKvClient;
import io.multiraft.grader.cluster.LocalCluster;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.run.RunFixture;
import io.multiraft.grader.testing.Polling;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.node.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Starts processes with the reference, and kills them after the test. */
final class RealServers implements AfterEachCallback {
    private final List<LabProcess> processes = new ArrayList<>();

    @Override
    public void afterEach(ExtensionContext context) {
        processes.forEach(LabProcess::kill);
    }

    /** Starts {@code ./lab} with the {@code words} of a command, and with its data in {@code data}. */
    LabProcess start(String words, Path data) throws IOException {
        return start(List.of(), List.of(), words, data);
    }

    LabProcess start(List<String> wrapper, List<String> javaOptions, String words, Path data) throws IOException {
        return launch(wrapper, javaOptions, words + " --impl reference", data);
    }

    /** Starts {@code cluster up} with these {@code options}, and waits until the cluster is running. */
    LabProcess up(String options, Path data) throws IOException {
        LabProcess cluster = start(("cluster up " + options).strip(), data);
        cluster.awaitLine("The cluster is running");
        return cluster;
    }

    /** Starts a server of lab 2. */
    LabProcess kv(int id, String peers, Path data) throws IOException {
        return start("server kv --id " + id + " --peers " + peers, data);
    }

    /** Like {@link #start(String, Path)}, but only the {@code words} choose code. */
    LabProcess startWithoutImpl(String words, Path data) throws IOException {
        return launch(List.of(), List.of(), words, data);
    }

    private LabProcess launch(List<String> wrapper, List<String> javaOptions, String words, Path data)
            throws IOException {
        List<String> arguments = new ArrayList<>(Splitter.on(' ').splitToList(words));
        arguments.addAll(List.of("--data", data.toString()));
        LabProcess process = LabProcess.start(wrapper, javaOptions, arguments);
        processes.add(process);
        return process;
    }

    /** The reference's client of lab 2. It waits so long that no result depends on the speed of the machine. */
    static BlockingKvClient openClient(List<Address> servers) {
        Duration timeout = Duration.ofMinutes(3);
        Implementations code = new Implementations(RunFixture.reference(List.of(Layer.KV_CLIENT)));
        return BlockingKvClient.open(
                code.kvClient().create(servers, KvClientOptions.DEFAULT.withDeadline(timeout)), timeout);
    }

    /** Repeats {@code cluster status} until it fails with a line that contains {@code text}. */
    static void awaitProblem(String text, String... destination) throws InterruptedException {
        LabCommand status = lab("cluster status --timeout 10", destination);
        Polling polling = new Polling();
        while (status.out().lines().noneMatch(line -> line.startsWith("problem: ") && line.contains(text))) {
            polling.pause(status.out());
            status = lab("cluster status --timeout 10", destination);
        }
        assertThat(status.exitCode()).isEqualTo(1);
    }

    /** Addresses at which nobody listens. */
    static List<String> freeAddresses(int count) {
        return LocalCluster.freeAddresses(count).stream().map(Address::text).toList();
    }

    /** The segments of the write-ahead log in a data directory, the oldest first. */
    static List<Path> logFilesIn(Path data) {
        return FileAccess.list(data.resolve("log")).stream()
                .filter(file -> file.toString().endsWith(".log"))
                .toList();
    }

    static void copyTree(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
