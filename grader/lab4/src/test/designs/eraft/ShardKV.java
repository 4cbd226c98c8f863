// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.rpc.ConfigRecord;
import io.multiraft.kv.KvServer;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Reply;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import io.multiraft.service.Application;
import io.multiraft.service.ClientRequest;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.ShardMember;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.group.GroupCommands;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.record.GroupCommand;
import io.multiraft.shard.record.HandoverRecord;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.DeleteReply;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;
import io.multiraft.shard.rpc.TransferError;
import io.multiraft.storage.Keys;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** One server of a group: it handles the RPCs, applies the log to its buckets, and runs the periodic actions. */
final class ShardKV implements ShardMember, Application<GroupCommand> {
    private static final ByteString CONFIG_KEY = Keys.ofText("config");
    private static final int STATUS_PAGE = 1_000;
    private static final ByteString WRONG_GROUP =
            KvReply.newBuilder().setError(ErrorCode.WRONG_GROUP).build().toByteString();

    private final long gid;
    private final Application<KvCommand> store;
    private final ShardOptions options;
    private final NavigableMap<Integer, Bucket> buckets = new TreeMap<>();

    /** Null until the group has adopted its first configuration. */
    private Config currentConfig;

    private NodeContext context;
    private ReplicatedService service;
    private long lastNoOpTerm;

    ShardKV(long gid, Application<KvCommand> store, ShardOptions options) {
        this.gid = gid;
        this.store = store;
        this.options = options;
    }

    @Override
    public Application<?> application() {
        return this;
    }

    @Override
    public void start(NodeContext nodeContext, ReplicatedService replicatedService, ConfigClient configClient) {
        context = nodeContext;
        service = replicatedService;
        repeat("shard/config", new ConfigAction(this, service, configClient));
        repeat("shard/migration", new MigrationAction(this, service, new PeerCalls(context, options)));
        repeat("shard/deletion", new DeletionAction(this, service, new PeerCalls(context, options)));
        repeat("shard/no-op", this::commitEarlierTerms);
    }

    private void repeat(String timer, Runnable action) {
        context.setTimer(timer, options.pollInterval(), () -> {
            repeat(timer, action);
            if (isLeader()) {
                action.run();
            }
        });
    }

    private void commitEarlierTerms() {
        RaftStatus raft = service.status();
        if (raft.lastApplied() < raft.lastIndex() && raft.term() != lastNoOpTerm) {
            lastNoOpTerm = raft.term();
            service.proposeInternal(GroupCommands.noOp(), outcome -> {});
        }
    }

    long gid() {
        return gid;
    }

    boolean isLeader() {
        return service.status().role() == Role.LEADER;
    }

    long configVersion() {
        return currentConfig == null ? 0 : currentConfig.version();
    }

    Collection<Bucket> buckets() {
        return buckets.values();
    }

    Bucket bucket(int id) {
        return buckets.get(id);
    }

    boolean canAdopt(long version) {
        return version == configVersion() + 1
                && buckets().stream().noneMatch(bucket -> bucket.status() == BucketStatus.PULLING);
    }

    @Override
    public void doCommand(ShardRequest request, Reply<KvReply> reply) {
        ClientRequest logged = new ClientRequest(
                request.getClientId(), request.getSequence(), GroupCommands.clientCommand(request.getCommand()));
        Consumer<Outcome> answer = outcome -> reply.send(KvServer.toReply(outcome));
        if (request.getCommand().getOperation() == Operation.GET) {
            service.read(logged, answer);
        } else {
            service.submit(logged, answer);
        }
    }

    @Override
    public void pull(PullRequest request, Reply<PullReply> reply) {
        PullReply.Builder answer = PullReply.newBuilder();
        if (configVersion() < request.getVersion()) {
            answer.setError(TransferError.NOT_YET);
        } else if (hasFrozenCopy(request.getBucket(), request.getVersion())) {
            BucketReader copy = bucket(request.getBucket()).reader(service.state());
            answer.setChunk(new ChunkCutter(request, options.chunkBytes()).cut(copy));
        } else {
            answer.setError(TransferError.GONE);
        }
        reply.send(answer.build());
    }

    @Override
    public void delete(DeleteRequest request, Reply<DeleteReply> reply) {
        if (configVersion() < request.getVersion()) {
            reply.send(DeleteReply.newBuilder().setError(TransferError.NOT_YET).build());
        } else if (hasFrozenCopy(request.getBucket(), request.getVersion())) {
            Handover handover = new Handover(request.getBucket(), request.getVersion());
            service.proposeInternal(
                    GroupCommands.deleteFrozenCopy(handover), outcome -> reply.send(deleteReply(outcome)));
        } else {
            reply.send(DeleteReply.newBuilder().setError(TransferError.OK).build());
        }
    }

    private static DeleteReply deleteReply(Outcome outcome) {
        DeleteReply.Builder answer = DeleteReply.newBuilder();
        if (outcome instanceof Outcome.NotLeader notLeader) {
            answer.setError(TransferError.NOT_LEADER);
            notLeader.leaderHint().ifPresent(leader -> answer.setLeaderHint(leader.text()));
        } else if (!(outcome instanceof Outcome.Replied)) {
            answer.setError(TransferError.TIMEOUT);
        }
        return answer.build();
    }

    private boolean hasFrozenCopy(int id, long version) {
        return buckets.containsKey(id) && bucket(id).hasFrozenCopy(version);
    }

    @Override
    public StatusReply status(StatusRequest request) {
        StatusReply.Builder answer = StatusReply.newBuilder()
                .setGid(gid)
                .setConfigVersion(configVersion())
                .setBucketCount(buckets.size())
                .setPendingDeletions(buckets().stream()
                        .mapToLong(bucket -> bucket.garbage().size())
                        .sum());
        if (service != null) {
            RaftStatus raft = service.status();
            answer.setRole(raft.role().name())
                    .setLeader(raft.leader().map(Address::text).orElse(""));
        }
        for (Bucket bucket : buckets.tailMap(request.getFirstBucket()).values()) {
            if (bucket.status() == BucketStatus.ABSENT) {
                continue;
            }
            if (answer.getBucketsCount() == STATUS_PAGE) {
                answer.setNextBucket(bucket.id());
                break;
            }
            answer.addBuckets(bucket.describe());
        }
        return answer.build();
    }

    @Override
    public GroupCommand decode(ByteString command) {
        return GroupCommands.decode(command);
    }

    @Override
    public ExecutionResult execute(GroupCommand command, State state) {
        switch (command.getCommandCase()) {
            case CLIENT -> {
                return applyClientCommand(command.getClient(), state);
            }
            case CONFIG -> applyConfig(command.getConfig(), state);
            case INSTALL -> bucket(command.getInstall().getBucket()).insert(command.getInstall(), state);
            case DELETE -> {
                HandoverRecord handover = command.getDelete();
                bucket(handover.getBucket()).deleteFrozenCopy(handover.getVersion(), state);
            }
            case CONFIRM_DELETION -> {
                HandoverRecord handover = command.getConfirmDeletion();
                bucket(handover.getBucket()).forgetGarbage(handover.getVersion(), state);
            }
            default -> {}
        }
        return ExecutionResult.notRecorded(ByteString.EMPTY);
    }

    private ExecutionResult applyClientCommand(KvCommand command, State state) {
        return servingBucket(command)
                .map(bucket -> store.execute(command, bucket.writer(state)))
                .orElse(ExecutionResult.notRecorded(WRONG_GROUP));
    }

    private void applyConfig(ConfigRecord encoded, State state) {
        if (!canAdopt(encoded.getVersion())) {
            return;
        }
        Config next = ConfigEncoding.decode(encoded);
        Config last = currentConfig == null ? Config.initial(next.buckets().size()) : currentConfig;
        useConfig(next);
        state.put(CONFIG_KEY, encoded.toByteString());
        for (Bucket bucket : buckets()) {
            bucket.reconfigure(gid, last, next, state);
        }
    }

    private void useConfig(Config config) {
        currentConfig = config;
        for (int id = buckets.size(); id < config.buckets().size(); id++) {
            buckets.put(id, new Bucket(id));
        }
    }

    @Override
    public ByteString read(GroupCommand command, StateReader state) {
        return servingBucket(command.getClient())
                .map(bucket -> store.read(command.getClient(), bucket.reader(state)))
                .orElse(WRONG_GROUP);
    }

    @Override
    public long sessionScope(GroupCommand command) {
        return command.hasClient() ? bucketIdOf(command.getClient()) : 0;
    }

    private int bucketIdOf(KvCommand command) {
        return buckets.isEmpty() ? 0 : Key2BucketID.of(command.getKey(), buckets.size());
    }

    private Optional<Bucket> servingBucket(KvCommand command) {
        return Optional.ofNullable(bucket(bucketIdOf(command)))
                .filter(bucket -> bucket.status() == BucketStatus.SERVING);
    }

    @Override
    public void stateReplaced(StateReader state) {
        currentConfig = null;
        buckets.clear();
        Optional<ByteString> stored = state.get(CONFIG_KEY);
        if (stored.isEmpty()) {
            return;
        }
        try {
            useConfig(ConfigEncoding.decode(ConfigRecord.parseFrom(stored.get())));
            Bucket.loadAll(state, buckets);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the stored state of group " + gid + " is corrupt", e);
        }
    }
}
