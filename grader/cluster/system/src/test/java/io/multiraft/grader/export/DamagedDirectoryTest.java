// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.testing.Polling;
import io.multiraft.host.storage.DataDirectoryException;
import io.multiraft.host.storage.LevelDbStorage;
import io.multiraft.host.storage.NodeIdentity;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.storage.Durability;
import io.multiraft.storage.ForwardingStorage;
import io.multiraft.storage.Storage;
import io.multiraft.storage.WriteBatch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rescue exports what it can read, and says what it cannot. */
@Tag("ci")
class DamagedDirectoryTest {
    private static final NodeIdentity OWNER = new NodeIdentity("shard", "1-1");

    @TempDir
    Path folder;

    private final Map<String, String> written = new TreeMap<>();
    private final Map<String, String> exported = new TreeMap<>();
    private final List<String> lines = new ArrayList<>();

    /** Puts the keys k100 to k199. Each write is a commit, and {@code uncommitted} are only in Raft's log. */
    private void write(int repetitions, KvCommand... uncommitted) throws Exception {
        IntStream.range(100, 200).forEach(key -> written.put("k" + key, ("<" + key + ">").repeat(repetitions)));
        List<KvCommand> commands = new ArrayList<>();
        written.forEach((key, value) -> commands.add(KvCommands.command(Operation.PUT, key, value)));
        commands.addAll(List.of(uncommitted));
        try (LevelDbStorage storage = open()) {
            Storage committing = new ForwardingStorage(storage) {
                @Override
                public void write(Durability durability, WriteBatch batch) {
                    super.write(durability, batch);
                    storage.commit();
                }
            };
            Follower.receive(committing, commands, uncommitted.length);
        }
    }

    private LevelDbStorage open() throws DataDirectoryException {
        return LevelDbStorage.open(folder, OWNER, warning -> {});
    }

    /** The first start moves the records to LevelDB's log and to value files, and the second one to a table. */
    private void restart(int times) throws Exception {
        for (int i = 0; i < times; i++) {
            LevelDbStorage storage = open();
            try (storage) {
                Polling polling = new Polling();
                while (files("log", ".log").size() > 1) {
                    polling.pause("the flush has not removed the old segment");
                }
            }
        }
    }

    private List<Path> files(String directory, String part) {
        return FileAccess.list(folder.resolve(directory)).stream()
                .filter(file -> file.getFileName().toString().contains(part))
                .sorted()
                .toList();
    }

    /** Changes the last occurrence of {@code text}. The state is stored after Raft's log. */
    private static void damage(Path file, String text) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf(text)] ^= 0x55;
        Files.write(file, bytes);
    }

    /** Returns the keys that are missing. All others must be right. */
    private Set<String> rescue() {
        assertThatThrownBy(this::open).hasMessageContaining("is corrupt");
        try (StoppedServer server = StoppedServer.open(folder, (record, layers) -> Follower.CODE, lines::add)) {
            List<String> gaps = server.list(new TreeSet<>(), Follower.listerInto(exported));
            assertThat(gaps).last().asString().startsWith(folder + " is damaged");
            lines.addAll(gaps);
        }
        assertThat(written.entrySet().containsAll(exported.entrySet()))
                .as("all values are right")
                .isTrue();
        return Sets.difference(written.keySet(), exported.keySet());
    }

    private List<String> namedKeys() {
        return lines.stream()
                .filter(line -> line.startsWith("the value of this key"))
                .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                .sorted()
                .toList();
    }

    @Test
    void aLostValueIsNamedUnlessTheLogReplacesIt() throws Exception {
        write(
                1_000,
                KvCommands.command(Operation.APPEND, "k120", "+"),
                KvCommands.command(Operation.PUT, "k130", "new"),
                KvCommands.command(Operation.DELETE, "k140", ""));
        written.put("k130", "new");
        written.remove("k140");
        restart(1);
        for (String value : List.of("<110>", "<120>", "<130>", "<140>")) {
            damage(files("db", ".values").get(1), value);
        }
        assertThat(rescue()).containsExactly("k110", "k120").containsExactlyElementsOf(namedKeys());
    }

    @Test
    void allKeysOfAMissingValueFileAreNamed() throws Exception {
        write(1_000, KvCommands.command(Operation.PUT, "small", "1"));
        written.put("small", "1");
        restart(1);
        Files.delete(files("db", ".values").get(1));
        assertThat(rescue()).hasSize(100).containsExactlyElementsOf(namedKeys());
    }

    @Test
    void theStoredStateIsExportedIfRaftsLogIsDamaged() throws Exception {
        write(1_000);
        restart(1);
        damage(files("db", ".values").get(0), "<150>");
        assertThat(rescue()).isEmpty();
        assertThat(lines).anyMatch(line -> line.contains("the stored state at index 101"));
    }

    @Test
    void aDamagedTableLosesOneBlockAndNamesItsNeighbours() throws Exception {
        write(200);
        restart(2);
        damage(Iterables.getLast(files("db", ".sst")), "<150>");
        damage(Iterables.getLast(files("db", ".sst")), "<150>".repeat(200)); // now only in Raft's log
        assertThat(rescue()).contains("k150").hasSizeLessThan(6);
        assertThat(lines).anyMatch(line -> line.matches(".* between \".*k1..\" and \".*k1..\" .*"));
    }

    @ParameterizedTest
    @CsvSource({"log, .log, 0", "db, .log, 1", "db, .sst, 2"})
    void aLogThatWasNeverCompactedReplacesADamagedState(String directory, String suffix, int restarts)
            throws Exception {
        write(200);
        restart(restarts);
        damage(Iterables.getLast(files(directory, suffix)), "<170>");
        assertThat(rescue()).isEmpty();
        assertThat(lines).anyMatch(line -> line.contains("the keys were rebuilt"));
    }

    @Test
    void theCommitsAfterADamagedOneAreRead() throws Exception {
        write(200);
        damage(files("log", ".log").get(0), "<170>");
        damage(files("log", ".log").get(0), "entry/");
        assertThat(rescue()).containsExactly("k170");
        assertThat(lines).anyMatch(line -> line.contains("Their keys are unknown"));
    }

    @ParameterizedTest
    @CsvSource({"db, MANIFEST", "db, CURRENT", "log, .log"})
    void aMissingFileWithoutRecordsLosesNoKey(String directory, String name) throws Exception {
        write(1_000);
        restart(2);
        Files.delete(files(directory, name).get(0));
        assertThat(rescue()).isEmpty();
    }
}
