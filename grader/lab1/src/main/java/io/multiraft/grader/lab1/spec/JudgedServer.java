// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import io.multiraft.grader.check.Efficiency;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.raft.LogHistory;
import io.multiraft.grader.check.raft.RaftLimits;
import io.multiraft.grader.check.raft.RelaxedWrites;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.Role;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What all rules of the {@link RaftJudge} know about the server under test, {@code n1}. */
public final class JudgedServer {
    /** One millisecond. All times are in microseconds. */
    static final long MILLI = 1_000;

    /** How long a server may take for what it must do at once. */
    static final long TOLERANCE = RaftLimits.HEARTBEAT_DELAY.value();

    /**
     * How the server's reply to a request will be checked.
     *
     * @param decidesState whether only the reply shows which of several permitted states is next
     */
    record ReplyCheck(boolean decidesState, Consumer<Message> check) {}

    private final Simulation simulation;
    private final Supplier<InspectedServer> server;
    private final List<String> peers;
    private final RaftOptions options;
    private ServerState state = ServerState.INITIAL;

    /** True from a crash until the server has started again and was checked. */
    private boolean isRestarting;

    /** The rule that decides the role and the term after the message that the server is handling, if there is one. */
    private Optional<String> ruleOfMessage = Optional.empty();

    private final LogHistory logHistory = new LogHistory();

    /**
     * Judges the first member of {@code config}.
     *
     * @param server returns the server, which is a new object after each boot
     */
    JudgedServer(Simulation simulation, Supplier<InspectedServer> server, RaftConfig config) {
        this.simulation = simulation;
        this.server = server;
        this.peers = config.members().stream().skip(1).map(Address::text).toList();
        this.options = config.options();
    }

    /** What the specification knows about the server. */
    public ServerState state() {
        return state;
    }

    void become(ServerState next) {
        if (!next.log().startsWith(state.log())) {
            logHistory.removedEntries();
        }
        state = next;
    }

    /** The server is about to handle a message, after which {@code rule} decides its role and its term. */
    void handlesMessageOf(String rule) {
        ruleOfMessage = Optional.of(rule);
    }

    /** The status after the latest event has been checked. */
    void hasHandledEvent() {
        ruleOfMessage = Optional.empty();
    }

    Optional<String> ruleOfMessage() {
        return ruleOfMessage;
    }

    boolean isHandlingChunk() {
        return ruleOfMessage.equals(Optional.of("1D.3"));
    }

    LogHistory logHistory() {
        return logHistory;
    }

    /** Adds to {@code facts} about a restart which writes the crash has lost. */
    Text withLostWrites(Text facts) {
        return Text.sentences(facts.asSentence(), RelaxedWrites.lostBy(simulation.node(ScriptedServer.SELF)));
    }

    InspectedServer server() {
        return server.get();
    }

    List<String> peers() {
        return peers;
    }

    RaftOptions options() {
        return options;
    }

    long heartbeatInterval() {
        return options.heartbeatInterval().toNanos() / 1_000;
    }

    long nowMicros() {
        return simulation.nowMicros();
    }

    /** Whether the server no longer waits for {@code reply}. */
    boolean ignores(Message reply) {
        return simulation.isIgnored(reply);
    }

    boolean isRestarting() {
        return isRestarting;
    }

    void crashes() {
        isRestarting = true;
        if (log().lastIndex() > 0) {
            logHistory.restarted();
        }
    }

    void hasRestarted() {
        isRestarting = false;
    }

    /** Index of the last entry that the server has removed from the beginning of its log; 0 if there is none. */
    public long compactedIndex() {
        return server.get().status().map(status -> status.firstIndex() - 1).orElse(0L);
    }

    int majority() {
        return RaftSpecification.majority(peers.size() + 1);
    }

    static Text name(Role role) {
        return switch (role) {
            case FOLLOWER -> Text.of("raft-spec.a-follower");
            case CANDIDATE -> Text.of("raft-spec.a-candidate");
            case LEADER -> Text.of("raft-spec.the-leader");
        };
    }

    static Text describeLeader(Optional<String> leader) {
        return leader.map(address -> Text.of("raft-spec.leader-is", address))
                .orElse(Text.of("raft-spec.leader-unknown"));
    }

    /** Like {@link Violation#require}; the finding has the server under test as an argument. */
    static void require(boolean holds, Property property, Supplier<Text> facts) {
        if (!holds) {
            throw violation(property, facts.get());
        }
    }

    /** The same for {@link Efficiency#require}. */
    static void requireEfficiency(boolean holds, Property property, Supplier<Text> facts) {
        Efficiency.require(holds, property, () -> aboutServer(facts.get()));
    }

    static Violation violation(Property property, Text facts) {
        return new Violation(property, aboutServer(facts));
    }

    private static Text aboutServer(Text facts) {
        return Text.concat(facts.asSentence(), Text.of("raft.about-server", "n1"));
    }

    public long term() {
        return state.term();
    }

    public Role role() {
        return state.role();
    }

    public long commitIndex() {
        return state.commitIndex();
    }

    public LogModel log() {
        return state.log();
    }

    /** Like the method above, for the property {@code PROTOCOL}. */
    static void require(boolean holds, Supplier<Text> facts) {
        require(holds, Property.PROTOCOL, facts);
    }

    /** If the server is in the right term, only its reply is wrong. */
    void checkReplyTerm(Message request, long actual, long expected) {
        require(actual == expected, actual < expected ? Property.MONOTONICITY : Property.PROTOCOL, () -> {
            long term = server().status().orElseThrow().term();
            return Text.of("raft-spec.wrong-reply-term", expected, request.methodName(), actual)
                    .breaking(term >= expected ? "1A.7" : ruleOfTerm());
        });
    }

    /** The rule by which the server must have reached its term. */
    String ruleOfTerm() {
        return ruleOfMessage.filter(rule -> !rule.equals("1A.10")).orElse("1A.6");
    }
}
