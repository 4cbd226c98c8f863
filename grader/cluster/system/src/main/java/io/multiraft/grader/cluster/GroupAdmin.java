// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static io.multiraft.grader.cluster.GroupChangeException.refused;

import io.multiraft.grader.cluster.GroupChangeException.Reason;
import io.multiraft.grader.text.Text;
import io.multiraft.host.membership.KnownGroups;
import io.multiraft.host.rpc.ChangeMembersRequest.Kind;
import io.multiraft.host.rpc.GroupChangeReply.Result;
import io.multiraft.host.rpc.GroupView;
import io.multiraft.host.rpc.KnownGroup;
import io.multiraft.host.server.CatchUp;
import io.multiraft.kv.KvLayers;
import io.multiraft.node.Address;
import io.multiraft.raft.Members;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Changes the leader and the members of a running group. Each method looks at the group again and again, and requests
 * the next missing step. So it survives changes of the leader, and continues the work of an interrupted call. All
 * methods block, and throw a {@link GroupChangeException} if they fail.
 */
public final class GroupAdmin implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration NOTICE_DELAY = Duration.ofSeconds(3);

    /** A leader accepts no writes during a transfer, so one that has failed is not repeated immediately. */
    private static final Duration TRANSFER_INTERVAL = Duration.ofSeconds(4);

    private static final Optional<Text> DONE = Optional.empty();

    private final List<Address> servers;
    private final Duration timeout;
    private final Consumer<Text> onLongWait;
    private final UnaryCalls calls;
    private final GroupClient client;
    private final long deadlineNanos;

    /** The servers for which the current step waits. */
    private final Map<Address, CatchUp> catchUps = new HashMap<>();

    /** The leader, and what the group has said while it was the leader. */
    private record Leader(Address address, GroupSurvey survey) {
        GroupView view() {
            return survey.views().get(address);
        }

        /** The latest members in the leader's log. */
        Members members() {
            return Members.of(
                    view().hasLatest() ? view().getLatest() : view().getGroup().getMembers());
        }

        String formatVoters() {
            return Addresses.format(members().voters());
        }

        boolean isChanging() {
            return members().index() > view().getGroup().getMembers().getIndex();
        }

        boolean hasEverHad(Address server) {
            return view().getGroup().getAddressesList().contains(server.text());
        }

        boolean leads(KnownGroup group) {
            return KnownGroups.isSameGroup(view().getGroup(), group);
        }

        Optional<Address> bestSuccessor() {
            return survey.mostUpToDate(members().votersExcept(address));
        }
    }

    /**
     * Prepares the changes of one group.
     *
     * @param servers present or former members of the group; one that runs is enough
     * @param timeout time limit for all calls together
     * @param onLongWait is told what a call waits for, whenever that takes more than a few seconds
     */
    public GroupAdmin(List<Address> servers, Duration timeout, Consumer<Text> onLongWait) {
        this(servers, timeout, onLongWait, new GrpcCalls());
    }

    /** Like the other constructor, with {@code calls} that are closed together with this object. */
    public GroupAdmin(List<Address> servers, Duration timeout, Consumer<Text> onLongWait, UnaryCalls calls) {
        this.calls = calls;
        this.servers = List.copyOf(servers);
        this.timeout = timeout;
        this.onLongWait = onLongWait;
        this.client = new GroupClient(this.servers, calls);
        this.deadlineNanos = calls.nanoTime() + timeout.toNanos();
    }

    /** The name of the group in its cluster: {@code kv}, {@code config}, or {@code shard} and the gid. */
    public String name() {
        String name = repeat(leader -> DONE).view().getName();
        return name.equals(RaftOnlyServer.KIND) ? KvLayers.KIND : name;
    }

    /** The committed members. */
    public Members members() {
        return repeat(leader -> leader.isChanging() ? waitFor("group.commit") : DONE)
                .members();
    }

    // ---- leadership -------------------------------------------------------------------------------------------------

    /**
     * Makes {@code target} the leader; without one, any other voter.
     *
     * @return the new leader
     */
    public Address transfer(Optional<Address> target) {
        Address first = repeat(leader -> DONE).address();
        Predicate<Address> isWanted = server -> target.map(server::equals).orElse(!server.equals(first));
        AtomicLong nextAttemptNanos = new AtomicLong(calls.nanoTime());
        return repeat(leader ->
                        isWanted.test(leader.address()) ? DONE : requestTransfer(leader, target, nextAttemptNanos))
                .address();
    }

    private Optional<Text> requestTransfer(Leader leader, Optional<Address> target, AtomicLong nextAttemptNanos) {
        List<Address> voters = leader.members().voters();
        if (target.isPresent() && !voters.contains(target.get())) {
            throw refused(Text.of("group.not-a-voter", target.get(), Addresses.format(voters)));
        } else if (voters.size() == 1) {
            throw refused(Text.of("group.only-voter", leader.address()));
        }
        Optional<Address> successor =
                target.or(leader::bestSuccessor).filter(leader.survey().views()::containsKey);
        if (successor.isEmpty()) {
            return replyOf(target.map(List::of).orElse(leader.members().votersExcept(leader.address())));
        }
        if (!hasCaughtUp(leader, successor.get())) {
            return Optional.of(Text.of("group.successor", successor.get()));
        } else if (calls.nanoTime() - nextAttemptNanos.get() >= 0) {
            Optional<Result> result = client.transfer(leader.address(), successor.get());
            requireImplemented(result, Text.of("group.lacks-transfer", leader.address()));
            if (result.equals(Optional.of(Result.ACCEPTED))) {
                nextAttemptNanos.set(calls.nanoTime() + TRANSFER_INTERVAL.toNanos());
            }
        }
        return Optional.of(Text.of("group.handover", leader.address()));
    }

    /** Whether {@code server}, which has replied, has applied what the leader has committed. */
    private boolean hasCaughtUp(Leader leader, Address server) {
        long appliedIndex = leader.survey().views().get(server).getLastApplied();
        return catchUps.computeIfAbsent(server, any -> new CatchUp())
                .observe(appliedIndex, leader.view().getCommitIndex(), calls.nanoTime() / 1_000);
    }

    // ---- members ----------------------------------------------------------------------------------------------------

    /** Fails unless the group's Raft can change its members. */
    public void requireChangeableMembers() {
        Leader leader = repeat(any -> DONE);
        if (!leader.view().hasLatest()) {
            throw new GroupChangeException(Reason.NOT_IMPLEMENTED, Text.of("group.lacks-changes", leader.address()));
        }
    }

    /** The servers that have been removed from the group; none while a change is not committed. */
    public List<Address> formerMembers() {
        Leader leader = repeat(any -> DONE);
        if (leader.isChanging()) {
            return List.of();
        }
        return leader.view().getGroup().getAddressesList().stream()
                .map(Address::new)
                .filter(server -> !leader.members().all().contains(server))
                .toList();
    }

    /** Fails unless {@code server} is a voter or a learner. */
    public void requireMember(Address server) {
        Members members = members();
        if (!members.all().contains(server)) {
            throw refused(Text.of("group.not-a-member", server, Addresses.format(members.all())));
        }
    }

    /** Adds {@code server}, which must have been started to join: first as a learner, and then as a voter. */
    public void add(Address server) {
        requireChangeableMembers();
        repeat(leader -> {
            if (leader.isChanging()) {
                return waitFor("group.commit");
            } else if (leader.members().voters().contains(server)) {
                return DONE;
            }
            return leader.members().learners().contains(server) ? promote(leader, server) : addLearner(leader, server);
        });
    }

    private Optional<Text> addLearner(Leader leader, Address server) {
        requireUnused(leader, server);
        Optional<GroupView> view = client.describe(server);
        if (view.isEmpty()) {
            return Optional.of(Text.of("group.new-server", server, leader.formatVoters()));
        }
        requireJoining(leader, server, view.get());
        if (!view.get().hasGroupToJoin()) {
            return Optional.of(Text.of("group.contact", server, leader.formatVoters()));
        }
        request(leader, Kind.ADD_LEARNER, server);
        return waitFor("group.commit");
    }

    private void requireUnused(Leader leader, Address server) {
        if (leader.hasEverHad(server)) {
            throw refused(Text.of("group.former-member", server));
        }
        client.otherGroups(leader.survey()).forEach((name, group) -> {
            if (!name.equals(leader.view().getName())
                    && group.getAddressesList().contains(server.text())) {
                throw refused(Text.of("group.address-of-other-group", server, name));
            }
        });
    }

    /** Refuses a server that would stay a learner for ever. */
    private static void requireJoining(Leader leader, Address server, GroupView view) {
        String name = leader.view().getName();
        if (!view.getAddress().equals(server.text())) {
            throw refused(Text.of("group.other-name", server, view.getAddress()));
        } else if (!view.getJoined()
                || !view.getName().equals(name)
                || (view.hasGroup() && !leader.leads(view.getGroup()))) {
            throw refused(Text.of("group.not-joining", server, name));
        } else if (view.hasGroupToJoin() && !leader.leads(view.getGroupToJoin())) {
            throw refused(Text.of("group.joins-other-cluster", server, leader.formatVoters()));
        }
    }

    private Optional<Text> promote(Leader leader, Address server) {
        if (!leader.survey().views().containsKey(server)) {
            return Optional.of(Text.of("group.admission", server));
        }
        if (hasCaughtUp(leader, server)) {
            request(leader, Kind.PROMOTE, server);
        }
        return Optional.of(Text.of("group.catch-up", server));
    }

    /** Removes the voter or learner {@code server}, which need not run. A leader first tries to hand over. */
    public void remove(Address server) {
        requireChangeableMembers();
        if (!repeat(leader -> DONE).hasEverHad(server)) {
            requireMember(server);
        }
        AtomicBoolean mayTransfer = new AtomicBoolean(true);
        repeat(leader -> {
            if (leader.isChanging()) {
                return waitFor("group.commit");
            }
            return leader.members().all().contains(server) ? requestRemoval(leader, server, mayTransfer) : DONE;
        });
    }

    private Optional<Text> requestRemoval(Leader leader, Address server, AtomicBoolean mayTransfer) {
        Members rest = Members.initial(leader.members().votersExcept(server));
        Set<Address> replying = leader.survey().views().keySet();
        if (rest.voters().isEmpty()) {
            throw refused(Text.of("group.only-voter", server));
        } else if (!rest.isMajority(replying)) { // the group would stop as soon as the leader appends the change
            return replyOf(rest.voters().stream()
                    .filter(voter -> !replying.contains(voter))
                    .toList());
        }
        if (leader.address().equals(server) && mayTransfer.get()) {
            Address successor = leader.bestSuccessor().orElseThrow();
            if (!hasCaughtUp(leader, successor)) {
                return Optional.of(Text.of("group.successor", successor));
            }
            mayTransfer.set(false);
            client.transfer(server, successor);
        } else {
            request(leader, Kind.REMOVE, server);
        }
        return waitFor("group.commit");
    }

    /** Adds {@code successor}, and then removes {@code server}. */
    public void replace(Address server, Address successor) {
        requireChangeableMembers();
        if (server.equals(successor)) {
            throw refused(Text.of("group.same-address", server));
        } else if (!members().all().contains(successor)
                || !repeat(leader -> DONE).hasEverHad(server)) {
            requireMember(server);
        }
        add(successor);
        remove(server);
    }

    /** The next survey shows whether the leader has accepted the change. */
    private void request(Leader leader, Kind kind, Address server) {
        requireImplemented(
                client.change(leader.address(), kind, server), Text.of("group.lacks-changes", leader.address()));
    }

    // ---- retries ----------------------------------------------------------------------------------------------------

    /**
     * Calls {@code step} with the current leader until it returns {@link #DONE} instead of what it waits for.
     *
     * @return the leader of the last call
     */
    private Leader repeat(Function<Leader, Optional<Text>> step) {
        catchUps.clear();
        Optional<Text> previous = Optional.empty();
        long noticeNanos = Long.MAX_VALUE;
        while (true) {
            GroupSurvey survey = client.survey();
            Optional<Leader> leader = survey.leader().map(address -> new Leader(address, survey));
            Optional<Text> missing = leader.isPresent() ? step.apply(leader.get()) : missingLeader(survey);
            if (missing.isEmpty()) {
                return leader.orElseThrow();
            }
            long now = calls.nanoTime();
            if (now - deadlineNanos >= 0 || Thread.currentThread().isInterrupted()) {
                throw new GroupChangeException(
                        Reason.TIMED_OUT,
                        Text.of("group.timed-out", timeout.plusMillis(999).toSeconds(), missing.get()));
            } else if (!missing.equals(previous)) {
                previous = missing;
                noticeNanos = now + NOTICE_DELAY.toNanos();
            } else if (now >= noticeNanos) {
                noticeNanos = Long.MAX_VALUE;
                onLongWait.accept(missing.get());
            }
            calls.await(new CompletableFuture<>(), POLL_INTERVAL);
        }
    }

    private Optional<Text> missingLeader(GroupSurvey survey) {
        return survey.views().isEmpty() ? replyOf(servers) : waitFor("group.leader");
    }

    private static Optional<Text> waitFor(String key) {
        return Optional.of(Text.of(key));
    }

    private static Optional<Text> replyOf(List<Address> silent) {
        return Optional.of(Text.of("group.reply", Addresses.format(silent)));
    }

    private static void requireImplemented(Optional<Result> result, Text message) {
        if (result.equals(Optional.of(Result.NOT_IMPLEMENTED))) {
            throw new GroupChangeException(Reason.NOT_IMPLEMENTED, message);
        }
    }

    @Override
    public void close() {
        calls.close();
    }
}
