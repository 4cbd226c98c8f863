// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.WriteBatch;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
    private static final NodeIdentity SELF = new NodeIdentity("kv", "1");
    private static final int RECORDS = 150;

    /** Enough records for several small segments of the write-ahead log. */
    private static final int MANY_RECORDS = 400;

    private static final int SMALL_SEGMENT_BYTES = 10_000;
    private static final int SECTOR_BYTES = 512;

    @TempDir
    Path parent;

    private Path folder;
    private final List<String> warnings = new ArrayList<>();

    @BeforeEach
    void chooseFolder() {
        folder = parent.resolve("not/there/yet");
    }

    // ---- Ownership -------------------------------------------------------------------------------------------------

    @Test
    void aDirectoryInUseIsRefused() throws Exception {
        try (LevelDbStorage storage = open()) {
            assertThat(storage.get("data", Keys.ofText("a"))).isEmpty();
            assertRefused("is in use by process " + ProcessHandle.current().pid());
        }
        open().close();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @Tag("ci")
    void aRefusedAttemptInTheSameProcessDoesNotReleaseTheLock() throws Exception {
        long pid = ProcessHandle.current().pid();
        LevelDbStorage storage = open();
        try (storage) {
            assertRefused("is in use by process " + pid);
            Object inode = Files.getAttribute(folder.resolve("LOCK"), "unix:ino");
            assertThat(Files.readAllLines(Path.of("/proc/locks")))
                    .anyMatch(lock -> lock.matches(".* WRITE +" + pid + " \\S+:" + inode + " .*"));
        }
    }

    @Test
    void anotherNodesDirectoryIsRefused() throws Exception {
        open().close();
        assertThatThrownBy(() -> LevelDbStorage.open(folder, new NodeIdentity("kv", "2"), warnings::add))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessage("data directory " + folder + " belongs to node kv 1, not to node kv 2");
    }

    @Test
    void aDirectoryWithForeignFilesIsRefusedAndNotModified() throws Exception {
        Files.createDirectories(folder);
        Files.writeString(folder.resolve("thesis.tex"), "important");
        assertRefused("is not a data directory of the labs: it has no FORMAT file, but contains thesis.tex");
    }

    @Test
    void aNewerFormatIsRefusedAndNotEvenLocked() throws Exception {
        open().close();
        Files.writeString(folder.resolve("FORMAT"), "multi-raft data directory\nversion 99\nanything\n");
        Files.delete(folder.resolve("LOCK"));
        assertRefused("has format 99, but this program supports formats up to " + Migrations.CURRENT_FORMAT
                + ": start it with the newer version of the labs that has written it");
        assertThat(folder.resolve("LOCK")).doesNotExist();
    }

    @Test
    void anInvalidFormatFileIsRefused() throws Exception {
        open().close();
        Files.writeString(folder.resolve("FORMAT"), "something else\n");
        assertRefused("is not a data directory of the labs: its FORMAT file is not valid");
    }

    @Test
    void aFileInsteadOfADirectoryIsRefused() throws Exception {
        folder = parent.resolve("file");
        Files.writeString(folder, "text");
        assertThatThrownBy(this::open)
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("cannot be used");
        assertThat(Files.readString(folder)).isEqualTo("text");
    }

    @Test
    void aDirectoryWhoseCreationWasInterruptedIsUsable() throws Exception {
        Files.createDirectories(folder.resolve("db"));
        Files.writeString(folder.resolve("FORMAT"), "multi-raft data directory\nversion 5\nnode kv 1\n");
        open().close();
    }

    // ---- Corruption ------------------------------------------------------------------------------------------------

    @Test
    void aTornRecordAtTheEndOfTheWriteAheadLogIsSkippedWithAWarning() throws Exception {
        createCrashedDirectory(RECORDS, WriteAheadLog.SEGMENT_BYTES);
        Path segment = segments().getLast();
        byte[] bytes = Files.readAllBytes(segment);
        int end = usedBytes(bytes);
        Arrays.fill(bytes, (end - 1) / SECTOR_BYTES * SECTOR_BYTES, end, (byte) 0);
        Files.write(segment, bytes);
        int commits = LogFile.read(segment).records().size() - 1; // without the header
        assertRecordCount(commits);
        assertThat(commits).isLessThan(RECORDS);
        assertThat(warnings).hasSize(1).first().asString().contains("ignored an incomplete write");
        warnings.clear();
        assertRecordCount(commits);
        assertThat(warnings).isEmpty();
    }

    @Test
    void aTornRecordAtTheEndOfLevelDbsLogLosesNoData() throws Exception {
        createCrashedDirectory(MANY_RECORDS, SMALL_SEGMENT_BYTES);
        Path log = lastDatabaseFile(".log");
        byte[] bytes = Files.readAllBytes(log);
        Files.write(log, Arrays.copyOf(bytes, usedBytes(bytes) - 10));
        assertRecordCount(MANY_RECORDS);
        assertThat(warnings).hasSize(1).first().asString().contains("removed an incomplete batch");
        warnings.clear();
        assertRecordCount(MANY_RECORDS);
        assertThat(warnings).isEmpty();
    }

    @Test
    void aBatchThatWasPartlyCopiedIntoLevelDbsLogLosesNoData() throws Exception {
        createCrashedDirectory(MANY_RECORDS, SMALL_SEGMENT_BYTES);
        Path log = lastDatabaseFile(".log");
        byte[] bytes = Files.readAllBytes(log);
        Arrays.fill(bytes, usedBytes(bytes) - 10, bytes.length, (byte) 0);
        Files.write(log, bytes);

        assertRecordCount(MANY_RECORDS);
    }

    @Test
    void aGapBetweenLevelDbAndTheWriteAheadLogIsRefused() throws Exception {
        createCrashedDirectory(MANY_RECORDS, SMALL_SEGMENT_BYTES);
        Path log = lastDatabaseFile(".log");
        byte[] bytes = Files.readAllBytes(log);
        Files.write(log, Arrays.copyOf(bytes, usedBytes(bytes) / 3));
        assertThatThrownBy(this::open)
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageMatching("data directory .* is corrupt: log/\\d{10}.log is missing");
    }

    @Test
    void aFlippedBitInTheWriteAheadLogIsRefused() throws Exception {
        createCrashedDirectory(RECORDS, WriteAheadLog.SEGMENT_BYTES);
        Path segment = segments().getLast();
        int used = usedBytes(Files.readAllBytes(segment));
        assertFlippedBitsAreRefused(segment, "has an invalid checksum", 0, 6, 10, used / 2, used - 10);
        assertRecordCount(RECORDS);
    }

    @Test
    void aTruncatedSegmentIsRefused() throws Exception {
        createCrashedDirectory(RECORDS, WriteAheadLog.SEGMENT_BYTES);
        Path segment = segments().getLast();
        byte[] whole = Files.readAllBytes(segment);
        int third = LogFile.read(segment).lastRecordEnd() / 3;
        int end = LogFile.read(Arrays.copyOf(whole, third)).lastRecordEnd(); // between two commits
        Files.write(segment, Arrays.copyOf(whole, end));
        assertRefused("is corrupt: log/%s has %d bytes instead of %d"
                .formatted(segment.getFileName(), end, WriteAheadLog.SEGMENT_BYTES));
    }

    @Test
    void anEarlierSegmentWithoutItsLastRecordIsRefused() throws Exception {
        createCrashedDirectory(MANY_RECORDS, SMALL_SEGMENT_BYTES);
        List<Path> segments = segments();
        Path earlier = segments.get(segments.size() - 2);
        byte[] bytes = Files.readAllBytes(earlier);
        int end = LogFile.read(bytes).lastRecordEnd();
        int endWithoutLast = LogFile.read(Arrays.copyOf(bytes, end - 1)).lastRecordEnd();
        Arrays.fill(bytes, endWithoutLast, end, (byte) 0);
        Files.write(earlier, bytes);
        assertRefused("is corrupt: log/%s ends at byte %d instead of %d"
                .formatted(earlier.getFileName(), endWithoutLast, end));
    }

    @Test
    void aMissingSegmentIsRefused() throws Exception {
        createCrashedDirectory(MANY_RECORDS, SMALL_SEGMENT_BYTES);
        List<Path> segments = segments();
        assertThat(segments).hasSize(2);
        for (Path segment : segments) {
            assertRefusedWithout(segment, "is corrupt: log/" + segment.getFileName() + " is missing");
        }
        assertRecordCount(MANY_RECORDS);
    }

    @Test
    void aMissingWriteAheadLogIsRefused() throws Exception {
        createCrashedDirectory(RECORDS, WriteAheadLog.SEGMENT_BYTES);
        Files.move(folder.resolve("log"), parent.resolve("aside"));
        assertThatThrownBy(this::open).hasMessageEndingWith("is corrupt: log/0000000001.log is missing");
    }

    @Test
    void aLeftoverOldSegmentIsIgnoredUnlessTheNextOneContradictsIt() throws Exception {
        createCrashedDirectory(MANY_RECORDS, SMALL_SEGMENT_BYTES);
        assertThat(segments().get(0).getFileName().toString()).isGreaterThan("0000000002.log");
        createEmptySegment(1, 0);
        // The header of segment 2 wrongly says that segment 1 ends at byte 77.
        createEmptySegment(2, 77);
        assertRefused("is corrupt: log/0000000001.log ends at byte 23 instead of 77");
        createEmptySegment(1, 0);
        Files.delete(folder.resolve("log/0000000002.log"));
        assertRecordCount(MANY_RECORDS);
        open().close();
        assertThat(segments()).hasSize(1);
    }

    @Test
    void segmentFileNamesDoNotDependOnTheLocale() throws Exception {
        Locale usual = Locale.getDefault();
        Locale.setDefault(Locale.forLanguageTag("ar-EG-u-nu-arab"));
        try {
            createCrashedDirectory(RECORDS, WriteAheadLog.SEGMENT_BYTES);
            assertRecordCount(RECORDS);
        } finally {
            Locale.setDefault(usual);
        }
    }

    @Test
    void aSegmentWhoseCreationWasInterruptedIsIgnored() throws Exception {
        createCrashedDirectory(RECORDS, WriteAheadLog.SEGMENT_BYTES);
        Files.write(folder.resolve("log/0000000002.next"), new byte[1_000]);
        assertRecordCount(RECORDS);
        assertThat(warnings).isEmpty();
    }

    @Test
    void aFlippedBitInTheMiddleOrInTheLastBatchOfLevelDbsLogIsRefused() throws Exception {
        createCrashedDirectory(MANY_RECORDS, SMALL_SEGMENT_BYTES);
        Path log = lastDatabaseFile(".log");
        int used = usedBytes(Files.readAllBytes(log));
        assertFlippedBitsAreRefused(log, "has an invalid checksum", used / 2, used - 10);
    }

    @Test
    void aFlippedBitInATableIsRefused() throws Exception {
        fillAndClose(open(), RECORDS);
        open().close(); // moves the content of the write-ahead log to LevelDB's log
        open().close(); // moves the content of LevelDB's log to a table
        Path table = lastDatabaseFile(".sst");
        int size = (int) Files.size(table);
        assertFlippedBitsAreRefused(table, "has an invalid size or checksum", 0, 1_000, size - 60, size - 5);
        assertRecordCount(RECORDS);
    }

    @Test
    void aFlippedBitInTheManifestIsRefused() throws Exception {
        fillAndClose(open(), RECORDS);
        assertFlippedBitsAreRefused(TestEngine.manifestFile(folder), "has an invalid checksum", 10);
    }

    @Test
    void missingFilesOfLevelDbAreRefused() throws Exception {
        fillAndClose(open(), RECORDS);
        open().close();
        open().close();
        assertRefusedWithout(folder.resolve("db/CURRENT"), "is corrupt: db/CURRENT is missing");
        assertRefusedWithout(lastDatabaseFile(".sst"), " is missing");
        assertRefusedWithout(lastDatabaseFile(".log"), " is missing");
        assertRecordCount(RECORDS);
    }

    // ---- Helpers ---------------------------------------------------------------------------------------------------

    private LevelDbStorage open() throws DataDirectoryException {
        return open(folder, WriteAheadLog.SEGMENT_BYTES);
    }

    private LevelDbStorage open(Path path, int segmentBytes) throws DataDirectoryException {
        return LevelDbStorage.open(
                path,
                SELF,
                warnings::add,
                LevelDb.chooseFactory(warnings::add),
                new LevelDbStorage.Limits(segmentBytes, 3L * segmentBytes),
                TestEngine.INLINE);
    }

    private static void fillAndClose(LevelDbStorage storage, int records) {
        for (long i = 0; i < records; i++) {
            storage.write(
                    Durability.DURABLE, WriteBatch.put("data", Keys.ofLong(i), ByteString.copyFrom(new byte[100])));
            storage.commit();
        }
        storage.close();
    }

    /** Creates a directory as a crash leaves it, by copying one that is in use; its records are still in the logs. */
    private void createCrashedDirectory(int records, int segmentBytes) throws Exception {
        Path original = parent.resolve("used");
        LevelDbStorage storage = open(original, segmentBytes);
        for (long i = 0; i < records; i++) {
            ByteString value = ByteString.copyFromUtf8("value of a record ".repeat(4) + i);
            storage.write(Durability.DURABLE, WriteBatch.put("data", Keys.ofLong(i), value));
            storage.commit();
        }
        TestFiles.copy(original, folder);
        storage.close();
    }

    /** Creates a segment that a crash has kept from being removed. Its preallocated successor is long gone. */
    private void createEmptySegment(long number, int previousEnd) throws IOException {
        Path log = folder.resolve("log");
        new WriteAheadLog(log, SMALL_SEGMENT_BYTES, number, previousEnd, Background.THREADS).close();
        Files.delete(log.resolve(WriteAheadLog.nextFileName(number + 1)));
    }

    private void assertRecordCount(long expected) throws Exception {
        try (LevelDbStorage storage = open()) {
            assertThat(storage.get("data", Keys.ofLong(expected - 1))).isPresent();
            assertThat(storage.get("data", Keys.ofLong(expected))).isEmpty();
        }
    }

    private void assertRefusedWithout(Path file, String problem) throws Exception {
        Path aside = parent.resolve("aside");
        Files.move(file, aside);
        assertRefused(problem);
        Files.move(aside, file);
    }

    private void assertRefused(String problem) throws IOException {
        Map<File, Integer> before = contentHashes();
        assertThatThrownBy(this::open)
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageStartingWith("data directory " + folder + " ")
                .hasMessageEndingWith(problem);
        assertThat(contentHashes()).isEqualTo(before);
    }

    /** Hashes of all files except the lock file, which changes because it contains the id of the last process. */
    private Map<File, Integer> contentHashes() throws IOException {
        Map<File, Integer> content = new TreeMap<>();
        for (File file : TestFiles.filesIn(folder)) {
            if (!file.getName().equals("LOCK")) {
                content.put(file, Arrays.hashCode(Files.readAllBytes(file.toPath())));
            }
        }
        return content;
    }

    private Path lastDatabaseFile(String suffix) throws IOException {
        return TestEngine.filesOf(folder, suffix).getLast();
    }

    private List<Path> segments() throws IOException {
        return TestFiles.filesIn(folder.resolve("log"), ".log");
    }

    private static int usedBytes(byte[] log) {
        int end = log.length;
        while (log[end - 1] == 0) {
            end--;
        }
        return end;
    }

    /** Flips a bit at each offset in turn, and restores the file afterwards. */
    private void assertFlippedBitsAreRefused(Path file, String problem, int... offsets) throws IOException {
        byte[] intact = Files.readAllBytes(file);
        for (int at : offsets) {
            byte[] damaged = intact.clone();
            damaged[at] ^= 4;
            Files.write(file, damaged);
            assertRefused("is corrupt: " + file.getParent().getFileName() + "/" + file.getFileName() + " " + problem);
        }
        Files.write(file, intact);
    }
}
