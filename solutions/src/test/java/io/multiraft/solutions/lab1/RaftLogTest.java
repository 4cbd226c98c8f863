// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.LogEntry;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class RaftLogTest {

    // ---- comparison with a model -----------------------------------------------------------------------------------

    /** The terms of all entries, including compacted ones. */
    private static final class Model {
        private final List<Long> terms = new ArrayList<>();
        private int compactedIndex;

        long lastIndex() {
            return terms.size();
        }

        long term(long index) {
            return index == 0 ? 0 : terms.get((int) index - 1);
        }
    }

    private static final int APPEND = 0;
    private static final int TRUNCATE = 1;
    private static final int COMPACT = 2;
    private static final int INSTALL_SNAPSHOT = 3;

    private record Step(int kind, int argument) {}

    @Provide
    Arbitrary<List<Step>> histories() {
        Arbitrary<Integer> kind = Arbitraries.frequency(
                Tuple.of(8, APPEND), Tuple.of(2, TRUNCATE), Tuple.of(2, COMPACT), Tuple.of(1, INSTALL_SNAPSHOT));
        return Combinators.combine(kind, Arbitraries.integers().between(0, 200))
                .as(Step::new)
                .list()
                .ofMaxSize(60);
    }

    @Property(seed = "20261125")
    void theLogAgreesWithASimpleModel(@ForAll("histories") List<Step> history) {
        RaftLog log = new RaftLog();
        Model model = new Model();
        for (Step step : history) {
            applyStep(step, log, model);
            assertThat(log.compactedIndex()).isEqualTo(model.compactedIndex);
            assertThat(log.compactedTerm()).isEqualTo(model.term(model.compactedIndex));
            assertThat(log.lastIndex()).isEqualTo(model.lastIndex());
            assertThat(log.lastTerm()).isEqualTo(model.term(model.lastIndex()));
        }
        for (long index = model.compactedIndex; index <= model.lastIndex(); index++) {
            assertThat(log.term(index)).isEqualTo(model.term(index));
            assertThat(log.matches(index, model.term(index))).isTrue();
            assertThat(log.matches(index, model.term(index) + 1)).isFalse();
        }
    }

    /** Appends an entry, truncates or compacts the log, or replaces it by a snapshot. */
    private static void applyStep(Step step, RaftLog log, Model model) {
        int entriesInLog = (int) model.lastIndex() - model.compactedIndex;
        switch (step.kind()) {
            case APPEND -> {
                long term = Math.max(1, model.term(model.lastIndex())) + step.argument() % 3;
                log.append(entry(term, 1));
                model.terms.add(term);
            }
            case TRUNCATE -> {
                if (entriesInLog > 0) {
                    int index = model.compactedIndex + 1 + step.argument() % entriesInLog;
                    log.truncateFrom(index);
                    model.terms.subList(index - 1, model.terms.size()).clear();
                }
            }
            case COMPACT -> {
                if (entriesInLog > 0) {
                    model.compactedIndex += 1 + step.argument() % entriesInLog;
                    log.compactTo(model.compactedIndex);
                }
            }
            default -> {
                long index = model.lastIndex() + 1 + step.argument();
                long term = model.term(model.lastIndex()) + 1;
                while (model.lastIndex() < index) {
                    model.terms.add(term);
                }
                model.compactedIndex = (int) index;
                log.resetTo(index, term);
            }
        }
    }

    @Property(seed = "20261125")
    void termsBeforeCompactedIndexAndAfterLastIndexAreUnknown(@ForAll @IntRange(min = 1, max = 9) int compactedIndex) {
        RaftLog log = logOf(1, 1, 1, 1, 2, 2, 2, 2, 2, 2);
        log.compactTo(compactedIndex);
        for (long outside : new long[] {compactedIndex - 1, 11, -1, Long.MAX_VALUE}) {
            assertThatThrownBy(() -> log.term(outside)).isInstanceOf(IndexOutOfBoundsException.class);
            assertThat(log.matches(outside, 0)).isFalse();
            assertThat(log.matches(outside, 1)).isFalse();
        }
        assertThatThrownBy(() -> log.get(compactedIndex))
                .isInstanceOf(IndexOutOfBoundsException.class)
                .hasMessageContaining("not " + compactedIndex);
    }

    @Test
    void compactedEntriesCanBeGarbageCollected() {
        RaftLog log = new RaftLog();
        log.append(entry(1, 10));
        log.append(entry(1, 10));
        WeakReference<LogEntry> first = new WeakReference<>(log.get(1));
        log.compactTo(1);
        for (int i = 0; i < 50 && first.get() != null; i++) {
            System.gc();
        }
        assertThat(first.get()).isNull();
    }

    // ---- entries of a request that are already in the log ----------------------------------------------------------

    @Test
    void matchingEntriesAreCountedUpToTheFirstMissingOrConflictingOne() {
        RaftLog log = logOf(1, 1, 2, 2, 3);
        assertThat(log.countMatching(1, entries(1, 2))).isEqualTo(2);
        assertThat(log.countMatching(1, entries(1, 4, 4))).isEqualTo(1);
        assertThat(log.countMatching(4, entries(3, 3))).isEqualTo(1);
        assertThat(log.countMatching(5, entries(3))).isEqualTo(0);
        assertThat(log.countMatching(5, entries())).isEqualTo(0);
    }

    @Test
    void compactedEntriesCountAsMatching() {
        RaftLog log = logOf(1, 1, 2, 2, 3);
        log.compactTo(3);
        assertThat(log.countMatching(0, entries(1, 1, 2, 2, 3, 3))).isEqualTo(5);
        assertThat(log.countMatching(0, entries(1, 1, 2, 9))).isEqualTo(3);
        assertThat(log.countMatching(0, entries(1, 1))).isEqualTo(2);
    }

    // ---- conflicts between logs (Figure 7 and the end of §5.3) -----------------------------------------------------

    /** The entry terms of two logs: their common prefix, the leader's suffix and the follower's suffix. */
    private record Logs(List<Integer> common, List<Integer> leader, List<Integer> follower) {}

    /** Diverged logs as Raft can produce them: after the common part, they have no term in common. */
    @Provide
    Arbitrary<Logs> divergedLogs() {
        Arbitrary<List<Integer>> increments =
                Arbitraries.of(0, 0, 0, 1, 2).list().ofMaxSize(12);
        return Combinators.combine(increments, increments, increments).as((common, leader, follower) -> {
            List<Integer> commonTerms = terms(1, 1, common);
            int last = commonTerms.isEmpty() ? 1 : commonTerms.get(commonTerms.size() - 1);
            // the leader has even terms, the follower has odd terms; one of them may continue with the last common term
            return new Logs(commonTerms, terms(last + last % 2, 2, leader), terms(last + 1 - last % 2, 2, follower));
        });
    }

    private static List<Integer> terms(int lowest, int factor, List<Integer> increments) {
        List<Integer> terms = new ArrayList<>();
        int term = lowest;
        for (int increment : increments) {
            term += factor * increment;
            terms.add(term);
        }
        return terms;
    }

    @Property(seed = "20261125")
    void aLeaderFindsTheLastMatchingEntryAfterFewRejections(
            @ForAll("divergedLogs") Logs logs, @ForAll @IntRange(min = 0, max = 12) int compacted) {
        RaftLog leader = logOf(logs.common(), logs.leader());
        RaftLog follower = logOf(logs.common(), logs.follower());
        int lastCommonIndex = logs.common().size();
        if (compacted > 0 && lastCommonIndex > 0) {
            follower.compactTo(Math.min(compacted, lastCommonIndex));
        }

        long nextIndex = leader.lastIndex() + 1;
        int rejections = 0;
        while (rejects(follower, nextIndex - 1, leader)) {
            long newNextIndex = nextIndexFromHint(leader, follower, nextIndex - 1);
            assertThat(newNextIndex).isLessThan(nextIndex).isGreaterThan(0);
            nextIndex = newNextIndex;
            rejections++;
        }
        assertThat(nextIndex).isEqualTo(lastCommonIndex + 1);
        assertThat(rejections)
                .isLessThanOrEqualTo(
                        1 + (int) logs.follower().stream().distinct().count());
    }

    private static boolean rejects(RaftLog follower, long prevIndex, RaftLog leader) {
        return prevIndex >= follower.compactedIndex() && !follower.matches(prevIndex, leader.term(prevIndex));
    }

    private static long nextIndexFromHint(RaftLog leader, RaftLog follower, long prevIndex) {
        return prevIndex > follower.lastIndex()
                ? leader.nextIndexAfterConflict(prevIndex, 0, follower.lastIndex() + 1)
                : leader.nextIndexAfterConflict(
                        prevIndex, follower.term(prevIndex), follower.firstIndexWithSameTerm(prevIndex));
    }

    @Test
    void withoutAHintNextIndexIsDecrementedByOne() {
        assertThat(logOf(1, 1, 2, 2).nextIndexAfterConflict(4, 0, 0)).isEqualTo(4);
    }

    @Test
    void nextIndexCanFallIntoTheCompactedPartOfTheLeadersLog() {
        RaftLog leader = logOf(1, 1, 4, 4, 4, 4);
        leader.compactTo(4);
        assertThat(leader.nextIndexAfterConflict(6, 2, 3)).isEqualTo(3);
        assertThat(leader.nextIndexAfterConflict(4, 3, 2)).isEqualTo(2);
    }

    // ---- size limits -----------------------------------------------------------------------------------------------

    @Property(seed = "20261125")
    void aBatchHasConsecutiveEntriesUpToItsLimit(
            @ForAll @Size(min = 1, max = 20) List<@IntRange(min = 0, max = 300) Integer> sizes,
            @ForAll @IntRange(min = 0, max = 1000) int maxBytes) {
        RaftLog log = new RaftLog();
        sizes.forEach(size -> log.append(entry(1, size)));

        List<LogEntry> batch = log.entriesFrom(1, maxBytes);
        for (int i = 0; i < batch.size(); i++) {
            assertThat(batch.get(i)).isSameAs(log.get(i + 1));
        }
        assertThat(batch).isNotEmpty();
        if (batch.size() > 1) {
            assertThat(sizeOf(batch)).isLessThanOrEqualTo(maxBytes);
        }
        if (batch.size() < sizes.size()) {
            assertThat(sizeOf(batch) + RaftLog.sizeInMessage(log.get(batch.size() + 1)))
                    .isGreaterThan(maxBytes);
        }
    }

    private static int sizeOf(List<LogEntry> entries) {
        return AppendEntriesRequest.newBuilder().addAllEntries(entries).build().getSerializedSize();
    }

    // ---- helpers ---------------------------------------------------------------------------------------------------

    private static LogEntry entry(long term, int bytes) {
        return LogEntry.newBuilder()
                .setTerm(term)
                .setCommand(ByteString.copyFrom(new byte[bytes]))
                .build();
    }

    private static List<LogEntry> entries(int... terms) {
        return IntStream.of(terms).mapToObj(term -> entry(term, 1)).toList();
    }

    private static RaftLog logOf(int... terms) {
        RaftLog log = new RaftLog();
        entries(terms).forEach(log::append);
        return log;
    }

    private static RaftLog logOf(List<Integer> common, List<Integer> suffix) {
        RaftLog log = new RaftLog();
        common.forEach(term -> log.append(entry(term, 1)));
        suffix.forEach(term -> log.append(entry(term, 1)));
        return log;
    }
}
