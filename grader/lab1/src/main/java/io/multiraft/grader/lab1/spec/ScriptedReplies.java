// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.JudgedServer.require;
import static io.multiraft.grader.lab1.spec.OptionalStepsModelTest.MOMENT;
import static io.multiraft.grader.lab1.spec.ScriptedServer.SLACK;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.ScriptedPeer.Incoming;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.Replies;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The steps of a {@link Script} in which the peers answer n1: as its voters, or as its followers. */
record ScriptedReplies(
        OptionalStepsModelTest test,
        ScriptedServer n1,
        ScriptedPeers peers,
        PreVoteRules preVote,
        MembershipRules membership) {
    void awaitCampaign() {
        long before = preVote.campaignedAt();
        test.run(n1.maxTimeout + 2 * SLACK, () -> preVote.campaignedAt() > before || n1.isLeader());
        test.run(MOMENT);
    }

    void answer(Incoming<RequestVoteRequest> incoming, Script.Reply reply) {
        Message request = incoming.message();
        boolean isPreVote = request.methodName().equals("PreVote");
        long asked = incoming.request().getTerm();
        long usualTerm = isPreVote ? asked - 1 : asked;
        long term = reply == Script.Reply.REJECT_WITH_HIGHER_TERM ? asked + 1 : usualTerm;
        boolean mustAdopt = isPreVote && term > usualTerm && preVote.isCurrent(request.to(), request.sentMicros());
        long ageMillis = (n1.now() - request.sentMicros()) / 1_000;
        test.record(
                reply == Script.Reply.GRANT
                        ? Text.of("raft-optional.grants", request.to(), request.methodName(), asked, ageMillis)
                        : Text.of("raft-optional.rejects", request.to(), request.methodName(), asked, term));
        preVote.recordTerm(term);
        peers.endpoint(request.to()).reply(incoming, Replies.requestVote(term, reply == Script.Reply.GRANT));
        test.run(MOMENT);
        test.run(2 * SLACK, () -> !preVote.isElectionDue());
        require(
                !mustAdopt || n1.status().term() >= term,
                () -> Text.of(
                        "raft-optional.term-not-learned",
                        request.to(),
                        term,
                        n1.status().term()));
    }

    void elect() {
        if (n1.isLeader() || !membership.mustCampaign()) {
            return;
        }
        test.record(Text.of("raft-optional.peers-support"));
        test.silencePeers();
        long end = n1.now() + 10 * n1.maxTimeout;
        while (!n1.isLeader() && n1.now() < end) {
            awaitCampaign();
            // servers that are no voters answer first, so that a server which counts them wins too early
            List<Address> order = peers.addresses().stream()
                    .sorted(Comparator.comparing(n1.members().voters()::contains))
                    .toList();
            long term = n1.status().term();
            grantInTurn(order, () -> preVote.electionTerm() > term);
            grantInTurn(order, n1::isLeader);
        }
        require(
                n1.isLeader(),
                Property.LIVENESS,
                () -> Text.of(
                                "raft-optional.never-elected",
                                Text.list(n1.members().voters()))
                        .breaking(n1.rulesAboutMajority("1E.2")));
        peers.follow(n1.members(), n1.log.size());
        test.run(n1.heartbeat + MOMENT);
    }

    private void grantInTurn(List<Address> voters, BooleanSupplier isEnough) {
        for (Address voter : voters) {
            if (!isEnough.getAsBoolean() && !n1.isLeader()) {
                peers.takeVoteRequest(voter, false).ifPresent(request -> answer(request, Script.Reply.GRANT));
            }
        }
    }

    void replyToEarlierTerm() {
        List<Address> senders = peers.replyToTermBefore(n1.status().term());
        if (!senders.isEmpty()) {
            test.record(Text.of("raft-optional.stale-replies", Text.list(senders)));
        }
    }

    void replyToFormerLeader() {
        if (!n1.isLeader()) {
            test.record(Text.of("raft-optional.replies-to-former-leader"));
            peers.replyToAllInReverse();
        }
    }

    void replyToTimeoutNow(Address target) {
        peers.replyToTimeoutNow(target, n1.status().term())
                .ifPresent(term -> test.record(Text.of("raft-optional.late-timeout-now-reply", target, term)));
    }

    void connect(ScriptStep.Connect connect) {
        List<Address> servers =
                connect.peers().stream().map(RaftHarness::address).toList();
        if (n1.isLeader() && !servers.isEmpty()) {
            servers.forEach(peer -> peers.connect(peer, connect.link()));
            test.record(
                    switch (connect.link()) {
                        case NORMAL -> Text.of("raft-optional.link-normal", Text.list(servers));
                        case HEARTBEATS_ONLY -> Text.of("raft-optional.link-heartbeats", Text.list(servers));
                        case SILENT -> Text.of("raft-optional.link-silent", Text.list(servers));
                    });
        }
    }
}
