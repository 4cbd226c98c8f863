// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static com.google.common.primitives.Bytes.concat;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.host.storage.LogFile.Tail;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class LogFileTest {
    private static final int BLOCK = 32 << 10;
    private static final int PAGE = 4 << 10;
    private static final int FRAGMENT_HEADER = 7;

    @Test
    void theOldContentOfAReusedBufferIsNotWritten() {
        byte[] record = record(1, 100);
        int offsetInTrailer = (32 << 10) - 3;
        ByteBuffer used = ByteBuffer.wrap(record(2, 1_000));

        assertThat(LogFile.encode(ByteBuffer.wrap(record), offsetInTrailer, used))
                .isSameAs(used)
                .isEqualTo(LogFile.encode(record, offsetInTrailer));
    }

    @Test
    void aFileThatIsEmptyOrContainsOnlyZerosEndsCleanly() {
        assertThat(LogFile.read(new byte[0]).tail()).isEqualTo(Tail.CLEAN);
        assertThat(LogFile.read(new byte[100_000]).tail()).isEqualTo(Tail.CLEAN);
    }

    @Property(tries = 200, seed = "20261125")
    void recordsOfAnyLengthAreReadBackAndTrailingZerosAreIgnored(
            @ForAll @Size(max = 8) List<@IntRange(max = 100_000) Integer> lengths,
            @ForAll @IntRange(max = 70_000) int zeros) {
        LogFile.Content content = LogFile.read(concat(log(lengths), new byte[zeros]));
        assertThat(content.tail()).isEqualTo(Tail.CLEAN);
        assertThat(content.records()).hasSize(lengths.size());
        for (int i = 0; i < lengths.size(); i++) {
            assertThat(content.records().get(i)).isEqualTo(record(i, lengths.get(i)));
        }
    }

    @Property(tries = 200, seed = "20261125")
    void theEncodingMatchesLevelDbsFormatAtAnyOffset(
            @ForAll @Size(max = 8) List<@IntRange(max = 100_000) Integer> lengths) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int i = 0; i < lengths.size(); i++) {
            ByteBuffer encoded = LogFile.encode(record(i, lengths.get(i)), out.size());
            byte[] bytes = new byte[encoded.remaining()];
            encoded.get(bytes);
            out.writeBytes(bytes);
        }
        assertThat(out.toByteArray()).isEqualTo(log(lengths));
    }

    @Test
    void aRecordMayStartWhereOnlyItsHeaderFitsIntoTheBlock() {
        for (int firstLength = BLOCK - 30; firstLength <= BLOCK; firstLength++) {
            for (int secondLength : new int[] {0, 1, 10, 70_000}) {
                ByteBuffer one = LogFile.encode(record(0, firstLength), 0);
                ByteBuffer other = LogFile.encode(record(1, secondLength), one.limit());
                byte[] both = new byte[one.remaining() + other.remaining()];
                one.get(both, 0, one.limit());
                other.get(both, one.limit(), other.limit());
                assertThat(both).isEqualTo(log(List.of(firstLength, secondLength)));
                LogFile.Content content = LogFile.read(both);
                assertThat(content.tail()).isEqualTo(Tail.CLEAN);
                assertThat(content.records()).hasSize(2);
                assertThat(content.records().get(1)).isEqualTo(record(1, secondLength));
            }
        }
    }

    @Property(tries = 300, seed = "20261125")
    void aFileTruncatedWithinItsLastRecordIsNotReportedAsCorrupt(
            @ForAll @Size(min = 1, max = 6) List<@IntRange(min = 1, max = 60_000) Integer> lengths,
            @ForAll @IntRange(min = 1, max = 60_000) int missing) {
        byte[] whole = log(lengths);
        int lastRecordStart = log(lengths.subList(0, lengths.size() - 1)).length;
        byte[] cut = Arrays.copyOf(whole, Math.max(lastRecordStart, whole.length - missing));
        LogFile.Content content = LogFile.read(cut);
        assertThat(content.records()).hasSize(lengths.size() - 1);
        assertThat(content.tail()).isNotEqualTo(Tail.CORRUPT);
        assertThat(content.lastRecordEnd()).isEqualTo(endOf(lengths.subList(0, lengths.size() - 1)));
        assertThat(LogFile.read(Arrays.copyOf(cut, content.lastRecordEnd())).tail())
                .isEqualTo(Tail.CLEAN);
    }

    @Property(tries = 300, seed = "20261125")
    void aLastRecordWithUnwrittenPagesIsTorn(
            @ForAll @Size(min = 1, max = 6) List<@IntRange(min = 10_000, max = 90_000) Integer> lengths,
            @ForAll Random random) {
        byte[] whole = concat(log(lengths), new byte[BLOCK]);
        int begin = endOf(lengths.subList(0, lengths.size() - 1));
        int end = endOf(lengths);
        int pages = 0;
        int lost = 0;
        for (int page = begin / PAGE; page * PAGE < end; page++) {
            pages++;
            if (random.nextBoolean()) {
                Arrays.fill(whole, Math.max(begin, page * PAGE), (page + 1) * PAGE, (byte) 0);
                lost++;
            }
        }
        LogFile.Content content = LogFile.read(whole);
        assertThat(content.tail()).isEqualTo(lost == 0 || lost == pages ? Tail.CLEAN : Tail.TORN);
        assertThat(content.records()).hasSize(lost == 0 ? lengths.size() : lengths.size() - 1);
    }

    @Property(tries = 100, seed = "20261125")
    void aPartlyWrittenHeaderIsTorn(
            @ForAll @IntRange(min = 1, max = 6) int headerBytesInFirstPage,
            @ForAll @IntRange(min = 5_000, max = 20_000) int length,
            @ForAll boolean firstPageIsLost) {
        List<Integer> lengths = List.of(PAGE - headerBytesInFirstPage - FRAGMENT_HEADER, length);
        byte[] whole = concat(log(lengths), new byte[BLOCK]);
        int begin = PAGE - headerBytesInFirstPage;
        assertThat(endOf(lengths.subList(0, 1))).isEqualTo(begin);
        byte[] written = whole.clone();
        Arrays.fill(whole, firstPageIsLost ? begin : PAGE, firstPageIsLost ? PAGE : 2 * PAGE, (byte) 0);
        boolean nothingIsLost = Arrays.equals(whole, written); // that part of the header consisted of zeros anyway

        LogFile.Content content = LogFile.read(whole);

        assertThat(content.tail()).isEqualTo(nothingIsLost ? Tail.CLEAN : Tail.TORN);
        assertThat(content.records()).hasSize(nothingIsLost ? 2 : 1);
    }

    @Property(tries = 500, seed = "20261125")
    void aChangedByteIsDetected(
            @ForAll @Size(min = 1, max = 6) List<@IntRange(min = 1, max = 60_000) Integer> lengths,
            @ForAll Random random) {
        byte[] log = log(lengths);
        int at = random.nextInt(log.length);
        byte flippedBits = (byte) (1 + random.nextInt(255));
        log[at] ^= flippedBits;
        LogFile.Content content = LogFile.read(concat(log, new byte[BLOCK]));
        if (content.tail() == Tail.CLEAN) {
            assertThat(content.records()).as("the byte is not part of a record").hasSize(lengths.size());
        } else {
            assertThat(content.tail()).isEqualTo(Tail.CORRUPT);
        }
    }

    @Test
    void noFlippedBitOfTheLastRecordPassesAsATornWrite() {
        byte[] mostlyZeros = new byte[1_200];
        mostlyZeros[0] = 7;
        mostlyZeros[1_199] = 1; // the only set bit in its sector
        for (byte[] last : List.of(record(1, 40), mostlyZeros)) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            append(out, record(0, 100));
            int begin = out.size();
            append(out, last);
            byte[] file = concat(out.toByteArray(), new byte[PAGE]);
            for (int bit = 8 * begin; bit < 8 * out.size(); bit++) {
                byte[] damaged = file.clone();
                damaged[bit / 8] ^= (byte) (1 << (bit % 8));
                LogFile.Content content = LogFile.read(damaged);
                if (content.tail() != Tail.CORRUPT) {
                    assertThat(content.records())
                            .as("bit %d", bit)
                            .hasSize(2)
                            .last()
                            .isEqualTo(last);
                }
            }
        }
    }

    @Test
    void aTearThatLosesASingleBitIsNotReportedAsCorrupt() {
        byte[] record = record(0, PAGE - FRAGMENT_HEADER + 1);
        record[record.length - 1] = 4;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        append(out, record);
        LogFile.Content content = LogFile.read(concat(Arrays.copyOf(out.toByteArray(), PAGE), new byte[PAGE]));
        assertThat(content.tail()).isEqualTo(Tail.CLEAN);
        assertThat(content.records()).containsExactly(record);
    }

    @Test
    void corruptionIsDistinguishedFromATornRecord() {
        List<Integer> lengths = Collections.nCopies(50, 1_000);
        byte[] withUnwrittenPage = concat(log(lengths), new byte[BLOCK]);
        Arrays.fill(withUnwrittenPage, 8_192, 12_288, (byte) 0);
        assertThat(LogFile.read(withUnwrittenPage).tail())
                .as("an unwritten page with other records after it")
                .isEqualTo(Tail.CORRUPT);
        byte[] withFlippedBit = concat(log(lengths), new byte[BLOCK]);
        withFlippedBit[endOf(lengths) - 500] ^= 1;
        assertThat(LogFile.read(withFlippedBit).tail())
                .as("a flipped bit in the last record")
                .isEqualTo(Tail.CORRUPT);
    }

    // ---- An independent encoder of LevelDB's log format ------------------------------------------------------------

    private static int endOf(List<Integer> lengths) {
        return log(lengths).length;
    }

    private static byte[] log(List<Integer> lengths) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int i = 0; i < lengths.size(); i++) {
            append(out, record(i, lengths.get(i)));
        }
        return out.toByteArray();
    }

    private static byte[] record(int number, int length) {
        byte[] record = new byte[length];
        for (int i = 0; i < length; i++) {
            record[i] = (byte) (1 + (number * 31 + i) % 255);
        }
        return record;
    }

    private static void append(ByteArrayOutputStream out, byte[] record) {
        int at = 0;
        boolean first = true;
        do {
            int left = BLOCK - out.size() % BLOCK;
            if (left < FRAGMENT_HEADER) {
                out.writeBytes(new byte[left]);
                left = BLOCK;
            }
            int length = Math.min(left - FRAGMENT_HEADER, record.length - at);
            boolean last = at + length == record.length;
            int type = first && last ? 1 : first ? 2 : last ? 4 : 3;
            appendFragment(out, type, Arrays.copyOfRange(record, at, at + length));
            at += length;
            first = false;
        } while (at < record.length);
    }

    private static void appendFragment(ByteArrayOutputStream out, int type, byte[] bytes) {
        ByteBuffer fragment =
                ByteBuffer.allocate(FRAGMENT_HEADER + bytes.length).order(ByteOrder.LITTLE_ENDIAN);
        fragment.position(4);
        fragment.putShort((short) bytes.length).put((byte) type).put(bytes);
        fragment.putInt(0, Checksum.masked(fragment, 6, bytes.length + 1));
        out.writeBytes(fragment.array());
    }
}
