// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab1;

import java.util.Optional;

/** The leader's knowledge of one follower's log. The end of the common prefix is found by binary search. */
final class ProgressEntry {
    private static final long MAX_PAYLOAD_ENTRIES = 300;
    private static final long SEARCH_GRANULARITY = 8;

    private LogId matching = LogId.NONE;
    /** The lowest index at which the follower is assumed to lack the leader's entry. */
    private long searchingEnd;

    private Inflight inflight = new Inflight.None();
    private long announcedCommit;
    private long repliedAt = Long.MIN_VALUE;

    ProgressEntry(long searchingEnd) {
        this.searchingEnd = searchingEnd;
    }

    LogId matching() {
        return matching;
    }

    boolean isIdle() {
        return inflight instanceof Inflight.None;
    }

    boolean isSendingSnapshot() {
        return inflight instanceof Inflight.FullSnapshot;
    }

    boolean usesLogUpTo(long index) {
        return inflight instanceof Inflight.Logs logs && logs.prev().index() < index;
    }

    boolean hasRepliedSince(long time) {
        return repliedAt >= time;
    }

    void recordReply(long now) {
        repliedAt = now;
    }

    /** Returns whether this commit index is news to the follower. */
    boolean announceCommit(long committed) {
        boolean isNews = committed > announcedCommit;
        announcedCommit = committed;
        return isNews;
    }

    void updateMatching(LogId confirmed) {
        if (confirmed.compareTo(matching) <= 0) {
            return;
        }
        matching = confirmed;
        searchingEnd = Math.max(searchingEnd, matching.index() + 1);
        if (usesLogUpTo(matching.index())
                || inflight instanceof Inflight.FullSnapshot snapshot && snapshot.covering() <= matching.index()) {
            inflight = new Inflight.None();
        }
    }

    void updateConflicting(long rejectedIndex, long hintedIndex) {
        if (rejectedIndex <= matching.index()) {
            return;
        }
        long conflict = Math.max(matching.index() + 1, Math.min(rejectedIndex, hintedIndex));
        searchingEnd = Math.min(searchingEnd, conflict);
        if (inflight instanceof Inflight.Logs logs && logs.prev().index() >= searchingEnd) {
            inflight = new Inflight.None();
        }
    }

    void abandonLogsSentUntil(long time) {
        if (inflight instanceof Inflight.Logs logs && logs.sentAt() <= time) {
            inflight = new Inflight.None();
        }
    }

    /** Begins the next transfer, unless one is running or the follower has everything. */
    Optional<Inflight> nextSend(RaftState state, long now) {
        long last = state.logIds.last().index();
        if (!isIdle() || matching.index() == last) {
            return Optional.empty();
        }
        if (searchingEnd <= state.purgeUpTo) {
            inflight = new Inflight.FullSnapshot(state.purgeUpTo);
        } else {
            long prev = Math.max(searchMiddle() - 1, state.purgeUpTo);
            inflight = new Inflight.Logs(state.logIds.get(prev), Math.min(last, prev + MAX_PAYLOAD_ENTRIES), now);
        }
        return Optional.of(inflight);
    }

    private long searchMiddle() {
        long start = matching.index() + 1;
        long half = (searchingEnd - start) / 2;
        return start + half - half % SEARCH_GRANULARITY;
    }
}
