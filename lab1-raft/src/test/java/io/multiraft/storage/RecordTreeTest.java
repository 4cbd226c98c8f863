// SPDX-License-Identifier: Apache-2.0
package io.multiraft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RecordTreeTest {
    private final Random random = new Random(1);

    @Test
    void aTreeAndItsEarlierCopiesBehaveLikeSortedMaps() {
        RecordTree tree = RecordTree.EMPTY;
        NavigableMap<ByteString, ByteString> model = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
        for (int round = 0; round < 100; round++) {
            RecordTree earlier = tree;
            Map<ByteString, ByteString> earlierModel = new TreeMap<>(model);
            for (int i = 0; i < 30; i++) {
                ByteString added = key();
                ByteString removed = key();
                assertThat(Optional.ofNullable(tree.get(removed))).isEqualTo(Optional.ofNullable(model.get(removed)));
                tree = tree.plus(added, Keys.ofLong(i)).minus(removed);
                model.put(added, Keys.ofLong(i));
                model.remove(removed);
            }
            ByteString from = key();
            ByteString to = key();
            List<ByteString> inRange = model.tailMap(from).keySet().stream()
                    .filter(key -> to.isEmpty() || model.comparator().compare(key, to) < 0)
                    .toList();
            assertThat(tree.range(from, to)).toIterable().map(StoredRecord::key).isEqualTo(inRange);
            tree = tree.minusRange(from, to);
            inRange.forEach(model::remove);
            assertThat(List.copyOf(tree.entrySet())).isEqualTo(List.copyOf(model.entrySet()));
            assertThat(earlier).isEqualTo(earlierModel);
        }
    }

    @Test
    void keysInOrderDoNotOverflowTheStack() {
        RecordTree tree = RecordTree.EMPTY;
        for (int i = 0; i < 30_000; i++) {
            tree = tree.plus(Keys.ofLong(30_000 + i), ByteString.EMPTY).plus(Keys.ofLong(29_999 - i), ByteString.EMPTY);
        }
        assertThat(tree).hasSize(60_000);
    }

    /** Keys often have the same first eight bytes, or differ only in the number of zeros at their end. */
    private ByteString key() {
        byte[] bytes = new byte[random.nextInt(19)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (random.nextInt(4) == 0 ? random.nextInt(3) - 1 : 0);
        }
        return ByteString.copyFrom(bytes);
    }
}
