// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.grader.check.txn.TxnText;
import io.multiraft.grader.describe.Description;
import io.multiraft.grader.describe.Fact;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.describe.MessageLabels;
import io.multiraft.grader.describe.RunNames;
import io.multiraft.grader.describe.ServerFacts;
import io.multiraft.grader.harness.CommandText;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.harness.RaftStatusTask;
import io.multiraft.grader.sim.Scripted;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.host.rpc.ServerRole;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.storage.MemoryStorage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What is known about the state of a server: what it says itself ({@code status()}), and what its messages reveal.
 * This class also describes in words how each event changes that state.
 */
public final class NodeState {
    private static final int MAX_NAMED_ENTRIES = 3;

    private static final long NO_ID = -1;
    private static final NodeEvent STATUS_TASK = new NodeEvent.Task(NO_ID, RaftStatusTask.NAME, ByteString.EMPTY);

    private final SimNode node;
    private final RunNames names;
    private final ReplicatedState replicated;
    private final ObservedLog log = new ObservedLog();

    /** The state as last written to the events, so that each event carries only what has changed. */
    private final Map<String, Object> reportedState = new TreeMap<>();

    /** The same for the facts, by id. */
    private Map<String, Fact> reportedFacts = Map.of();

    /** The index of the last entry that had been applied when the facts were read. */
    private long indexOfFacts;

    /** The last status; the default instance after a start, null if the node does not report one. */
    private StatusReply status = StatusReply.getDefaultInstance();

    /** The last index of the log before the latest start. */
    private long lastIndexBeforeStart;

    /** Null unless the test plays the Raft of this server. */
    private ScriptedRaftState scriptedRaft;

    private long candidateTerm;
    private long leaderTerm;
    private String votedFor;
    private long voteTerm;

    /** Whether the server is known to have {@link #votedFor} still. A crash may come before the vote is on its disk. */
    private boolean isVoteCertain;

    NodeState(SimNode node, RunNames names) {
        this.names = names;
        this.replicated = new ReplicatedState(node, names);
        this.node = node;
    }

    public long lastApplied() {
        return status == null
                ? scriptedRaft().map(ScriptedRaftState::lastApplied).orElse(0L)
                : status.getLastApplied();
    }

    Optional<ScriptedRaftState> scriptedRaft() {
        return Optional.ofNullable(scriptedRaft);
    }

    /** A test of lab 2 knows the commands in each entry; in lab 4, the code under test has encoded them. */
    public void follow(Scripted.RaftLayer raft) {
        scriptedRaft = new ScriptedRaftState(
                raft.current(),
                entry -> shardStatus().isPresent()
                        ? nameOf(entry.bytes())
                        : entry.command().shown());
    }

    /** The status of the buckets; empty if this is not a server of lab 4. */
    Optional<io.multiraft.shard.rpc.StatusReply> shardStatus() {
        return replicated.status();
    }

    /** Whether the node reports a status, as all servers do. */
    boolean isServer() {
        return status != null || shardStatus().isPresent() || scriptedRaft != null;
    }

    /** The node has started, and has lost everything that was not on its disk. */
    void onStart() {
        lastIndexBeforeStart = status == null ? 0 : status.getLastIndex();
        status = StatusReply.getDefaultInstance();
        leaderTerm = 0;
        candidateTerm = 0;
        isVoteCertain = false;
        log.doubt();
    }

    /** Events are left out, so what the messages have revealed may be outdated. */
    void forget() {
        status = status == null ? null : StatusReply.getDefaultInstance();
        lastIndexBeforeStart = 0;
        log.limitTo(1, 0);
        replicated.forgetFacts();
        vote(0, null);
    }

    /** The entries from the index {@code first} on that a handler with these {@code effects} has applied. */
    List<NodeEffect.Applied> appliedFrom(long first, List<NodeEffect> effects) {
        return scriptedRaft != null
                ? scriptedRaft.appliedFrom(first)
                : appliedIn(effects).stream()
                        .filter(entry -> entry.index() >= first)
                        .toList();
    }

    /** Of an event that is left out, observes only its {@code applied} entries, the buckets and the data. */
    void observeOmitted(Event event, List<NodeEffect.Applied> applied, long nowMicros) {
        describeAppliedEntries(event, applied);
        replicated.queryStatus(new Event(), nowMicros);
        if (applied.get(0).index() != indexOfFacts + 1) {
            replicated.forgetFacts();
        }
        replicated.readFacts(event, /* hasWritten= */ false);
        indexOfFacts = applied.getLast().index();
    }

    /** Of an event that is left out: the mark of a new leader, if it has sent its first AppendEntries of a term. */
    Optional<Timeline.Mark> newLeadershipIn(List<NodeEffect> effects) {
        return effects.stream()
                .flatMap(effect ->
                        effect instanceof NodeEffect.Call call && call.method().endsWith("/AppendEntries")
                                ? CommandText.parse(AppendEntriesRequest.parser(), call.payload()).stream()
                                : Stream.empty())
                .findFirst()
                .filter(request -> request.getTerm() != leaderTerm)
                .map(request -> {
                    leaderTerm = request.getTerm();
                    return new Timeline.Mark(
                            MarkKind.LEADER,
                            Text.format("page.becomes-leader", leaderTerm),
                            leaderTerm,
                            0,
                            0,
                            List.of());
                });
    }

    /** Gives {@code event} the state after events that are left out. Its marks mean nothing. */
    void catchUp(Event event, long nowMicros) {
        forget();
        observe(event, new NodeEvent.Start(), List.of(), nowMicros);
        candidateTerm = status == null ? 0 : status.getTerm();
        readFacts(event, List.of());
        addChangedState(event);
    }

    /** Marks {@code event}, which has been {@linkplain #observe observed}, with the changes of the replicated state. */
    void readFacts(Event event, List<NodeEffect> effects) {
        replicated.readFacts(event, status == null && effects.stream().anyMatch(NodeEffect.Write.class::isInstance));
        indexOfFacts = lastApplied();
    }

    /** What is to be said about a write to {@code key} that has left its value as it was; empty for any other write. */
    Optional<Description> unchangedValueOf(ByteString key, List<NodeEffect> effects) {
        return replicated.hasRewritten(key, effects)
                ? Optional.of(new Description(MarkKind.VALUE, Text.format("page.rewrites", names.key(key))))
                : replicated.lackOfEffectOn(key).map(words -> new Description(MarkKind.IGNORED, words.shown()));
    }

    /** Names a command in the log of this server. */
    public String nameOf(ByteString command) {
        return names.entry(command, shardStatus().isPresent());
    }

    /** Whether an entry in the log of this server has no command. */
    public boolean isNoOp(ByteString command) {
        return RunNames.isNoOp(command, shardStatus().isPresent());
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
                observeProposal(event, task.argument(), result.result(), before);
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
        describeAppliedEntries(event, appliedIn(effects));
        scriptedRaft().ifPresent(raft -> raft.update(event));
        boolean mayChangeBuckets = cause instanceof NodeEvent.Start
                || (status == null && shardStatus().isPresent())
                || effects.stream()
                        .anyMatch(each -> each instanceof NodeEffect.Applied || each instanceof NodeEffect.Report);
        if (mayChangeBuckets) {
            replicated.queryStatus(event, nowMicros);
        }
    }

    /** The whole state, with the keys of {@link Event#state}. What is not known is left out. */
    Map<String, Object> current() {
        addChangedState(new Event());
        Map<String, Object> state = new TreeMap<>(Maps.filterValues(reportedState, Objects::nonNull));
        scriptedRaft().map(ScriptedRaftState::state).ifPresent(state::putAll);
        replicated.facts().ifPresent(facts -> state.put("facts", facts));
        if (!hasKnownVote()) {
            state.remove("votedFor");
        }
        return state;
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

    // ---- what its messages reveal ---------------------------------------------------------------------------------

    private void observeCall(Event event, NodeEffect.Call call) {
        try {
            if (call.method().endsWith("/RequestVote")) {
                RequestVoteRequest request = RequestVoteRequest.parseFrom(call.payload());
                log.set(request.getLastLogIndex(), request.getLastLogTerm());
                if (request.getTerm() != candidateTerm) {
                    candidateTerm = request.getTerm();
                    vote(request.getTerm(), Text.format("page.itself"));
                    event.markTerm(
                            MarkKind.CANDIDATE, Text.format("page.starts-election", candidateTerm), candidateTerm);
                }
            } else if (call.method().endsWith("/AppendEntries")) {
                AppendEntriesRequest request = AppendEntriesRequest.parseFrom(call.payload());
                log.addEntries(request);
                observeLeadership(event, request.getTerm());
            }
        } catch (InvalidProtocolBufferException e) {
            event.mark(MarkKind.REFUSAL, Text.format("page.invalid-message"));
        }
    }

    private void observeLeadership(Event event, long term) {
        if (term != leaderTerm) {
            leaderTerm = term;
            boolean agrees = status == null || (status.getRole() == ServerRole.LEADER && status.getTerm() == term);
            event.markTerm(
                    MarkKind.LEADER, Text.format(agrees ? "page.becomes-leader" : "page.sends-as-leader", term), term);
        }
    }

    private void vote(long term, String candidate) {
        voteTerm = term;
        votedFor = candidate;
        isVoteCertain = candidate != null;
    }

    /** Asks a copy of a restarted server of lab 1 whether it would vote again. If so, its vote is no longer shown. */
    public Optional<Description> checkVote() {
        if (!hasKnownVote()) {
            return Optional.empty();
        }
        String rival = Stream.of("n1", "n2", "n3")
                .filter(name -> !name.equals(votedFor) && !name.equals(node.toString()))
                .findFirst()
                .orElseThrow();
        RequestVoteRequest request = RequestVoteRequest.newBuilder()
                .setTerm(voteTerm)
                .setCandidate(rival)
                .setLastLogTerm(voteTerm)
                .setLastLogIndex(status.getLastIndex() + 1)
                .build();
        Optional<Boolean> isGranted = ServerFacts.callCodeUnderTest(() -> copyGrants(request));
        if (!isGranted.orElse(false)) {
            isVoteCertain = isGranted.isPresent();
            return Optional.empty();
        }
        String words = Text.format("page.forgets-vote", voteTerm, votedFor);
        vote(0, null);
        return Optional.of(new Description(MarkKind.TRUNCATE, words));
    }

    private boolean copyGrants(RequestVoteRequest request) {
        NodeRuntime copy = new NodeRuntime(
                node.address(), node.nodeFactory(), new MemoryStorage(node.currentImage()), node.randomForCopy(0));
        copy.deliver(new NodeEvent.Start(), 0);
        String method = RaftServiceGrpc.getRequestVoteMethod().getFullMethodName();
        NodeEvent event = new NodeEvent.Request(1, new Address(request.getCandidate()), method, request.toByteString());
        for (NodeEffect effect : copy.deliver(event, 0)) {
            if (effect instanceof NodeEffect.Reply reply) {
                Optional<RequestVoteReply> vote = CommandText.parse(RequestVoteReply.parser(), reply.payload());
                return vote.isPresent() && vote.get().getVoteGranted();
            }
        }
        return false;
    }

    private void observeReply(Event event, NodeEvent.Request cause, ByteString reply) {
        try {
            if (cause.method().endsWith("/RequestVote")) {
                RequestVoteRequest request = RequestVoteRequest.parseFrom(cause.payload());
                String candidate = request.getCandidate();
                long term = request.getTerm();
                if (RequestVoteReply.parseFrom(reply).getVoteGranted()) {
                    vote(term, candidate);
                    event.markTerm(MarkKind.VOTE, Text.format("page.votes", candidate, term), term);
                } else {
                    event.markTerm(MarkKind.REFUSAL, describeRefusal(request).shown(), term);
                }
            } else if (cause.method().endsWith("/AppendEntries")) {
                AppendEntriesRequest request = AppendEntriesRequest.parseFrom(cause.payload());
                AppendEntriesReply result = AppendEntriesReply.parseFrom(reply);
                if (result.getSuccess()) {
                    describeConflict(event, request);
                    log.addConfirmed(request);
                } else {
                    event.mark(MarkKind.REFUSAL, describeRejection(cause.from(), request, result));
                }
            }
        } catch (InvalidProtocolBufferException e) {
            event.mark(MarkKind.REFUSAL, Text.format("page.invalid-reply"));
        }
    }

    /** A rejected AppendEntries, with the rule of Figure 2 that explains it, if one is known to apply. */
    private String describeRejection(Address leader, AppendEntriesRequest request, AppendEntriesReply reply) {
        boolean isExplained = request.getTerm() < reply.getTerm()
                || (status != null && status.getLastIndex() < request.getPrevLogIndex())
                || log.contradicts(request);
        return isExplained
                ? Text.format("page.replies-false", leader, MessageLabels.reasonOf(request, reply))
                : Text.format("page.replies-false-to", leader);
    }

    /** A refused vote, with the rule of Figure 2 that explains it, if one does. */
    private Text describeRefusal(RequestVoteRequest request) {
        Text refusal = Text.of("page.refuses-vote", request.getCandidate(), request.getTerm());
        Long lastTerm = status == null ? null : log.certainTermAt(status.getLastIndex());
        if (status != null && status.getTerm() > request.getTerm()) {
            return Text.of("page.has-newer-term", refusal, status.getTerm());
        } else if (isVoteCertain && voteTerm == request.getTerm() && !votedFor.equals(request.getCandidate())) {
            return Text.of("page.has-voted", refusal, votedFor);
        }
        boolean isLogNewer = lastTerm != null
                && (lastTerm == request.getLastLogTerm()
                        ? status.getLastIndex() > request.getLastLogIndex()
                        : lastTerm > request.getLastLogTerm());
        return isLogNewer ? Text.of("page.has-newer-log", refusal) : refusal;
    }

    private void describeConflict(Event event, AppendEntriesRequest request) {
        long index = request.getPrevLogIndex();
        if (log.contradicts(request) && status != null && index >= status.getFirstIndex()) {
            event.markEntries(
                    MarkKind.TRUNCATE,
                    Text.format("page.confirms-other-entry", index, log.termAt(index), request.getPrevLogTerm()),
                    index,
                    Long.MAX_VALUE);
        }
        for (LogEntry entry : request.getEntriesList()) {
            index++;
            Long term = log.termAt(index);
            if (term != null && term != entry.getTerm()) {
                event.markEntries(
                        MarkKind.TRUNCATE,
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
                    MarkKind.SNAPSHOT,
                    Text.format("page.installs-snapshot", report.number()),
                    1,
                    Math.max(1, report.number()));
        } else if (report.kind().equals("compacted")) {
            // Raft may defer a compaction, or keep some entries
            boolean isDone = status != null && status.getFirstIndex() == report.number() + 1;
            String words = Text.format(isDone ? "page.compacts" : "page.may-compact", report.number());
            event.markEntries(MarkKind.COMPACT, words, 1, report.number());
        }
    }

    /** Only some tests return the entry as the result. Without one, the log shows what has become of the command. */
    private void observeProposal(Event event, ByteString command, ByteString result, StatusReply before) {
        if (status == null || before == null) {
            return;
        }
        String name = TxnText.value(Optional.of(command)).shown();
        Optional<RaftHarness.ProposedEntry> accepted =
                result.size() == 2 * Long.BYTES ? RaftHarness.decodeProposedEntry(result) : Optional.empty();
        if (accepted.isPresent()) {
            long index = accepted.get().index();
            log.set(index, accepted.get().term());
            event.markEntries(
                    MarkKind.APPEND,
                    Text.format("page.accepts", name, index, accepted.get().term()),
                    index,
                    index);
        } else if (status.getLastIndex() == before.getLastIndex()) {
            boolean isLeader = status.getRole() == ServerRole.LEADER;
            event.mark(MarkKind.IGNORED, Text.format(isLeader ? "page.does-not-append" : "page.not-leader", name));
        }
    }

    // ---- changes in words -----------------------------------------------------------------------------------------

    private void describeChanges(Event event, StatusReply before) {
        long term = status.getTerm();
        boolean isElection = event.marks.stream().anyMatch(mark -> mark.kind() == MarkKind.CANDIDATE);
        if (status.getRole() == ServerRole.LEADER && term != leaderTerm) {
            observeLeadership(event, term);
        } else if (status.getRole() == ServerRole.FOLLOWER && before.getRole() != ServerRole.FOLLOWER) {
            event.markTerm(MarkKind.FOLLOWER, Text.format("page.becomes-follower", term), term);
        } else if (term < before.getTerm()) {
            event.markTerm(MarkKind.TERM, Text.format("page.term-falls", before.getTerm(), term), term);
        } else if (term > before.getTerm() && !isElection && before.getTerm() > 0) {
            event.markTerm(MarkKind.TERM, Text.format("page.adopts-term", term), term);
        }
        describeLogChanges(event, before);
        if (status.getCommitIndex() > before.getCommitIndex()) {
            event.markEntries(
                    MarkKind.COMMIT,
                    "commitIndex " + status.getCommitIndex(),
                    before.getCommitIndex() + 1,
                    status.getCommitIndex());
        } else if (status.getCommitIndex() < before.getCommitIndex()) {
            event.markEntries(
                    MarkKind.TRUNCATE,
                    Text.format("page.commit-falls", status.getCommitIndex()),
                    status.getCommitIndex() + 1,
                    before.getCommitIndex());
        }
    }

    private void describeLogChanges(Event event, StatusReply before) {
        long last = status.getLastIndex();
        if (event.kind == EventKind.START && last < lastIndexBeforeStart) {
            markRange(event, MarkKind.TRUNCATE, "page.loses-entries", last + 1, lastIndexBeforeStart);
        } else if (event.kind == EventKind.START && last > lastIndexBeforeStart && lastIndexBeforeStart > 0) {
            markRange(event, MarkKind.TRUNCATE, "page.regains-entries", lastIndexBeforeStart + 1, last);
        } else if (last < before.getLastIndex()) {
            markRange(event, MarkKind.TRUNCATE, "page.removes", last + 1, before.getLastIndex());
        } else if (last > before.getLastIndex()
                && event.marks.stream()
                        .noneMatch(mark -> mark.kind() == MarkKind.APPEND || mark.kind() == MarkKind.SNAPSHOT)
                && event.kind != EventKind.START) {
            if (status.getRole() == ServerRole.LEADER && log.termAt(last) == null) {
                log.set(last, status.getTerm());
            }
            markRange(event, MarkKind.APPEND, "page.appends", before.getLastIndex() + 1, last);
        }
        log.limitTo(status.getFirstIndex(), last);
    }

    /** The message with this {@code key} names the entries. */
    private static void markRange(Event event, MarkKind kind, String key, long first, long last) {
        event.markEntries(kind, Text.format(key, entries(first, last)), first, last);
    }

    static String entries(long first, long last) {
        return first == last ? Text.format("page.entry", first) : Text.format("page.entries", first, last);
    }

    private static List<NodeEffect.Applied> appliedIn(List<NodeEffect> effects) {
        return ImmutableList.copyOf(Iterables.filter(effects, NodeEffect.Applied.class));
    }

    private void describeAppliedEntries(Event event, List<NodeEffect.Applied> applied) {
        if (!applied.isEmpty()) {
            long first = applied.get(0).index();
            long last = applied.getLast().index();
            String words = applied.size() <= MAX_NAMED_ENTRIES
                    ? applied.stream()
                            .map(entry -> Text.format("describe.entry", entry.index(), nameOf(entry.command())))
                            .collect(Collectors.joining("; "))
                    : entries(first, last);
            event.markEntries(
                    MarkKind.APPLY, Text.format("page.applies", words), Math.min(first, last), Math.max(first, last));
        }
    }

    // ---- state for the page ---------------------------------------------------------------------------------------

    /** Adds to {@code event} the parts of the state that have changed since the last call. */
    void addChangedState(Event event) {
        if (status != null) {
            set(event, "role", status.getRole().name().toLowerCase(Locale.ROOT));
            set(event, "currentTerm", status.getTerm());
            set(event, "votedFor", voteText());
            set(event, "leader", status.getLeader().isEmpty() ? Text.format("page.ui.unknown") : status.getLeader());
            set(event, "commitIndex", status.getCommitIndex());
            set(event, "lastApplied", status.getLastApplied());
            set(event, "log", logText());
        } else if (reportedState.containsKey("log")) {
            reportedState.keySet().forEach(key -> event.state.put(key, null));
            reportedState.clear();
        }
        addChangedData(event);
    }

    /** The same for the layers above Raft alone. */
    void addChangedData(Event event) {
        replicated.forEachPart((key, value) -> set(event, key, value));
        Map<String, Fact> facts = new LinkedHashMap<>();
        replicated.facts().orElse(List.of()).forEach(fact -> facts.put(fact.id(), fact));
        event.facts.putAll(
                Maps.filterEntries(facts, fact -> !fact.getValue().equals(reportedFacts.get(fact.getKey()))));
        Sets.difference(reportedFacts.keySet(), facts.keySet()).forEach(id -> event.facts.put(id, null));
        reportedFacts = facts;
    }

    private boolean hasKnownVote() {
        return status != null && votedFor != null && voteTerm == status.getTerm();
    }

    private String voteText() {
        if (!hasKnownVote()) {
            return Text.format("page.ui.no-known-vote");
        }
        return isVoteCertain ? votedFor : Text.format("page.before-restart", votedFor);
    }

    private String logText() {
        String compacted = status.getFirstIndex() > 1 ? Text.format("page.compacted", status.getFirstIndex() - 1) : "";
        return compacted + log.text(status.getFirstIndex(), status.getLastIndex());
    }

    private void set(Event event, String key, Object value) {
        if (!Objects.equals(reportedState.put(key, value), value)) {
            event.state.put(key, value);
        }
    }
}
