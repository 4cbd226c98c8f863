// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.harness;

import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.node.TodoException;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.raft.ChangeResult;
import io.multiraft.raft.MemberChange;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RoleListener;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Creates nodes like those of {@link RaftHarness} for the optional steps 1E to 1G. A test can call any method of their
 * Raft, and learns which members each leader counts on.
 */
public final class OptionalStepsHarness {
    /** Is called during an event of the server, so it must only record, and never throw a violation. */
    public interface Listener {
        /** The server's role or term has changed. */
        void onRoleChange(Address server, Raft raft);

        /** The server has accepted a change of the members. */
        void onMembersChange(Address server, Raft raft);
    }

    private static final String TASK = "call";

    /** So many requests that an unreliable network does not lose all of them. */
    private static final int PROBES = 30;

    private final Simulation simulation;
    private final RaftFactory factory;
    private final List<Listener> listeners;
    private final Map<ByteString, Consumer<Raft>> pendingCalls = new HashMap<>();
    private int callCount;

    /** A harness for the servers of {@code simulation}. */
    public OptionalStepsHarness(Simulation simulation, RaftFactory factory, Listener... listeners) {
        this.simulation = simulation;
        this.factory = factory;
        this.listeners = List.of(listeners);
    }

    /** A factory for the nodes; {@code entriesPerCompaction} is 0 if logs are not compacted. */
    public NodeRuntime.NodeFactory nodeFactory(RaftConfig config, long entriesPerCompaction) {
        return report -> (context, services) -> {
            List<Raft> created = new ArrayList<>();
            RoleListener roles =
                    (term, role) -> listeners.forEach(each -> each.onRoleChange(context.self(), created.get(0)));
            RaftFactory observed = (sameConfig, machine, ignored) -> {
                created.add(factory.create(sameConfig, machine, roles));
                return created.get(0);
            };
            RaftHarness.nodeFactory(observed, config, entriesPerCompaction)
                    .create(report)
                    .start(context, services);
            services.handleTask(TASK, (name, reply) -> {
                pendingCalls.remove(name).accept(created.get(0));
                reply.send(ByteString.EMPTY);
            });
        };
    }

    /** Runs {@code action} in an event of {@code server}, unless it is down. {@code name} appears in the trace. */
    public void call(Address server, String name, Consumer<Raft> action) {
        ByteString key = ByteString.copyFromUtf8(name + " #" + ++callCount);
        pendingCalls.put(key, action);
        simulation.submit(server, TASK, key, ignored -> {});
    }

    /** Asks {@code server} to transfer its leadership, and ignores the result. */
    public void transfer(Address server, Address target) {
        call(server, nameOfTransfer(target), raft -> raft.transferLeadership(target));
    }

    /** Changes the members during a {@link #call}. */
    public ChangeResult change(Address server, Raft raft, MemberChange change) {
        ChangeResult result = raft.changeMembers(change);
        if (result == ChangeResult.ACCEPTED) {
            listeners.forEach(each -> each.onMembersChange(server, raft));
        }
        return result;
    }

    /** The call for a transfer to {@code target}, as the trace shows it. */
    public static String nameOfTransfer(Address target) {
        return "transferLeadership(" + target + ")";
    }

    /** The call for {@code change}, as the trace shows it. */
    public static String nameOf(MemberChange change) {
        return "changeMembers(" + change.kind() + "," + change.server() + ")";
    }

    /**
     * Lets a server that has just booted do something harmless that needs {@code step}, so that code without the step
     * is reported as unwritten.
     *
     * @throws TodoException if the server has no handler for PreVote, like code from before these steps existed
     */
    public void requireWritten(String step, Address server) {
        if (step.equals("1G")) {
            MemberChange invalid = new MemberChange(MemberChange.Kind.PROMOTE, server);
            call(server, nameOf(invalid), raft -> change(server, raft, invalid));
        } else if (step.equals("1F")) {
            transfer(server, server);
        }
        RequestVoteRequest stale =
                RequestVoteRequest.newBuilder().setCandidate(server.text()).build();
        ScriptedPeer asker = simulation.addScriptedPeer(new Address("test"));
        for (int attempt = 0; attempt < PROBES; attempt++) {
            ScriptedPeer.Call call = asker.send(server, RaftServiceGrpc.getPreVoteMethod(), stale);
            if (simulation.runUntil(
                    simulation.nowMicros() + 30_000,
                    () -> call.reply(RequestVoteReply.parser()).isPresent())) {
                return;
            }
        }
        throw new TodoException("1E", Text.english("todo.PreVote.handleRequest"));
    }
}
