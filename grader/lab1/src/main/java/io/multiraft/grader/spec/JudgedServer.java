// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.Role;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What all rules of the {@link RaftJudge} know about the server under test, {@code n1}. */
final class JudgedServer {
    /** One millisecond. All times are in microseconds. */
    static final long MILLI = 1_000;

    /** Heartbeats and elections may be late by this much. */
    static final long TOLERANCE = 25 * MILLI;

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

    /**
     * Creates a judge.
     *
     * @param server returns the server, which is a new object after each boot
     * @param peers the addresses of the other members
     */
    JudgedServer(Simulation simulation, Supplier<InspectedServer> server, List<String> peers, RaftOptions options) {
        this.simulation = simulation;
        this.server = server;
        this.peers = peers;
        this.options = options;
    }

    /** What the specification knows about the server. */
    ServerState state() {
        return state;
    }

    void become(ServerState next) {
        state = next;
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

    boolean isRestarting() {
        return isRestarting;
    }

    void setRestarting(boolean restarting) {
        isRestarting = restarting;
    }

    /** Index of the last entry that the server has removed from the beginning of its log; 0 if there is none. */
    long compactedIndex() {
        return server.get().status().map(status -> status.firstIndex() - 1).orElse(0L);
    }

    int majority() {
        return RaftSpecification.majority(peers.size() + 1);
    }

    static String name(Role role) {
        return switch (role) {
            case FOLLOWER -> "a follower";
            case CANDIDATE -> "a candidate";
            case LEADER -> "the leader";
        };
    }

    static String describeLeader(Optional<String> leader) {
        return leader.map(address -> address + " is the leader").orElse("the leader is unknown");
    }

    static void checkReplyTerm(Message request, long actual, long expected) {
        Violation.unless(
                actual == expected,
                actual < expected ? Property.MONOTONICITY : Property.PROTOCOL,
                () -> "n1 is in term " + expected + ", but its reply to the " + request.methodName() + " contains term "
                        + actual);
    }
}
