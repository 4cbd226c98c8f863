// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.lab1.harness.OptionalStepsHarness;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.ChangeResult;
import io.multiraft.raft.MemberChange;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/** A group of Raft servers with pre-vote and check-quorum, whose leader can hand over and change the members. */
public final class OptionalStepsCluster extends RaftCluster {
    private static final int ENTRIES_PER_COMPACTION = 10;
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);

    private final OptionalStepsHarness harness;

    /** What a leader has last answered to a request for a change. */
    private ChangeResult lastResult = ChangeResult.NOT_LEADER;

    private boolean hasChangedMembers;

    /** Boots {@code size} servers for a test of {@code step}. The first {@code voters} of them are the members. */
    OptionalStepsCluster(
            Simulation simulation, RaftFactory factory, String step, int size, int voters, RaftOptions options) {
        super(simulation, size);
        harness = step.equals("1G")
                ? new OptionalStepsHarness(simulation, factory, monitor.membersListener())
                : new OptionalStepsHarness(simulation, factory);
        RaftConfig config = new RaftConfig(members.subList(0, voters), options.withPreVote());
        members.forEach(server -> simulation.addNode(server, harness.nodeFactory(config, ENTRIES_PER_COMPACTION)));
        harness.requireWritten(step, address(1));
    }

    @Override
    String ruleOfRecipients() {
        return hasChangedMembers ? "1G.5" : super.ruleOfRecipients();
    }

    /** From now on, every server gets a command in each {@code interval}. */
    public void keepProposing(Duration interval) {
        proposeToAll();
        simulation.after(interval.toNanos() / 1_000, () -> keepProposing(interval));
    }

    /** Asks {@code n<leader>} to hand over to {@code n<target>}, which must then lead within {@code timeout}. */
    public void transfer(int leader, int target, Duration timeout) {
        long term = termLedBy(leader);
        harness.transfer(address(leader), address(target));
        boolean isElected = await(timeout, () -> termLedBy(target) > term);
        // a target that has lost its election lacked entries or was denied votes; otherwise it was not told, or has not
        // obeyed
        String ruleOfReceiver = highestTerm() > term ? "1F.7" : "1F.6";
        require(
                isElected,
                Property.LIVENESS,
                Text.of("raft-optional.target-not-elected", address(leader), address(target), timeout.toMillis())
                        .breaking("1F.3", ruleOfReceiver));
    }

    /** Asks all servers for a change of the members, again and again, until a leader has committed it. */
    public void change(MemberChange.Kind kind, int node) {
        hasChangedMembers = true;
        MemberChange change = new MemberChange(kind, address(node));
        List<Long> indices = new ArrayList<>();
        Duration end = now().plusNanos(TIMEOUT_MICROS * 1_000);
        while (indices.isEmpty() || commitIndex() < indices.get(0)) {
            require(
                    now().compareTo(end) < 0,
                    Property.LIVENESS,
                    () -> Text.of(
                                    "raft-optional.change-not-committed",
                                    OptionalStepsHarness.nameOf(change),
                                    TIMEOUT_MICROS / 1_000_000)
                            .breaking(rulesOfRefusal()));
            if (indices.isEmpty()) {
                askAll(change, indices::add);
            }
            run(RETRY_INTERVAL);
        }
    }

    /** A leader that refuses a change forever has either no reason, or does nothing to remove that reason. */
    private String[] rulesOfRefusal() {
        if (lastResult == ChangeResult.BUSY) {
            return new String[] {"1G.7", "1G.6"};
        }
        return lastResult == ChangeResult.NOT_CAUGHT_UP
                ? new String[] {"1G.8", "1G.5"}
                : new String[] {"general.progress"};
    }

    /** Asks all servers once for a change of the members, and ignores the results. */
    public void requestChange(MemberChange.Kind kind, int node) {
        askAll(new MemberChange(kind, address(node)), index -> {});
    }

    /** Asks all servers for {@code change}; {@code onAccepted} gets the index of its entry. */
    private void askAll(MemberChange change, LongConsumer onAccepted) {
        for (Address server : members) {
            harness.call(server, OptionalStepsHarness.nameOf(change), raft -> {
                ChangeResult result = harness.change(server, raft, change);
                lastResult = result == ChangeResult.NOT_LEADER ? lastResult : result;
                if (result == ChangeResult.ACCEPTED) {
                    onAccepted.accept(raft.status().lastIndex());
                }
            });
        }
    }

    /** Makes {@code n<node>} a learner, and then a voter. */
    public void addVoter(int node) {
        change(MemberChange.Kind.ADD_LEARNER, node);
        change(MemberChange.Kind.PROMOTE, node);
    }

    /** Runs {@code events}, during which no election may begin. Otherwise the run fails with {@code facts}. */
    public void expectNoElection(Runnable events, Text facts) {
        long term = highestTerm();
        events.run();
        require(
                highestTerm() == term,
                Property.LIVENESS,
                () -> Text.sentences(
                        facts,
                        Text.of(
                                "raft.first-candidate",
                                term + 1,
                                monitor.firstCandidateOf(term + 1).orElse(address(1)))));
    }
}
