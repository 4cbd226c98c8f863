// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.txn;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.txn.Footprint.Read;
import io.multiraft.grader.check.txn.Footprint.Write;
import io.multiraft.grader.text.Text;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Traces the values that were read back to their writers, and infers dependencies from that. Every anomaly that it finds
 * is real. It finds all if the only writes are appends of unique elements, and there are no conditions.
 */
final class ReadAnalysis {
    /** A read, and the writers of its value in their order. */
    private record TracedRead(RecordedTxn reader, Read read, List<RecordedTxn> writers) {
        Dependency shows(Dependency.Kind kind, RecordedTxn from, RecordedTxn to) {
            return new Dependency(kind, from, to, reader, Optional.of(read));
        }
    }

    private final List<RecordedTxn> history;
    private final Map<ByteString, KeyWrites> writes = new HashMap<>();
    private final List<TracedRead> tracedReads = new ArrayList<>();
    private final DependencyGraph graph = new DependencyGraph();

    ReadAnalysis(List<RecordedTxn> history) {
        this.history = history;
        history.forEach(txn ->
                txn.footprint.writes().forEach((key, write) -> writesTo(key).add(txn, write)));
    }

    private KeyWrites writesTo(ByteString key) {
        return writes.computeIfAbsent(key, each -> new KeyWrites());
    }

    Optional<Anomaly> findAnomaly() {
        for (RecordedTxn txn : history) {
            if (!txn.hasWellFormedResult()) {
                return Optional.of(new Anomaly(
                        "malformed-result",
                        Text.of("txn-history.returned", txn.name(), TxnText.of(txn.result)),
                        List.of(txn),
                        Set.of()));
            }
        }
        for (RecordedTxn txn : Iterables.filter(history, each -> !each.isPending() && !each.footprint.isEmpty())) {
            graph.add(txn);
            for (Read read : txn.footprint.reads()) {
                Optional<Anomaly> anomaly = trace(txn, read);
                if (anomaly.isPresent()) {
                    return anomaly;
                }
            }
        }
        // added only at the end, so that no explanation rests on another inference of this kind
        tracedReads.stream().flatMap(this::placeOtherWriters).toList().forEach(graph::add);
        return graph.cycle().map(Dependency::anomalyOf);
    }

    /** After no anomaly was found: whether the first order that the dependencies allow explains all results. */
    boolean hasSerialOrder() {
        Map<ByteString, Write> state = new HashMap<>();
        for (RecordedTxn txn : graph.order()) {
            if (!txn.footprint.reads().stream()
                    .allMatch(read -> read.holds(
                            state.getOrDefault(read.key(), Write.NONE).value()))) {
                return false;
            }
            txn.footprint.writes().forEach((key, write) -> state.merge(key, write, Write::then));
        }
        return true;
    }

    private Optional<Anomaly> trace(RecordedTxn reader, Read read) {
        if (read.contradictsOwnWrite()) {
            return Optional.of(anomaly("own-write", reader, read, Optional.empty()));
        } else if (!read.isExternal()) {
            return Optional.empty();
        }
        Optional<KeyWrites.Origin> origin =
                writesTo(read.key()).originOf(read.externalBytes(), writer -> canSee(reader, writer));
        if (origin.isEmpty() && !read.externalBytes().isEmpty()) {
            return Optional.of(explainImpossibleValue(reader, read));
        } else if (origin.filter(KeyWrites.Origin::isAmbiguous).isPresent()) {
            return Optional.empty();
        }
        TracedRead traced = new TracedRead(
                reader, read, origin.map(KeyWrites.Origin::writers).orElse(List.of()));
        tracedReads.add(traced);
        Set<RecordedTxn> seen = new HashSet<>();
        RecordedTxn next = reader;
        for (RecordedTxn writer : traced.writers.reversed()) {
            if (!seen.add(writer)) {
                return Optional.of(anomaly("duplicate-write", reader, read, Optional.of(writer)));
            }
            graph.add(writer);
            graph.add(traced.shows(
                    next.equals(reader) ? Dependency.Kind.WRITE_READ : Dependency.Kind.WRITE_WRITE, writer, next));
            if (!writer.returnsBefore(reader)) {
                graph.add(traced.shows(Dependency.Kind.WRITE_READ, writer, reader));
            }
            next = writer;
        }
        return Optional.empty();
    }

    private static boolean canSee(RecordedTxn reader, RecordedTxn writer) {
        return !writer.equals(reader) && !reader.returnsBefore(writer);
    }

    /** A write that is not part of a value comes after the read, or before the put or deletion that the value starts with. */
    private Stream<Dependency> placeOtherWriters(TracedRead traced) {
        RecordedTxn reader = traced.reader;
        KeyWrites all = writesTo(traced.read.key());
        Set<RecordedTxn> seen = new HashSet<>(traced.writers);
        Optional<RecordedTxn> first = traced.writers.stream().findFirst();
        boolean startsWithPut = first.filter(
                        txn -> txn.footprint.writes().get(traced.read.key()).replaces())
                .isPresent();
        return all.writers.stream()
                .filter(other -> canSee(reader, other) && !seen.contains(other) && graph.contains(other))
                .flatMap(other -> {
                    boolean isNeverErased = !startsWithPut
                            && all.erasers.stream()
                                    .allMatch(eraser -> !canSee(reader, eraser) || eraser.returnsBefore(other));
                    if (isNeverErased || seen.stream().anyMatch(writer -> graph.directlyPrecedes(writer, other))) {
                        return Stream.of(traced.shows(Dependency.Kind.READ_WRITE, reader, other));
                    }
                    return first
                            .filter(writer -> graph.directlyPrecedes(other, reader) && !other.returnsBefore(writer))
                            .map(writer -> traced.shows(Dependency.Kind.WRITE_WRITE, other, writer))
                            .stream();
                });
    }

    /** Splits the value again, this time into single operations, and including those that the reader must not see. */
    private Anomaly explainImpossibleValue(RecordedTxn reader, Read read) {
        KeyWrites attempted = new KeyWrites();
        history.forEach(txn -> singleWrites(txn, read.key()).forEach(write -> attempted.add(txn, write)));
        List<RecordedTxn> writers = attempted
                .originOf(read.externalBytes(), writer -> canSee(reader, writer))
                .or(() -> attempted.originOf(read.externalBytes(), writer -> !read.isCondition()))
                .map(KeyWrites.Origin::writers)
                .orElse(List.of());
        for (RecordedTxn writer : writers) {
            List<Write> single = singleWrites(writer, read.key());
            if (writer.footprint.writes().isEmpty()) {
                return anomaly("aborted-read", reader, read, Optional.of(writer));
            } else if (!canSee(reader, writer)) {
                boolean isRepeated = writer.equals(reader)
                        && !read.own().bytes().isEmpty()
                        && contains(read.externalBytes(), read.own().bytes());
                return anomaly(isRepeated ? "duplicate-write" : "future-read", reader, read, Optional.of(writer));
            }
            ByteString sum = writer.footprint.writes().get(read.key()).bytes();
            if (sum.isEmpty() || !contains(read.externalBytes(), sum)) {
                ByteString last = single.getLast().bytes();
                return anomaly(
                        last.isEmpty() || !contains(read.externalBytes(), last) ? "intermediate-read" : "torn-write",
                        reader,
                        read,
                        Optional.of(writer));
            }
        }
        return anomaly(read.isCondition() ? "wrong-condition" : "unwritten-value", reader, read, Optional.empty());
    }

    private static boolean contains(ByteString value, ByteString part) {
        return value.toString(StandardCharsets.ISO_8859_1).contains(part.toString(StandardCharsets.ISO_8859_1));
    }

    private static List<Write> singleWrites(RecordedTxn txn, ByteString key) {
        return txn.transaction.operations().stream()
                .filter(operation -> operation.getKey().equals(key))
                .map(Write::of)
                .filter(write -> !write.equals(Write.NONE))
                .toList();
    }

    private static Anomaly anomaly(String name, RecordedTxn reader, Read read, Optional<RecordedTxn> writer) {
        Text reason = writer.map(txn -> Text.of("txn-history.saw", reader.describe(read), txn.name()))
                .orElse(reader.describe(read).asSentence());
        return new Anomaly(name, reason, List.of(reader, writer.orElse(reader)), Set.of(read.key()));
    }
}
