// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.JudgedServer.require;
import static io.multiraft.grader.lab1.spec.JudgedServer.requireEfficiency;
import static io.multiraft.grader.lab1.spec.ScriptedServer.NEVER;
import static io.multiraft.grader.lab1.spec.ScriptedServer.SELF;
import static io.multiraft.grader.lab1.spec.ScriptedServer.SLACK;

import com.google.common.collect.HashMultiset;
import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.lab1.harness.OptionalStepsHarness;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.raft.ChangeResult;
import io.multiraft.raft.MemberChange;
import io.multiraft.raft.Members;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.LogEntry;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The rules of step 1G for the server n1. The oracles check that it counts majorities among the right voters. */
final class MembershipRules implements Observer {
    /** After this time, a leader must have stopped serving a server whose removal is committed. */
    private static final Limit REMOVAL_GRACE = new Limit("1G.5", 1, Limit.Unit.SECONDS);

    /** In maximum election timeouts: how long a leader may stay after its own removal is committed. */
    private static final Limit LEAVING_TIMEOUTS = new Limit("1G.9", 2);

    private final ScriptedServer n1;

    /** When n1 reached each commit index, since its last boot. */
    private final NavigableMap<Long, Long> commitIndexAt = new TreeMap<>();

    private final Map<Address, Long> sentAt = new HashMap<>();

    private long openSnapshots;

    MembershipRules(ScriptedServer n1) {
        this.n1 = n1;
    }

    private boolean isCommitted() {
        return n1.members().index() <= n1.status().commitIndex();
    }

    /** Whether n1 has led for {@code micros}, and has known for as long that the latest members are committed. */
    private boolean isSettledFor(long micros) {
        return n1.isLeader()
                && n1.now() - n1.electedAt > micros
                && commitIndexBefore(micros) >= n1.members().index();
    }

    private long commitIndexBefore(long micros) {
        Map.Entry<Long, Long> entry = commitIndexAt.floorEntry(n1.now() - micros);
        return entry == null ? 0 : entry.getValue();
    }

    /** Whether n1 may ask for votes: it is a voter, or does not know that its removal is committed. */
    boolean mayCampaign() {
        return n1.isVoter() || (!isCommitted() && n1.previousMembers().voters().contains(SELF));
    }

    /** Whether the group may need n1 as its leader. If n1 has removed itself, nobody else may have that entry. */
    boolean mustCampaign() {
        return n1.isVoter() || (mayCampaign() && n1.log.term(n1.members().index()) == n1.ledTerm);
    }

    // ---- requests of the service ------------------------------------------------------------------------------------

    /**
     * Lets {@code call} ask n1 for {@code change} in its event, and returns the check of the result.
     *
     * @param transfer the rules that know whether a transfer is in progress
     */
    Runnable change(MemberChange change, TransferRules transfer, Supplier<ChangeResult> call) {
        String name = OptionalStepsHarness.nameOf(change);
        boolean wasLeader = n1.isLeader();
        Members before = n1.members();
        Map<ChangeResult, Text> objections = objections(change, transfer);
        Set<ChangeResult> allowed = EnumSet.noneOf(ChangeResult.class);
        allowed.addAll(objections.keySet());
        if (objections.isEmpty()) {
            allowed.add(ChangeResult.ACCEPTED);
        }
        if (wasLeader && (transfer.mayBeInProgress() || !n1.isVoter())) {
            allowed.add(ChangeResult.BUSY);
        }
        if (wasLeader
                && change.kind() == MemberChange.Kind.PROMOTE
                && n1.confirmed.getOrDefault(change.server(), 0L) < n1.log.lastIndex()) {
            allowed.add(ChangeResult.NOT_CAUGHT_UP);
        }
        ChangeResult result = call.get();
        if (result == ChangeResult.ACCEPTED) {
            before.after(change, n1.log.lastIndex() + 1)
                    .ifPresent(members -> n1.log = n1.log.plus(
                            LogEntry.newBuilder().setTerm(n1.ledTerm).setMembers(members.toMessage())));
            if (!objections.isEmpty()) {
                return () -> require(
                        false,
                        () -> Text.sentences(
                                Text.of("raft-optional.change-accepted", name),
                                objections.values().iterator().next()));
            }
        }
        n1.addNoOpsUpTo(n1.status().lastIndex());
        boolean isStuck = result == ChangeResult.BUSY
                && n1.log.lastTerm() < n1.ledTerm
                && objections.keySet().equals(Set.of(ChangeResult.BUSY))
                && !transfer.mayBeInProgress();
        return () -> {
            require(
                    result != null && allowed.contains(result),
                    () -> Text.of(
                                    "raft-optional.wrong-change-result",
                                    name,
                                    String.valueOf(result),
                                    Text.join("text.join.or", allowed))
                            .breaking(ruleOfRefusal(result, objections)));
            require(
                    !isStuck || n1.log.lastTerm() == n1.ledTerm || !n1.isLeader(),
                    Property.LIVENESS,
                    () -> Text.of("raft-optional.no-entry-of-term", name, n1.ledTerm));
        };
    }

    /** The reasons why n1 must refuse {@code change}, by the result that reports each. */
    private Map<ChangeResult, Text> objections(MemberChange change, TransferRules transfer) {
        Map<ChangeResult, Text> objections = new EnumMap<>(ChangeResult.class);
        Members members = n1.members();
        long commitIndex = Math.min(n1.status().commitIndex(), n1.log.lastIndex());
        if (!n1.isLeader()) {
            objections.put(ChangeResult.NOT_LEADER, Text.of("raft-optional.is-not-leader"));
        }
        if (members.after(change, 0).isEmpty()) {
            objections.put(
                    ChangeResult.INVALID,
                    Text.of("raft-optional.does-not-fit", Text.list(members.voters()), Text.list(members.learners())));
        }
        if (!n1.isLeader()) {
            return objections;
        }
        if (!isCommitted()) {
            objections.put(
                    ChangeResult.BUSY, Text.of("raft-optional.earlier-change-pending", members.index(), commitIndex));
        } else if (n1.log.term(commitIndex) < n1.ledTerm) {
            objections.put(ChangeResult.BUSY, Text.of("raft-optional.no-commit-in-term", n1.ledTerm));
        } else if (transfer.isInProgress()) {
            objections.put(ChangeResult.BUSY, Text.of("raft-optional.is-handing-over"));
        }
        long confirmed = n1.confirmed.getOrDefault(change.server(), 0L);
        long due = commitIndexBefore(n1.maxTimeout + SLACK);
        if (change.kind() == MemberChange.Kind.PROMOTE && confirmed < due) {
            objections.put(
                    ChangeResult.NOT_CAUGHT_UP, Text.of("raft-optional.learner-lags", change.server(), confirmed, due));
        }
        return objections;
    }

    /** The rule that a wrong refusal breaks: that of the reason which n1 had to give, or else that of the one which it gave. */
    private static String ruleOfRefusal(ChangeResult result, Map<ChangeResult, Text> objections) {
        return objections.values().stream()
                .map(objection -> objection.rules().get(0))
                .findFirst()
                .orElse(result == ChangeResult.NOT_CAUGHT_UP ? "1G.8" : "1G.6");
    }

    // ---- messages ---------------------------------------------------------------------------------------------------

    @Override
    public void onBoot(SimNode node) {
        commitIndexAt.clear();
        openSnapshots = 0;
    }

    @Override
    public void onEffect(SimNode node, NodeEffect effect) {
        if (effect instanceof NodeEffect.Report report && report.kind().equals(RaftHarness.OPEN_SNAPSHOTS)) {
            openSnapshots = report.number();
        }
    }

    @Override
    public void onSend(Message message) {
        if (message.isReply()) {
            return;
        }
        switch (message.methodName()) {
            case "PreVote", "RequestVote" ->
                require(
                        mayCampaign(),
                        () -> Text.of(
                                "raft-optional.non-voter-campaigns",
                                message.methodName(),
                                Text.list(n1.members().voters())));
            case "AppendEntries" -> checkEntries(message, message.parse(AppendEntriesRequest.parser()));
            case "InstallSnapshot" -> checkSnapshot(message, message.parse(InstallSnapshotRequest.parser()));
            default -> {
                // says nothing about members
            }
        }
    }

    private void checkEntries(Message message, AppendEntriesRequest request) {
        checkReceiver(message.to());
        long index = request.getPrevLogIndex();
        for (LogEntry entry : request.getEntriesList()) {
            long entryIndex = ++index;
            Members expected = n1.membersAt(entryIndex);
            if (n1.isLeader() && (entry.hasMembers() || expected.index() == entryIndex)) {
                require(
                        isSame(Members.of(entry.getMembers()), expected)
                                && entry.getCommand().isEmpty(),
                        () -> Text.of(
                                "raft-optional.wrong-entry",
                                entryIndex,
                                describe(Members.of(entry.getMembers())),
                                describe(expected)));
            }
        }
    }

    private void checkSnapshot(Message message, InstallSnapshotRequest request) {
        checkReceiver(message.to());
        long index = request.getLastIncludedIndex();
        Members expected = n1.membersAt(index);
        Members sent = Members.of(request.getMembers());
        require(
                !request.getDone() || isSame(sent, expected) || (expected.index() == 0 && !request.hasMembers()),
                () -> Text.of("raft-optional.wrong-snapshot", index, describe(sent), describe(expected)));
    }

    private void checkReceiver(Address follower) {
        sentAt.put(follower, n1.now());
        requireEfficiency(
                n1.members().all().contains(follower) || !isSettledFor(REMOVAL_GRACE.value()),
                Property.RPC_BUDGET,
                () -> Text.of("raft-optional.removed-server-served", follower));
    }

    // ---- state ------------------------------------------------------------------------------------------------------

    /** Checks that n1 reports the members of its log. */
    void checkMembers(boolean hasRestarted, boolean isAfterSnapshot) {
        Members expected = n1.members();
        Members reported = n1.reportedMembers().orElse(Members.initial(List.of()));
        require(
                isSame(reported, expected),
                () -> hasRestarted
                        ? Text.of("raft-optional.members-lost", describe(reported), describe(expected))
                        : Text.of("raft-optional.wrong-members", describe(reported), describe(expected))
                                .breaking(isAfterSnapshot ? "1G.3" : "1G.1"));
    }

    /** Checks what is due by now. */
    void checkDeadlines() {
        long commitIndex = n1.status().commitIndex();
        if (commitIndex > commitIndexBefore(0)) {
            commitIndexAt.put(n1.now(), commitIndex);
        }
        require(
                n1.isVoter() || !isSettledFor(LEAVING_TIMEOUTS.value() * n1.maxTimeout + SLACK),
                Property.LIVENESS,
                () -> Text.of("raft-optional.removed-leader-stays", n1.members().index()));
    }

    /**
     * Checks what a leader must have achieved after a wait in which the members have not changed.
     *
     * @param confirmedBefore what the followers had confirmed when the wait began
     * @param replies whether a follower answers all requests
     */
    void checkAfterWait(
            long micros, Map<Address, Long> confirmedBefore, long lastIndexBefore, Predicate<Address> replies) {
        Members members = n1.members();
        if (!n1.isLeader() || n1.now() - n1.electedAt < micros || micros < 3 * n1.heartbeat) {
            return;
        }
        for (Address member : members.all()) {
            boolean isServed = n1.now() - sentAt.getOrDefault(member, NEVER) <= 3 * n1.heartbeat
                    && (!replies.test(member)
                            || micros < n1.maxTimeout
                            || n1.confirmed.getOrDefault(member, 0L) >= lastIndexBefore);
            require(
                    member.equals(SELF) || isServed,
                    Property.LIVENESS,
                    () -> Text.of("raft-optional.member-not-served", member, lastIndexBefore));
        }
        Set<Address> holders =
                ScriptedServer.selfAnd(follower -> confirmedBefore.getOrDefault(follower, 0L) >= lastIndexBefore);
        boolean isDue = members.isMajority(holders)
                && n1.log.term(lastIndexBefore) == n1.ledTerm
                && (n1.isSoleVoter() || members.votersExcept(SELF).stream().anyMatch(replies));
        require(
                !isDue || n1.status().commitIndex() >= lastIndexBefore,
                Property.LIVENESS,
                () -> Text.of(
                        "raft-optional.not-committed",
                        lastIndexBefore,
                        Text.list(holders),
                        Text.list(members.voters())));
        long mayNeedOne = members.all().stream()
                .filter(member -> !member.equals(SELF) && !replies.test(member))
                .count();
        requireEfficiency(
                openSnapshots <= mayNeedOne
                        || micros < REMOVAL_GRACE.value() + n1.maxTimeout
                        || !isSettledFor(micros - n1.heartbeat),
                Property.SIZE_BUDGET,
                () -> Text.of("raft-optional.snapshot-stays-open", openSnapshots, mayNeedOne));
    }

    private static boolean isSame(Members one, Members other) {
        return one.index() == other.index()
                && HashMultiset.create(one.voters()).equals(HashMultiset.create(other.voters()))
                && HashMultiset.create(one.learners()).equals(HashMultiset.create(other.learners()));
    }

    private static Text describe(Members members) {
        return members.voters().isEmpty()
                ? Text.of("raft-optional.no-members")
                : Text.of(
                        "raft-optional.members",
                        Text.list(members.voters()),
                        Text.list(members.learners()),
                        members.index());
    }
}
