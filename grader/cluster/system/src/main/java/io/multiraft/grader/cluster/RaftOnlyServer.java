// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.protobuf.ByteString;
import io.multiraft.grader.digest.DigestingStateMachine;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.host.RequestRules;
import io.multiraft.host.server.GroupPosition;
import io.multiraft.host.server.RaftAccess;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.host.storage.NodeIdentity;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvServer;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.KvServiceGrpc;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Reply;
import io.multiraft.node.Services;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.service.Outcome;
import io.multiraft.service.ServiceOptions;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.Storage;
import io.multiraft.storage.WriteBatch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A server that needs only lab 1: it puts each command into Raft's log, and replies when it applies it. Unlike the
 * service of lab 2, it has no sessions. It may execute a repeated command twice, so it refuses Append, and the reply to a
 * Delete does not say whether the key existed.
 */
final class RaftOnlyServer implements Node, StateMachine {
    static final String KIND = "raft";
    private static final ByteString APPLIED_INDEX = Keys.ofText("applied");
    private static final ByteString KEY_PREFIX = Keys.ofText("key/");
    private static final Set<Operation> OPERATIONS = Set.of(Operation.GET, Operation.PUT, Operation.DELETE);

    private final RaftFactory raftFactory;
    private final RaftConfig config;

    /** The requests that this leader has proposed in its current term, by their encoding in the log. */
    private final Map<ByteString, Reply<KvReply>> pending = new HashMap<>();

    private Storage storage;
    private Raft raft;
    private long bytesSinceCompaction;

    private RaftOnlyServer(RaftFactory raftFactory, RaftConfig config) {
        this.raftFactory = raftFactory;
        this.config = config;
    }

    static ServerDefinition define(RaftFactory raftFactory, GroupPosition position, RaftOptions options) {
        RaftAccess access = new RaftAccess(raftFactory, position);
        RaftOnlyServer server = new RaftOnlyServer(access, new RaftConfig(position.membersWithSelf(), options));
        return ServerDefinition.groupMember(
                        new NodeIdentity(KIND, Integer.toString(position.id())),
                        access,
                        List.of(KvServiceGrpc.getServiceDescriptor(), RaftServiceGrpc.getServiceDescriptor()),
                        server,
                        () -> server.raft.status())
                .withRules(RequestRules.NONE.with(KvServiceGrpc.getDoCommandMethod(), (request, caller) -> {
                    RequestRules.requireCommand(request.hasCommand(), request.getSequence());
                    return request;
                }));
    }

    @Override
    public void start(NodeContext context, Services services) {
        storage = context.storage();
        DigestingStateMachine machine = new DigestingStateMachine(this, () -> storage.scan(KEYSPACE));
        machine.serve(context, services);
        raft = raftFactory.create(config, machine, (term, role) -> pending.clear());
        raft.start(context, services);
        services.handleAsync(KvServiceGrpc.getDoCommandMethod(), this::doCommand);
    }

    private void doCommand(KvRequest request, Reply<KvReply> reply) {
        Operation operation = request.getCommand().getOperation();
        ByteString entry = request.toByteString();
        if (entry.isEmpty() || !OPERATIONS.contains(operation)) {
            reply.send(KvReply.newBuilder().setError(ErrorCode.BAD_COMMAND).build());
        } else if (entry.size() > KvLimits.DEFAULT.maxValueBytes()) {
            reply.send(KvServer.toReply(new Outcome.TooLarge(KvLimits.DEFAULT.maxValueBytes())));
        } else if (pending.put(entry, reply) == null && raft.propose(entry) instanceof Proposal.NotLeader other) {
            pending.remove(entry);
            reply.send(KvServer.toReply(new Outcome.NotLeader(other.leaderHint())));
        }
    }

    @Override
    public long appliedIndex() {
        return storage.get(KEYSPACE, APPLIED_INDEX)
                .map(bytes -> Keys.toLong(bytes, 0))
                .orElse(0L);
    }

    @Override
    public void apply(long index, ByteString entry) {
        storage.write(Durability.RELAXED, WriteBatch.put(KEYSPACE, APPLIED_INDEX, Keys.ofLong(index)));
        if (!entry.isEmpty()) {
            KvReply result = execute(
                    FileAccess.unchecked(() -> KvRequest.parseFrom(entry)).getCommand());
            Optional.ofNullable(pending.remove(entry)).ifPresent(reply -> reply.send(result));
        }
        bytesSinceCompaction += entry.size();
        if (bytesSinceCompaction >= ServiceOptions.REAL_SERVERS.compactAfterBytes()) {
            bytesSinceCompaction = 0;
            raft.compact(index);
        }
    }

    private KvReply execute(KvCommand command) {
        ByteString key = KEY_PREFIX.concat(command.getKey());
        if (command.getOperation() == Operation.PUT) {
            storage.write(Durability.RELAXED, WriteBatch.put(KEYSPACE, key, command.getValue()));
            return KvReply.getDefaultInstance();
        } else if (command.getOperation() == Operation.DELETE) {
            storage.write(
                    Durability.RELAXED,
                    WriteBatch.builder().delete(KEYSPACE, key).build());
            return KvReply.getDefaultInstance();
        }
        return storage.get(KEYSPACE, key)
                .map(value -> KvReply.newBuilder().setValue(value))
                .orElseGet(() -> KvReply.newBuilder().setError(ErrorCode.NO_SUCH_KEY))
                .build();
    }

    @Override
    public Snapshot snapshot() {
        return new Snapshot(appliedIndex(), storage.view());
    }

    @Override
    public void install(long lastIncludedIndex, String keyspace) {
        storage.write(
                Durability.DURABLE,
                WriteBatch.builder().replace(KEYSPACE, keyspace).build());
    }
}
