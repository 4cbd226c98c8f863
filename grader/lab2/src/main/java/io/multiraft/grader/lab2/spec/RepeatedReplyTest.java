// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import static io.multiraft.grader.lab2.spec.ClientPartitionTest.reply;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab2.harness.ClientNode;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.ModelBasedTest;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientFactory;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * No reply may hold a client forever. Scripted servers execute one command. Then some of them, among them the leader
 * that the client knows, keep giving the same reply, and the client must reach one of the others.
 */
public final class RepeatedReplyTest extends ModelBasedTest<Void> {
    /** Enough for a client that chooses servers at random, almost certainly. */
    private static final int MAX_ATTEMPTS = 100;

    /** The deadline allows all these attempts, even with the longest pauses. */
    private static final KvClientOptions OPTIONS = KvClientOptions.DEFAULT.withDeadline(Duration.ofMinutes(5));

    private static final long REPLY_DELAY_MICROS = 1_000;
    private static final Address CLIENT = new Address("c1");

    public static final List<Address> SERVERS = ScriptedCluster.addresses(5);

    /** A minority of {@link #SERVERS}, or a whole group that loses its bucket to the other three. */
    public static final List<Address> FAILING = SERVERS.subList(0, 2);

    /** What the failing servers keep replying. */
    public enum Answer {
        NOTHING,
        NO_HINT,
        HINT_TO_ITSELF,
        HINT_TO_STRANGER,
        HINT_TO_EACH_OTHER,
        TIMEOUT,
        WRONG_GROUP
    }

    /** Creates the client under test. {@code hasFailed} tells a scripted config client which version is the latest. */
    public interface ClientFactory {
        KvClient create(KvClientOptions options, BooleanSupplier hasFailed);
    }

    private final ClientFactory factory;
    private final Answer answer;
    private final Simulation simulation;
    private boolean hasFailed;
    private int attempts;

    private RepeatedReplyTest(ClientFactory factory, Answer answer, long seed) {
        this.factory = factory;
        this.answer = answer;
        this.simulation = new Simulation(seed, NetworkModel.IN_ORDER, DiskModel.FAST);
    }

    /** A test for each reply that a server of lab 2 can give. */
    public static List<RandomSteps<?>> ofOneGroup(KvClientFactory factory, long seed) {
        return of(
                (options, hasFailed) -> factory.create(SERVERS, options),
                EnumSet.complementOf(EnumSet.of(Answer.WRONG_GROUP)),
                seed);
    }

    public static List<RandomSteps<?>> of(ClientFactory factory, Set<Answer> answers, long seed) {
        return answers.stream()
                .<RandomSteps<?>>map(
                        answer -> new RandomSteps<Void>(List.of(), () -> new RepeatedReplyTest(factory, answer, seed)))
                .toList();
    }

    @Override
    public Optional<Simulation> simulation() {
        return Optional.of(simulation);
    }

    @Override
    public void execute(List<Void> none) {
        ReplyingServers.addTo(simulation, SERVERS, REPLY_DELAY_MICROS, this::recordAndReply);
        ClientNode<KvCommand, KvResult> client =
                ClientNode.ofStore(simulation, CLIENT, () -> factory.create(OPTIONS, () -> hasFailed));
        requireResult(client);
        hasFailed = true;
        requireResult(client);
    }

    private Address leader() {
        return SERVERS.get(hasFailed ? SERVERS.size() - 1 : 0);
    }

    private void requireResult(ClientNode<KvCommand, KvResult> client) {
        attempts = 0;
        List<KvResult> results = new ArrayList<>();
        client.execute(KvCommands.command(Operation.PUT, "k", "v"), results::add);
        simulation.runUntil(
                simulation.nowMicros() + OPTIONS.deadline().toNanos() / 1_000,
                () -> !results.isEmpty() || attempts >= MAX_ATTEMPTS);
        Violation.require(
                results.contains(new KvResult.Done()),
                Property.LIVENESS,
                () -> Text.of("kv-spec.partition.no-result", CLIENT, leader(), attempts));
    }

    private Optional<KvReply> recordAndReply(Message request) {
        attempts++;
        return replyOf(request.to());
    }

    private Optional<KvReply> replyOf(Address server) {
        if (server.equals(leader())) {
            return reply(ErrorCode.OK, "");
        } else if (!hasFailed || !FAILING.contains(server)) {
            return reply(ErrorCode.NOT_LEADER, leader().text());
        }
        return switch (answer) {
            case NOTHING -> Optional.empty();
            case NO_HINT -> reply(ErrorCode.NOT_LEADER, "");
            case HINT_TO_ITSELF -> reply(ErrorCode.NOT_LEADER, server.text());
            case HINT_TO_STRANGER -> reply(ErrorCode.NOT_LEADER, "unknown-server");
            case HINT_TO_EACH_OTHER ->
                reply(
                        ErrorCode.NOT_LEADER,
                        FAILING.get(1 - FAILING.indexOf(server)).text());
            case TIMEOUT -> reply(ErrorCode.TIMEOUT, "");
            case WRONG_GROUP -> reply(ErrorCode.WRONG_GROUP, "");
        };
    }
}
