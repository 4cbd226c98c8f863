// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.grader.harness.CommandText;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.harness.RaftStatusTask;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.host.rpc.ServerRole;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.StatusRequest;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What is known about the state of a server: what it says itself ({@code status()}), and what its messages reveal.
 * This class also describes in words how each event changes that state.
 */
final class NodeState {
    private static final long NO_ID = -1;
    private static final NodeEvent STATUS_TASK = new NodeEvent.Task(NO_ID, RaftStatusTask.NAME, ByteString.EMPTY);

    private static final NodeEvent SHARD_STATUS_REQUEST = new NodeEvent.Request(
            NO_ID,
            new Address("grader"),
            ShardKvServiceGrpc.getStatusMethod().getFullMethodName(),
            StatusRequest.getDefaultInstance().toByteString());

    private final SimNode node;
    private final ObservedLog log = new ObservedLog();

    /** The state as last written to the events, so that each event carries only what has changed. */
    private final Map<String, Object> reportedState = new TreeMap<>();

    /** The last status; the default instance after a start, null if the node does not report one. */
    private StatusReply status = StatusReply.getDefaultInstance();

    private io.multiraft.shard.rpc.StatusReply shardStatus;

    /** Null unless the test plays the Raft of this server. */
    private ScriptedRaftState scriptedRaft;

    private long candidateTerm;
    private long leaderTerm;
    private String votedFor;
    private long voteTerm;

    NodeState(SimNode node) {
        this.node = node;
    }

    long lastApplied() {
        return status == null
                ? scriptedRaft().map(ScriptedRaftState::lastApplied).orElse(0L)
                : status.getLastApplied();
    }

    Optional<ScriptedRaftState> scriptedRaft() {
        return Optional.ofNullable(scriptedRaft);
    }

    void follow(ScriptedRaftState raft) {
        scriptedRaft = raft;
    }

    /** The status of the buckets; empty if this is not a server of lab 4. */
    Optional<io.multiraft.shard.rpc.StatusReply> shardStatus() {
        return Optional.ofNullable(shardStatus);
    }

    /** Whether the node reports a status, as all servers do. */
    boolean isServer() {
        return status != null || shardStatus != null || scriptedRaft != null;
    }

    /** The node has started, and has lost everything that was not on its disk. */
    void onStart() {
        status = StatusReply.getDefaultInstance();
        leaderTerm = 0;
        log.doubt();
    }

    /** Updates the state, and adds to {@code event} what has changed. */
    void update(Event event, NodeEvent cause, List<NodeEffect> effects, long nowMicros) {
        observe(event, cause, effects, nowMicros);
        addChangedState(event);
    }

    /** Updates the state, and marks {@code event} with what the node has done. */
    void observe(Event event, NodeEvent cause, List<NodeEffect> effects, long nowMicros) {
        StatusReply before = status;
        status = status == null ? null : queryStatus(nowMicros);
        for (NodeEffect effect : effects) {
            if (effect instanceof NodeEffect.Call call) {
                observeCall(event, call);
            } else if (effect instanceof NodeEffect.Reply reply
                    && cause instanceof NodeEvent.Request request
                    && request.requestId() == reply.requestId()) {
                observeReply(event, request, reply.payload());
            } else if (effect instanceof NodeEffect.Report report) {
                observeReport(event, report);
            } else if (effect instanceof NodeEffect.TaskResult result
                    && cause instanceof NodeEvent.Task task
                    && task.name().equals(RaftHarness.PROPOSE)) {
                observeProposal(event, task.argument(), result.result());
            }
        }
        if (cause instanceof NodeEvent.Request request
                && request.method().endsWith("/AppendEntries")
                && effects.stream()
                        .noneMatch(effect ->
                                effect instanceof NodeEffect.Reply reply && reply.requestId() == request.requestId())) {
            log.doubt(); // a later reply is not observed
        }
        if (status != null && before != null) {
            describeChanges(event, before);
        }
        describeAppliedEntries(event, effects);
        scriptedRaft().ifPresent(raft -> raft.update(event));
        boolean mayChangeBuckets = cause instanceof NodeEvent.Start
                || (status == null && shardStatus != null)
                || effects.stream()
                        .anyMatch(each -> each instanceof NodeEffect.Applied || each instanceof NodeEffect.Report);
        if (mayChangeBuckets) {
            queryShardStatus(event, nowMicros);
        }
    }

    /** The whole state, with the keys of {@link Event#state}. */
    Map<String, Object> current() {
        addChangedState(new Event());
        return new TreeMap<>(reportedState);
    }

    // ---- what the server says about itself ------------------------------------------------------------------------

    private StatusReply queryStatus(long nowMicros) {
        try {
            for (NodeEffect effect : node.query(STATUS_TASK, nowMicros)) {
                if (effect instanceof NodeEffect.TaskResult result) {
                    return StatusReply.parseFrom(result.result());
                }
            }
        } catch (InvalidProtocolBufferException | RuntimeException | StackOverflowError e) {
            return null; // a client, or code under test that throws: the status is not known
        }
        return null;
    }

    private void queryShardStatus(Event event, long nowMicros) {
        io.multiraft.shard.rpc.StatusReply before = shardStatus;
        try {
            for (NodeEffect effect : node.query(SHARD_STATUS_REQUEST, nowMicros)) {
                if (effect instanceof NodeEffect.Reply reply) {
                    shardStatus = io.multiraft.shard.rpc.StatusReply.parseFrom(reply.payload());
                }
            }
        } catch (InvalidProtocolBufferException | RuntimeException | StackOverflowError e) {
            shardStatus = null;
        }
        if (shardStatus == null) {
            return;
        }
        long version = shardStatus.getConfigVersion();
        if (version != (before == null ? 0 : before.getConfigVersion())) {
            event.markTerm("config", Text.format("page.adopts-configuration", version), version);
        }
    }

    // ---- what its messages reveal ---------------------------------------------------------------------------------

    private void observeCall(Event event, NodeEffect.Call call) {
        try {
            if (call.method().endsWith("/RequestVote")) {
                RequestVoteRequest request = RequestVoteRequest.parseFrom(call.payload());
                log.set(request.getLastLogIndex(), request.getLastLogTerm());
                if (request.getTerm() != candidateTerm) {
                    candidateTerm = request.getTerm();
                    vote(request.getTerm(), Text.format("page.itself"));
                    event.markTerm("candidate", Text.format("page.starts-election", candidateTerm), candidateTerm);
                }
            } else if (call.method().endsWith("/AppendEntries")) {
                AppendEntriesRequest request = AppendEntriesRequest.parseFrom(call.payload());
                log.addEntries(request);
                observeLeadership(event, request.getTerm());
            }
        } catch (InvalidProtocolBufferException e) {
            event.mark("refusal", Text.format("page.invalid-message"));
        }
    }

    private void observeLeadership(Event event, long term) {
        if (term != leaderTerm) {
            leaderTerm = term;
            event.markTerm("leader", Text.format("page.becomes-leader", term), term);
        }
    }

    private void vote(long term, String candidate) {
        voteTerm = term;
        votedFor = candidate;
    }

    private void observeReply(Event event, NodeEvent.Request cause, ByteString reply) {
        try {
            if (cause.method().endsWith("/RequestVote")) {
                RequestVoteRequest request = RequestVoteRequest.parseFrom(cause.payload());
                String candidate = request.getCandidate();
                long term = request.getTerm();
                if (RequestVoteReply.parseFrom(reply).getVoteGranted()) {
                    vote(term, candidate);
                    event.markTerm("vote", Text.format("page.votes", candidate, term), term);
                } else {
                    event.markTerm("refusal", Text.format("page.refuses-vote", candidate, term), term);
                }
            } else if (cause.method().endsWith("/AppendEntries")) {
                AppendEntriesRequest request = AppendEntriesRequest.parseFrom(cause.payload());
                if (AppendEntriesReply.parseFrom(reply).getSuccess()) {
                    describeConflict(event, request);
                    log.addConfirmed(request);
                } else {
                    event.mark("refusal", Text.format("page.replies-false", cause.from()));
                }
            }
        } catch (InvalidProtocolBufferException e) {
            event.mark("refusal", Text.format("page.invalid-reply"));
        }
    }

    private void describeConflict(Event event, AppendEntriesRequest request) {
        long index = request.getPrevLogIndex();
        if (log.contradicts(request) && status != null && index >= status.getFirstIndex()) {
            event.markEntries(
                    "truncate",
                    Text.format("page.confirms-other-entry", index, log.termAt(index), request.getPrevLogTerm()),
                    index,
                    Long.MAX_VALUE);
        }
        for (LogEntry entry : request.getEntriesList()) {
            index++;
            Long term = log.termAt(index);
            if (term != null && term != entry.getTerm()) {
                event.markEntries(
                        "truncate",
                        Text.format("page.replaces-entry", index, term, entry.getTerm()),
                        index,
                        Long.MAX_VALUE);
                return;
            }
        }
    }

    private void observeReport(Event event, NodeEffect.Report report) {
        if (report.kind().equals("installed")) {
            log.doubt();
            event.markEntries(
                    "snapshot",
                    Text.format("page.installs-snapshot", report.number()),
                    1,
                    Math.max(1, report.number()));
        } else if (report.kind().equals("compacted")) {
            event.markEntries("compact", Text.format("page.compacts", report.number()), 1, report.number());
        }
    }

    private void observeProposal(Event event, ByteString command, ByteString result) {
        String name = CommandText.of(command, Language.current());
        Optional<RaftHarness.ProposedEntry> accepted =
                result.size() == 2 * Long.BYTES ? RaftHarness.decodeProposedEntry(result) : Optional.empty();
        if (accepted.isPresent()) {
            long index = accepted.get().index();
            log.set(index, accepted.get().term());
            event.markEntries(
                    "append",
                    Text.format("page.accepts", name, index, accepted.get().term()),
                    index,
                    index);
        } else {
            event.mark("ignored", Text.format("page.rejects", name));
        }
    }

    // ---- changes in words -----------------------------------------------------------------------------------------

    private void describeChanges(Event event, StatusReply before) {
        long term = status.getTerm();
        boolean isElection = event.marks.stream().anyMatch(mark -> mark.kind().equals("candidate"));
        if (status.getRole() == ServerRole.LEADER && term != leaderTerm) {
            observeLeadership(event, term);
        } else if (status.getRole() == ServerRole.FOLLOWER && before.getRole() != ServerRole.FOLLOWER) {
            event.markTerm("follower", Text.format("page.becomes-follower", term), term);
        } else if (term < before.getTerm()) {
            event.markTerm("term", Text.format("page.term-falls", before.getTerm(), term), term);
        } else if (term > before.getTerm() && !isElection && before.getTerm() > 0) {
            event.markTerm("term", Text.format("page.adopts-term", term), term);
        }
        describeLogChanges(event, before);
        if (status.getCommitIndex() > before.getCommitIndex()) {
            event.markEntries(
                    "commit",
                    "commitIndex " + status.getCommitIndex(),
                    before.getCommitIndex() + 1,
                    status.getCommitIndex());
        } else if (status.getCommitIndex() < before.getCommitIndex()) {
            event.markEntries(
                    "truncate",
                    Text.format("page.commit-falls", status.getCommitIndex()),
                    status.getCommitIndex() + 1,
                    before.getCommitIndex());
        }
    }

    private void describeLogChanges(Event event, StatusReply before) {
        long last = status.getLastIndex();
        if (last < before.getLastIndex()) {
            event.markEntries(
                    "truncate",
                    Text.format("page.removes", entries(last + 1, before.getLastIndex())),
                    last + 1,
                    before.getLastIndex());
        } else if (last > before.getLastIndex()
                && event.marks.stream()
                        .noneMatch(mark ->
                                mark.kind().equals("append") || mark.kind().equals("snapshot"))
                && !event.kind.equals("start")) {
            if (status.getRole() == ServerRole.LEADER && log.termAt(last) == null) {
                log.set(last, status.getTerm());
            }
            event.markEntries(
                    "append",
                    Text.format("page.appends", entries(before.getLastIndex() + 1, last)),
                    before.getLastIndex() + 1,
                    last);
        }
        log.limitTo(status.getFirstIndex(), last);
    }

    static String entries(long first, long last) {
        return first == last ? Text.format("page.entry", first) : Text.format("page.entries", first, last);
    }

    private static void describeAppliedEntries(Event event, List<NodeEffect> effects) {
        List<Long> indices = effects.stream()
                .filter(NodeEffect.Applied.class::isInstance)
                .map(effect -> ((NodeEffect.Applied) effect).index())
                .toList();
        if (!indices.isEmpty()) {
            long first = indices.get(0);
            long last = indices.get(indices.size() - 1);
            event.markEntries(
                    "apply",
                    Text.format("page.applies", entries(first, last)),
                    Math.min(first, last),
                    Math.max(first, last));
        }
    }

    // ---- state for the page ---------------------------------------------------------------------------------------

    private void addChangedState(Event event) {
        if (status != null) {
            set(event, "role", status.getRole().name().toLowerCase(Locale.ROOT));
            set(event, "currentTerm", status.getTerm());
            set(event, "votedFor", voteTerm == status.getTerm() ? votedFor : Text.format("page.no-known-vote"));
            set(event, "leader", status.getLeader().isEmpty() ? Text.format("page.ui.unknown") : status.getLeader());
            set(event, "commitIndex", status.getCommitIndex());
            set(event, "lastApplied", status.getLastApplied());
            set(event, "log", logText());
        } else if (reportedState.containsKey("log")) {
            reportedState.keySet().forEach(key -> event.state.put(key, null));
            reportedState.clear();
        }
        if (shardStatus != null) {
            set(event, "configuration", shardStatus.getConfigVersion());
            set(event, "buckets", bucketText());
        }
    }

    private String logText() {
        String compacted = status.getFirstIndex() > 1 ? Text.format("page.compacted", status.getFirstIndex() - 1) : "";
        return compacted + log.text(status.getFirstIndex(), status.getLastIndex());
    }

    private Map<String, String> bucketText() {
        Map<String, String> text = new TreeMap<>();
        for (BucketState bucket : shardStatus.getBucketsList()) {
            text.put(
                    String.valueOf(bucket.getBucket()),
                    Text.format("page.bucket-status", bucket.getStatus(), bucket.getVersion()));
        }
        return text;
    }

    private void set(Event event, String key, Object value) {
        if (!Objects.equals(reportedState.put(key, value), value)) {
            event.state.put(key, value);
        }
    }
}
