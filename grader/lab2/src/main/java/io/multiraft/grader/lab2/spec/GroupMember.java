// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.sim.RunningCommand;
import io.multiraft.grader.sim.Scripted;
import io.multiraft.kv.KvLimits;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.ReadIndex;
import io.multiraft.raft.Role;
import io.multiraft.raft.RoleListener;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.StoredRecord;
import io.multiraft.storage.WriteBatch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The Raft of one member of a {@link ScriptedRaftGroup}, on top of which the service under test runs. It acts only when
 * the test tells it to, but then behaves like every correct Raft. It calls the role listener after each change of role
 * or term, and before it replaces any entries. It applies only committed entries, in order.
 */
public final class GroupMember implements Raft {
    static final String SNAPSHOT_KEYSPACE = "received";

    /**
     * A snapshot of another member.
     *
     * @param lastIncludedIndex the index that the service under test has stated
     * @param compactedIndex the index up to which the other member had compacted its log
     * @param appliedIndex the index that the other member had applied
     */
    record TransferredSnapshot(
            long lastIncludedIndex, long compactedIndex, long appliedIndex, List<StoredRecord> records) {}

    /** A snapshot that has not been read yet, and what another one contained at the same time. */
    private record OpenSnapshot(Snapshot snapshot, TransferredSnapshot content) {}

    private final ScriptedRaftGroup group;
    private final Address address;
    private final boolean isAlone;
    private final int maxCommandBytes;

    /** Whether a deposed leader fails its reads before it calls the role listener. */
    private final boolean failsReadsFirst;

    // ---- what a real Raft would store on disk
    private long term;
    private List<GroupEntry> log = new ArrayList<>();
    private long compactedIndex;
    private long termsLed;
    private boolean hasCrashed;

    // ---- since the last start
    private NodeContext context;
    private StateMachine stateMachine;
    private RoleListener roleListener;
    private Role role = Role.FOLLOWER;
    private Optional<Address> leader = Optional.empty();
    private long commitIndex;
    private long lastApplied;
    private long snapshotIndex;
    private boolean isApplying;
    private List<Consumer<ReadIndex>> pendingReads = new ArrayList<>();
    private long highestReadIndex;
    private long leadershipsLost;
    private long bytesSinceCompaction;
    private long bytesSinceStart;
    private int compactions;

    /** The latest requests that were accepted at each index. */
    private final Map<Long, List<ServiceRequest>> accepted = new HashMap<>();

    private final ProposalTracker proposals = new ProposalTracker();

    /** The last snapshot that the service has returned. It stays open, as during a slow transfer. */
    private Optional<OpenSnapshot> openSnapshot = Optional.empty();

    private Optional<TransferredSnapshot> installedSnapshot = Optional.empty();

    GroupMember(
            ScriptedRaftGroup group, Address address, boolean isAlone, int maxCommandBytes, boolean failsReadsFirst) {
        this.group = group;
        this.address = address;
        this.isAlone = isAlone;
        this.maxCommandBytes = maxCommandBytes;
        this.failsReadsFirst = failsReadsFirst;
    }

    /** The only member with a service in a group of three, for a test that does not compare it with the specification. */
    public static GroupMember withoutModel(Address address) {
        ServiceSpecification unused = new ServiceSpecification(KvLimits.DEFAULT, /* scopes= */ List.of(0L));
        ScriptedRaftGroup group = new ScriptedRaftGroup(unused, RaftHarness.address(3), /* term= */ 0);
        return new GroupMember(group, address, /* isAlone= */ false, Integer.MAX_VALUE, /* failsReadsFirst= */ false);
    }

    /** The factory that the service under test receives when the member starts. */
    public RaftFactory factory() {
        return (config, newStateMachine, newRoleListener) -> {
            stateMachine = newStateMachine;
            roleListener = newRoleListener;
            return this;
        };
    }

    /** Forgets everything that a crash erases. */
    void crash() {
        hasCrashed = true;
        context = null;
        proposals.crash();
        installedSnapshot = Optional.empty();
        openSnapshot = Optional.empty();
        role = Role.FOLLOWER;
        leader = Optional.empty();
        commitIndex = 0;
        snapshotIndex = 0;
        isApplying = false;
        pendingReads = new ArrayList<>();
        highestReadIndex = 0;
        bytesSinceCompaction = 0;
        bytesSinceStart = 0;
        compactions = 0;
    }

    @Override
    public void start(NodeContext nodeContext, Services services) {
        context = nodeContext;
        lastApplied = stateMachine.appliedIndex();
        commitIndex = lastApplied;
        compactedIndex = Math.min(compactedIndex, lastApplied); // a crash may undo a compaction
    }

    // ==== What the service calls =====================================================================================

    @Override
    public Proposal propose(ByteString command) {
        if (command.isEmpty()) {
            throw new IllegalArgumentException("a command must not be empty");
        }
        List<ServiceRequest> requests = proposals.requestsIn(command);
        if (role != Role.LEADER) {
            requests.forEach(ServiceRequest::rejected);
            return new Proposal.NotLeader(leader);
        }
        if (command.size() > maxCommandBytes) {
            requests.forEach(ServiceRequest::rejected);
            return new Proposal.TooLarge(maxCommandBytes);
        }
        GroupEntry entry = new GroupEntry(
                term, command, requests.stream().map(ServiceRequest::command).toList());
        log.add(entry);
        long index = log.size();
        proposals.accepted(command);
        for (int position = 0; position < requests.size(); position++) {
            requests.get(position).accepted(entry, index, position);
        }
        accepted.getOrDefault(index, List.of()).forEach(ServiceRequest::replaced);
        accepted.put(index, requests);
        if (isAlone) {
            commit(/* commitCount= */ 1, /* applyCount= */ 1);
        }
        return new Proposal.Accepted(index, term);
    }

    @Override
    public RaftStatus status() {
        return new RaftStatus(role, term, leader, commitIndex, lastApplied, compactedIndex + 1, log.size());
    }

    @Override
    public void compact(long index) {
        if (index > lastApplied) {
            throw new IllegalArgumentException(
                    "cannot compact the log up to index " + index + ": it is applied only up to index " + lastApplied);
        }
        compactions++;
        compactedIndex = Math.max(compactedIndex, index);
        long remainingBytes = log.subList((int) compactedIndex, (int) lastApplied).stream()
                .mapToLong(GroupEntry::commandBytes)
                .sum();
        bytesSinceCompaction = Math.min(bytesSinceCompaction, remainingBytes);
    }

    @Override
    public void readIndex(Consumer<ReadIndex> onResult) {
        proposals.readIndexRequested();
        if (role != Role.LEADER) {
            onResult.accept(new ReadIndex.NotLeader(leader));
        } else if (isAlone) {
            highestReadIndex = Math.max(highestReadIndex, commitIndex);
            onResult.accept(new ReadIndex.Ready(commitIndex));
        } else {
            pendingReads.add(onResult);
        }
    }

    // ==== What the test decides ======================================================================================

    /** Makes this member the leader of a new term. */
    public void becomeLeader() {
        if (role == Role.LEADER) {
            group.beginTerm(Optional.empty());
            follow(Optional.empty());
        }
        adoptCommittedEntries();
        group.beginTerm(Optional.of(address));
        term = group.term();
        leader = Optional.empty();
        termsLed++;
        changeRole(Role.CANDIDATE);
        leader = Optional.of(address);
        changeRole(Role.LEADER);
    }

    /** Learns that there is a newer term; {@code newLeader} is its leader, if this member has heard of it. */
    void follow(Optional<Address> newLeader) {
        boolean changes = term != group.term() || role != Role.FOLLOWER;
        boolean wasLeader = role == Role.LEADER;
        term = group.term();
        leader = Optional.empty();
        role = Role.FOLLOWER;
        leadershipsLost += wasLeader ? 1 : 0;
        if (wasLeader && failsReadsFirst) {
            failReads();
        }
        if (changes) {
            roleListener.onRoleChange(term, role);
        }
        if (wasLeader && !failsReadsFirst) {
            failReads();
        }
        leader = newLeader;
    }

    private void changeRole(Role newRole) {
        role = newRole;
        roleListener.onRoleChange(term, newRole);
    }

    private void failReads() {
        List<Consumer<ReadIndex>> failed = pendingReads;
        pendingReads = new ArrayList<>();
        failed.forEach(read -> read.accept(new ReadIndex.NotLeader(leader)));
    }

    /** Replaces the log with the committed entries, unless it contains them all. */
    private void adoptCommittedEntries() {
        List<GroupEntry> committed = group.committed();
        if (log.size() < committed.size() || !log.subList(0, committed.size()).equals(committed)) {
            log = new ArrayList<>(committed);
        }
    }

    /**
     * As the leader of the latest term, commits {@code commitCount} more entries, as far as the log has them, and
     * applies up to {@code applyCount} entries. The last committed entry must be of the leader's own term, so the
     * leader may have to commit further entries or append a no-op.
     */
    public void commit(int commitCount, int applyCount) {
        long last = Math.min(log.size(), group.committedIndex() + commitCount);
        while (last < log.size() && !isOfCurrentTerm(last)) {
            last++;
        }
        if (!isOfCurrentTerm(last)) {
            log.add(GroupEntry.noOp(term));
            last = log.size();
        }
        group.commit(List.copyOf(log.subList((int) group.committedIndex(), (int) last)));
        commitIndex = group.committedIndex();
        apply(applyCount);
    }

    /** As the leader, appends entries that do not come from the service. */
    public void appendNoOps(int count) {
        log.addAll(Collections.nCopies(count, GroupEntry.noOp(term)));
    }

    private boolean isOfCurrentTerm(long index) {
        return index > 0 && log.get((int) index - 1).term() == term;
    }

    /** Receives all committed entries from the leader of the latest term, and applies some of them. */
    void receiveEntries(int applyCount) {
        if (!group.leader().equals(Optional.of(address))) {
            follow(group.leader());
            adoptCommittedEntries();
            commitIndex = group.committedIndex();
        }
        apply(applyCount);
    }

    /** Applies the next committed entries, and in a group of one server also those that the service adds meanwhile. */
    private void apply(int count) {
        if (isApplying) {
            return;
        }
        isApplying = true;
        long end = lastApplied + count;
        while (lastApplied < commitIndex && (isAlone || lastApplied < end)) {
            lastApplied++;
            GroupEntry entry = log.get((int) lastApplied - 1);
            bytesSinceCompaction += entry.commandBytes();
            bytesSinceStart += entry.bytes().size();
            RunningCommand.apply(
                    lastApplied,
                    entry::text,
                    () -> proposals.callBack(() -> stateMachine.apply(lastApplied, entry.bytes())));
        }
        isApplying = false;
    }

    /** Confirms the leadership for all pending reads. This member must be the leader of the latest term. */
    public void confirmReads() {
        if (!isOfCurrentTerm(commitIndex)) {
            commit(/* commitCount= */ 0, /* applyCount= */ 0);
        }
        List<Consumer<ReadIndex>> confirmed = pendingReads;
        pendingReads = new ArrayList<>();
        highestReadIndex = Math.max(highestReadIndex, confirmed.isEmpty() ? 0 : commitIndex);
        long readIndex = commitIndex;
        confirmed.forEach(read -> read.accept(new ReadIndex.Ready(readIndex)));
    }

    /** Takes a snapshot and reads it. Also opens a second one for {@link #closeSnapshot}. */
    TransferredSnapshot takeSnapshot() {
        Snapshot second = stateMachine.snapshot();
        TransferredSnapshot content;
        try (Snapshot first = stateMachine.snapshot()) {
            content = new TransferredSnapshot(first.lastIncludedIndex(), compactedIndex, lastApplied, recordsOf(first));
        }
        openSnapshot = Optional.of(new OpenSnapshot(second, content));
        return content;
    }

    Optional<TransferredSnapshot> takenSnapshot() {
        return openSnapshot.map(OpenSnapshot::content);
    }

    Optional<TransferredSnapshot> installedSnapshot() {
        return installedSnapshot;
    }

    public boolean hasOpenSnapshot() {
        return openSnapshot.isPresent();
    }

    /** Reads and closes the open snapshot. Returns its index if its content has changed since it was taken. */
    OptionalLong closeSnapshot() {
        OpenSnapshot open = openSnapshot.orElseThrow();
        openSnapshot = Optional.empty();
        try (Snapshot snapshot = open.snapshot()) {
            return recordsOf(snapshot).equals(open.content().records())
                    ? OptionalLong.empty()
                    : OptionalLong.of(snapshot.lastIncludedIndex());
        }
    }

    private static List<StoredRecord> recordsOf(Snapshot snapshot) {
        try (Cursor cursor = snapshot.view().scan(StateMachine.KEYSPACE)) {
            return ImmutableList.copyOf(cursor);
        }
    }

    /** Receives a snapshot from the leader of the latest term. */
    void install(TransferredSnapshot snapshot) {
        follow(group.leader());
        adoptCommittedEntries();
        WriteBatch.Builder batch = WriteBatch.builder();
        snapshot.records().forEach(record -> batch.put(SNAPSHOT_KEYSPACE, record.key(), record.value()));
        context.storage().write(Durability.DURABLE, batch.build());
        lastApplied = snapshot.lastIncludedIndex();
        compactedIndex = lastApplied;
        snapshotIndex = lastApplied;
        installedSnapshot = Optional.of(snapshot);
        commitIndex = Math.max(commitIndex, lastApplied);
        bytesSinceCompaction = 0;
        stateMachine.install(lastApplied, SNAPSHOT_KEYSPACE);
    }

    // ==== For the judge ==============================================================================================

    /** The applied index according to the code under test. */
    long appliedIndexOfStateMachine() {
        return stateMachine.appliedIndex();
    }

    Scripted.RaftState shownState() {
        return new Scripted.RaftState(
                isLeader(),
                term,
                commitIndex,
                lastApplied,
                snapshotIndex,
                Lists.transform(log, entry -> new Scripted.Entry(entry.term(), entry.text(), entry.bytes())));
    }

    ProposalTracker proposals() {
        return proposals;
    }

    /**
     * The rules that demand the member's state: those of its restoration, or else the {@code rulesOfCommands}. The
     * receiver of a snapshot does not show whether taking or installing it went wrong, so both rules apply to it.
     */
    String[] rulesOfState(String... rulesOfCommands) {
        if (installedSnapshot().isPresent()) {
            return new String[] {"2C.6", "2C.5"};
        }
        return hasCrashed ? new String[] {"2C.1"} : rulesOfCommands;
    }

    /** Whether the last snapshot that the member has installed since its start covers {@code index}. */
    boolean hasInstalled(long index) {
        return index <= snapshotIndex;
    }

    /** In how many terms this member has been the leader. */
    long termsLed() {
        return termsLed;
    }

    /** The index up to which a real Raft would have removed the entries from its log. */
    long compactedIndex() {
        return compactedIndex;
    }

    ScriptedRaftGroup group() {
        return group;
    }

    Address address() {
        return address;
    }

    public boolean isLeader() {
        return role == Role.LEADER;
    }

    /** Whether this member is the leader of the latest term. */
    public boolean isLatestLeader() {
        return isLeader() && term == group.term();
    }

    long appliedIndex() {
        return lastApplied;
    }

    /** How often this member has learned that it is not the leader any more. */
    long leadershipsLost() {
        return leadershipsLost;
    }

    /** Whether a requested read index has not been returned yet, or a returned one is above the applied index. */
    public boolean hasPendingReadIndex() {
        return !pendingReads.isEmpty() || highestReadIndex > lastApplied;
    }

    /** The highest read index that the service has got since its start. */
    long highestReadIndex() {
        return highestReadIndex;
    }

    /** Size of all commands that are applied and not compacted. */
    long bytesSinceCompaction() {
        return bytesSinceCompaction;
    }

    /** Size of all entries that were applied since the last start. */
    long bytesSinceStart() {
        return bytesSinceStart;
    }

    /** How often the service has asked for a compaction since the last start. */
    int compactions() {
        return compactions;
    }
}
