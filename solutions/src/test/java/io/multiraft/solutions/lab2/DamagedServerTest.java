// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab2;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import com.google.protobuf.ByteString;
import io.multiraft.grader.testing.Polling;
import io.multiraft.host.HostLimits;
import io.multiraft.host.storage.DataDirectoryException;
import io.multiraft.host.storage.DurableStorage;
import io.multiraft.host.storage.LevelDbStorage;
import io.multiraft.host.storage.NodeIdentity;
import io.multiraft.host.storage.PureJavaLevelDb;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.storage.ForwardingStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Damages a file of a crashed server: the last segment of the write-ahead log that {@link LevelDbStorage} keeps in the
 * folder {@code log}, or the last log file of LevelDB in the folder {@code db}. When the server is restarted, it must
 * either recover the state after some prefix of its writes and catch up, or refuse to start with a one-line message and
 * leave all files unchanged.
 */
@Tag("release")
class DamagedServerTest {
    /** The server whose files are damaged. It is the last one, so all lower numbers are the other servers. */
    private static final int DAMAGED_SERVER = 2;

    private static final int CLIENTS = 1;
    private static final int CLIENT = 0;
    private static final int KEYS = 3;
    private static final int TRIALS = 16;

    @TempDir
    Path folder;

    private final Map<String, String> expected = new HashMap<>();
    private int lastToken;

    /** The storage engine that opens the data directories. */
    interface Engine {
        DurableStorage open(Path path, NodeIdentity identity) throws DataDirectoryException;
    }

    static final List<Named<Engine>> ENGINES = List.of(
            named("native if available", (path, identity) -> LevelDbStorage.open(path, identity, notice -> {})),
            named("pure Java", PureJavaLevelDb::open));

    @ParameterizedTest
    @FieldSource("ENGINES")
    void aDamagedServerCatchesUpOrRefusesToStartAndNeverServesWrongData(Engine engine) throws Exception {
        Random random = new Random(5);
        int refused = 0;
        try (RealKvCluster cluster = new RealKvCluster(
                number -> new WithoutTimedFlushes(engine.open(folder.resolve("server-" + number), identity(number))),
                HostLimits.DEFAULT,
                CLIENTS)) {
            write(cluster, 60);
            cluster.halt(DAMAGED_SERVER);
            write(cluster, 20);
            for (int trial = 0; trial < TRIALS; trial++) {
                Path damagedFolder = folder.resolve("trial-" + trial);
                copy(folder.resolve("server-" + DAMAGED_SERVER), damagedFolder);
                damage(lastLogFile(damagedFolder.resolve(random.nextBoolean() ? "log" : "db")), random);
                Optional<DurableStorage> disk = tryToOpen(engine, damagedFolder);
                refused += disk.isPresent() ? 0 : 1;
                if (disk.isPresent()) {
                    restartAll(cluster, engine, disk.get());
                    write(cluster, 1); // a new leader commits earlier entries with the first entry of its own term
                    awaitSameState(cluster);
                    assertThatAllValuesAreCorrect(cluster);
                    cluster.halt(DAMAGED_SERVER);
                }
            }
            assertThat(cluster.failures()).isEmpty();
        }
        assertThat(refused)
                .as("number of refused starts; both cases must occur")
                .isBetween(1, TRIALS - 1);
    }

    /**
     * After a deletion, as in a second election, a host lets its storage flush within seconds. LevelDB's log then has
     * the only copy of the data, and almost any damage is refused. So the speed of the computer would decide whether a
     * damaged server ever starts.
     */
    private static final class WithoutTimedFlushes extends ForwardingStorage implements DurableStorage {
        private final DurableStorage storage;

        WithoutTimedFlushes(DurableStorage storage) {
            super(storage);
            this.storage = storage;
        }

        @Override
        public Uncommitted uncommitted() {
            return storage.uncommitted();
        }

        @Override
        public void commit() {
            storage.commit();
        }

        @Override
        public void reclaimSpace() {
            // This call would begin the flush.
        }

        @Override
        public void close() {
            storage.close();
        }
    }

    private static NodeIdentity identity(int number) {
        return new NodeIdentity("kv", Integer.toString(number));
    }

    private void write(RealKvCluster cluster, int appends) throws Exception {
        for (int i = 0; i < appends; i++) {
            String key = "key-" + lastToken % KEYS;
            String token = "<" + ++lastToken + ">";
            assertThat(cluster.execute(CLIENT, Operation.APPEND, key, token).get(90, SECONDS))
                    .isEqualTo(new KvResult.Done());
            expected.merge(key, token, String::concat);
        }
    }

    private void assertThatAllValuesAreCorrect(RealKvCluster cluster) throws Exception {
        for (Map.Entry<String, String> each : expected.entrySet()) {
            assertThat(cluster.execute(CLIENT, Operation.GET, each.getKey(), "").get(90, SECONDS))
                    .isEqualTo(new KvResult.Found(ByteString.copyFromUtf8(each.getValue())));
        }
    }

    /**
     * Restarts all servers, so that there is a new leader. A damaged log may have lost entries that the server had
     * acknowledged. The old leader would never send them again, because it does not decrease {@code matchIndex}; a new
     * leader starts with {@code matchIndex = 0}.
     */
    private void restartAll(RealKvCluster cluster, Engine engine, DurableStorage damaged) throws Exception {
        for (int number = 0; number < DAMAGED_SERVER; number++) {
            cluster.halt(number);
        }
        cluster.restart(DAMAGED_SERVER, damaged);
        for (int number = 0; number < DAMAGED_SERVER; number++) {
            cluster.restart(number, engine.open(folder.resolve("server-" + number), identity(number)));
        }
    }

    /** Waits until all servers have the same state. */
    private static void awaitSameState(RealKvCluster cluster) throws Exception {
        ByteString expectedState = cluster.state(0);
        Polling polling = new Polling();
        while (!cluster.state(1).equals(expectedState)
                || !cluster.state(DAMAGED_SERVER).equals(expectedState)) {
            polling.pause("the states differ");
            expectedState = cluster.state(0);
        }
    }

    // ---- damage ----------------------------------------------------------------------------------------------------

    /** Truncates the file, flips a bit or overwrites the end with zeros, as power failures and faulty disks do. */
    private static void damage(Path log, Random random) throws IOException {
        byte[] bytes = Files.readAllBytes(log);
        int used = usedBytes(bytes);
        int at = random.nextInt(used);
        switch (random.nextInt(3)) {
            case 0 -> bytes = Arrays.copyOf(bytes, at);
            case 1 -> bytes[at] ^= (byte) (1 << random.nextInt(8));
            default -> Arrays.fill(bytes, Math.max(at, used - 512), used, (byte) 0);
        }
        Files.write(log, bytes);
    }

    /** The size of the file without the zeros at its end. */
    private static int usedBytes(byte[] log) {
        int end = log.length;
        while (log[end - 1] == 0) {
            end--;
        }
        return end;
    }

    private static Optional<DurableStorage> tryToOpen(Engine engine, Path path) throws IOException {
        Map<String, Integer> before = hashes(path);
        try {
            return Optional.of(engine.open(path, identity(DAMAGED_SERVER)));
        } catch (DataDirectoryException e) {
            assertThat(e.getMessage())
                    .startsWith("data directory " + path + " ")
                    .doesNotContain("\n");
            assertThat(hashes(path)).isEqualTo(before);
            return Optional.empty();
        }
    }

    /** The hashes of all files except the lock file, which changes whenever the lock is acquired. */
    private static Map<String, Integer> hashes(Path path) throws IOException {
        Map<String, Integer> hashes = new TreeMap<>();
        for (Path file : files(path)) {
            if (!file.endsWith("LOCK")) {
                hashes.put(path.relativize(file).toString(), Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return hashes;
    }

    private static void copy(Path from, Path to) throws IOException {
        for (Path file : files(from)) {
            Path copy = to.resolve(from.relativize(file).toString());
            Files.createDirectories(copy.getParent());
            Files.copy(file, copy);
        }
    }

    private static Path lastLogFile(Path path) throws IOException {
        return files(path).stream()
                .filter(file -> file.toString().endsWith(".log"))
                .max(Path::compareTo)
                .orElseThrow();
    }

    private static List<Path> files(Path path) throws IOException {
        try (Stream<Path> files = Files.walk(path)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
