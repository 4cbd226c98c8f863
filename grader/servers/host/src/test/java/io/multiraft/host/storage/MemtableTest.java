// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.storage.Keys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.junit.jupiter.api.Test;

class MemtableTest {
    private static final Optional<ByteString> OLDER = Optional.of(Keys.ofText("older"));
    private static final Comparator<PhysicalKey> ORDER =
            Comparator.comparing(PhysicalKey::bytes, Arrays::compareUnsigned);
    private static final byte[] KEY_BYTES = {0, 1, 0x7f, (byte) 0x80, (byte) 0xff};

    /** What a memtable must contain. */
    private record Model(NavigableMap<PhysicalKey, Optional<ByteString>> entries, List<KeyRange> deleted) {
        Model copy() {
            return new Model(new TreeMap<>(entries), List.copyOf(deleted));
        }

        List<Map.Entry<PhysicalKey, Optional<ByteString>>> entriesIn(KeyRange range) {
            return List.copyOf(
                    entries.subMap(range.first(), range.endExclusive()).entrySet());
        }

        Optional<ByteString> get(PhysicalKey key) {
            return entries.getOrDefault(
                    key, deleted.stream().anyMatch(range -> range.contains(key)) ? Optional.empty() : OLDER);
        }
    }

    @Property(tries = 12, seed = "20261230", shrinking = ShrinkingMode.OFF)
    void aMemtableItsCopiesAndItsReplayedChangesEqualASortedMap(@ForAll long seed) throws IOException {
        RandomGenerator random = new SplittableRandom(seed);
        Model model = new Model(new TreeMap<>(ORDER), new ArrayList<>());
        Memtable memtable = random.nextBoolean() ? new Memtable() : recycled();
        ChangeList changes = new ChangeList();
        Memtable replayed = new Memtable();
        List<Runnable> checksOfCopies = new ArrayList<>();
        PhysicalKey key = randomKey(random);
        for (int round = 0; round < 8; round++) {
            for (int writes = random.nextInt(10 * IndexPage.CAPACITY); writes > 0; writes--) {
                key = random.nextInt(3) == 0 ? key.successor() : randomKey(random);
                Optional<ByteString> value = randomValue(random);
                model.entries().put(key, value);
                memtable.set(key, value);
                changes.set(key, value);
            }
            KeyRange copied = randomRange(random);
            Memtable copy = memtable.copy(copied);
            Model modelOfCopy = model.copy();
            checksOfCopies.add(() -> compare(copy, modelOfCopy, copied, random));

            KeyRange deleted = randomRange(random);
            model.entries().subMap(deleted.first(), deleted.endExclusive()).clear();
            model.deleted().add(deleted);
            memtable.deleteRange(deleted);
            changes.deleteRange(deleted);
            compare(memtable, model, KeyRange.ALL, random);
            ChangeList.replay(ByteString.copyFrom(changes.encoded()).newInput(), new IntoMemtable(replayed));
            changes.clear();
        }
        checksOfCopies.forEach(Runnable::run);
        List<Map.Entry<PhysicalKey, Optional<ByteString>>> visited = new ArrayList<>();
        replayed.forEachEntry((each, value) -> visited.add(Map.entry(each, value)));
        assertThat(visited).isEqualTo(model.entriesIn(KeyRange.ALL));
    }

    private static Memtable recycled() {
        Memtable used = new Memtable();
        ByteString value = Keys.ofText("x".repeat(Arena.MAX_BLOCK_BYTES / 4));
        for (int key = 0; key < 4; key++) {
            used.set(PhysicalKey.startOf(key), Optional.of(value));
        }
        return used.recycle();
    }

    private static void compare(Memtable memtable, Model model, KeyRange range, RandomGenerator random) {
        List<Map.Entry<PhysicalKey, Optional<ByteString>>> scanned = new ArrayList<>();
        Map.Entry<PhysicalKey, Optional<ByteString>> entry = memtable.firstEntry(range.first(), range.endExclusive());
        while (entry != null) {
            scanned.add(entry);
            entry = memtable.firstEntry(entry.getKey().successor(), range.endExclusive());
        }
        assertThat(scanned).isEqualTo(model.entriesIn(range));
        for (int i = 0; i < 100; i++) {
            PhysicalKey key = randomKey(random);
            if (range.contains(key)) {
                assertThat(memtable.get(key, any -> OLDER)).isEqualTo(model.get(key));
            }
        }
    }

    /** Keys repeat often, are prefixes of each other, and differ on both sides of the boundaries of words. */
    private static PhysicalKey randomKey(RandomGenerator random) {
        byte[] bytes = new byte[random.nextInt(16)];
        for (int i = Math.max(0, bytes.length - 3); i < bytes.length; i++) {
            bytes[i] = KEY_BYTES[random.nextInt(KEY_BYTES.length)];
        }
        return PhysicalKey.of(random.nextInt(2), ByteString.copyFrom(bytes));
    }

    private static Optional<ByteString> randomValue(RandomGenerator random) {
        if (random.nextInt(8) == 0) {
            return Optional.empty();
        }
        int usualLimit = random.nextBoolean() ? 3 : 300;
        byte[] bytes = new byte[random.nextInt(random.nextInt(5_000) == 0 ? 2 * Arena.MAX_BLOCK_BYTES : usualLimit)];
        random.nextBytes(bytes);
        return Optional.of(ByteString.copyFrom(bytes));
    }

    private static KeyRange randomRange(RandomGenerator random) {
        PhysicalKey first = randomKey(random);
        KeyRange range = switch (random.nextInt(8)) {
            case 0 -> KeyRange.ALL;
            case 1 -> new KeyRange(first, first.successor());
            default -> new KeyRange(first, randomKey(random));
        };
        return range.isEmpty() ? randomRange(random) : range;
    }

    @Test
    void overwritingAKeyTakesNoMoreMemoryAndDoesNotChangeAValueThatWasRead() {
        Memtable memtable = new Memtable();
        PhysicalKey key = PhysicalKey.of(2, Keys.ofText("applied"));
        memtable.set(key, Optional.of(Keys.ofLong(1)));
        long bytes = memtable.memoryBytes();
        Optional<ByteString> read = memtable.get(key, any -> OLDER);

        memtable.set(key, Optional.of(Keys.ofLong(2)));

        assertThat(memtable.memoryBytes()).isEqualTo(bytes);
        assertThat(read).contains(Keys.ofLong(1));
    }

    private record IntoMemtable(Memtable memtable) implements ChangeList.Target {
        @Override
        public void set(PhysicalKey key, Optional<ByteString> value) {
            memtable.set(key, value);
        }

        @Override
        public void copy(PhysicalKey key, PhysicalKey source, int length) {
            throw new AssertionError("no copy was written");
        }

        @Override
        public void deleteRange(KeyRange range) {
            memtable.deleteRange(range);
        }
    }
}
