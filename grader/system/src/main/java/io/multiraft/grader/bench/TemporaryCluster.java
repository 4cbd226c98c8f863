// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.bench;

import com.google.common.collect.Lists;
import com.google.common.util.concurrent.Uninterruptibles;
import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.grader.cluster.LocalCluster;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.LabHome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Three server processes on this machine. They are killed and their data is deleted when the cluster is closed. */
final class TemporaryCluster implements AutoCloseable {
    private static final int SERVERS = 3;
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final int POLL_MILLIS = 200;

    private final String name;
    private final Path folder;
    private final List<Process> processes = new CopyOnWriteArrayList<>();

    /** Creates a cluster for the system {@code name}, but starts no servers yet. All clusters use the same disk. */
    TemporaryCluster(String name) throws IOException {
        this.name = name;
        this.folder =
                Files.createTempDirectory(Files.createDirectories(LabHome.path().resolve(".lab/bench")), "data-");
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    /** {@code count} lists of addresses, each with a free port for every server. */
    static List<List<String>> freeAddresses(int count) {
        return Lists.partition(
                LocalCluster.freePorts(count * SERVERS).stream()
                        .map(port -> "127.0.0.1:" + port)
                        .toList(),
                SERVERS);
    }

    /**
     * Starts the servers.
     *
     * @param command returns the command line of a server, given its index (from 0) and its data directory
     */
    void start(BiFunction<Integer, String, List<String>> command) {
        for (int i = 0; i < SERVERS; i++) {
            List<String> words = command.apply(i, folder.resolve("server-" + i).toString());
            try {
                processes.add(new ProcessBuilder(words)
                        .redirectErrorStream(true)
                        .redirectOutput(logOf(i).toFile())
                        .start());
            } catch (IOException e) {
                throw new CannotRunException(
                        "cannot start " + words.get(0) + ": install it, and put it on the PATH", e);
            }
        }
    }

    /** The file with a server's output. It is kept until the next comparison. */
    private Path logOf(int server) {
        return folder.resolveSibling(name + "-" + (server + 1) + ".log");
    }

    /**
     * Calls {@code findLeader} until it has a result.
     *
     * @throws CannotRunException if a server exits, or if there is no leader in time
     */
    <T> T awaitLeader(Supplier<Optional<T>> findLeader) {
        long deadlineNanos = System.nanoTime() + START_TIMEOUT.toNanos();
        while (System.nanoTime() - deadlineNanos < 0) {
            for (int i = 0; i < SERVERS; i++) {
                if (!processes.get(i).isAlive()) {
                    throw new CannotRunException("a server of " + name + " has exited; see " + logOf(i));
                }
            }
            Optional<T> leader = findLeader.get();
            if (leader.isPresent()) {
                return leader.get();
            }
            Uninterruptibles.sleepUninterruptibly(POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
        throw new CannotRunException(
                name + " has no leader after " + START_TIMEOUT.toSeconds() + " s; see " + logOf(0));
    }

    @Override
    public synchronized void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        FileAccess.deleteFolder(folder);
    }
}
