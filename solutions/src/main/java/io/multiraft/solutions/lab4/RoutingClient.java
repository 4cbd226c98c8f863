// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab4;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.service.ServerRotation;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.ShardRequest;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A client of the sharded key-value store. It sends each command to the group that owns the bucket of the key,
 * according to a cached configuration. It refreshes this configuration if it knows no owner of the bucket, and
 * whenever it must wait for another attempt.
 *
 * <p>One command is in progress at a time. It has the same sequence number in all attempts, even if they go to
 * different groups.
 */
final class RoutingClient implements KvClient {
    private final ConfigClient configClient;
    private final KvClientOptions options;

    private static final String ATTEMPT_TIMER = "attempt";
    private static final String DEADLINE_TIMER = "deadline";

    private final Deque<PendingCommand> queue = new ArrayDeque<>();
    private Optional<PendingCommand> current = Optional.empty();
    private NodeContext context;
    private long clientId;
    private long lastSequence;

    private Optional<Config> config = Optional.empty();
    private boolean isRefreshing;

    /** By gid: the presumed leader of each group, which receives the next request. */
    private final Map<Long, Address> leaders = new HashMap<>();

    private final ServerRotation rotation = new ServerRotation();

    /** A command that is queued or in progress. */
    private static final class PendingCommand {
        private final KvCommand command;
        private final Consumer<KvResult> onResult;
        private long sequence;
        private int attempts;
        private Optional<Attempt> currentAttempt = Optional.empty();
        private String lastError = "";

        PendingCommand(KvCommand command, Consumer<KvResult> onResult) {
            this.command = command;
            this.onResult = onResult;
        }
    }

    /** The receiver of a request: a server of the group that owns the bucket. */
    private record Route(long gid, List<Address> members, Address server, long configVersion) {}

    /**
     * One request for a command.
     *
     * @param followsHint whether it was sent immediately, because the previous reply named this server as the leader
     */
    private record Attempt(int number, Route route, long sentAtMicros, boolean followsHint) {}

    RoutingClient(ConfigClient configClient, KvClientOptions options) {
        this.configClient = configClient;
        this.options = options;
    }

    /** Keeps the context, chooses the id of this client and starts the config client. */
    @Override
    public void start(NodeContext nodeContext, Services services) {
        // region 4A (empty in the skeleton)
        context = nodeContext;
        clientId = context.random().nextLong();
        configClient.start(context, services);
        // endregion
    }

    @Override
    public void execute(KvCommand command, Consumer<KvResult> onResult) {
        // region 4A: queue the command for the group of its bucket
        queue.add(new PendingCommand(command, onResult));
        startNext();
        // endregion
    }

    // ---- route and send ------------------------------------------------------------------------------------------

    private void startNext() {
        // region 4A: begin the next command, unless one is in progress
        if (current.isEmpty() && !queue.isEmpty()) {
            PendingCommand next = queue.remove();
            current = Optional.of(next);
            // Rule 4A.10: the number belongs to the command, so all its attempts have the same one.
            next.sequence = ++lastSequence;
            context.setTimer(DEADLINE_TIMER, options.deadline(), () -> giveUp(next));
            startAttempt(next, false);
        }
        // endregion
    }

    private void startAttempt(PendingCommand pending, boolean followsHint) {
        // region 4A: send the command, or wait for a configuration with its group
        Optional<Route> route = route(pending);
        if (route.isPresent()) {
            send(pending, route.get(), followsHint);
        } else {
            scheduleRetry(pending, options.backoff());
            refreshConfig();
        }
        // endregion
    }

    /** Chooses the receiver of the command. If there is none, {@code lastError} says why. */
    private Optional<Route> route(PendingCommand pending) {
        // region 4A (in the skeleton: return Optional.empty();)
        if (config.isEmpty()) {
            pending.lastError = "no config server has replied";
            return Optional.empty();
        }
        int bucket =
                Key2BucketID.of(pending.command.getKey(), config.get().buckets().size());
        long gid = config.get().buckets().get(bucket);
        List<Address> members = config.get().groups().getOrDefault(gid, List.of());
        if (members.isEmpty()) {
            pending.lastError = "bucket " + bucket + " has no group: join one first";
            return Optional.empty();
        }
        Address server = presumedLeader(gid, members);
        return Optional.of(new Route(gid, members, server, config.get().version()));
        // endregion
    }

    private void send(PendingCommand pending, Route route, boolean followsHint) {
        // region 4A: send one request, and wait for its reply or a timeout
        pending.attempts++;
        Attempt attempt = new Attempt(pending.attempts, route, context.nowMicros(), followsHint);
        pending.currentAttempt = Optional.of(attempt);
        ShardRequest request = ShardRequest.newBuilder()
                .setClientId(clientId)
                .setSequence(pending.sequence)
                .setCommand(pending.command)
                .setConfigVersion(route.configVersion())
                .build();
        context.setTimer(ATTEMPT_TIMER, options.attemptTimeout(), () -> attemptTimedOut(pending, attempt));
        context.call(route.server(), ShardKvServiceGrpc.getDoCommandMethod(), request, CallOptions.DEFAULT, reply -> {
            if (current.filter(inProgress -> inProgress == pending).isPresent()) {
                handleReply(pending, attempt, reply);
            }
        });
        // endregion
    }

    /**
     * Handles a reply to the current command. A result counts even if it is the reply to an earlier attempt, but an
     * error counts only for the current attempt.
     */
    private void handleReply(PendingCommand pending, Attempt attempt, KvReply reply) {
        // region 4A: finish the command, or handle the error
        Optional<KvResult> result = toResult(pending.command.getOperation(), reply);
        if (result.isPresent()) {
            leaders.put(attempt.route().gid(), attempt.route().server());
            finish(pending, result.get());
        } else if (pending.currentAttempt.equals(Optional.of(attempt))) {
            pending.lastError =
                    attempt.route().server() + " of group " + attempt.route().gid() + " returned " + reply.getError();
            pending.currentAttempt = Optional.empty();
            handleError(pending, attempt, reply);
        }
        // endregion
    }

    /** The result of the command; empty if {@code reply} contains none. */
    private static Optional<KvResult> toResult(Operation operation, KvReply reply) {
        // region 4A: convert a reply into a result
        return switch (reply.getError()) {
            case OK ->
                Optional.of(operation == Operation.GET ? new KvResult.Found(reply.getValue()) : new KvResult.Done());
            case NO_SUCH_KEY -> Optional.of(new KvResult.NoSuchKey());
            case TOO_LARGE -> Optional.of(new KvResult.TooLarge(reply.getLimitBytes()));
            default -> Optional.empty();
        };
        // endregion
    }

    private void finish(PendingCommand pending, KvResult result) {
        // region 4A: report the result, and go on with the next command
        current = Optional.empty();
        context.cancelTimer(ATTEMPT_TIMER);
        context.cancelTimer(DEADLINE_TIMER);
        pending.onResult.accept(result);
        startNext();
        // endregion
    }

    // ---- follow the leader ---------------------------------------------------------------------------------------

    /** The server of a group that receives the next request. */
    private Address presumedLeader(long gid, List<Address> members) {
        // region 4A (in the skeleton: return members.get(0);)
        return Optional.ofNullable(leaders.get(gid)).filter(members::contains).orElse(members.get(0));
        // endregion
    }

    private void handleError(PendingCommand pending, Attempt attempt, KvReply reply) {
        // region 4A: follow a hint, retry or give up, depending on the error
        switch (reply.getError()) {
            case NOT_LEADER -> followHint(pending, attempt, reply.getLeaderHint());
            case TIMEOUT, WRONG_GROUP -> retryElsewhere(pending, attempt);
            // SUPERSEDED (another client uses the same id), BAD_COMMAND and unknown errors are permanent
            default -> giveUp(pending);
        }
        // endregion
    }

    /** Tries the named leader immediately. A second hint in a row is ignored, because stale hints can form a cycle. */
    private void followHint(PendingCommand pending, Attempt attempt, String leaderHint) {
        // region 4A: try the leader that the reply names
        Route route = attempt.route();
        Optional<Address> hint = route.members().stream()
                .filter(member -> member.text().equals(leaderHint) && !member.equals(route.server()))
                .findFirst();
        if (hint.isPresent() && !attempt.followsHint()) {
            leaders.put(route.gid(), hint.get());
            startAttempt(pending, true);
        } else {
            retryElsewhere(pending, attempt);
        }
        // endregion
    }

    // ---- refresh the configuration -------------------------------------------------------------------------------

    /** Queries the latest configuration, unless a query is in progress. */
    private void refreshConfig() {
        // region 4A: query the latest configuration
        if (!isRefreshing) {
            isRefreshing = true;
            configClient.execute(ConfigCommands.query(ConfigCommands.LATEST), result -> {
                isRefreshing = false;
                if (result instanceof ConfigResult.Found found) {
                    updateConfig(found.config());
                }
            });
        }
        // endregion
    }

    /**
     * Caches {@code found} if it is newer than the cached configuration. A command that is waiting for its next attempt
     * is then retried immediately.
     */
    private void updateConfig(Config found) {
        // region 4A: cache a newer configuration
        // Rule 4A.12: only a newer version replaces the cached one.
        if (config.isEmpty() || found.version() > config.get().version()) {
            config = Optional.of(found);
            current.filter(pending -> pending.currentAttempt.isEmpty())
                    .ifPresent(pending -> startAttempt(pending, false));
        }
        // endregion
    }

    // ---- retry and give up ---------------------------------------------------------------------------------------

    private void attemptTimedOut(PendingCommand pending, Attempt attempt) {
        // region 4A: treat a missing reply as a failed attempt
        Route route = attempt.route();
        pending.lastError = route.server() + " of group " + route.gid() + " did not reply within "
                + options.attemptTimeout().toMillis() + " ms";
        retryElsewhere(pending, attempt);
        // endregion
    }

    /**
     * Tries another server, and looks for a newer configuration. No error tells which of the two will help: the server
     * may be cut off from its group, and the group may have lost the bucket long ago.
     */
    private void retryElsewhere(PendingCommand pending, Attempt failed) {
        // region 4A: retry at another server, and refresh the configuration
        leaders.put(failed.route().gid(), nextServer(failed.route()));
        retryWithBackoff(pending, failed);
        refreshConfig();
        // endregion
    }

    /** The server to try after that of {@code route} has failed. All members get a turn, wherever hints lead. */
    private Address nextServer(Route route) {
        // region 4A: choose the server whose turn it is
        return rotation.next(route.members(), route.server());
        // endregion
    }

    /** Retries the command as soon as the backoff has elapsed since {@code previous} was sent. */
    private void retryWithBackoff(PendingCommand pending, Attempt previous) {
        // region 4A: retry after the rest of the backoff
        Duration remainingBackoff = options.backoff().minus(elapsedSince(previous));
        scheduleRetry(pending, remainingBackoff.isNegative() ? Duration.ZERO : remainingBackoff);
        // endregion
    }

    /** Ends the current attempt, and starts the next one after a delay. */
    private void scheduleRetry(PendingCommand pending, Duration delay) {
        // region 4A (empty in the skeleton)
        pending.currentAttempt = Optional.empty();
        context.setTimer(ATTEMPT_TIMER, delay, () -> startAttempt(pending, false));
        // endregion
    }

    private void giveUp(PendingCommand pending) {
        // region 4A: finish the command with the reason why it has no result
        String attempts = pending.attempts == 1 ? "1 attempt" : pending.attempts + " attempts";
        String unanswered = pending.currentAttempt
                .map(attempt -> "; no reply from " + attempt.route().server() + " of group "
                        + attempt.route().gid() + " for "
                        + elapsedSince(attempt).toMillis() + " ms")
                .orElse("");
        String previousError = pending.lastError.isEmpty() ? "" : "; last error: " + pending.lastError;
        finish(pending, new KvResult.GaveUp(attempts + unanswered + previousError));
        // endregion
    }

    private Duration elapsedSince(Attempt attempt) {
        return Duration.of(context.nowMicros() - attempt.sentAtMicros(), ChronoUnit.MICROS);
    }
}
