// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.common.collect.Lists;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab2.harness.ClientNode;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.grader.spec.SimulatedTest;
import io.multiraft.grader.text.Text;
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
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Scripted servers keep giving the same replies, and a client must still get its result. Unlike a {@link
 * ClientModelTest}, this test judges only the result, because some of its failures are only warnings.
 */
public final class RepeatedReplyTest extends SimulatedTest<Void> {
    /** Enough for a client that chooses servers at random, almost certainly. */
    private static final int ATTEMPTS_PER_SERVER = 30;

    /** The deadline allows all these attempts, even with the longest pauses. */
    private static final KvClientOptions OPTIONS = KvClientOptions.DEFAULT.withDeadline(Duration.ofMinutes(5));

    private static final int LISTED_ATTEMPTS = 6;
    private static final Duration USUAL_DELAY = Duration.ofMillis(1);
    private static final Address CLIENT = new Address("c1");

    public static final List<Address> SERVERS = ScriptedCluster.addresses(5);

    /** A minority of {@link #SERVERS}, or a whole group that loses its bucket to the other three. */
    public static final List<Address> FAILING = SERVERS.subList(0, 2);

    /** What a failing server keeps replying. */
    enum Answer {
        NOTHING,
        NO_HINT,
        HINT_TO_ITSELF,
        HINT_TO_STRANGER,
        HINT_TO_EACH_OTHER,
        TIMEOUT,
        WRONG_GROUP
    }

    /**
     * The leader that the client knows has failed, perhaps together with a follower.
     *
     * @param failing the old leader, and perhaps that follower
     * @param isNewLeaderKnown whether the other followers name the new leader
     */
    private record Outage(
            List<Address> servers,
            List<Address> failing,
            Answer ofOldLeader,
            Answer ofFollower,
            Address newLeader,
            boolean isNewLeaderKnown) {
        Optional<KvReply> replyOf(Address server) {
            int position = failing.indexOf(server);
            if (position < 0) {
                return replyOfHealthy(server, newLeader, isNewLeaderKnown);
            }
            return switch (position == 0 ? ofOldLeader : ofFollower) {
                case NOTHING -> Optional.empty();
                case NO_HINT -> reply(ErrorCode.NOT_LEADER, "");
                case HINT_TO_ITSELF -> reply(ErrorCode.NOT_LEADER, server.text());
                case HINT_TO_STRANGER -> reply(ErrorCode.NOT_LEADER, ClientModelTest.STRANGER);
                case HINT_TO_EACH_OTHER ->
                    reply(ErrorCode.NOT_LEADER, failing.get(1 - position).text());
                case TIMEOUT -> reply(ErrorCode.TIMEOUT, "");
                case WRONG_GROUP -> reply(ErrorCode.WRONG_GROUP, "");
            };
        }
    }

    private final TestedClient tested;
    private final KvClientFactory factory;
    private final Consumer<RepeatedReplyTest> script;
    private final List<Address> asked = new ArrayList<>();
    private ClientNode<KvCommand, KvResult> client;
    private Function<Address, Optional<KvReply>> replies;
    private boolean hasFailed;

    private RepeatedReplyTest(Inputs inputs, Consumer<RepeatedReplyTest> script) {
        super(inputs.seed());
        this.tested = inputs.tested();
        this.factory = inputs.factory().apply(() -> hasFailed);
        this.script = script;
    }

    /**
     * Creates these tests for one client.
     *
     * @param factory gets a condition that holds once the servers have failed, for a scripted config client
     */
    public record Inputs(TestedClient tested, Function<BooleanSupplier, KvClientFactory> factory, long seed) {
        /** For a client whose servers never change. */
        public static Inputs of(TestedClient tested, KvClientFactory factory, long seed) {
            return new Inputs(tested, _ -> factory, seed);
        }

        /**
         * A test for every minority of three and of five servers, with every old and every new leader. The old leader's
         * follower still names it. Only a client of lab 2 may stay with an old leader that replies {@code TIMEOUT}.
         */
        public List<RandomSteps<?>> partitions() {
            return Cases.concat(
                    partitions(Answer.NOTHING),
                    partitions(Answer.NO_HINT),
                    tested == TestedClient.OF_LAB_2 ? List.of() : partitions(Answer.TIMEOUT));
        }

        List<RandomSteps<?>> partitions(Answer ofOldLeader) {
            return overcoming(Stream.of(3, 5).flatMap(size -> partitionsOf(size, ofOldLeader).stream()));
        }

        /** A test for each reply that the client can get, which both {@link #FAILING} servers give. */
        public List<RandomSteps<?>> failingServers() {
            return overcoming(Stream.of(Answer.values())
                    .filter(answer -> answer != Answer.WRONG_GROUP || tested == TestedClient.OF_LAB_4)
                    .map(answer -> new Outage(
                            SERVERS, FAILING, answer, answer, SERVERS.getLast(), /* isNewLeaderKnown= */ true)));
        }

        /** A test in which each server executes a command, but replies only shortly before the attempt times out. */
        public List<RandomSteps<?>> slowServers() {
            return List.of(following(RepeatedReplyTest::awaitSlowReply));
        }

        private List<RandomSteps<?>> overcoming(Stream<Outage> outages) {
            return outages.<RandomSteps<?>>map(outage -> following(test -> test.overcome(outage)))
                    .toList();
        }

        private RandomSteps<?> following(Consumer<RepeatedReplyTest> script) {
            return new RandomSteps<Void>(List.of(), () -> new RepeatedReplyTest(this, script));
        }
    }

    private static List<Outage> partitionsOf(int size, Answer ofOldLeader) {
        List<Address> servers = ScriptedCluster.addresses(size);
        List<Outage> partitions = new ArrayList<>();
        for (List<Address> pair : Lists.cartesianProduct(servers, servers)) {
            List<Address> minority = pair.stream().distinct().toList();
            for (Address newLeader : servers) {
                if (2 * minority.size() < size && !minority.contains(newLeader)) {
                    for (boolean isKnown : List.of(true, false)) {
                        partitions.add(new Outage(
                                servers, minority, ofOldLeader, Answer.HINT_TO_EACH_OTHER, newLeader, isKnown));
                    }
                }
            }
        }
        return partitions;
    }

    @Override
    public void execute(List<Void> none) {
        script.accept(this);
    }

    private void start(List<Address> servers, Duration replyDelay) {
        ReplyingServers.addTo(simulation, servers, replyDelay.toNanos() / 1_000, request -> {
            asked.add(request.to());
            return replies.apply(request.to());
        });
        client = ClientNode.ofStore(simulation, CLIENT, () -> factory.create(servers, OPTIONS));
    }

    private void awaitSlowReply() {
        Duration delay = OPTIONS.attemptTimeout().multipliedBy(4).dividedBy(5);
        start(SERVERS, delay);
        replies = server -> reply(ErrorCode.OK, "");
        put(/* maxAttempts= */ 2);
        Violation.require(
                asked.size() <= 1,
                Property.RPC_BUDGET,
                () -> tested.withOwnRules(Text.of("kv-spec.client-retries-early", asked.size(), delay.toMillis())));
    }

    /** The client executes one command before the outage, and one during it. */
    private void overcome(Outage outage) {
        Address oldLeader = outage.failing().get(0);
        int size = outage.servers().size();
        start(outage.servers(), USUAL_DELAY);
        replies = server -> replyOfHealthy(server, oldLeader, /* isLeaderKnown= */ true);
        record(Text.of("kv-spec.partition.leads", oldLeader, size));
        requireDone(put(ATTEMPTS_PER_SERVER * size), oldLeader);

        hasFailed = true;
        replies = outage::replyOf;
        record(Text.of("kv-spec.partition.begins", Text.list(outage.failing()), outage.newLeader()));
        record(outage.replyOf(oldLeader)
                .map(reply -> Text.of("kv-spec.partition.replies", oldLeader, reply.getError()))
                .orElse(Text.of("kv-spec.partition.silent", oldLeader)));
        if (outage.failing().size() > 1 && outage.ofFollower() == Answer.HINT_TO_EACH_OTHER) {
            recordResult(
                    Text.of("kv-spec.partition.stale-hint", outage.failing().get(1), oldLeader));
        }
        requireDone(put(ATTEMPTS_PER_SERVER * size), outage.newLeader());
    }

    /** Returns the result of a Put; empty if there is none after so many attempts. */
    private Optional<KvResult> put(int maxAttempts) {
        record(Text.of("kv-spec.partition.put", CLIENT));
        asked.clear();
        List<KvResult> results = new ArrayList<>();
        client.execute(KvCommands.command(Operation.PUT, "k", "v"), results::add);
        await(OPTIONS.deadline().toNanos() / 1_000, () -> !results.isEmpty() || asked.size() >= maxAttempts);
        return results.stream().findFirst();
    }

    private void requireDone(Optional<KvResult> result, Address leader) {
        if (result.equals(Optional.of(new KvResult.Done()))) {
            return;
        }
        Text last = Text.list(asked.subList(Math.max(0, asked.size() - LISTED_ATTEMPTS), asked.size()));
        boolean isTrapped = result.isEmpty() && asked.size() > LISTED_ATTEMPTS && !asked.contains(leader);
        Text facts = isTrapped
                ? Text.of("kv-spec.partition.trapped", CLIENT, leader, asked.size(), last)
                : Text.of("kv-spec.partition.no-result", CLIENT, leader, asked.size())
                        .breaking(result.isEmpty() ? "2B.15" : "2B.client", "4A.shard-client");
        throw new Violation(Property.LIVENESS, tested.withOwnRules(facts));
    }

    private static Optional<KvReply> replyOfHealthy(Address server, Address leader, boolean isLeaderKnown) {
        return server.equals(leader)
                ? reply(ErrorCode.OK, "")
                : reply(ErrorCode.NOT_LEADER, isLeaderKnown ? leader.text() : "");
    }

    private static Optional<KvReply> reply(ErrorCode error, String leaderHint) {
        return Optional.of(
                KvReply.newBuilder().setError(error).setLeaderHint(leaderHint).build());
    }
}
