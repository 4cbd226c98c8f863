// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.raft.rpc.AppendEntriesRequest;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The terms of the last entries of a log, as far as the server's messages reveal them. The status of a server does not
 * contain them, and each implementation stores its log in its own way. Terms never decrease along a log, so an entry
 * between two entries of one term has that term, too. For this reason, a request usually takes constant time.
 */
final class LogTerms {
    private static final int MAX_RUNS = 16;

    /** In ascending order of their indices, which do not overlap. */
    private final Deque<Run> runs = new ArrayDeque<>();

    /** Consecutive entries of one term. */
    private static final class Run {
        final long term;
        long from;
        long to;

        Run(long index, long term) {
            this.term = term;
            this.from = index;
            this.to = index;
        }
    }

    /** The log contains the entries of {@code request}, and the entry before them. */
    void add(AppendEntriesRequest request) {
        long previous = request.getPrevLogIndex();
        int count = request.getEntriesCount();
        set(previous, request.getPrevLogTerm());
        boolean hasOneTerm = count > 0 && request.getEntries(count - 1).getTerm() == request.getPrevLogTerm();
        for (int i = hasOneTerm ? count - 1 : 0; i < count; i++) {
            set(previous + 1 + i, request.getEntries(i).getTerm());
        }
    }

    /** The entry at {@code index} has {@code term}. Forgets the entries that contradict this. */
    void set(long index, long term) {
        if (index <= 0 || term <= 0) {
            return;
        }
        Run last = runs.peekLast();
        if (last != null && last.term == term && index >= last.from) {
            last.to = Math.max(last.to, index);
        } else if (!termAt(index).equals(OptionalLong.of(term))) {
            insert(index, term);
        }
    }

    private void insert(long index, long term) {
        runs.removeIf(run -> (run.term < term && run.from >= index) || (run.term > term && run.from <= index));
        runs.forEach(run -> run.to = run.term < term ? Math.min(run.to, index - 1) : run.to);
        Run same = runs.stream().filter(run -> run.term == term).findFirst().orElseGet(() -> new Run(index, term));
        same.from = Math.min(same.from, index);
        same.to = Math.max(same.to, index);
        List<Run> sorted = Stream.concat(runs.stream().filter(run -> run.term != term), Stream.of(same))
                .sorted(Comparator.comparingLong(run -> run.term))
                .toList();
        runs.clear();
        runs.addAll(sorted.subList(Math.max(0, sorted.size() - MAX_RUNS), sorted.size()));
    }

    /** The log ends at {@code lastIndex}. */
    void truncateAfter(long lastIndex) {
        runs.removeIf(run -> run.from > lastIndex);
        runs.forEach(run -> run.to = Math.min(run.to, lastIndex));
    }

    /** The term of the entry at {@code index}; empty if it is unknown. */
    OptionalLong termAt(long index) {
        for (Run run : runs) {
            if (run.from <= index && index <= run.to) {
                return OptionalLong.of(run.term);
            }
        }
        return OptionalLong.empty();
    }

    /** Whether the log is known to contain an entry of {@code term}. */
    boolean contains(long term) {
        return runs.stream().anyMatch(run -> run.term == term);
    }
}
