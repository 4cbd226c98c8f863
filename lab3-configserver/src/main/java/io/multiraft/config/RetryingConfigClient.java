// SPDX-License-Identifier: Apache-2.0
package io.multiraft.config;

import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ConfigRequest;
import io.multiraft.config.rpc.ConfigServiceGrpc;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.LayerContext;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.service.ServerRotation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * The standard client of the config server. It sends one command at a time and retries it with the same sequence number
 * until a server returns a result or the deadline expires. It follows leader hints and remembers the last server that
 * returned a result.
 */
public final class RetryingConfigClient implements ConfigClient {
    /** Fires when an attempt times out, or when the backoff before the next attempt has elapsed. */
    private static final String ATTEMPT_TIMER = "config-client/attempt";

    private static final String DEADLINE_TIMER = "config-client/deadline";

    private final List<Address> servers;
    private final boolean learnsServers;
    private final ConfigClientOptions options;
    private final CallOptions callOptions;
    private final Queue<QueuedCommand> queue = new ArrayDeque<>();
    private final ServerRotation rotation = new ServerRotation();
    private NodeContext context;
    private long clientId;
    private long lastSequence;

    /** The presumed leader, which gets the next attempt. */
    private Address server;

    private Optional<CurrentCommand> current = Optional.empty();

    /** A command that has not been sent yet. */
    private record QueuedCommand(ConfigCommand command, Consumer<ConfigResult> onResult) {}

    /** The command in progress. */
    private static final class CurrentCommand {
        private final ConfigRequest request;
        private final Consumer<ConfigResult> onResult;
        private int attempts;
        private boolean followsHint; // whether the last attempt was sent because of a leader hint
        private String lastError = "no reply";

        CurrentCommand(ConfigRequest request, Consumer<ConfigResult> onResult) {
            this.request = request;
            this.onResult = onResult;
        }
    }

    /**
     * Creates a client that has not been started.
     *
     * @throws IllegalArgumentException if {@code servers} is empty
     */
    public RetryingConfigClient(List<Address> servers, ConfigClientOptions options) {
        this(servers, options, false);
    }

    /**
     * Creates a client for a list that a user has typed, and that may be incomplete: it adds a leader that is not in
     * the list when a server names one.
     */
    public static RetryingConfigClient learningServers(List<Address> servers, ConfigClientOptions options) {
        return new RetryingConfigClient(servers, options, true);
    }

    private RetryingConfigClient(List<Address> servers, ConfigClientOptions options, boolean learnsServers) {
        if (servers.isEmpty()) {
            throw new IllegalArgumentException("the list of config servers must not be empty");
        }
        this.servers = new ArrayList<>(servers);
        this.learnsServers = learnsServers;
        this.options = options;
        // a reply that arrives after the attempt's timeout is still a valid result of the command
        this.callOptions = CallOptions.DEFAULT.withDeadline(options.deadline());
        this.server = this.servers.get(0);
    }

    @Override
    public void start(NodeContext nodeContext, Services services) {
        context = new LayerContext(nodeContext, "config");
        clientId = context.random().nextLong();
    }

    @Override
    public void execute(ConfigCommand command, Consumer<ConfigResult> onResult) {
        queue.add(new QueuedCommand(command, onResult));
        if (current.isEmpty()) {
            startCommand(queue.remove());
        }
    }

    private void startCommand(QueuedCommand next) {
        ConfigRequest request = ConfigRequest.newBuilder()
                .setClientId(clientId)
                .setSequence(++lastSequence)
                .setCommand(next.command())
                .build();
        CurrentCommand started = new CurrentCommand(request, next.onResult());
        current = Optional.of(started);
        context.setTimer(
                DEADLINE_TIMER,
                options.deadline(),
                () -> finish(
                        started,
                        new ConfigResult.GaveUp("no result within "
                                + options.deadline().toMillis() + " ms; last error: " + started.lastError)));
        send(started);
    }

    private void send(CurrentCommand command) {
        int attempt = ++command.attempts;
        Address receiver = server;
        context.setTimer(ATTEMPT_TIMER, options.attemptTimeout(), () -> {
            command.lastError = "no reply from " + receiver;
            retryOnNextServer(command);
        });
        context.call(
                receiver,
                ConfigServiceGrpc.getDoCommandMethod(),
                command.request,
                callOptions,
                reply -> handleReply(command, attempt, receiver, reply));
    }

    private void handleReply(CurrentCommand command, int attempt, Address sender, ConfigReply reply) {
        if (current.filter(command::equals).isEmpty()) {
            return; // a late reply: the command has already completed
        }
        Optional<ConfigResult> result = toResult(reply);
        if (result.isPresent()) {
            server = sender;
            finish(command, result.get());
        } else if (attempt == command.attempts) {
            command.lastError = reply.getError() + " from " + sender;
            handleError(command, reply);
        }
    }

    /** Returns the result that {@code reply} contains; empty if the command must be retried. */
    private static Optional<ConfigResult> toResult(ConfigReply reply) {
        return switch (reply.getError()) {
            case OK ->
                Optional.of(
                        reply.hasConfig()
                                ? new ConfigResult.Found(ConfigEncoding.decode(reply.getConfig()))
                                : new ConfigResult.Changed(reply.getVersion()));
            case NO_SUCH_VERSION -> Optional.of(new ConfigResult.NoSuchVersion());
            case REFUSED -> Optional.of(new ConfigResult.Refused(reply.getMessage()));
            case TOO_LARGE ->
                Optional.of(new ConfigResult.Refused(
                        "the command exceeds the size limit of " + reply.getLimitBytes() + " bytes"));
            case SUPERSEDED ->
                Optional.of(new ConfigResult.GaveUp("another client with the same id has sent a newer command"));
            case NOT_LEADER, TIMEOUT, UNRECOGNIZED -> Optional.empty();
        };
    }

    /**
     * Retries on the leader that the reply names, or else on another server. A leader hint is followed immediately.
     * A second hint in a row is ignored, because stale hints can form a cycle.
     */
    private void handleError(CurrentCommand command, ConfigReply reply) {
        if (learnsServers
                && !reply.getLeaderHint().isBlank()
                && !servers.contains(new Address(reply.getLeaderHint()))) {
            servers.add(new Address(reply.getLeaderHint()));
        }
        Optional<Address> hint = servers.stream()
                .filter(each -> each.text().equals(reply.getLeaderHint()) && !each.equals(server))
                .findFirst();
        command.followsHint = hint.isPresent() && !command.followsHint;
        if (command.followsHint) {
            server = hint.orElseThrow();
            send(command);
        } else {
            server = nextServer();
            context.setTimer(ATTEMPT_TIMER, options.backoff(), () -> send(command));
        }
    }

    private void retryOnNextServer(CurrentCommand command) {
        command.followsHint = false;
        server = nextServer();
        send(command);
    }

    private Address nextServer() {
        return rotation.next(servers, server);
    }

    private void finish(CurrentCommand command, ConfigResult result) {
        context.cancelTimer(ATTEMPT_TIMER);
        context.cancelTimer(DEADLINE_TIMER);
        current = Optional.empty();
        if (!queue.isEmpty()) {
            startCommand(queue.remove());
        }
        command.onResult.accept(result);
    }
}
