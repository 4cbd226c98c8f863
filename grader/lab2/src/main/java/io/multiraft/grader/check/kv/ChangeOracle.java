// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.kv;

import static io.multiraft.grader.lab2.harness.EntryChanges.RECORDS;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab2.harness.EntryChanges;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.StorageReader;
import io.multiraft.storage.WriteBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks that an entry changes the state in the same way on all servers of a group, and also when a server applies it
 * again after a restart. Unlike {@link StateOracle}, it sees records that no client can read.
 *
 * <p>Usually all servers make the same writes in the same order. Only if they do not, the oracle rebuilds the records
 * from the writes of the earlier entries, and compares the net effects.
 */
public final class ChangeOracle implements Observer {
    private record Observed(SimNode node, long event, boolean wasRestored, EntryChanges changes) {}

    private final Simulation simulation;
    private final Map<Long, Observed> firstByIndex = new HashMap<>();

    /** The records after each index, as far as they have been needed. */
    private final List<MemoryStorage.Image> images = new ArrayList<>(List.of(MemoryStorage.Image.EMPTY));

    private final Map<SimNode, Long> lastIndices = new HashMap<>();

    /** The servers that have restarted, or have skipped entries by installing a snapshot. */
    private final Set<SimNode> restored = new HashSet<>();

    private Optional<Violation> violation = Optional.empty();

    /** Creates an oracle for the servers of one group. */
    public ChangeOracle(Simulation simulation) {
        this.simulation = simulation;
    }

    @Override
    public void onCrash(SimNode node) {
        restored.add(node);
    }

    @Override
    public void onEffect(SimNode node, NodeEffect effect) {
        if (effect instanceof NodeEffect.Report report && report.detail() instanceof EntryChanges changes) {
            if (changes.index() > lastIndices.getOrDefault(node, 0L) + 1) {
                restored.add(node);
            }
            lastIndices.put(node, changes.index());
            Observed second = new Observed(node, simulation.eventCount(), restored.contains(node), changes);
            Observed first = firstByIndex.putIfAbsent(changes.index(), second);
            if (first != null && violation.isEmpty()) {
                violation = differentRecord(first, second)
                        .or(() -> differentSession(first, second))
                        .map(difference -> violation(first, second, difference));
            }
        }
    }

    /** Reports a difference at the end of its event, after the oracles that know the meaning of the data have judged it. */
    @Override
    public void afterDurabilityBarrier(SimNode node) {
        if (violation.isPresent()) {
            throw violation.get();
        }
    }

    private Optional<Text> differentRecord(Observed first, Observed second) {
        if (first.changes().writes().equals(second.changes().writes())) {
            return Optional.empty();
        }
        return imageAfter(first.changes().index() - 1).flatMap(before -> {
            MemoryStorage one = replay(before, first);
            MemoryStorage other = replay(before, second);
            MemoryStorage old = new MemoryStorage(before);
            return Stream.of(first, second)
                    .flatMap(each -> each.changes().writes().stream())
                    .flatMap(write -> keysOf(write, old).stream())
                    .filter(key -> !one.get(RECORDS, key).equals(other.get(RECORDS, key)))
                    .findFirst()
                    .map(key -> new ChangeText(
                                    first.node(), one.get(RECORDS, key), second.node(), other.get(RECORDS, key))
                            .ofRecord(key, old.get(RECORDS, key)));
        });
    }

    private static List<ByteString> keysOf(WriteBatch.Operation write, StorageReader before) {
        if (write instanceof WriteBatch.DeleteRange range) {
            List<ByteString> keys = new ArrayList<>();
            try (Cursor records = before.scan(RECORDS, range.from(), range.to())) {
                records.forEachRemaining(record -> keys.add(record.key()));
            }
            return keys;
        }
        return List.of(write instanceof WriteBatch.Put put ? put.key() : ((WriteBatch.Delete) write).key());
    }

    /** Empty if a crash has discarded the only report of an entry up to {@code index}. */
    private Optional<MemoryStorage.Image> imageAfter(long index) {
        while (images.size() <= index) {
            Observed next = firstByIndex.get((long) images.size());
            if (next == null) {
                return Optional.empty();
            }
            images.add(replay(images.getLast(), next).image());
        }
        return Optional.of(images.get((int) index));
    }

    private static MemoryStorage replay(MemoryStorage.Image before, Observed entry) {
        MemoryStorage storage = new MemoryStorage(before);
        storage.write(Durability.RELAXED, new WriteBatch(entry.changes().writes()));
        return storage;
    }

    private static Optional<Text> differentSession(Observed first, Observed second) {
        Map<EntryChanges.SessionKey, Optional<ByteString>> one = first.changes().sessions();
        Map<EntryChanges.SessionKey, Optional<ByteString>> other =
                second.changes().sessions();
        if (one.equals(other)) {
            return Optional.empty();
        }
        return Stream.concat(one.keySet().stream(), other.keySet().stream())
                .filter(key -> !Objects.equals(one.get(key), other.get(key)))
                .findFirst()
                .map(key -> new ChangeText(
                                first.node(), one.getOrDefault(key, Optional.empty()),
                                second.node(), other.getOrDefault(key, Optional.empty()))
                        .ofSession(key, one.containsKey(key), other.containsKey(key)));
    }

    private static Violation violation(Observed first, Observed second, Text difference) {
        long index = first.changes().index();
        boolean isSameServer = first.node().equals(second.node());
        boolean wasSkippedOnce =
                first.changes().wasExecuted() != second.changes().wasExecuted();
        Text facts = Text.sentences(
                isSameServer
                        ? Text.of("kv.changes-differ-after-restart", first.node(), index, first.event())
                        : Text.of("kv.changes-differ", first.node(), second.node(), index, first.event()),
                difference,
                wasSkippedOnce ? Text.of("kv.executed-only-once") : Text.EMPTY,
                isSameServer ? Text.EMPTY : restorations(first, second),
                ChangeText.ofEntry(first.changes().command().get()));
        return new Violation(Property.DETERMINISM, wasSkippedOnce ? Property.EXACTLY_ONCE : null, facts);
    }

    private static Text restorations(Observed first, Observed second) {
        List<SimNode> nodes = Stream.of(first, second)
                .filter(Observed::wasRestored)
                .map(Observed::node)
                .toList();
        return nodes.isEmpty() ? Text.EMPTY : Text.of("kv.had-been-restored", Text.join("text.join.and", nodes));
    }
}
