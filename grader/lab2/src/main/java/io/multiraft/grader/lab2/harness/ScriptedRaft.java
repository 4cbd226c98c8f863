// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.harness;

import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.CommandText;
import io.multiraft.grader.harness.RaftStatusTask;
import io.multiraft.grader.sim.RunningCommand;
import io.multiraft.kv.KvServer;
import io.multiraft.kv.rpc.KvServiceGrpc;
import io.multiraft.node.Address;
import io.multiraft.node.ForwardingNodeContext;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.ReadIndex;
import io.multiraft.raft.Role;
import io.multiraft.raft.RoleListener;
import io.multiraft.raft.StateMachine;
import io.multiraft.service.Application;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.ServiceFactory;
import io.multiraft.service.ServiceOptions;
import io.multiraft.storage.Keys;
import io.multiraft.storage.Storage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A Raft for tests of a replicated service. It is always the leader and has no peers. The test decides when it applies
 * entries and confirms reads.
 */
public final class ScriptedRaft implements Raft {

    /** Task that applies the next entries; the argument says how many. */
    public static final String APPLY = "apply";

    /** Task that appends no-op entries, like new leaders do; the argument says how many, at least one. */
    public static final String NO_OP_ENTRY = "noOpEntry";

    /** Task that confirms the leadership for all pending reads. */
    public static final String CONFIRM = "confirm";

    /** Task that proposes its argument as a command without a client. The result is an encoded reply. */
    public static final String PROPOSE = "propose";

    private static final long TERM = 7;

    private final StateMachine stateMachine;
    private final RoleListener roleListener;
    private final List<ByteString> log = new ArrayList<>();
    private final List<Consumer<ReadIndex>> pendingReads = new ArrayList<>();
    private Address self;
    private long appliedIndex;

    private ScriptedRaft(StateMachine stateMachine, RoleListener roleListener) {
        this.roleListener = roleListener;
        this.stateMachine = stateMachine;
    }

    /**
     * Returns a factory for servers with a scripted Raft. {@code application} must reply with encoded {@code KvReply}s.
     * The service gets the storage that {@code wrapStorage} returns.
     */
    public static NodeRuntime.NodeFactory serverFactory(
            ServiceFactory factory,
            List<Address> members,
            Supplier<? extends Application<?>> application,
            ServiceOptions options,
            UnaryOperator<Storage> wrapStorage) {
        return report -> {
            ReplicatedService service = factory.create(
                    (config, stateMachine, roleListener) -> new ScriptedRaft(stateMachine, roleListener),
                    members,
                    application.get(),
                    options);
            return new Server(service, wrapStorage);
        };
    }

    /** A key-value server that can also propose commands without a client. */
    private record Server(ReplicatedService service, UnaryOperator<Storage> wrapStorage) implements Node {
        @Override
        public void start(NodeContext context, Services services) {
            Storage storage = wrapStorage.apply(context.storage());
            NodeContext wrapped = new ForwardingNodeContext(context) {
                @Override
                public Storage storage() {
                    return storage;
                }
            };
            new KvServer(service).start(wrapped, services);
            services.handleTask(
                    PROPOSE,
                    (command, reply) -> service.proposeInternal(
                            command,
                            outcome -> reply.send(KvServer.toReply(outcome).toByteString())));
        }
    }

    @Override
    public void start(NodeContext context, Services services) {
        self = context.self();
        // a service may rely on the listener to learn its role, as it could with a real Raft
        context.setTimer("election", Duration.ZERO, () -> roleListener.onRoleChange(TERM, Role.LEADER));
        RaftStatusTask.register(services, this::status);
        services.handleTask(APPLY, (entries, reply) -> {
            for (long i = Keys.toLong(entries, 0); i > 0 && appliedIndex < log.size(); i--) {
                ByteString command = log.get((int) appliedIndex);
                long index = ++appliedIndex;
                RunningCommand.apply(
                        index,
                        () -> CommandText.describe(command, KvServiceGrpc.SERVICE_NAME),
                        () -> stateMachine.apply(index, command));
            }
            reply.send(ByteString.EMPTY);
        });
        services.handleTask(NO_OP_ENTRY, (count, reply) -> {
            log.addAll(Collections.nCopies((int) Math.max(1, Keys.toLong(count, 0)), ByteString.EMPTY));
            reply.send(ByteString.EMPTY);
        });
        services.handleTask(CONFIRM, (ignored, reply) -> {
            List<Consumer<ReadIndex>> confirmed = List.copyOf(pendingReads);
            pendingReads.clear();
            confirmed.forEach(read -> read.accept(new ReadIndex.Ready(log.size())));
            reply.send(ByteString.EMPTY);
        });
    }

    @Override
    public Proposal propose(ByteString command) {
        log.add(command);
        return new Proposal.Accepted(log.size(), TERM);
    }

    @Override
    public RaftStatus status() {
        return new RaftStatus(Role.LEADER, TERM, Optional.of(self), log.size(), appliedIndex, 1, log.size());
    }

    @Override
    public void compact(long index) {
        // a scripted Raft keeps its whole log
    }

    @Override
    public void readIndex(Consumer<ReadIndex> onResult) {
        pendingReads.add(onResult);
    }
}
