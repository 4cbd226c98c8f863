// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.protobuf.ByteString;
import io.multiraft.grader.testing.Programs;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A process writes, restarts, frees space and migrates. At random syncs, this test opens what a power failure could leave
 * of its directory. The seed fixes the writes and the random choices, but not the timing of LevelDB's own thread.
 */
@EnabledOnOs(OS.LINUX)
class PowerFailureTest {
    private static final int KEYS = 40;
    private static final int COMMITS = 60;
    private static final int COMMITS_PER_START = 20;
    private static final LevelDbStorage.Limits LIMITS =
            new LevelDbStorage.Limits(32 << 10, 48 << 10, 2 << 10, 64 << 10);

    @TempDir
    Path folder;

    /** The process, with a directory, an engine and a seed. */
    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        StoreModel model = new StoreModel(Long.parseLong(arguments[2]));
        for (int start = 0; start < COMMITS / COMMITS_PER_START; start++) {
            try (LevelDbStorage storage =
                    TestEngine.valueOf(arguments[1]).open(directory, LIMITS, () -> Long.MAX_VALUE, notice -> {})) {
                for (int commit = 0; commit < COMMITS_PER_START; commit++) {
                    model.commitRandomChange(storage, KEYS);
                    System.out.print("committed\n"); // a single write, which no other line can interrupt
                    if (commit == COMMITS_PER_START / 2) {
                        StoreModel.rest(storage);
                    }
                }
            }
            if (start == 1) {
                new FormatFile(7, "test 1", 7).write(directory);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("ci")
    void everyAcknowledgedCommitSurvives(TestEngine engine) throws Exception {
        assertThat(run(engine, 1, 0.08)).as("power failures").isGreaterThan(15);
    }

    @ParameterizedTest
    @CsvSource({"NATIVE, 2", "NATIVE, 3", "JAVA, 4", "JAVA, 5"})
    @Tag("release")
    void thePowerMayFailAtEverySync(TestEngine engine, long seed) throws Exception {
        assertThat(run(engine, seed, 1)).as("power failures").isGreaterThan(400);
    }

    /** Returns the number of power failures. */
    private int run(TestEngine engine, long seed, double failureRate) throws Exception {
        Path root = Files.createDirectory(folder.resolve("disk")).toRealPath();
        ProcessBuilder builder = TestProcess.of(PowerFailureTest.class, 128, root.resolve("new/data"), engine, seed);
        builder.environment().put("LD_PRELOAD", compileLibrary().toString());
        List<Map<Long, ByteString>> states = statesAfterEachCommit(seed);
        List<String> otherLines = new ArrayList<>();
        Random random = new Random(seed);
        int commits = 0;
        int failures = 0;
        Process process = builder.start();
        try (DiskModel disk = new DiskModel(root);
                BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.equals("committed")) {
                    commits++;
                } else if (line.matches("(sync|rename|remove) .*")) {
                    disk.observe();
                    if (random.nextDouble() < failureRate) {
                        assertSurvives(disk, new Random(random.nextLong()), states.subList(commits, commits + 2));
                        failures++;
                    }
                    carryOut(line, disk, process);
                } else {
                    otherLines.add(line);
                }
            }
            assertThat(process.waitFor()).as("%s", otherLines).isZero();
        } finally {
            process.destroyForcibly().waitFor();
        }
        assertThat(commits).isEqualTo(COMMITS);
        return failures;
    }

    private static void carryOut(String line, DiskModel disk, Process process) throws IOException {
        if (line.startsWith("sync ")) {
            disk.sync(Path.of(line.substring("sync ".length())));
        }
        process.getOutputStream().write(0);
        process.getOutputStream().flush();
    }

    /** The commit that is in progress may or may not survive. Either engine must open the directory. */
    private void assertSurvives(DiskModel disk, Random random, List<Map<Long, ByteString>> allowed) throws Exception {
        Path image = folder.resolve("image");
        disk.writeAfterPowerFailure(image, random);
        TestEngine engine = random.nextBoolean() ? TestEngine.NATIVE : TestEngine.JAVA;
        try (LevelDbStorage storage = engine.open(image.resolve("new/data"), LIMITS)) {
            assertThat(allowed).contains(StoreModel.contentOf(storage));
        }
        MoreFiles.deleteRecursively(image, RecursiveDeleteOption.ALLOW_INSECURE);
    }

    private static List<Map<Long, ByteString>> statesAfterEachCommit(long seed) {
        StoreModel model = new StoreModel(seed);
        List<Map<Long, ByteString>> states = new ArrayList<>();
        while (states.size() < COMMITS + 2) {
            states.add(model.values());
            model.commitRandomChange(new VolatileStorage(), KEYS);
        }
        return states;
    }

    private Path compileLibrary() throws Exception {
        Path source = folder.resolve("report-syncs.c");
        Path library = folder.resolve("report-syncs.so");
        try (InputStream content = PowerFailureTest.class.getResourceAsStream("/report-syncs.c")) {
            Files.copy(content, source);
        }
        Programs.run(0, folder, "gcc", "-shared", "-fPIC", "-pthread", "-o", library.toString(), source.toString());
        return library;
    }
}
