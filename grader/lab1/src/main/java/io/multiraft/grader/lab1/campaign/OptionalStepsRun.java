// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.campaign;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.raft.ProposalChecker;
import io.multiraft.grader.lab1.campaign.LastingFaults.Failure;
import io.multiraft.grader.lab1.harness.OptionalStepsHarness;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.ChangeResult;
import io.multiraft.raft.MemberChange;
import io.multiraft.raft.Members;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftOptions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A run of a Raft group with the optional steps, which follows a random schedule. While there are faults, servers get
 * commands, and are asked to transfer their leadership and to change the members. After the faults, a new command must
 * reach all servers that are members then.
 */
public final class OptionalStepsRun extends ReplicatedRun {
    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x41444D49;

    /** Workload parameter: 1 if the options ask for pre-vote and check-quorum. */
    static final String PRE_VOTE = "preVote";

    /** Workload parameter: average virtual time between two requests to transfer the leadership; 0: none. */
    static final String TRANSFER_INTERVAL = "transferEveryMicros";

    /** Workload parameter: average virtual time between two requests to change the members; 0: none. */
    static final String CHANGE_INTERVAL = "changeEveryMicros";

    /** Workload parameter: how many of the servers are members at the start. */
    static final String FIRST_VOTERS = "firstVoters";

    private final String step;
    private final ReplicaGroup group;
    private final OptionalStepsHarness harness;
    private final SimRandom random;
    private final ProposalChecker proposals;
    private final List<ByteString> accepted = new ArrayList<>();
    private final Multiset<String> counters = HashMultiset.create();

    /** For each command that was accepted after the faults: the members, which must apply it. */
    private final Map<ByteString, Members> finalCommands = new LinkedHashMap<>();

    private long commandCount;
    private long finalTerm;

    /** Creates a run of a test of {@code step} without starting it. */
    public OptionalStepsRun(Schedule schedule, RaftFactory factory, String step) {
        super(schedule);
        this.step = step;
        this.random = SimRandom.of(schedule.seed(), RANDOM_STREAM);
        this.group = ReplicaGroup.createObserved(simulation, schedule.nodes(), true);
        this.proposals = new ProposalChecker(group.monitor());
        this.harness = schedule.workload(CHANGE_INTERVAL) > 0
                ? new OptionalStepsHarness(simulation, factory, group.monitor().membersListener())
                : new OptionalStepsHarness(simulation, factory);
        simulation.addObserver(new Observer() {
            @Override
            public void onSend(Message message) {
                if (!message.isReply()) {
                    counters.add(message.methodName());
                }
            }
        });
    }

    @Override
    protected Collection<ReplicaGroup> groups() {
        return List.of(group);
    }

    @Override
    protected void bootServers() {
        RaftOptions options =
                schedule.workload(PRE_VOTE) == 0 ? raftOptions() : raftOptions().withPreVote();
        RaftConfig config = new RaftConfig(
                group.servers().subList(0, (int) schedule.workload(FIRST_VOTERS)),
                schedule.workload(RaftRun.BATCHES) == 0 ? options : options.withBatchedProposals());
        for (Address server : group.servers()) {
            simulation.addNode(server, harness.nodeFactory(config, schedule.workload(RaftRun.ENTRIES_PER_COMPACTION)));
        }
        harness.requireWritten(step, group.servers().get(0));
    }

    @Override
    protected void startOtherWorkload() {
        repeat(RaftRun.PROPOSAL_INTERVAL, server -> propose(server, false));
        repeat(TRANSFER_INTERVAL, server -> harness.transfer(server, randomServer()));
        repeat(CHANGE_INTERVAL, this::changeMembers);
    }

    /** Calls the leader, and sometimes all servers, because a deposed leader may still accept requests. */
    private void repeat(String parameter, Consumer<Address> request) {
        long interval = schedule.workload(parameter);
        if (interval > 0) {
            simulation.after(random.nextLong(interval / 2, interval * 3 / 2), () -> {
                if (simulation.nowMicros() < schedule.faultsEndMicros()) {
                    group.leader()
                            .filter(leader -> random.chancePermille(600))
                            .map(List::of)
                            .orElse(group.servers())
                            .forEach(request);
                    repeat(parameter, request);
                }
            });
        }
    }

    private Address randomServer() {
        return group.servers().get(random.nextInt(group.servers().size()));
    }

    private void propose(Address server, boolean isFinal) {
        ByteString command =
                RaftDimensions.command("c" + ++commandCount, (int) schedule.workload(RaftRun.COMMAND_BYTES), false);
        proposals.recordProposed(command);
        harness.call(server, "propose", raft -> {
            if (raft.propose(command) instanceof Proposal.Accepted entry) {
                proposals.recordAccepted(command, entry.index());
                if (isFinal) {
                    finalCommands.put(command, raft.members().orElseGet(() -> Members.initial(group.servers())));
                } else {
                    accepted.add(command);
                }
            }
        });
    }

    /** Adds a random server if it is no member; otherwise promotes it or, less often, removes it. */
    private void changeMembers(Address server) {
        Address subject = randomServer();
        boolean removes = random.chancePermille(400);
        harness.call(server, "changeMembers(" + subject + ")", raft -> {
            boolean isMember = raft.members()
                    .filter(members -> members.all().contains(subject))
                    .isPresent();
            MemberChange.Kind kind = removes ? MemberChange.Kind.REMOVE : MemberChange.Kind.PROMOTE;
            MemberChange change = new MemberChange(isMember ? kind : MemberChange.Kind.ADD_LEARNER, subject);
            if (harness.change(server, raft, change) == ChangeResult.ACCEPTED) {
                counters.add(change.kind().name());
            }
        });
    }

    @Override
    protected List<Failure> toleratedFailures() {
        List<Failure> failures = super.toleratedFailures();
        if (schedule.workload(PRE_VOTE) != 0) {
            failures.add(Failure.CANNOT_RECEIVE);
        }
        return failures;
    }

    @Override
    protected boolean splitGroups(LastingFaults faults) {
        if (schedule.workload(CHANGE_INTERVAL) == 0) {
            return super.splitGroups(faults);
        }
        awaitRecovery(); // until the last change is committed or lost, nobody knows which servers are a majority
        List<Address> voters =
                finalCommands.get(committedFinalCommand().orElseThrow()).voters();
        if (voters.size() < LastingFaults.MIN_SERVERS) {
            return false;
        }
        faults.split(group, voters);
        return true;
    }

    @Override
    protected void awaitProgressDespite(LastingFaults faults) {
        awaitNewCommand();
    }

    @Override
    protected void awaitRecovery() {
        awaitNewCommand();
    }

    private Optional<ByteString> committedFinalCommand() {
        return finalCommands.keySet().stream().filter(proposals::isApplied).findFirst();
    }

    /** Waits until all members that work have applied a new command. */
    private void awaitNewCommand() {
        finalCommands.clear();
        // progress() must not rise by itself, so a new command is proposed only if no earlier one has been committed
        awaitWhileProgressing(Text.of("raft.new-command-not-applied-by-all"), () -> {
            proposals.checkAppliedCommands();
            Optional<ByteString> committed = committedFinalCommand();
            if (committed.isEmpty()) {
                group.servers().forEach(server -> propose(server, true));
                return false;
            }
            long index = proposals.indexOf(committed.get());
            if (working(finalCommands.get(committed.get()).all()).stream()
                    .allMatch(server -> group.monitor().appliedIndex(server) >= index)) {
                return true;
            }
            if (group.monitor().leaderTerm() > finalTerm) {
                // a new leader needs an entry of its own term to commit, and may have other members
                finalTerm = group.monitor().leaderTerm();
                finalCommands.clear();
            }
            return false;
        });
    }

    @Override
    protected void checkFinalState() {
        proposals.checkAppliedCommands();
    }

    @Override
    public Map<String, Long> coverage() {
        Map<String, Long> coverage = super.coverage();
        coverage.put("committed", accepted.stream().filter(proposals::isApplied).count());
        coverage.put("preVotes", (long) counters.count("PreVote"));
        coverage.put("transfers", (long) counters.count("TimeoutNow"));
        coverage.put("promotions", (long) counters.count(MemberChange.Kind.PROMOTE.name()));
        coverage.put("removals", (long) counters.count(MemberChange.Kind.REMOVE.name()));
        return coverage;
    }
}
