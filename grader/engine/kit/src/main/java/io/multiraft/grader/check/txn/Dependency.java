// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.txn;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.txn.Footprint.Read;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * In every serial order, {@code from} precedes {@code to}. Kinds and anomalies are those of A. Adya, "Weak
 * Consistency", 1999.
 *
 * @param read the read of {@code reader} that shows this; empty for real time
 */
record Dependency(Kind kind, RecordedTxn from, RecordedTxn to, RecordedTxn reader, Optional<Read> read) {
    private static final int MAX_SHOWN = 5;

    /** Of several between two transactions, the first explains most. */
    enum Kind {
        WRITE_READ,
        READ_WRITE,
        WRITE_WRITE,
        REAL_TIME
    }

    static Anomaly anomalyOf(List<Dependency> cycle) {
        List<Dependency> rotated = new ArrayList<>(cycle);
        // a missed write is best understood last, when it is clear why it should have been seen
        Collections.rotate(
                rotated, -1 - Lists.transform(cycle, Dependency::kind).lastIndexOf(Kind.READ_WRITE));
        List<RecordedTxn> involved = new ArrayList<>();
        cycle.forEach(each -> involved.addAll(List.of(each.reader, each.from)));
        Set<ByteString> keys = cycle.stream()
                .flatMap(each -> each.read.stream())
                .map(Read::key)
                .collect(Collectors.toSet());
        List<Text> reasons = new ArrayList<>(
                rotated.stream().limit(MAX_SHOWN).map(Dependency::describe).toList());
        if (cycle.size() > MAX_SHOWN) {
            reasons.add(Text.of(
                    "txn-history.longer-cycle",
                    cycle.size() - MAX_SHOWN,
                    rotated.get(0).from.name()));
        }
        return new Anomaly(nameOf(rotated, keys.size() == 1), Text.sentences(reasons), involved, keys);
    }

    private static String nameOf(List<Dependency> cycle, boolean hasOneKey) {
        List<Kind> kinds = Lists.transform(cycle, Dependency::kind);
        int missedWrites = Collections.frequency(kinds, Kind.READ_WRITE);
        if (missedWrites > 0 && cycle.size() == 2) {
            return nameOfPair(cycle.get(0), cycle.get(1), hasOneKey);
        } else if (kinds.equals(List.of(Kind.WRITE_READ, Kind.REAL_TIME, Kind.READ_WRITE))) {
            return hasOneKey ? "stale-read" : "partly-visible";
        } else if (kinds.contains(Kind.REAL_TIME)) {
            return "real-time";
        } else if (missedWrites == 0) {
            return kinds.contains(Kind.WRITE_READ) ? "circular-flow" : hasOneKey ? "incompatible-order" : "dirty-write";
        } else if (kinds.equals(List.of(Kind.WRITE_READ, Kind.READ_WRITE, Kind.WRITE_READ, Kind.READ_WRITE))) {
            return "long-fork";
        }
        return missedWrites == 1 ? "single-anti-dependency" : "anti-dependencies";
    }

    private static String nameOfPair(Dependency first, Dependency missed, boolean hasOneKey) {
        Read read = missed.read.orElseThrow();
        Set<ByteString> written = missed.from.footprint.writes().keySet();
        if (first.kind == Kind.REAL_TIME) {
            return read.isCondition() ? "wrong-condition" : "stale-read";
        } else if (first.kind == Kind.WRITE_READ) {
            return hasOneKey ? "non-repeatable-read" : "fractured-read";
        } else if (hasOneKey) {
            return "lost-update";
        } else if (first.kind == Kind.WRITE_WRITE) {
            return "single-anti-dependency";
        }
        return Collections.disjoint(written, missed.to.footprint.writes().keySet())
                ? "write-skew"
                : "anti-dependencies";
    }

    private Text describe() {
        Text seen = read.map(reader::describe).orElse(Text.EMPTY);
        return switch (kind) {
            case WRITE_READ -> Text.of("txn-history.saw", seen, from.name());
            case READ_WRITE -> Text.of("txn-history.missed", seen, to.name());
            case WRITE_WRITE -> Text.of("txn-history.wrote-before", seen, from.name(), to.name());
            case REAL_TIME -> Text.of("txn-history.returned-before", from.name(), to.name());
        };
    }
}
