// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.lab1.harness.OptionalStepsHarness;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.node.Address;
import io.multiraft.raft.Members;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What the rules of the optional steps know about the server {@code n1} of a {@link Script}: its status, the log that
 * it must have, and, while it leads, what its followers have told it.
 */
public final class ScriptedServer implements Observer, OptionalStepsHarness.Listener {
    public static final Address SELF = RaftHarness.address(1);

    /** The time of something that has not happened. */
    static final long NEVER = Long.MIN_VALUE / 2;

    /** How long a server may take for what it must do at once, and how much it may err about a time. */
    static final long SLACK = JudgedServer.TOLERANCE;

    /** Far more than a script can cause; protects against a wrong status. */
    private static final long MAX_ENTRIES = 10_000;

    final long heartbeat;
    final long minTimeout;
    final long maxTimeout;

    /** The whole log, including compacted entries. */
    LogModel log = LogModel.EMPTY;

    /** In the latest term that n1 has led: when each follower last replied, and the highest index that it confirmed. */
    final Map<Address, Long> repliedAt = new HashMap<>();

    final Map<Address, Long> confirmed = new HashMap<>();

    long ledTerm;
    long electedAt = NEVER;
    long bootedAt;

    /** When n1's role or term last changed. */
    long roleChangedAt;

    /** When n1, as the leader, last changed the members. */
    long membersChangedAt = NEVER;

    /** The status just after n1 has stepped down without a new term, until the rules have judged this. */
    Optional<RaftStatus> stepDown = Optional.empty();

    private final Simulation simulation;
    private final Members initial;
    private final Map<Address, Long> wipedAt = new HashMap<>();
    private Raft raft;
    private boolean isLeader;

    ScriptedServer(Simulation simulation, RaftConfig config) {
        this.simulation = simulation;
        this.initial = Members.initial(config.members());
        this.heartbeat = config.options().heartbeatInterval().toNanos() / 1_000;
        this.minTimeout = config.options().electionTimeoutMin().toNanos() / 1_000;
        this.maxTimeout = config.options().electionTimeoutMax().toNanos() / 1_000;
    }

    /** Called after each boot. */
    void attach(Raft booted) {
        bootedAt = now();
        noticeRestart(booted);
    }

    /** The only voter may already change its role while it boots, which is before {@link #attach}. */
    @SuppressWarnings("ReferenceEquality")
    private void noticeRestart(Raft booted) {
        if (booted == raft) {
            return;
        }
        raft = booted;
        isLeader = false;
        // n1 may have lost entries of its own that it had not confirmed to anybody
        while (log.lastIndex() > booted.status().lastIndex() && log.lastTerm() == ledTerm) {
            log = log.prefix(log.lastIndex() - 1);
        }
    }

    long now() {
        return simulation.nowMicros();
    }

    public RaftStatus status() {
        return raft.status();
    }

    Optional<Members> reportedMembers() {
        return raft.members();
    }

    boolean isLeader() {
        return isLeader;
    }

    // ---- the log ----------------------------------------------------------------------------------------------------

    /** Adds the no-op entries that the leader n1 has appended by itself, up to {@code index}. */
    void addNoOpsUpTo(long index) {
        if (isLeader && index > log.lastIndex()) {
            int count = (int) Math.max(0, Math.min(index, MAX_ENTRIES) - log.lastIndex());
            log = log.plus(Collections.nCopies(
                    count, LogEntry.newBuilder().setTerm(ledTerm).build()));
        }
    }

    Members membersAt(long index) {
        for (long i = Math.min(index, log.lastIndex()); i > 0; i--) {
            if (log.get(i).hasMembers()) {
                return Members.of(log.get(i).getMembers());
            }
        }
        return initial;
    }

    public Members members() {
        return membersAt(log.lastIndex());
    }

    /** The members before the latest change. */
    Members previousMembers() {
        return membersAt(members().index() - 1);
    }

    boolean isVoter() {
        return members().voters().contains(SELF);
    }

    /** Whether n1 needs nobody else for a majority, so that it may begin a new term at any time. */
    public boolean isSoleVoter() {
        return members().isMajority(Set.of(SELF));
    }

    /** The rules for a result that needs a majority. After a change of the members, n1 may also count the wrong servers. */
    String[] rulesAboutMajority(String usual) {
        return members().index() > 0 ? new String[] {"1G.4", usual} : new String[] {usual};
    }

    /** Whether n1 or {@code peer} is not among the voters that n1 knows. */
    boolean involvesNonVoter(Address peer) {
        return !isVoter() || !members().voters().contains(peer);
    }

    /** n1, and the followers that {@code condition} accepts. */
    static Set<Address> selfAnd(Predicate<Address> condition) {
        return IntStream.rangeClosed(1, Script.SERVERS)
                .mapToObj(RaftHarness::address)
                .filter(server -> server.equals(SELF) || condition.test(server))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Discards what {@code follower} has confirmed, because it has lost its log. */
    void forget(Address follower) {
        confirmed.remove(follower);
        wipedAt.put(follower, now());
    }

    // ---- observations -----------------------------------------------------------------------------------------------

    @Override
    public void onRoleChange(Address server, Raft changed) {
        noticeRestart(changed);
        RaftStatus status = changed.status();
        addNoOpsUpTo(status.lastIndex());
        if (isLeader && status.role() != Role.LEADER && status.term() == ledTerm) {
            stepDown = Optional.of(status);
        }
        isLeader = status.role() == Role.LEADER;
        roleChangedAt = now();
        if (isLeader) {
            ledTerm = status.term();
            electedAt = now();
            repliedAt.clear();
            confirmed.clear();
        }
    }

    @Override
    public void onMembersChange(Address server, Raft changed) {
        membersChangedAt = now();
    }

    @Override
    public void onDeliver(Message message) {
        if (!message.isReply()) {
            return;
        }
        if (message.methodName().equals("AppendEntries")) {
            AppendEntriesRequest request = message.request().parse(AppendEntriesRequest.parser());
            boolean isSuccess = message.parse(AppendEntriesReply.parser()).getSuccess();
            recordReply(
                    message, request.getTerm(), isSuccess ? request.getPrevLogIndex() + request.getEntriesCount() : 0);
        } else if (message.methodName().equals("InstallSnapshot")) {
            InstallSnapshotRequest request = message.request().parse(InstallSnapshotRequest.parser());
            boolean isDone = message.parse(InstallSnapshotReply.parser()).getDone();
            recordReply(message, request.getTerm(), isDone ? request.getLastIncludedIndex() : 0);
        }
    }

    private void recordReply(Message reply, long term, long index) {
        if (term == ledTerm && !simulation.isIgnored(reply)) {
            repliedAt.put(reply.from(), now());
            boolean isOutdated = reply.sentMicros() <= wipedAt.getOrDefault(reply.from(), NEVER);
            confirmed.merge(reply.from(), isOutdated ? 0 : index, Math::max);
        }
    }
}
