// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.multiraft.grader.cluster.LocalCluster;
import io.multiraft.grader.testing.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

    /** Executes a command in this process. */
    static LabCommand lab(String words, String... more) {
        return LabCommand.run(Stream.concat(Splitter.on(' ').splitToStream(words), Stream.of(more))
                .toArray(String[]::new));
    }

    /** Executes a command that must succeed, and returns its output. */
    static String outputOf(String words, String... more) {
        LabCommand command = lab(words, more);
        assertThat(command.exitCode()).as("%s", command).isZero();
        return command.out();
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
        return LocalCluster.freePorts(count).stream()
                .map(port -> "127.0.0.1:" + port)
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
