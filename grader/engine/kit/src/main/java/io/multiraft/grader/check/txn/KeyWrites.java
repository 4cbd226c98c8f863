// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.txn;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.txn.Footprint.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Writes to one key. Tells of which of them a value consists. */
final class KeyWrites {
    /** A write, and the writes before it in a value. {@code isAmbiguous} if other writes give the same bytes. */
    record Origin(RecordedTxn writer, Optional<Origin> previous, boolean isAmbiguous) {
        List<RecordedTxn> writers() {
            List<RecordedTxn> writers = new ArrayList<>();
            for (Optional<Origin> each = Optional.of(this); each.isPresent(); each = each.get().previous) {
                writers.add(each.get().writer);
            }
            return writers.reversed();
        }
    }

    private record Piece(RecordedTxn writer, boolean replaces) {}

    final List<RecordedTxn> writers = new ArrayList<>();

    /** Those that delete the key or put an empty value, which leaves no trace in later values. */
    final List<RecordedTxn> erasers = new ArrayList<>();

    private final Map<ByteString, List<Piece>> pieces = new HashMap<>();
    private final NavigableSet<Integer> lengths = new TreeSet<>();

    void add(RecordedTxn writer, Write write) {
        if (!write.bytes().isEmpty()) {
            writers.add(writer);
            lengths.add(write.bytes().size());
            pieces.computeIfAbsent(write.bytes(), bytes -> new ArrayList<>()).add(new Piece(writer, write.replaces()));
        } else if (write.replaces()) {
            writers.add(writer);
            erasers.add(writer);
        }
    }

    /** Splits {@code value} into at most one put and any appends, which may repeat; empty if that is impossible. */
    Optional<Origin> originOf(ByteString value, Predicate<RecordedTxn> isCandidate) {
        NavigableMap<Integer, Origin> byEnd = new TreeMap<>();
        for (Integer start = 0; start != null; start = byEnd.higherKey(start)) {
            Optional<Origin> previous = Optional.ofNullable(byEnd.get(start));
            for (int length : lengths.headSet(value.size() - start, true)) {
                for (Piece piece : pieces.getOrDefault(value.substring(start, start + length), List.of())) {
                    if ((start == 0 || !piece.replaces) && isCandidate.test(piece.writer)) {
                        boolean isAmbiguous = byEnd.containsKey(start + length)
                                || previous.filter(Origin::isAmbiguous).isPresent();
                        byEnd.put(start + length, new Origin(piece.writer, previous, isAmbiguous));
                    }
                }
            }
        }
        return Optional.ofNullable(byEnd.get(value.size()));
    }
}
