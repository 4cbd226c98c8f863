// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.campaign;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.raft.ProposalChecker;
import io.multiraft.grader.check.raft.RaftMonitor;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A run of a Raft group that follows a random schedule. After all faults have ended, the group must elect a leader
 * within a limited virtual time. From step 1B on, commands are proposed while there are faults, and new ones must be
 * committed after the faults. Some runs end with the failure of the leader, after which the other servers must recover,
 * too.
 */
public final class RaftRun extends ReplicatedRun {
    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x574F524B;

    /** Workload parameter: average virtual time between two proposals; 0: no commands are proposed. */
    public static final String PROPOSAL_INTERVAL = "proposeEveryMicros";

    /** Workload parameter: length of a command in bytes. */
    public static final String COMMAND_BYTES = "commandBytes";

    /** Workload parameter: number of entries between two compactions; 0: logs are not compacted. */
    public static final String ENTRIES_PER_COMPACTION = "compactEvery";

    /** Workload parameter: maximum payload of a message in bytes. */
    public static final String PAYLOAD_BYTES = "payloadBytes";

    /** Workload parameter: heartbeat interval. Election timeouts are 4 to 8 times as long. */
    public static final String HEARTBEAT_MILLIS = "heartbeatMillis";

    /** Workload parameter: 1 if terms, votes and entries that a server has confirmed must survive its crashes. */
    public static final String CHECK_DURABILITY = "restartsJudged";

    /** Workload parameter: 1 if commands must be committed at the end of the run; 0: it is enough to elect a leader. */
    public static final String MUST_COMMIT = "mustCommit";

    /**
     * Workload parameter: a term that is sent to all servers at the start, so that terms are large numbers; 0: none.
     */
    public static final String FIRST_TERM = "firstTerm";

    /** Workload parameter: virtual time after which no commands are proposed until the faults have ended. */
    static final String PROPOSALS_END = "proposalsEndMicros";

    /** Workload parameter: 1 if the group must recover before it gets the next command. */
    static final String SILENCE = "silence";

    /** Workload parameter: number of commands that the first leader gets at once. */
    static final String FIRST_COMMANDS = "firstCommands";

    /** Workload parameter: 1 if commands are not text. */
    static final String BINARY = "binary";

    /** Workload parameter: 1 if the leader is asked to batch proposals. */
    static final String BATCHES = "batchProposals";

    /** Workload parameter: 1 if the run ends with the checks of {@link RaftBudgets}. */
    static final String CHECK_BUDGETS = "budgetsJudged";

    /** A run lasts at least this long after its faults, so that most delayed messages still arrive. */
    private static final long MIN_MICROS_AFTER_FAULTS = 2_000_000;

    /** Address from which the requests with {@link #FIRST_TERM} are sent. */
    private static final Address TERM_RAISER = new Address("prelude");

    private final RaftFactory factory;
    private final ReplicaGroup group;
    private final SimRandom random;
    private final ProposalChecker proposals;
    private final List<ByteString> acceptedDuringFaults = new ArrayList<>();
    private final List<ByteString> acceptedAfterFaults = new ArrayList<>();
    private long proposedCommands;
    private long commitsDuringOutages;
    private boolean hasProposedFirstCommands;

    /** For commands that are not applied yet: the servers that have been unreachable since the proposal. */
    private final Map<ByteString, Set<Address>> proposedDuringOutage = new HashMap<>();

    /** The accepted entry with the highest term and index. */
    private RaftHarness.ProposedEntry lastAccepted = new RaftHarness.ProposedEntry(0, 0);

    /** The highest term in which a final command was accepted. */
    private long finalTerm;

    /** Creates a run without starting it. */
    public RaftRun(Schedule schedule, RaftFactory factory) {
        super(schedule);
        this.factory = factory;
        this.random = SimRandom.of(schedule.seed(), RANDOM_STREAM);
        this.group =
                ReplicaGroup.createObserved(simulation, schedule.nodes(), schedule.workload(CHECK_DURABILITY) != 0);
        this.proposals = new ProposalChecker(group.monitor());
    }

    @Override
    protected Collection<ReplicaGroup> groups() {
        return List.of(group);
    }

    @Override
    protected void bootServers() {
        RaftOptions options = schedule.workload(BATCHES, 0) == 0
                ? raftOptions()
                : raftOptions().withBatchedProposals();
        RaftConfig config = new RaftConfig(group.servers(), options);
        long entries = schedule.workload(ENTRIES_PER_COMPACTION);
        for (Address member : group.servers()) {
            int position = staggersCompactions() ? group.servers().indexOf(member) : 0;
            simulation.addNode(member, RaftHarness.nodeFactory(factory, config, entries, position));
        }
        if (schedule.workload(FIRST_TERM) > 0 && group.servers().size() > 1) {
            raiseTerms(schedule.workload(FIRST_TERM));
        }
    }

    @Override
    protected void startOtherWorkload() {
        if (schedule.workload(PROPOSAL_INTERVAL) > 0) {
            simulation.after(schedule.workload(PROPOSAL_INTERVAL), this::proposeNow);
        }
    }

    /**
     * Sends each server a RequestVote with {@code term}. The candidate is always another member, as if it had started
     * an election and crashed before the run began. The replies are ignored.
     */
    private void raiseTerms(long term) {
        List<Address> members = group.servers();
        ScriptedPeer termRaiser = simulation.addScriptedPeer(TERM_RAISER);
        for (int i = 0; i < members.size(); i++) {
            RequestVoteRequest request = RequestVoteRequest.newBuilder()
                    .setTerm(term)
                    .setCandidate(members.get((i + 1) % members.size()).text())
                    .build();
            termRaiser.send(members.get(i), RaftServiceGrpc.getRequestVoteMethod(), request);
        }
    }

    private void proposeNow() {
        if (simulation.nowMicros() >= schedule.workload(PROPOSALS_END, schedule.faultsEndMicros())) {
            return;
        }
        // usually only to the leader; sometimes to all servers, because a deposed leader may still accept commands
        boolean toAll = random.chancePermille(300);
        Optional<Address> leader = group.monitor().leader();
        List<Address> unreachable = unreachableServers(leader);
        countCommitsDuringOutages(unreachable);
        if (lastAccepted.index() > 0 && !hasProposedFirstCommands) {
            proposeFirstCommands();
        }
        for (Address member : group.servers()) {
            if (toAll || leader.isEmpty() || member.equals(leader.get())) {
                ByteString command = command("c" + ++proposedCommands);
                propose(member, command, entry -> {
                    acceptedDuringFaults.add(command);
                    if (!unreachable.isEmpty()) {
                        proposedDuringOutage.put(command, new HashSet<>(unreachable));
                    }
                });
            }
        }
        long interval = schedule.workload(PROPOSAL_INTERVAL);
        simulation.after(random.nextLong(interval / 2, interval * 3 / 2 + 1), this::proposeNow);
    }

    private void proposeFirstCommands() {
        hasProposedFirstCommands = true;
        for (long i = schedule.workload(FIRST_COMMANDS, 0); i > 0; i--) {
            ByteString command = ByteString.copyFromUtf8("c" + ++proposedCommands);
            group.leader().ifPresent(leader -> propose(leader, command, entry -> {}));
        }
    }

    /** The servers that are down, or that the leader cannot reach. */
    private List<Address> unreachableServers(Optional<Address> leader) {
        return group.servers().stream()
                .filter(server -> !simulation.node(server).isUp()
                        || leader.filter(from -> simulation.isCut(from, server)).isPresent())
                .toList();
    }

    /**
     * Counts the commands that were proposed and applied while the same server was unreachable. Earlier commands do not
     * count, because this server may have confirmed them just in time.
     */
    private void countCommitsDuringOutages(List<Address> unreachable) {
        proposedDuringOutage.values().forEach(servers -> servers.retainAll(unreachable));
        proposedDuringOutage.values().removeIf(Set::isEmpty);
        int before = proposedDuringOutage.size();
        proposedDuringOutage.keySet().removeIf(proposals::isApplied);
        commitsDuringOutages += before - proposedDuringOutage.size();
    }

    private void propose(Address member, ByteString command, Consumer<RaftHarness.ProposedEntry> onAccepted) {
        proposals.recordProposed(command);
        simulation.submit(member, RaftHarness.PROPOSE, command, result -> {
            RaftHarness.decodeProposedEntry(result).ifPresent(entry -> {
                proposals.recordAccepted(command, entry.index());
                if (entry.term() >= lastAccepted.term()) {
                    lastAccepted = entry;
                }
                onAccepted.accept(entry);
            });
        });
    }

    private ByteString command(String name) {
        return RaftDimensions.command(name, (int) schedule.workload(COMMAND_BYTES), schedule.workload(BINARY, 0) != 0);
    }

    @Override
    protected void awaitProgressDespite(LastingFaults faults) {
        if (schedule.workload(MUST_COMMIT) == 0) {
            return; // the majority has elected a leader, and step 1A asks for no more
        }
        awaitWhileProgressing(Text.of("raft.lasting.not-applied"), () -> {
            proposals.checkAppliedCommands();
            if (!isFinalCommandAccepted()) {
                proposeFinalCommand();
                return false;
            }
            return isFinalCommandApplied() && group.areCaughtUp(working(group.servers()));
        });
        acceptedAfterFaults.clear();
    }

    // ---- after the faults -----------------------------------------------------------------------------------------

    @Override
    protected void awaitRecovery() {
        if (schedule.workload(SILENCE, 0) != 0) {
            awaitWhileProgressing(Text.of("raft.stalls-without-commands"), this::hasRecoveredInSilence);
        }
        boolean mustCommit = schedule.workload(MUST_COMMIT) != 0;
        awaitWhileProgressing(
                mustCommit ? Text.of("raft.new-command-not-applied-by-all") : Text.of("raft.no-agreed-leader"), () -> {
                    proposals.checkAppliedCommands(); // a wrong index would otherwise be reported as a lack of progress
                    boolean hasConverged = hasConverged();
                    if (!hasConverged && mustCommit && !isFinalCommandAccepted()) {
                        proposeFinalCommand();
                    }
                    return hasConverged;
                });
    }

    /**
     * Whether all servers have applied what their leader has announced or accepted. Without a new command, a leader
     * cannot commit entries of older terms.
     */
    private boolean hasRecoveredInSilence() {
        RaftMonitor monitor = group.monitor();
        long accepted = lastAccepted.term() == monitor.leaderTerm() ? lastAccepted.index() : 0;
        long due = Math.max(accepted, monitor.announcedIndex());
        return group.servers().size() == 1
                || (group.leader().isPresent()
                        && monitor.highestTerm() == monitor.leaderTerm()
                        && group.servers().stream().allMatch(server -> monitor.appliedIndex(server) >= due));
    }

    @Override
    protected void checkFinalState() {
        if (schedule.workload(CHECK_BUDGETS, 0) != 0) {
            new RaftBudgets(simulation, group)
                    .check(schedule.workload(ENTRIES_PER_COMPACTION), schedule.workload(COMMAND_BYTES));
        }
        simulation.runUntil(
                schedule.faultsEndMicros() + MIN_MICROS_AFTER_FAULTS); // the monitor keeps checking meanwhile
        proposals.checkAppliedCommands();
        if (endsWithFailure()) {
            group.leader().ifPresent(this::checkFailover);
        }
    }

    /**
     * Stops the leader; the other servers must recover without it. A group that works only with one leader, or only
     * with all servers, would avoid the situations that the faults should cause.
     */
    private void checkFailover(Address leader) {
        long term = group.monitor().leaderTerm();
        stopPermanently(leader);
        awaitWhileProgressing(
                Text.of("raft.no-successor"), () -> group.monitor().leaderTerm() > term);
        if (schedule.workload(MUST_COMMIT) != 0) {
            acceptedAfterFaults.clear();
            awaitWhileProgressing(Text.of("raft.successor-applies-nothing"), () -> {
                if (!isFinalCommandAccepted()) {
                    proposeFinalCommand();
                }
                return isFinalCommandApplied();
            });
        }
    }

    /** Proposes a final command to each server: one that must be committed to show that the group has recovered. */
    private void proposeFinalCommand() {
        for (Address member : group.servers()) {
            ByteString command = command("final" + ++proposedCommands);
            propose(member, command, entry -> {
                acceptedAfterFaults.add(command);
                finalTerm = Math.max(finalTerm, entry.term());
            });
        }
    }

    /** Whether the latest leader has accepted a final command. If so, that command should be committed soon. */
    private boolean isFinalCommandAccepted() {
        return !acceptedAfterFaults.isEmpty() && finalTerm >= group.monitor().leaderTerm();
    }

    private boolean hasConverged() {
        if (schedule.workload(MUST_COMMIT) == 0) {
            return group.servers().size() == 1 || (group.leader().isPresent() && isElectionOver());
        }
        return isFinalCommandApplied() && group.isCaughtUp();
    }

    private boolean isFinalCommandApplied() {
        return acceptedAfterFaults.stream().anyMatch(proposals::isApplied);
    }

    /** Whether no election has started since the last leader was elected. False in the first 2 s after the faults. */
    private boolean isElectionOver() {
        return simulation.nowMicros() > healedAtMicros() + 2_000_000
                && group.monitor().highestTerm() == group.monitor().leaderTerm();
    }

    @Override
    public Map<String, Long> coverage() {
        Map<String, Long> coverage = super.coverage();
        // no-op entries and final commands do not show that replication works while there are faults
        long committed =
                acceptedDuringFaults.stream().filter(proposals::isApplied).count();
        coverage.put("committed", committed);
        // a leader that waits for all servers avoids the situations in which an election can lose an entry
        coverage.put("commitsDuringOutages", commitsDuringOutages);
        coverage.put("recoveryChecks", (long) group.monitor().recoveryChecks());
        if (schedule.workload(ENTRIES_PER_COMPACTION) > 0) {
            // servers that keep their whole log avoid the situations in which a follower needs a snapshot
            coverage.put("compactedLogs", countLogsSmallerThan(committed * schedule.workload(COMMAND_BYTES)));
        }
        return coverage;
    }

    private long countLogsSmallerThan(long bytes) {
        return simulation.nodes().stream() // some servers are missing if the first one has failed to boot
                .filter(server -> RaftHarness.raftBytes(server.currentImage()) < bytes)
                .count();
    }
}
