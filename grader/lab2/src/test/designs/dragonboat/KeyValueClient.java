// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab2;

import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.KvServiceGrpc;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.service.ServerRotation;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A client that proposes one command at a time in its session, and retries it until the deadline. */
final class KeyValueClient implements KvClient {
    private static final String RETRY_TIMER = "client-retry";
    private static final String DEADLINE_TIMER = "client-deadline";

    private record Call(KvCommand command, Consumer<KvResult> onResult) {}

    private record Attempt(KvRequest request, Address server, boolean followsHint) {}

    private final List<Address> servers;
    private final KvClientOptions options;
    private final ServerRotation rotation = new ServerRotation();
    private final Deque<Call> queue = new ArrayDeque<>();

    private NodeContext context;
    private ClientSession session;
    private Call current;
    private Attempt awaited;
    private Address lastTried;
    private Address lastResponder;
    private Address firstChoice;
    private String lastError;

    KeyValueClient(List<Address> servers, KvClientOptions options) {
        this.servers = List.copyOf(servers);
        this.options = options;
    }

    @Override
    public void start(NodeContext nodeContext, Services services) {
        context = nodeContext;
        session = ClientSession.open(context.random());
        firstChoice = servers.get(context.random().nextInt(servers.size()));
    }

    @Override
    public void execute(KvCommand command, Consumer<KvResult> onResult) {
        queue.addLast(new Call(command, onResult));
        proposeNext();
    }

    private void proposeNext() {
        if (current != null || queue.isEmpty()) {
            return;
        }
        current = queue.removeFirst();
        lastError = "no reply";
        context.setTimer(DEADLINE_TIMER, options.deadline(), () -> giveUp("the deadline has passed: " + lastError));
        send(firstChoice, false);
    }

    private void send(Address server, boolean followsHint) {
        Attempt attempt = new Attempt(session.prepare(current.command()), server, followsHint);
        awaited = attempt;
        lastTried = server;
        context.setTimer(RETRY_TIMER, options.attemptTimeout(), () -> {
            lastError = "no reply from " + server;
            sendToAnotherServer();
        });
        context.call(
                server,
                KvServiceGrpc.getDoCommandMethod(),
                attempt.request(),
                CallOptions.DEFAULT.withDeadline(options.deadline()),
                reply -> onReply(attempt, reply));
    }

    private void sendToAnotherServer() {
        send(rotation.next(servers, lastTried), false);
    }

    private void onReply(Attempt attempt, KvReply reply) {
        if (!session.isCurrent(attempt.request())) {
            return;
        }
        boolean isGet = current.command().getOperation() == Operation.GET;
        switch (reply.getError()) {
            case OK -> succeed(attempt, isGet ? new KvResult.Found(reply.getValue()) : new KvResult.Done());
            case NO_SUCH_KEY -> succeed(attempt, new KvResult.NoSuchKey());
            case TOO_LARGE -> succeed(attempt, new KvResult.TooLarge(reply.getLimitBytes()));
            case NOT_LEADER -> retry(attempt, reply, hintToFollow(attempt, reply));
            case TIMEOUT -> retry(attempt, reply, Optional.empty());
            default -> giveUp(attempt.server() + " replied " + reply.getError());
        }
    }

    private Optional<Address> hintToFollow(Attempt attempt, KvReply reply) {
        if (attempt.followsHint()) {
            return Optional.empty();
        }
        return servers.stream()
                .filter(server ->
                        !server.equals(attempt.server()) && server.text().equals(reply.getLeaderHint()))
                .findFirst();
    }

    private void retry(Attempt attempt, KvReply reply, Optional<Address> hint) {
        if (attempt != awaited) {
            return;
        }
        awaited = null;
        lastError = attempt.server() + " replied " + reply.getError();
        if (hint.isPresent()) {
            send(hint.get(), true);
        } else {
            context.setTimer(RETRY_TIMER, options.backoff(), this::sendToAnotherServer);
        }
    }

    private void succeed(Attempt attempt, KvResult result) {
        lastResponder = attempt.server();
        firstChoice = lastResponder;
        finish(result);
    }

    private void giveUp(String reason) {
        boolean canReturn = lastResponder != null && !lastResponder.equals(lastTried);
        firstChoice = canReturn ? lastResponder : rotation.next(servers, lastTried);
        finish(new KvResult.GaveUp(reason));
    }

    private void finish(KvResult result) {
        Call finished = current;
        current = null;
        awaited = null;
        session.proposalCompleted();
        context.cancelTimer(RETRY_TIMER);
        context.cancelTimer(DEADLINE_TIMER);
        finished.onResult().accept(result);
        proposeNext();
    }
}
