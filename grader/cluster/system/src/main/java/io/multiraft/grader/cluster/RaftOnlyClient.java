// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientFactory;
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
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/** A client of a {@link RaftOnlyServer}, for those who have not written the client of lab 2. It asks the servers in turn. */
public final class RaftOnlyClient implements KvClient {
    private static final String TIMER = "next-server";

    private final List<Address> servers;
    private final KvClientOptions options;
    private final Deque<Request> requests = new ArrayDeque<>();
    private NodeContext context;
    private long clientId;
    private long sequence;
    private long deadlineMicros;
    private int server;

    private record Request(KvRequest message, Consumer<KvResult> onResult) {}

    private RaftOnlyClient(List<Address> servers, KvClientOptions options) {
        this.servers = servers;
        this.options = options;
    }

    /** Implementations that consist of this client alone. */
    public static Implementations implementations() {
        KvClientFactory factory = RaftOnlyClient::new;
        return new Implementations(type -> factory);
    }

    @Override
    public void start(NodeContext nodeContext, Services services) {
        context = nodeContext;
        clientId = context.random().nextLong();
    }

    @Override
    public void execute(KvCommand command, Consumer<KvResult> onResult) {
        KvRequest message = KvRequest.newBuilder()
                .setClientId(clientId)
                .setSequence(++sequence)
                .setCommand(command)
                .build();
        requests.add(new Request(message, onResult));
        if (requests.size() == 1) {
            begin();
        }
    }

    private void begin() {
        deadlineMicros = context.nowMicros() + options.deadline().toNanos() / 1_000;
        send();
    }

    private void send() {
        context.setTimer(TIMER, options.attemptTimeout(), this::tryNextServer);
        Request request = requests.element();
        context.call(
                servers.get(server),
                KvServiceGrpc.getDoCommandMethod(),
                request.message(),
                CallOptions.DEFAULT.withDeadline(options.attemptTimeout()),
                reply -> {
                    if (request.equals(requests.peek())) {
                        handle(request.message().getCommand(), reply);
                    }
                });
    }

    private void tryNextServer() {
        server = (server + 1) % servers.size();
        if (context.nowMicros() < deadlineMicros) {
            send();
        } else {
            finish(new KvResult.GaveUp(Text.format("cluster.no-leader-replied")));
        }
    }

    private void handle(KvCommand command, KvReply reply) {
        switch (reply.getError()) {
            case OK ->
                finish(
                        command.getOperation() == Operation.GET
                                ? new KvResult.Found(reply.getValue())
                                : new KvResult.Done());
            case NO_SUCH_KEY -> finish(new KvResult.NoSuchKey());
            case TOO_LARGE -> finish(new KvResult.TooLarge(reply.getLimitBytes()));
            default -> context.setTimer(TIMER, options.backoff(), this::tryNextServer);
        }
    }

    private void finish(KvResult result) {
        context.cancelTimer(TIMER);
        Request finished = requests.remove();
        if (!requests.isEmpty()) {
            begin();
        }
        finished.onResult().accept(result);
    }
}
