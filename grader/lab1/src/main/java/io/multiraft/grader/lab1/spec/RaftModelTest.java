// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static io.multiraft.grader.lab1.spec.JudgedServer.MILLI;
import static io.multiraft.grader.lab1.spec.ScriptedServer.SELF;

import com.google.protobuf.ByteString;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.check.RunAnalysis;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.lab1.campaign.RaftDimensions;
import io.multiraft.grader.lab1.spec.RaftStep.CommandSize;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.NodeFailure;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.PlainValues;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.RaftStatus;
import io.multiraft.storage.Keys;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A run of a model-based test of Raft: scripted peers test the server {@code n1} with a random sequence of requests,
 * replies, timeouts and restarts. This class plays the service above the server. {@link ScriptedRaftLeaders} and
 * {@link ScriptedRaftFollowers} play the peers, and {@link RaftFinalChecks} follow the last step.
 */
public final class RaftModelTest extends SingleServerTest<RaftStep> {
    static final long REPLY_TIMEOUT = 500 * MILLI;

    /** {@code PROPOSAL_INTERVAL <= heartbeat interval < REGULAR_PROPOSALS * PROPOSAL_INTERVAL}. */
    private static final long PROPOSAL_INTERVAL = 20 * MILLI;

    private static final int REGULAR_PROPOSALS = 6;
    private static final int PROPOSALS_AT_ONCE = 3;

    /** The heartbeat interval to which the times of the steps refer. */
    private static final int USUAL_HEARTBEAT_MILLIS = 50;

    /** With this interval, timeouts are 6 to 8 intervals instead of 4 to 8, so no limit follows from another option. */
    private static final int NARROW_RANGE_HEARTBEAT_MILLIS = 100;

    private static final int MAX_COMMAND_BYTES = 2_000;
    /**
     * After rejections at more indices than this, every peer gives conflict hints. A leader must be able to decrement
     * nextIndex without them, but may need them to repair a long log in time. Some leaders start over after each
     * heartbeat, so this many round trips must fit into the shortest heartbeat interval.
     */
    private static final int MAX_REJECTIONS_WITHOUT_HINT = 5;

    private static final List<PlainValues<?>> PLAIN_VALUES = List.of(
            PlainValues.of(RaftDimensions.SERVERS, 3),
            PlainValues.of(RaftDimensions.HEARTBEAT_MILLIS, USUAL_HEARTBEAT_MILLIS),
            PlainValues.lowest(RaftDimensions.COMMAND_BYTES).called("spec.short-commands"),
            PlainValues.of(RaftDimensions.BINARY, false).called("spec.text-commands"),
            PlainValues.of(RaftDimensions.PAYLOAD_BYTES, 512 << 10).called("spec.large-messages"),
            PlainValues.of(RaftDimensions.BATCHES, false).called("spec.no-batches"),
            PlainValues.of(RaftDimensions.ENTRIES_PER_COMPACTION, 0).called("spec.no-compaction"),
            PlainValues.of(RaftDimensions.CALLBACKS, false));

    private final RaftFactory factory;
    private final RaftConfig config;
    private final Situation situation;
    private final int commandBytes;
    private final RaftFinalChecks.Extras extraChecks;
    public final JudgedServer n1;
    private final RaftJudge judge;
    private final ReadJudge readJudge;
    private final ScriptedRaftLeaders leaders;
    private final ScriptedRaftFollowers followers;
    private final RaftTestProfile profile;
    private Optional<RaftStage> stage = Optional.empty();
    private InspectedServer server;
    private int commandCount;

    private RaftModelTest(RaftTestProfile profile, RaftFactory factory, long seed, Situation situation) {
        super(seed);
        this.profile = profile;
        this.factory = factory;
        this.situation = situation;
        this.commandBytes = situation.get(RaftDimensions.COMMAND_BYTES);
        int heartbeatMillis = situation.get(RaftDimensions.HEARTBEAT_MILLIS);
        RaftOptions times = RaftOptions.DEFAULT.withHeartbeatInterval(Duration.ofMillis(heartbeatMillis));
        RaftOptions options = new RaftOptions(
                times.heartbeatInterval(),
                heartbeatMillis == NARROW_RANGE_HEARTBEAT_MILLIS
                        ? times.heartbeatInterval().multipliedBy(6)
                        : times.electionTimeoutMin(),
                times.electionTimeoutMax(),
                situation.get(RaftDimensions.PAYLOAD_BYTES),
                MAX_COMMAND_BYTES,
                situation.get(RaftDimensions.BATCHES));
        this.config = new RaftConfig(
                IntStream.rangeClosed(1, situation.get(RaftDimensions.SERVERS))
                        .mapToObj(RaftHarness::address)
                        .toList(),
                options);
        this.n1 = new JudgedServer(simulation, () -> server, config);
        this.judge = new RaftJudge(n1, profile.hasRestarts(), this::recordReactions);
        this.readJudge = new ReadJudge(n1);
        SimRandom random = SimRandom.of(seed, 0x434F4E56);
        this.extraChecks = new RaftFinalChecks.Extras(
                random.nextBoolean(),
                random.chancePermille(300),
                profile == RaftTestProfile.READS && random.chancePermille(250),
                situation.get(RaftDimensions.SILENCE));
        this.leaders = new ScriptedRaftLeaders(this, judge, profile);
        this.followers = new ScriptedRaftFollowers(this);
    }

    /** The random steps that belong to {@code seed}. */
    public static RandomSteps<?> random(RaftTestProfile profile, RaftFactory factory, long seed) {
        Situation situation = profile.dimensions().draw(seed);
        return new RandomSteps<>(
                new RaftStepGenerator(profile, seed).drawSteps(situation),
                situation,
                PLAIN_VALUES,
                plainer -> new RaftModelTest(profile, factory, seed, plainer));
    }

    /** The same, restricted to what a server can handle at {@code stage}. */
    public static RandomSteps<?> random(RaftStage stage, RaftFactory factory, long seed) {
        Situation situation = stage.restrict(stage.profile().dimensions().draw(seed));
        return new RandomSteps<>(new RaftStageSteps(stage, seed).draw(situation), situation, PLAIN_VALUES, plainer -> {
            RaftModelTest test = new RaftModelTest(stage.profile(), factory, seed, plainer);
            test.stage = Optional.of(stage);
            return test;
        });
    }

    /** The {@link Cases} that belong to the run with this seed. */
    public static Stream<RandomSteps<?>> cases(RaftTestProfile profile, RaftFactory factory, long seed) {
        return RaftCases.ofRun(profile, seed).map(each -> ofCase(profile, factory, seed, each));
    }

    /**
     * The random steps of a {@link RaftStage} of this profile, in some of the runs. They reach situations that other
     * random steps rarely reach, so a bug could otherwise fail the check of a task and cost no point.
     */
    public static Stream<RandomSteps<?>> stages(RaftTestProfile profile, RaftFactory factory, long seed) {
        List<RaftStage> stages = Stream.of(RaftStage.values())
                .filter(stage -> stage.profile() == profile)
                .toList();
        // the low bits of the seed choose the stage, so they must not choose its situation, too
        return Cases.ofRun(stages, profile.hasSnapshots() ? 32 : 8, seed)
                .map(stage -> random(stage, factory, SimRandom.mix(seed, stage.name())));
    }

    static RandomSteps<RaftStep> ofCase(
            RaftTestProfile profile, RaftFactory factory, long seed, RaftCases.Case script) {
        return new RandomSteps<>(
                script.steps(),
                () -> new RaftModelTest(
                        profile,
                        factory,
                        seed,
                        RaftCases.situation(profile, seed).with(script.needs())));
    }

    @Override
    public void execute(List<RaftStep> steps) {
        List.of(judge, readJudge, followers).forEach(simulation::addObserver);
        addPeers(config.members().size());
        peers.forEach(peer -> peer.omitHints(situation.get(RaftDimensions.HINTS) ? 0 : MAX_REJECTIONS_WITHOUT_HINT));
        simulation.addNode(SELF, report -> {
            server = new InspectedServer(
                    factory,
                    config,
                    situation.get(RaftDimensions.CALLBACKS),
                    situation.get(RaftDimensions.ENTRIES_PER_COMPACTION),
                    report);
            return server;
        });
        GroupSize.recordIfUnusual(this, config.members().size());
        try {
            if (stage.isPresent()) {
                executeAt(stage.get(), steps);
                return;
            }
            steps.forEach(this::execute);
            finalChecks().examine(extraChecks);
        } catch (Violation | NodeFailure e) {
            server.takeCallbackEvents().forEach(this::record);
            followers.correctTranscript(RunAnalysis.subjectsOf(e));
            throw e;
        }
    }

    private void recordReactions(RaftStatus status) {
        recordRole(status);
        server.takeCallbackEvents().forEach(this::record);
    }

    /** Runs {@code action}. Its event is {@code beginning} meanwhile, and then says how far it has got, even if it fails. */
    private void recordProgress(Text beginning, Runnable action, Supplier<Text> progress) {
        Consumer<Text> event = recordPreliminary(beginning);
        try {
            action.run();
        } finally {
            event.accept(progress.get());
        }
    }

    private RaftFinalChecks finalChecks() {
        return new RaftFinalChecks(this, profile, n1, judge.snapshotRules(), readJudge, peers, leaders, followers);
    }

    private void executeAt(RaftStage reached, List<RaftStep> steps) {
        Runnable run = () -> {
            for (RaftStep step : steps) {
                if (reached.permits(step, n1.role())) {
                    execute(step);
                }
            }
            if (reached == RaftStage.TRANSFER) {
                finalChecks().examine(extraChecks);
            } else if (reached.receivesEntries()) {
                finalChecks().examineAsFollower();
            }
        };
        if (reached.canReachGap()) {
            runUpToGap(run);
        } else {
            run.run();
        }
    }

    // ==== Steps ======================================================================================================

    void execute(RaftStep step) {
        announce(step, n1);

        switch (step) {
            case RaftStep.Wait wait -> waitFor(wait);
            case RaftStep.LongWait wait -> waitLong(wait);
            // without a majority of peers, only the server itself can create a long log
            case RaftStep.FillLog fill when peers.size() < 2 -> proposeMany(fill.entries());
            case RaftStep.Propose proposal -> propose(proposal.size());
            case RaftStep.ProposeAtOnce proposals ->
                proposeAtOnce(proposals.each().size());
            case RaftStep.ProposeRegularly _ -> proposeRegularly();
            case RaftStep.ProposeBeforeElection proposal -> proposeJustBeforeElection(proposal);
            case RaftStep.Restart restart -> restart(restart.keepsRelaxedWrites());
            case RaftStep.Compact _ -> compact();
            case RaftStep.CompactEarlier earlier ->
                compactUpTo(Math.max(0, server.appliedCommands().size() - earlier.back()));
            case RaftStep.FinishWork work ->
                new RaftProgressCheck(this, n1, judge.snapshotRules(), readJudge, peers, followers).execute(work);
            case RaftStep.Read read -> read(read.hasFollowUp());
            case RaftStep _ when peers.isEmpty() -> {} // all other steps are those of the peers
            case RaftStep.RequestVote request -> leaders.requestVote(request);
            case RaftStep.RequestVoteAndLose request -> leaders.requestVoteAndLose(request);
            case RaftStep.AppendEntries request -> leaders.appendEntries(request);
            case RaftStep.RaiseTerms raise -> leaders.raiseTerms(raise.term());
            case RaftStep.FillLog fill -> leaders.fillLog(fill);
            case RaftStep.InstallSnapshot request -> leaders.installSnapshot(request);
            case RaftStep.RepeatRequest request -> leaders.repeatRequest(request);
            case RaftStep.Reply reply -> followers.reply(reply);
            case RaftStep.ReplyInHigherTerm higher -> followers.replyInHigherTerm(higher.reply());
            case RaftStep.AllReply replies -> followers.replyFromAll(replies);
            case RaftStep.AcceptHeartbeats _ -> followers.acceptHeartbeats();
            case RaftStep.LeaveBehind lag -> lagging(lag.peer()).leaveBehind();
            case RaftStep.DelayChunkReply delay -> lagging(delay.peer()).delayReply(delay.answeredChunks());
            case RaftStep.ReplaceChunkReply replacement ->
                lagging(replacement.peer()).replaceReply(replacement.reply());
            case RaftStep.DeliverLateReply late -> followers.deliverLateReply(late.reply());
        }
    }

    private LaggingFollower lagging(Pick peer) {
        return new LaggingFollower(this, n1, peers, followers, peer.from(peers));
    }

    void run(long micros) {
        simulation.runUntil(simulation.nowMicros() + micros);
        judge.observe();
        readJudge.judgePendingReads();
    }

    boolean runUntil(long timeout, BooleanSupplier condition) {
        boolean holds = simulation.runUntil(simulation.nowMicros() + timeout, condition);
        judge.observe();
        return holds;
    }

    void waitFor(RaftStep.Wait wait) {
        long heartbeatMillis = config.options().heartbeatInterval().toMillis();
        long millis = Math.max(1, wait.millis() * heartbeatMillis / USUAL_HEARTBEAT_MILLIS);
        recordWait(millis, () -> run(millis * MILLI));
    }

    /** The requests of the server are lost for a long time, perhaps except for its heartbeats. */
    private void waitLong(RaftStep.LongWait wait) {
        long start = simulation.nowMicros();
        Text lost =
                wait.answersHeartbeats() ? Text.of("raft-spec.all-but-heartbeats") : Text.of("raft-spec.all-requests");
        Runnable losses = () -> {
            while (simulation.nowMicros() < start + wait.seconds() * MILLI * 1_000) {
                run(n1.heartbeatInterval());
                followers.loseRequests(wait.answersHeartbeats());
            }
        };
        recordProgress(
                Text.of("raft-spec.lost-from-now", lost),
                losses,
                () -> Text.of("raft-spec.lost-for", (simulation.nowMicros() - start) / MILLI, lost));
        run(2 * MILLI);
    }

    // ---- the service, and restarts ----------------------------------------------------------------------------------

    void submit(String task, ByteString argument) {
        simulation.submit(SELF, task, argument, result -> {});
    }

    ByteString newCommand(CommandSize size) {
        int bytes = switch (size) {
            case SHORT -> 0;
            case USUAL -> commandBytes;
            case LARGEST -> MAX_COMMAND_BYTES;
            case TOO_LARGE -> MAX_COMMAND_BYTES + 1;
        };
        return RaftDimensions.command("c" + ++commandCount, bytes, situation.get(RaftDimensions.BINARY));
    }

    void propose(CommandSize size) {
        submitProposal(size);
        run(MILLI);
    }

    private void submitProposal(CommandSize size) {
        ByteString command = newCommand(size);
        Text proposal = Text.of("raft-spec.proposes", command.size());
        Consumer<Text> event = recordPreliminary(proposal);
        server.onResultOf(command, result -> {
            if (result instanceof Proposal.TooLarge || result instanceof Proposal.NotLeader) {
                String name = result.getClass().getSimpleName();
                event.accept(Text.sentences(proposal, Text.of("raft-spec.propose-returns", name)));
            }
        });
        submit(InspectedServer.PROPOSE, command);
    }

    private void proposeAtOnce(CommandSize size) {
        if (!judge.mustRemainLeaderFor(MILLI)) {
            propose(size);
            return;
        }
        SimNode node = simulation.node(SELF);
        simulation.setPaused(node, true);
        for (int i = 0; i < PROPOSALS_AT_ONCE; i++) {
            submitProposal(size);
        }
        simulation.after(1, () -> simulation.setPaused(node, false));
        run(MILLI);
    }

    /** Keeps the server busy with proposals. It must still meet its other deadlines, for example for heartbeats. */
    private void proposeRegularly() {
        proposeEvery(
                PROPOSAL_INTERVAL,
                REGULAR_PROPOSALS,
                CommandSize.USUAL,
                count -> Text.of("raft-spec.proposes-regularly", PROPOSAL_INTERVAL / MILLI, count));
    }

    void proposeMany(int commands) {
        proposeEvery(MILLI / 10, commands, CommandSize.SHORT, count -> Text.of("raft-spec.proposes-many", count));
        run(MILLI);
    }

    private void proposeEvery(long micros, int commands, CommandSize size, IntFunction<Text> event) {
        int before = commandCount;
        Runnable proposals = () -> {
            for (int i = 0; i < commands; i++) {
                submit(InspectedServer.PROPOSE, newCommand(size));
                run(micros);
            }
        };
        recordProgress(Text.of("raft-spec.begins-to-propose"), proposals, () -> event.apply(commandCount - before));
    }

    /**
     * The server handles a proposal and a request with a higher term in a row, before any timer can fire. A leader that
     * sends its proposals with a timer must notice that it has stepped down in between. No timer may change the
     * server's role meanwhile, because the judge could not tell whether this happened before or after the proposal.
     */
    private void proposeJustBeforeElection(RaftStep.ProposeBeforeElection step) {
        if (peers.isEmpty() || !judge.mustRemainLeaderFor(MILLI)) {
            propose(step.otherwise().size());
            return;
        }
        SimNode node = simulation.node(SELF);
        simulation.setPaused(node, true);
        record(Text.of("raft-spec.proposes-with-next-event", commandBytes));
        submit(InspectedServer.PROPOSE, newCommand(CommandSize.USUAL));
        simulation.after(NetworkModel.IN_ORDER.delayMaxMicros() + 1, () -> simulation.setPaused(node, false));
        leaders.requestVoteAndLose(RaftStep.RequestVoteAndLose.withSameLog(step.candidate(), /* termOffset= */ 1));
    }

    private void read(boolean hasFollowUp) {
        if (peers.isEmpty()) {
            // a lone server may just have elected itself, which the judge learns only when its vote is on the disk
            runUntil(REPLY_TIMEOUT, simulation.node(SELF)::isReady);
        }
        record(hasFollowUp ? Text.of("raft-spec.two-reads-arrive") : Text.of("raft-spec.read-arrives"));
        server.addRead(
                readJudge.recordArrival(), hasFollowUp ? Optional.of(readJudge::recordArrival) : Optional.empty());
        submit(InspectedServer.READ, ByteString.EMPTY);
        run(MILLI);
    }

    private void compact() {
        record(Text.of("raft-spec.compacts", server.appliedCommands().size()));
        submit(InspectedServer.COMPACT, ByteString.EMPTY);
        run(MILLI);
    }

    private void compactUpTo(long index) {
        record(Text.of("raft-spec.compacts", index));
        submit(InspectedServer.COMPACT_UP_TO, Keys.ofLong(index));
        run(MILLI);
    }

    void restart(boolean keepsRelaxedWrites) {
        record(Text.of("raft-spec.restarts"));
        runUntil(REPLY_TIMEOUT, simulation.node(SELF)::isReady); // so that it is certain what is on the disk
        crashAndRestart(keepsRelaxedWrites ? 1_000 : 0);
        judge.afterBoot();
        run(MILLI);
    }
}
