// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.common.collect.Lists;
import com.google.common.util.concurrent.Uninterruptibles;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Server processes on this machine. They are killed and their data is deleted when the cluster is closed. */
public final class TemporaryCluster implements AutoCloseable {
    private static final int SERVERS = 3;
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final int POLL_MILLIS = 200;

    private final String name;
    private final Path folder;
    private final List<Process> processes = new CopyOnWriteArrayList<>();

    /** Creates a cluster for the system {@code name}, but starts no servers yet. All clusters use the same disk. */
    public TemporaryCluster(String name) throws IOException {
        this.name = name;
        this.folder =
                Files.createTempDirectory(Files.createDirectories(LabHome.path().resolve(".lab/bench")), "data-");
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    /** {@code count} lists of addresses, each with a free port for each of three servers. */
    public static List<List<String>> freeAddresses(int count) {
        return Lists.partition(Lists.transform(LocalCluster.freeAddresses(count * SERVERS), Address::text), SERVERS);
    }

    /**
     * Starts three more servers.
     *
     * @param command returns the command line of a server, given its index (0 to 2) and its data directory
     */
    public void start(BiFunction<Integer, String, List<String>> command) {
        for (int i = 0; i < SERVERS; i++) {
            int index = i;
            startServer(data -> command.apply(index, data));
        }
    }

    /** Starts one more server; {@code command} returns its command line, given its data directory. */
    public void startServer(Function<String, List<String>> command) {
        int server = processes.size();
        List<String> words = command.apply(folder.resolve("server-" + server).toString());
        try {
            processes.add(new ProcessBuilder(words)
                    .redirectErrorStream(true)
                    .redirectOutput(logOf(server).toFile())
                    .start());
        } catch (IOException e) {
            throw new CannotRunException(Text.format("cluster.program-missing", words.get(0)), e);
        }
    }

    /** The file with the output of the first server that has exited, if there is one. */
    public Optional<Path> logOfExitedServer() {
        return IntStream.range(0, processes.size())
                .filter(server -> !processes.get(server).isAlive())
                .mapToObj(this::logOf)
                .findFirst();
    }

    /** The file with a server's output. It is kept until the next cluster with this name starts. */
    private Path logOf(int server) {
        return folder.resolveSibling(name + "-" + (server + 1) + ".log");
    }

    /**
     * Calls {@code findLeader} until it has a result.
     *
     * @throws CannotRunException if a server exits, or if there is no leader in time
     */
    public <T> T awaitLeader(Supplier<Optional<T>> findLeader) {
        long deadlineNanos = System.nanoTime() + START_TIMEOUT.toNanos();
        while (System.nanoTime() - deadlineNanos < 0) {
            logOfExitedServer().ifPresent(log -> {
                throw new CannotRunException(Text.format("cluster.temporary-server-exited", name, log));
            });
            Optional<T> leader = findLeader.get();
            if (leader.isPresent()) {
                return leader.get();
            }
            Uninterruptibles.sleepUninterruptibly(POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
        throw new CannotRunException(
                Text.format("cluster.temporary-without-leader", name, START_TIMEOUT.toSeconds(), logOf(0)));
    }

    @Override
    public synchronized void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        FileAccess.deleteFolder(folder);
    }
}
