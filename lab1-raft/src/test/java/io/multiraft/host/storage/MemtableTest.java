// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemtableTest {
    private static PhysicalKey key(int number) {
        return PhysicalKey.of(2, ByteString.copyFrom(new byte[] {(byte) number}));
    }

    @ParameterizedTest
    @CsvSource({"3, 5", "1, 9", "0, 10", "20, 30"})
    void aDeletedRangeTakesItsEntriesAndTheirMemoryWithIt(int first, int end) {
        KeyRange range = new KeyRange(key(first), key(end));
        Memtable memtable = new Memtable();
        Memtable expected = new Memtable();
        expected.deleteRange(range);
        for (int i = 0; i < 10; i++) {
            Optional<ByteString> value = Optional.of(ByteString.copyFromUtf8("x".repeat(i)));
            memtable.set(key(i), value);
            if (!range.contains(key(i))) {
                expected.set(key(i), value);
            }
        }

        memtable.deleteRange(range);

        assertThat(memtable.entries()).isEqualTo(expected.entries());
        assertThat(memtable.memoryBytes()).isEqualTo(expected.memoryBytes());
    }
}
