// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.spec.Draw;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.raft.MemberChange;
import io.multiraft.raft.RaftFactory;
import java.util.Optional;
import java.util.stream.IntStream;

/** Draws random scripts. Those of a step also contain everything that the earlier optional steps allow. */
public final class RandomScripts {
    private static final int MAX_PARTS = 25;
    private static final int[] WAITS = {1, 1, 2, 3, 3, 5, 9, 9, 18, 26};

    private final SimRandom random;
    private final Script script;
    private final boolean changesMembers;

    private RandomScripts(String step, long seed) {
        random = Draw.streamOf(seed);
        changesMembers = step.equals("1G");
        int first = changesMembers && random.chancePermille(150) ? 2 : 1;
        int last = changesMembers ? first + random.nextInt(5) : 2 + random.nextInt(4);
        script = Script.withVoters(IntStream.rangeClosed(first, last).toArray());
        script.heartbeatMillis = random.nextBoolean() ? 50 : 80;
        script.entriesPerCompaction = random.nextBoolean() ? 0 : 1 + random.nextInt(3);
    }

    /** The random script that belongs to {@code seed}, for a test of {@code step}. */
    public static RandomSteps<?> draw(String step, RaftFactory factory, long seed) {
        RandomScripts generator = new RandomScripts(step, seed);
        int kinds = switch (step) {
            case "1E" -> 1;
            case "1F" -> 2;
            default -> 5;
        };
        for (int left = 1 + generator.random.nextInt(MAX_PARTS); left > 0; left--) {
            switch (generator.random.nextInt(kinds)) {
                case 0 -> generator.addElectionPart();
                case 1 -> generator.addTransferPart();
                default -> generator.addMembershipPart();
            }
        }
        return generator.script.toSteps(step, factory, seed);
    }

    private void addElectionPart() {
        switch (random.nextInt(14)) {
            case 0, 1 -> addWait();
            case 2, 3 -> addLeader(Optional.empty());
            case 4, 5 ->
                addCandidate(
                        peer(),
                        random.chancePermille(750) ? Script.Ballot.PRE_VOTE : Script.Ballot.VOTE,
                        random.nextInt(4) - 1);
            case 6 -> script.awaitPreVote();
            case 7, 8, 9 -> script.repeat(1 + random.nextInt(3), same -> addAnswer());
            case 10 -> script.elect();
            case 11 -> addLink();
            case 12 -> script.propose();
            default -> script.restart();
        }
    }

    private void addTransferPart() {
        switch (random.nextInt(10)) {
            case 0 -> script.elect();
            case 1, 2 -> script.transfer(server());
            case 3 -> script.connect(Script.Link.HEARTBEATS_ONLY, 2).propose().transfer(2);
            case 4, 5 -> script.propose();
            case 6 -> addWait();
            case 7 -> script.add(new ScriptStep.TimeoutNow(random.chancePermille(300)));
            case 8 -> addCandidate(peer(), Script.Ballot.VOTE_FOR_TRANSFER, 1);
            default -> addLink();
        }
    }

    private void addMembershipPart() {
        int server = server();
        switch (random.nextInt(16)) {
            case 0, 1 -> script.elect();
            case 2, 3, 4 -> script.add(new ScriptStep.Change(change()));
            case 5 ->
                script.change(MemberChange.Kind.ADD_LEARNER, server)
                        .waitHeartbeats(1 + random.nextInt(3))
                        .change(MemberChange.Kind.PROMOTE, server);
            case 6 -> script.change(MemberChange.Kind.REMOVE, server);
            case 7, 8 -> addLeader(Optional.of(change()));
            case 9, 10 -> script.propose();
            case 11, 12 -> addLink();
            case 13 -> addWait();
            case 14 -> script.lateReply(peer());
            default -> script.read();
        }
    }

    private void addWait() {
        script.waitHeartbeats(WAITS[random.nextInt(WAITS.length)]);
    }

    private void addCandidate(int sender, Script.Ballot ballot, int termsAhead) {
        script.receive(
                new Peer.CandidateRequest(new Peer.Candidate(sender, termsAhead), ballot, random.nextInt(3) - 1));
    }

    private void addLeader(Optional<MemberChange> change) {
        int lacking = random.chancePermille(600) ? 0 : 1 + random.nextInt(3);
        boolean asSnapshot = changesMembers && random.chancePermille(200);
        script.receive(
                new Peer.LeaderRequest(peer(), lacking, change, random.nextInt(3), random.nextBoolean(), asSnapshot));
    }

    private void addAnswer() {
        Script.Reply reply = random.chancePermille(700) ? Script.Reply.GRANT : any(Script.Reply.values());
        script.add(new ScriptStep.Answer(peer(), reply, random.chancePermille(250)));
    }

    private void addLink() {
        script.connect(
                any(Script.Link.values()),
                IntStream.rangeClosed(2, Script.SERVERS)
                        .filter(peer -> random.nextBoolean())
                        .toArray());
    }

    private MemberChange change() {
        return Script.changeOf(any(MemberChange.Kind.values()), server());
    }

    private int server() {
        return 1 + random.nextInt(Script.SERVERS);
    }

    /** Low numbers are more frequent, because small groups consist of them. */
    private int peer() {
        return 2 + Math.min(random.nextInt(Script.SERVERS - 1), random.nextInt(Script.SERVERS));
    }

    private <T> T any(T[] values) {
        return values[random.nextInt(values.length)];
    }
}
