// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigCommands;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Reply;
import io.multiraft.node.TodoException;
import io.multiraft.raft.Role;
import io.multiraft.service.Application;
import io.multiraft.service.ReplicatedService;
import io.multiraft.shard.ShardMember;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.rpc.DeleteReply;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.shard.rpc.StatusRequest;

/**
 * One server of a group that owns buckets (book, chapter 6: ShardKV). It passes the commands of clients to the
 * replicated service. While it is the leader, it also proposes new configurations, pulls the buckets that the group
 * gains, and asks the previous owners to delete their copies. What remains to be done follows from the
 * {@link GroupState}, so a new leader continues where its predecessor stopped.
 */
final class ShardKv implements ShardMember {
    private static final String POLL_TIMER = "shard/poll";

    private final ShardOptions options;
    private final GroupState group;
    private final ShardApplication application;

    private NodeContext context;
    private ReplicatedService service;
    private ConfigClient configClient;
    private BucketPuller puller;
    private DeletionRequester deletionRequester;

    /** Whether a query for a configuration, or the proposal of one, is in progress. */
    private boolean isPolling;

    /** The last term in which this server has proposed a no-op. */
    private long lastNoOpTerm;

    ShardKv(long gid, Application<KvCommand> store, ShardOptions options) {
        this.options = options;
        this.group = new GroupState(gid);
        this.application = new ShardApplication(group, store);
    }

    @Override
    public Application<?> application() {
        return application;
    }

    @Override
    public void start(NodeContext nodeContext, ReplicatedService replicatedService, ConfigClient client) {
        context = nodeContext;
        service = replicatedService;
        configClient = client;
        puller = new BucketPuller(group, context, service, options);
        deletionRequester = new DeletionRequester(group, context, service, options);
        onPollTimer();
    }

    private void onPollTimer() {
        context.setTimer(POLL_TIMER, options.pollInterval(), this::onPollTimer);
        if (isLeader()) {
            puller.requests().expireAttempts(context.nowMicros());
            deletionRequester.requests().expireAttempts(context.nowMicros());
            proposeNoOpIfNeeded();
            runBackgroundTasksNow();
        } else {
            puller.requests().cancelAll();
            deletionRequester.requests().cancelAll();
        }
    }

    /** If this server is the leader, starts each background task that is necessary and not in progress. */
    private void runBackgroundTasksNow() {
        if (isLeader()) {
            pollConfig();
            puller.sendRequests();
            deletionRequester.sendRequests();
        }
    }

    private boolean isLeader() {
        return service.status().role() == Role.LEADER;
    }

    // ==== Clients ====================================================================================================

    @Override
    public void doCommand(ShardRequest request, Reply<KvReply> reply) {
        throw new TodoException("4A", "pass the command to the replicated service");
    }

    // ==== Configurations (book: ConfigAction) ========================================================================

    /**
     * Queries the next configuration and proposes it to the group. Does nothing if this is in progress already, or if
     * the group is still pulling buckets.
     */
    void pollConfig() {
        throw new TodoException("4A", "query the configuration, and propose it to the group");
    }

    /** The version of the configuration that the group adopts next. */
    long versionToQuery() {
        // TODO 4B
        return ConfigCommands.LATEST;
    }

    /**
     * Proposes a no-op, at most once per term, if the log contains entries that have not been applied. A leader commits
     * entries of earlier terms only together with an entry of its own term (Raft §5.4.2). Without the no-op, these
     * entries would stay uncommitted until a client happens to send a command.
     */
    void proposeNoOpIfNeeded() {
        // TODO 4B
    }

    // ==== Handovers ==================================================================================================

    @Override
    public void pull(PullRequest request, Reply<PullReply> reply) {
        throw new TodoException("4B", "reply with a chunk of the frozen copy");
    }

    @Override
    public void delete(DeleteRequest request, Reply<DeleteReply> reply) {
        throw new TodoException("4D", "delete the frozen copy of this handover, through the log");
    }

    // ==== Status =====================================================================================================

    @Override
    public StatusReply status(StatusRequest request) {
        return new StatusPage(service.state())
                .build(group, service.status(), request.getFirstBucket(), puller.requests()::lastFailure);
    }
}
