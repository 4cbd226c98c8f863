// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.grader.text.Text;
import io.multiraft.host.storage.NodeIdentity;
import io.multiraft.node.TraceEvent;
import io.multiraft.raft.RaftEvent;
import io.multiraft.shard.ShardEvent;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The last trace events of the servers that matter to a person, and the last actions of the user. Thread-safe. */
final class RecentEvents {
    private static final int MAX_EVENTS = 40;

    /** The newest first. */
    private final Deque<Event> events = new ArrayDeque<>();

    /**
     * An event.
     *
     * @param kind decides its colour
     * @param subject the name of its server or group
     */
    private record Event(long timeMillis, String kind, String subject, Text text) {}

    void addAction(Text text) {
        add("action", "", text);
    }

    void addTrace(NodeIdentity server, TraceEvent event) {
        if (event instanceof RaftEvent.Committed) {
            return; // by far the most frequent event; the logs show it
        } else if (event instanceof RaftEvent raft) {
            addRaftEvent(ClusterView.nameOf(server), raft);
        } else if (event instanceof ShardEvent shard) {
            addShardEvent(shard);
        }
    }

    private void addRaftEvent(String name, RaftEvent event) {
        switch (event) {
            case RaftEvent.BecameCandidate candidate ->
                add("candidate", name, Text.of("clusterpage.event.candidate", name, candidate.term()));
            case RaftEvent.BecameLeader leader ->
                add("leader", name, Text.of("clusterpage.event.leader", name, leader.term()));
            case RaftEvent.BecameFollower follower ->
                add("follower", name, Text.of("clusterpage.event.follower", name, follower.term()));
            case RaftEvent.GrantedVote vote -> add("vote", name, Text.of("clusterpage.event.vote", name, vote.term()));
            case RaftEvent.Truncated truncated ->
                add("truncate", name, Text.of("clusterpage.event.truncated", name, truncated.fromIndex()));
            case RaftEvent.InstalledSnapshot snapshot ->
                add("snapshot", name, Text.of("clusterpage.event.snapshot", name, snapshot.lastIncludedIndex()));
            case RaftEvent.RejectedVote _, RaftEvent.Committed _, RaftEvent.Compacted _ -> {}
        }
    }

    private void addShardEvent(ShardEvent event) {
        switch (event) {
            case ShardEvent.FrozeBucket froze ->
                addOnce(Text.of("clusterpage.event.froze", froze.gid(), froze.bucket(), froze.version()));
            case ShardEvent.TookOverBucket took ->
                addOnce(Text.of(
                        "clusterpage.event.took-over", took.gid(), took.bucket(), took.previousGid(), took.version()));
            case ShardEvent.DeletedFrozenCopy deleted ->
                addOnce(Text.of("clusterpage.event.deleted", deleted.gid(), deleted.bucket(), deleted.version()));
            case ShardEvent.AdoptedConfig _ -> {}
        }
    }

    /** Each member of a group reports the same event. */
    private synchronized void addOnce(Text text) {
        if (events.stream().noneMatch(event -> event.text().equals(text))) {
            add("bucket", "", text);
        }
    }

    /** Of the elections that a server starts in a row, only the last is kept: without a majority, they never end. */
    private synchronized void add(String kind, String subject, Text text) {
        events.stream()
                .filter(event -> event.subject().equals(subject))
                .findFirst()
                .filter(last -> last.kind().equals("candidate") && kind.equals("candidate"))
                .ifPresent(events::remove);
        events.addFirst(new Event(System.currentTimeMillis(), kind, subject, text));
        if (events.size() > MAX_EVENTS) {
            events.removeLast();
            Event oldest = events.removeLast();
            events.addLast(new Event(oldest.timeMillis(), "omission", "", Text.of("clusterpage.event.older")));
        }
    }

    /** The events, the newest first. */
    List<ClusterView.Event> view() {
        return copy().stream()
                .map(event -> new ClusterView.Event(
                        event.timeMillis(), event.kind(), event.text().shown()))
                .toList();
    }

    private synchronized List<Event> copy() {
        return List.copyOf(events);
    }
}
