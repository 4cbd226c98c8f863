// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.Peer.N1;
import static io.multiraft.grader.lab1.spec.Peer.N2;
import static io.multiraft.grader.lab1.spec.Peer.N3;
import static io.multiraft.grader.lab1.spec.Peer.N4;
import static io.multiraft.grader.lab1.spec.Peer.N5;
import static io.multiraft.grader.lab1.spec.Peer.N6;
import static io.multiraft.grader.lab1.spec.Peer.peer;
import static io.multiraft.grader.lab1.spec.Script.Link.HEARTBEATS_ONLY;
import static io.multiraft.grader.lab1.spec.Script.Link.NORMAL;
import static io.multiraft.grader.lab1.spec.Script.Link.SILENT;
import static io.multiraft.grader.lab1.spec.Script.Reply.GRANT;
import static io.multiraft.raft.MemberChange.Kind.ADD_LEARNER;
import static io.multiraft.raft.MemberChange.Kind.PROMOTE;
import static io.multiraft.raft.MemberChange.Kind.REMOVE;

import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.raft.MemberChange;
import io.multiraft.raft.RaftFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The {@link Cases} of the optional steps 1E to 1G. */
public final class OptionalStepsCases {
    // In heartbeat intervals: a little more than one, two and three maximum election timeouts.
    static final int ONE_TIMEOUT = 10;
    private static final int TWO_TIMEOUTS = 18;
    static final int THREE_TIMEOUTS = 26;

    /** Adds steps to a script. */
    interface Part extends UnaryOperator<Script> {}

    /** After {@code start}, something is due within this many heartbeat intervals, or must not happen for so long. */
    private record Deadline(Part start, int heartbeats) {}

    private static final Deadline ELECTION =
            new Deadline(script -> script.receive(peer(N3).commands(1).lackingLast(1)), ONE_TIMEOUT);
    private static final Deadline NO_MAJORITY =
            new Deadline(script -> lead(script).connect(SILENT, N2, N3).read(), THREE_TIMEOUTS);
    private static final Deadline DEAD_TARGET =
            new Deadline(script -> lead(script).connect(SILENT, N2).transfer(N2), TWO_TIMEOUTS);

    private static final Map<String, List<Script>> CASES =
            Map.of("1E", ofPreVote(), "1F", ofTransfers(), "1G", ofMembership());

    private OptionalStepsCases() {}

    /** The cases of {@code step} that belong to the run with this seed. */
    public static Stream<RandomSteps<?>> ofRun(String step, RaftFactory factory, long seed) {
        return Cases.ofRun(CASES.getOrDefault(step, List.of()), runsForAllCases(step), seed)
                .map(script -> script.toSteps(step, factory, seed));
    }

    /**
     * The number of consecutive runs that together execute every case of {@code step}. It is half of the test's runs,
     * because {@code class grade} uses fewer runs than a full grading.
     */
    public static int runsForAllCases(String step) {
        return step.equals("1G") ? 512 : 256;
    }

    private static List<Script> ofPreVote() {
        List<Deadline> deadlines = List.of(
                ELECTION,
                NO_MAJORITY,
                new Deadline(script -> script.awaitPreVote().answer(GRANT, N2), ONE_TIMEOUT),
                new Deadline(script -> lead(script).connect(SILENT, N2).read(), TWO_TIMEOUTS));
        return Cases.concat(
                deadlinesPassUnderTraffic(OptionalStepsCases::threeVoters, deadlines, usualTraffic()),
                theOnlyFollowerFallsSilentBriefly(),
                OptionalStepsPairs.ofPreVote());
    }

    /**
     * The only follower that replies confirms entries or a snapshot, and is then silent for less than an election timeout.
     * This happens in each phase of the leader's period, so no reply may make it forget the earlier ones.
     */
    private static List<Script> theOnlyFollowerFallsSilentBriefly() {
        List<Script> scripts = new ArrayList<>();
        for (int entriesPerCompaction : List.of(0, 1)) {
            for (int heartbeats = ONE_TIMEOUT; heartbeats < TWO_TIMEOUTS; heartbeats++) {
                scripts.add(lead(threeVoters().compactingEvery(entriesPerCompaction))
                        .connect(HEARTBEATS_ONLY, N3)
                        .propose()
                        .propose()
                        .propose()
                        .connect(SILENT, N2)
                        .waitHeartbeats(heartbeats)
                        .connect(NORMAL, N3)
                        .repeat(4, script -> script.lateReply(N3))
                        .connect(SILENT, N3)
                        .waitHeartbeats(2)
                        .connect(NORMAL, N3)
                        .waitHeartbeats(1));
            }
        }
        return scripts;
    }

    private static List<Script> ofTransfers() {
        Supplier<Script> group = OptionalStepsCases::threeVoters;
        List<ScriptStep> transfers =
                stepsOf(script -> script.transfer(N2).transfer(N3).transfer(N1).receiveStaleTimeoutNow());
        List<Deadline> deadlines = List.of(
                DEAD_TARGET,
                new Deadline(script -> lead(script).connect(SILENT, N3).transfer(N2), TWO_TIMEOUTS),
                new Deadline(
                        script -> lead(script)
                                .connect(HEARTBEATS_ONLY, N2)
                                .propose()
                                .transfer(N2),
                        TWO_TIMEOUTS));
        List<Part> operations = List.of(
                script -> script.transfer(N2),
                script -> script.propose().transfer(N2),
                script -> script.connect(SILENT, N2, N3).read());
        List<ScriptStep> requests =
                Cases.concat(transfers, stepsOf(script -> script.propose().read()));
        return Cases.concat(
                deadlinesPassUnderTraffic(group, deadlines, Cases.concat(usualTraffic(), transfers)),
                deadlinesPassUnderTraffic(group, List.of(ELECTION, NO_MAJORITY), transfers),
                requestsArriveDuringAnOperation(
                        group, operations, requests.stream().map(List::of).toList()),
                theLeaderIsDeposedDuringAnOperation(group, operations, requests),
                OptionalStepsPairs.ofTransfers());
    }

    private static List<Script> ofMembership() {
        Supplier<Script> group = () -> threeVoters()
                .compactingEvery(1)
                .receive(peer(N2).change(ADD_LEARNER, N4).committed())
                .receive(peer(N2).change(ADD_LEARNER, N5).committed());
        List<ScriptStep> changes = stepsOf(
                script -> script.change(ADD_LEARNER, N6).change(PROMOTE, N4).change(REMOVE, N3));
        List<ScriptStep> others = stepsOf(script -> script.propose()
                .read()
                .transfer(N2)
                .receive(peer(N3).inNextTerm().preVote()));
        List<Deadline> deadlines = List.of(
                new Deadline(script -> lead(script).change(REMOVE, N1), TWO_TIMEOUTS),
                new Deadline(script -> lead(script).connect(SILENT, N3, N4, N5).read(), TWO_TIMEOUTS),
                new Deadline(script -> lead(script).connect(SILENT, N3).change(REMOVE, N3), THREE_TIMEOUTS),
                new Deadline(script -> lead(script).connect(SILENT, N3, N5).change(ADD_LEARNER, N6), ONE_TIMEOUT),
                new Deadline(
                        script -> lead(script).connect(SILENT, N4).propose().change(PROMOTE, N5), ONE_TIMEOUT));
        List<Part> operations = List.of(
                script -> script.change(ADD_LEARNER, N6),
                script -> script.change(PROMOTE, N4),
                script -> script.change(REMOVE, N4),
                script -> script.change(REMOVE, N3),
                script -> script.change(REMOVE, N1),
                script -> script.transfer(N2));
        // all changes must be refused during these operations, so that one script can try them all
        List<List<ScriptStep>> seconds = List.of(
                allChanges(), others, stepsOf(script -> script.transfer(N4).transfer(N3)));
        List<Part> requestsOfClients = List.of(
                Script::propose, script -> script.connect(SILENT, N2, N3).read());
        return Cases.concat(
                deadlinesPassUnderTraffic(group, deadlines, Cases.concat(changes, others)),
                deadlinesPassUnderTraffic(group, List.of(ELECTION, NO_MAJORITY, DEAD_TARGET), changes),
                requestsArriveDuringAnOperation(group, operations, seconds),
                List.of(
                        begin(script -> script.change(ADD_LEARNER, N4).change(ADD_LEARNER, N5), threeVoters()),
                        aLearnerLagsAfterItHasCaughtUp(group.get())),
                requestsArriveDuringAnOperation(
                        group,
                        requestsOfClients,
                        Cases.concat(changes, stepsOf(script -> script.change(REMOVE, N1))).stream()
                                .map(List::of)
                                .toList()),
                theLeaderIsDeposedDuringAnOperation(group, operations, changes),
                OptionalStepsPairs.ofMembership());
    }

    /** Each deadline passes in silence, and under each kind of traffic. */
    private static List<Script> deadlinesPassUnderTraffic(
            Supplier<Script> group, List<Deadline> deadlines, List<ScriptStep> kinds) {
        List<Script> scripts = new ArrayList<>();
        for (Deadline deadline : deadlines) {
            scripts.add(deadline.start()
                    .apply(group.get())
                    .waitHeartbeats(deadline.heartbeats())
                    .propose());
            for (ScriptStep traffic : kinds) {
                Script script = group.get();
                if (traffic instanceof ScriptStep.StaleReplies) {
                    script.elect()
                            .connect(SILENT, N2)
                            .waitHeartbeats(deadline.heartbeats())
                            .receive(peer(N2).heartbeat());
                }
                scripts.add(deadline.start()
                        .apply(script)
                        .add(new ScriptStep.Repeat(traffic, deadline.heartbeats()))
                        .propose()
                        .receive(peer(N2).inNextTerm().preVote()));
            }
        }
        return scripts;
    }

    /** Each of {@code seconds} arrives while each operation is unfinished, because the voters get no entries. */
    private static List<Script> requestsArriveDuringAnOperation(
            Supplier<Script> group, List<Part> operations, List<List<ScriptStep>> seconds) {
        List<Script> scripts = new ArrayList<>();
        for (Part first : operations) {
            for (List<ScriptStep> second : seconds) {
                Script script = begin(first, group.get());
                second.forEach(script::add);
                scripts.add(script.propose()
                        .connect(NORMAL, N2, N3)
                        .waitHeartbeats(TWO_TIMEOUTS)
                        .propose());
            }
        }
        return scripts;
    }

    /** n1 loses its leadership during each operation, in each way. When it leads again, it gets the same requests. */
    private static List<Script> theLeaderIsDeposedDuringAnOperation(
            Supplier<Script> group, List<Part> operations, List<ScriptStep> requests) {
        List<Part> interruptions = List.of(
                Script::restart,
                script -> script.receive(peer(N2).commands(1).lackingLast(1)),
                script -> script.receive(peer(N2).commands(2).lackingLast(1).asSnapshot()),
                script ->
                        script.receive(peer(N2).heartbeat()).receiveTimeoutNow().answer(GRANT, N2));
        List<Script> scripts = new ArrayList<>();
        for (Part operation : operations) {
            for (Part interruption : interruptions) {
                Script script = interruption.apply(begin(operation, group.get()));
                requests.forEach(script::add);
                begin(operation, script)
                        .add(new ScriptStep.LateTimeoutNowReply(N2))
                        .propose();
                requests.forEach(script::add);
                scripts.add(script.connect(NORMAL, N2, N3).waitHeartbeats(3));
            }
        }
        return scripts;
    }

    /** n5 had caught up when the service first asked to promote n4. */
    private static Script aLearnerLagsAfterItHasCaughtUp(Script group) {
        ScriptStep promotion = new ScriptStep.Change(Script.changeOf(PROMOTE, N4));
        return lead(group)
                .connect(SILENT, N4)
                .propose()
                .add(promotion)
                .connect(SILENT, N5)
                .propose()
                .add(new ScriptStep.Repeat(promotion, ONE_TIMEOUT))
                .change(PROMOTE, N5);
    }

    static Script threeVoters() {
        return Script.withVoters(N1, N2, N3).receive(peer(N2).commands(1).committed());
    }

    /** n1 is elected, commits an entry of its term, and serves a read. */
    static Script lead(Script script) {
        return script.elect().propose().read();
    }

    private static Script begin(Part operation, Script script) {
        return operation.apply(lead(script).connect(HEARTBEATS_ONLY, N2, N3));
    }

    private static List<ScriptStep> usualTraffic() {
        return stepsOf(script -> script.propose()
                .read()
                .receive(peer(N3).inNextTerm().preVote())
                .receive(peer(N3).inNextTerm().preVote().withShorterLog())
                .receive(peer(N3).inSameTerm().voteRequest().withShorterLog())
                .receive(peer(N3).inNextTerm().voteRequest().withShorterLog())
                .receiveStaleHeartbeat()
                .add(new ScriptStep.StaleReplies()));
    }

    private static List<ScriptStep> allChanges() {
        return Stream.of(MemberChange.Kind.values())
                .<ScriptStep>flatMap(kind -> IntStream.rangeClosed(N1, N6)
                        .mapToObj(server -> new ScriptStep.Change(Script.changeOf(kind, server))))
                .toList();
    }

    private static List<ScriptStep> stepsOf(Part part) {
        return part.apply(Script.withVoters()).steps;
    }
}
