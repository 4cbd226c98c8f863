// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.protobuf.ByteString;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab1.spec.GroupSize;
import io.multiraft.grader.lab2.spec.ScriptedCluster.SingleGroup;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.NodeFailure;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.PlainValues;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.grader.spec.SimulatedTest;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientFactory;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A run of a model-based test: a random sequence of events between the client under test, {@code c1}, and scripted
 * servers. A server may reply late or never. Its leader hint may point to any server. After the last step, each group
 * has a leader, and all servers reply.
 */
public final class ClientModelTest extends SimulatedTest<ClientStep> {

    private static final Address CLIENT = new Address("c1");
    private static final String EXECUTE = "execute";

    static final KvClientOptions USUAL_OPTIONS = KvClientOptions.DEFAULT.withDeadline(Duration.ofSeconds(3));

    /** Some runs use different timeouts, to catch clients that hard-code them. */
    static final KvClientOptions SHORT_TIMEOUT_OPTIONS =
            new KvClientOptions(Duration.ofMillis(100), Duration.ofMillis(60), Duration.ofSeconds(2));

    /** In runs with long waits, a command has time for many attempts. */
    private static final Duration LONG_DEADLINE = Duration.ofSeconds(40);

    /** Shorter than the timeout of an attempt. */
    private static final long TRAFFIC_PAUSE = 90 * MILLI;

    private static final Limit MAX_TIME_WITHOUT_QUERY = new Limit("4A.12", 2, Limit.Unit.SECONDS);

    /** More than fit into a byte, and enough to make a doubling pause overflow. */
    private static final int MAX_REPEATED_ERRORS = 270;

    /** The address of no server. */
    static final String STRANGER = "unknown-server";

    private final boolean endsWithSilence;
    private final KvClientOptions options;
    private final ScriptedCluster cluster;
    private final ClientJudge judge;
    private final List<Message> requests = new ArrayList<>();
    private final List<ClientCommand> commands = new ArrayList<>();

    /** Commands whose results must still be judged. */
    private final List<ClientCommand> completed = new ArrayList<>();

    private ClientStage stage = ClientStage.COMPLETE;
    private KvClient client;
    private int valueCounter;

    /** Whether the next command is equal to the previous one. */
    private boolean repeatsCommand;

    private ClientModelTest(
            boolean endsWithSilence, KvClientOptions options, Simulation simulation, ScriptedCluster cluster) {
        super(simulation);
        this.endsWithSilence = endsWithSilence;
        this.options = options;
        this.cluster = cluster;
        this.judge = new ClientJudge(simulation, cluster, options);
    }

    /** Generates random steps from {@code seed} to test a client of lab 2. */
    public static RandomSteps<?> random(KvClientFactory factory, long seed) {
        Situation situation = KvDimensions.OF_CLIENT.draw(seed);
        return random(
                ClientStepGenerator.KINDS,
                seed,
                situation,
                List.of(
                        PlainValues.of(KvDimensions.SERVERS, 3),
                        PlainValues.of(KvDimensions.SILENCE, false),
                        PlainValues.of(KvDimensions.IDLE_SECONDS, 0)),
                (simulation, plainer) -> new SingleGroup(factory, plainer.get(KvDimensions.SERVERS)));
    }

    /** Random steps in a situation that has at least the dimensions of {@link KvDimensions#OF_CLIENT}. */
    public static RandomSteps<?> random(
            List<ClientStepGenerator.Kind> kinds,
            long seed,
            Situation drawn,
            List<PlainValues<?>> plainValues,
            BiFunction<Simulation, Situation, ScriptedCluster> newCluster) {
        return new RandomSteps<>(ClientStepGenerator.drawSteps(kinds, drawn, seed), drawn, plainValues, situation -> {
            Simulation simulation = new Simulation(seed, NetworkModel.IN_ORDER, DiskModel.FAST);
            boolean isUsual = SimRandom.of(seed, 0x54494D45).chancePermille(750);
            KvClientOptions options = isUsual ? USUAL_OPTIONS : SHORT_TIMEOUT_OPTIONS;
            return new ClientModelTest(
                    situation.get(KvDimensions.SILENCE),
                    situation.get(KvDimensions.IDLE_SECONDS) > 0 ? options.withDeadline(LONG_DEADLINE) : options,
                    simulation,
                    newCluster.apply(simulation, situation));
        });
    }

    /** The {@link Cases} for a client of lab 2 that belong to the run with this seed. They include those of the checks. */
    public static Stream<RandomSteps<?>> cases(KvClientFactory factory, long seed) {
        List<RandomSteps<?>> all = ClientStageInputs.of(ClientStage.COMPLETE, seed, factory, /* servers= */ 3)
                .cases(ClientCases.OF_ONE_GROUP);
        return Cases.ofRun(all, ClientCases.RUNS, seed);
    }

    /** Those of the {@code steps} that a client can handle at {@code stage}. */
    static RandomSteps<?> ofStage(
            ClientStage stage,
            List<ClientStep> steps,
            KvClientOptions options,
            long seed,
            Function<Simulation, ScriptedCluster> newCluster) {
        return new RandomSteps<>(steps.stream().filter(stage::permits).toList(), () -> {
            Simulation simulation = new Simulation(seed, NetworkModel.IN_ORDER, DiskModel.FAST);
            ClientModelTest test = new ClientModelTest(
                    /* endsWithSilence= */ !stage.handles(ErrorCode.OK),
                    stage.restrict(options),
                    simulation,
                    newCluster.apply(simulation));
            test.stage = stage;
            return test;
        });
    }

    @Override
    public void execute(List<ClientStep> steps) {
        simulation.addObserver(new RequestCollector()); // first, so that it also tells a request that the judge rejects
        simulation.addObserver(judge);
        cluster.servers().forEach(simulation::addScriptedPeer);
        simulation.addNode(CLIENT, ignored -> new ClientNode());
        if (cluster instanceof SingleGroup) {
            GroupSize.recordIfUnusual(this, cluster.servers().size());
        }
        if (stage == ClientStage.ROUTING_QUEUE) {
            execute(new ClientStep.ToggleConfigServers());
        }
        for (ClientStep step : steps) {
            if (step instanceof ClientStep.UnhandledError last) {
                replyWithUnhandled(last.error());
                return;
            } else if (step instanceof ClientStep.RepeatedError last) {
                judge.pendingCommand().ifPresent(command -> repeatError(command, last.reply()));
                return;
            }
            execute(step);
        }
        if (endsWithSilence) {
            advanceAndCheck(options.deadline().toNanos() / 1_000
                    + cluster.client().deadlineTolerance().value()
                    + 100 * MILLI);
        }
        if (stage.handles(ErrorCode.OK)) {
            recoverAndCheckLiveness();
        }
    }

    /** Keeps all requests, so that the servers can reply to them at any later time. */
    private final class RequestCollector implements Observer {
        @Override
        public void onSend(Message message) {
            if (!message.isReply()) {
                requests.add(message);
                Optional<ClientCommand> command = judge.commandOf(message.parse(KvRequest.parser()));
                record(Text.of("kv-spec.client-sends", nameOf(command), message.to()));
            }
        }
    }

    private Text commandNameOf(Message request) {
        return nameOf(commands.reversed().stream()
                .filter(command -> command.attempts().stream().anyMatch(attempt -> attempt.request() == request))
                .findFirst());
    }

    private static Text nameOf(Optional<ClientCommand> command) {
        return command.map(ClientCommand::name).orElse(Text.of("kv-spec.a-request"));
    }

    /** Hosts the client under test and submits commands to it, sometimes from the previous command's callback. */
    private final class ClientNode implements Node {
        @Override
        public void start(NodeContext nodeContext, Services services) {
            client = cluster.newClient(options);
            client.start(nodeContext, services);
            services.handleTask(EXECUTE, (followUps, reply) -> {
                execute(followUps.byteAt(0));
                reply.send(ByteString.EMPTY);
            });
        }

        private void execute(int followUps) {
            ClientCommand command = newCommand(followUps);
            judge.submitted(command);
            client.execute(command.command(), result -> {
                judge.completed(command, result);
                record(Text.of("kv-spec.client-reports", command.name(), ClientCommand.describe(result)));
                completed.add(command);
                if (followUps > 0) {
                    execute(followUps - 1);
                }
            });
        }
    }

    private ClientCommand newCommand(int followUps) {
        List<Operation> operations = List.of(Operation.APPEND, Operation.GET, Operation.DELETE);
        int number = commands.size() + 1;
        KvCommand command = repeatsCommand
                ? commands.getLast().command()
                : KvCommand.newBuilder()
                        .setOperation(new Pick(commands.size()).from(operations))
                        .setKey(ByteString.copyFromUtf8("k" + number))
                        .build();
        Text name = Text.of("kv-spec.numbered-command", number, command.getOperation());
        ClientCommand created = new ClientCommand(name, command);
        commands.add(created);
        record(Text.sentences(
                Text.of("kv-spec.client-gets", name),
                repeatsCommand ? Text.of("kv-spec.equal-command") : Text.EMPTY,
                followUps == 0 ? Text.EMPTY : Text.of("kv-spec.callback-submits")));
        repeatsCommand = false;
        return created;
    }

    // ==== Steps ======================================================================================================

    private void execute(ClientStep step) {
        switch (step) {
            case ClientStep.Execute command -> submit(command.followUps());
            case ClientStep.ExecuteAgain _ -> {
                repeatsCommand = !commands.isEmpty();
                submit(0);
            }
            case ClientStep.Reply reply -> reply(reply);
            case ClientStep.ManyCommands many -> submitMany(many.count());
            case ClientStep.Traffic steady -> repeatUntilResult(steady.traffic());
            case ClientStep.AwaitAttempts attempts ->
                judge.pendingCommand().ifPresent(command -> awaitAttempts(command, attempts.count()));
            case ClientStep.Restart _ -> restart();
            case ClientStep.Wait wait -> advanceAndCheck(wait.millis() * MILLI);
            case ClientStep.ClusterChange change -> cluster.change(change).ifPresent(this::record);
            case ClientStep.UnhandledError _, ClientStep.RepeatedError _ ->
                throw new IllegalArgumentException("only the last step: " + step);
        }
    }

    /** Repeats {@code traffic} until the current command has a result, or the judge finds that it is overdue. */
    private void repeatUntilResult(List<ClientStep> traffic) {
        judge.pendingCommand()
                .ifPresent(command -> Cases.repeat(
                        this,
                        () -> traffic.forEach(this::execute),
                        TRAFFIC_PAUSE / MILLI,
                        () -> advanceAndCheck(TRAFFIC_PAUSE),
                        rounds -> command.result().isEmpty()));
    }

    /** Waits for so many attempts of {@code command}, unless the judge finds that the client is idle for too long. */
    private void awaitAttempts(ClientCommand command, int count) {
        while (command.attempts().size() < count
                && command.result().isEmpty()
                && cluster.groupFor(command.command()).isPresent()) {
            advanceAndCheck(MILLI);
        }
    }

    private void submit(int followUps) {
        simulation.submit(CLIENT, EXECUTE, ByteString.copyFrom(new byte[] {(byte) followUps}), ignored -> {});
        advanceAndCheck(MILLI);
    }

    /** Lets the client execute so many commands. They are one event in the transcript, unless the client fails meanwhile. */
    private void submitMany(int count) {
        cluster.recover();
        int start = sentences().size();
        for (int i = 0; i < count; i++) {
            submit(0);
        }
        replyUntilDone();
        sentences().subList(start, sentences().size()).clear();
        record(Text.of("kv-spec.client-executes-many", count));
    }

    private void restart() {
        record(Text.of("kv-spec.client-restarts"));
        judge.crashed();
        simulation.powerOff(simulation.node(CLIENT), 0);
        requests.clear();
        simulation.powerOn(simulation.node(CLIENT));
        advanceAndCheck(MILLI);
    }

    private void advanceAndCheck(long micros) {
        run(micros);
        judge.checkProgress();
        completed.forEach(judge::judgeResult);
        completed.clear();
        if (stage == ClientStage.ROUTING_QUEUE || stage == ClientStage.ROUTING_REQUESTS) {
            long since = nowMicros() - MAX_TIME_WITHOUT_QUERY.value();
            Violation.require(
                    judge.pendingCommand()
                                    .filter(command -> command.startMicros() < since
                                            && cluster.groupFor(command.command())
                                                    .isEmpty())
                                    .isEmpty()
                            || !cluster.hasOmittedQuerySince(since),
                    Property.LIVENESS,
                    () -> Text.of("kv-spec.client-stops-querying", MAX_TIME_WITHOUT_QUERY.value() / MILLI));
        }
    }

    /** Answers each attempt with {@code error}. If the command ends, waits for an attempt that a forgotten pause would cause. */
    private void repeatError(ClientCommand command, ClientStep.Reply error) {
        while (command.result().isEmpty()) {
            if (command.attempts().size() > MAX_REPEATED_ERRORS) {
                return;
            } else if (requests.isEmpty()) {
                advanceAndCheck(MILLI);
            } else {
                cluster.client().handlingOfErrors().run(() -> reply(error));
            }
        }
        advanceAndCheck(cluster.client().maxPause().value() + MILLI);
    }

    /** Checks only that the client does not take {@code error} for a result. The rest belongs to a later task. */
    private void replyWithUnhandled(ErrorCode error) {
        if (requests.isEmpty()) {
            return;
        }
        try {
            reply(requests.getLast(), KvReply.newBuilder().setError(error).build());
        } catch (NodeFailure | Violation e) {
            completed.stream()
                    .filter(command -> !(command.result().orElseThrow() instanceof KvResult.GaveUp))
                    .forEach(judge::judgeResult);
        }
    }

    private void reply(ClientStep.Reply step) {
        if (!requests.isEmpty()) {
            Message request =
                    step.request().orElse(new Pick(requests.size() - 1)).removeFrom(requests);
            KvReply reply = newReply(request, step);
            long now = nowMicros();
            reply(request, reply);
            if (!reply.getLeaderHint().isEmpty() && step.redirectsBack()) {
                redirectBackAndForth(request, now);
            }
        }
    }

    /** Redirects the client to the server that it came from, up to three times, as long as it retries immediately. */
    private void redirectBackAndForth(Message rejected, long since) {
        Message previous = rejected;
        for (int i = 0; i < 3 && !requests.isEmpty(); i++) {
            Message latest = requests.getLast();
            if (latest.sentMicros() < since || !commandNameOf(latest).equals(commandNameOf(rejected))) {
                return;
            }
            requests.remove(latest);
            reply(latest, notLeader(previous.to().text()));
            previous = latest;
        }
    }

    private void reply(Message request, KvReply reply) {
        record(Text.of(
                "kv-spec.server-replies",
                request.to(),
                describe(reply),
                commandNameOf(request),
                (nowMicros() - request.sentMicros()) / MILLI));
        simulation.sendScriptedReply(request, reply.toByteString());
        advanceAndCheck(2 * MILLI);
    }

    private static Text describe(KvReply reply) {
        if (!reply.getValue().isEmpty()) {
            return Text.of("kv-spec.ok-with-value", reply.getValue().toStringUtf8());
        }
        return reply.getLeaderHint().isEmpty()
                ? Text.verbatim(reply.getError())
                : Text.of("kv-spec.error-with-hint", reply.getError(), reply.getLeaderHint());
    }

    private KvReply newReply(Message request, ClientStep.Reply step) {
        String server = request.to().text();
        List<String> group = cluster.groupOf(server).servers();
        String hint = switch (step.hint()) {
            case NOBODY -> "";
            case MEMBER -> step.hintedMember().from(group);
            case ITSELF -> server;
            case NEXT -> new Pick(group.indexOf(server) + 1).from(group);
            case STRANGER -> STRANGER;
        };
        KvReply.Builder reply = KvReply.newBuilder().setError(step.error());
        return switch (step.error()) {
            case OK -> okIfOwner(request);
            case TOO_LARGE -> reply.setLimitBytes(++valueCounter).build();
            case NOT_LEADER -> notLeader(hint);
            default -> reply.build();
        };
    }

    /**
     * OK if the request has reached the right group. A request of lab 4 can be parsed as a {@code KvRequest},
     * because its first fields are the same.
     */
    private KvReply okIfOwner(Message request) {
        KvCommand command = request.parse(KvRequest.parser()).getCommand();
        return !stage.handles(ErrorCode.WRONG_GROUP)
                        || cluster.isResponsible(cluster.groupOf(request.to().text()), command)
                ? ok()
                : KvReply.newBuilder().setError(ErrorCode.WRONG_GROUP).build();
    }

    /** A successful reply. The value is usually unique, and sometimes empty. */
    private KvReply ok() {
        valueCounter++;
        String unique = "v" + valueCounter;
        return KvReply.newBuilder()
                .setValue(ByteString.copyFromUtf8(new Pick(valueCounter).from(List.of("", unique, unique, unique))))
                .build();
    }

    private static KvReply notLeader(String hint) {
        return KvReply.newBuilder()
                .setError(ErrorCode.NOT_LEADER)
                .setLeaderHint(hint)
                .build();
    }

    // ==== After the last step ========================================================================================

    /** Ends all faults. All pending commands and one new command must complete. Then the client must stop sending. */
    private void recoverAndCheckLiveness() {
        if (cluster.areConfigServersDown()) {
            record(Text.of("kv-spec.config-servers-recover"));
        }
        cluster.recover();
        record(Text.of("kv-spec.faults-end"));
        if (stage.handlesTimeouts()) {
            requests.clear();
        }
        replyUntilDone();
        submit(0);
        replyUntilDone();
        ClientCommand last = commands.getLast();
        if (last.result().orElseThrow() instanceof KvResult.GaveUp gaveUp) {
            Text facts = Text.of("kv-spec.client-gives-up-without-faults", last.name(), gaveUp.reason())
                    .breaking("2B.15", cluster.groupFor(last.command()).isEmpty() ? "4A.12" : "4A.shard-client");
            throw new Violation(Property.LIVENESS, cluster.client().withOwnRules(facts));
        }
        advanceAndCheck(options.deadline().toNanos() / 1_000 + 100 * MILLI);
    }

    private void replyUntilDone() {
        while (judge.pendingCommand().isPresent()) {
            advanceAndCheck(2 * MILLI);
            List<Message> arrived = List.copyOf(requests);
            requests.clear();
            for (Message request : arrived) {
                reply(request, correctReply(request));
            }
        }
    }

    private KvReply correctReply(Message request) {
        List<String> servers = cluster.groupOf(request.to().text()).servers();
        String leader = servers.getLast();
        if (stage.handles(ErrorCode.NOT_LEADER) && !request.to().text().equals(leader)) {
            return notLeader(leader);
        }
        return okIfOwner(request);
    }
}
