// SPDX-License-Identifier: Apache-2.0
package io.multiraft.bench;

import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.RouteTable;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.CliOptions;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.cli.CliClientServiceImpl;
import java.io.IOException;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;

/**
 * A minimal key-value store on SOFAJRaft with its default settings. The log is synced, and gets use ReadIndex. The
 * store does less work than that of the labs: its state is only in memory, and it has no sessions and no snapshots.
 */
public final class JRaftStore extends StateMachineAdapter implements RpcProcessor<JRaftStore.Request> {
    private static final String GROUP = "bench";
    private static final byte[] EMPTY = new byte[0];

    private final Map<ByteBuffer, byte[]> values = new ConcurrentHashMap<>();
    private volatile Node node;

    /** A put, or a get if the value is null. The reply is an array of bytes, or a string that describes an error. */
    public static final class Request implements Serializable {
        byte[] key;
        byte[] value;
    }

    /** Runs a server until standard input ends. Arguments: its address, all addresses, and its data directory. */
    public static void main(String[] args) throws IOException {
        PeerId self = JRaftUtils.getPeerId(args[0]);
        Path data = Files.createDirectories(Path.of(args[2]));
        JRaftStore store = new JRaftStore();
        NodeOptions options = new NodeOptions();
        options.setFsm(store);
        options.setInitialConf(JRaftUtils.getConfiguration(args[1]));
        options.setLogUri(data.resolve("log").toString());
        options.setRaftMetaUri(data.resolve("meta").toString());
        RpcServer server = RaftRpcServerFactory.createRaftRpcServer(self.getEndpoint());
        server.registerProcessor(store);
        store.node = new RaftGroupService(GROUP, self, options, server).start();
        System.in.readAllBytes();
        System.exit(0);
    }

    @Override
    public String interest() {
        return Request.class.getName();
    }

    @Override
    public void handleRequest(RpcContext context, Request request) {
        if (request.value == null) {
            node.readIndex(EMPTY, new ReadIndexClosure() {
                @Override
                public void run(Status status, long index, byte[] unused) {
                    reply(context, status, values.getOrDefault(ByteBuffer.wrap(request.key), EMPTY));
                }
            });
        } else {
            ByteBuffer entry = ByteBuffer.allocate(Integer.BYTES + request.key.length + request.value.length);
            entry.putInt(request.key.length).put(request.key).put(request.value).flip();
            node.apply(new Task(entry, status -> reply(context, status, EMPTY)));
        }
    }

    private static void reply(RpcContext context, Status status, byte[] value) {
        context.sendResponse(status.isOk() ? value : status.toString());
    }

    @Override
    public void onApply(Iterator entries) {
        for (; entries.hasNext(); entries.next()) {
            ByteBuffer entry = entries.getData().duplicate();
            byte[] key = new byte[entry.getInt()];
            byte[] value = new byte[entry.remaining() - key.length];
            entry.get(key).get(value);
            values.put(ByteBuffer.wrap(key), value);
            if (entries.done() != null) {
                entries.done().run(Status.OK());
            }
        }
    }

    /**
     * Connects to the leader.
     *
     * @return a function that sends a put of a key and a value, or a get if the value is null; empty if there is no
     *     leader yet
     */
    public static Optional<BiFunction<byte[], byte[], CompletableFuture<?>>> connect(String members, Duration timeout)
            throws InterruptedException, TimeoutException {
        CliClientServiceImpl service = new CliClientServiceImpl();
        service.init(new CliOptions());
        RouteTable routes = RouteTable.getInstance();
        routes.updateConfiguration(GROUP, members);
        if (!routes.refreshLeader(service, GROUP, (int) timeout.toMillis()).isOk()) {
            service.shutdown();
            return Optional.empty();
        }
        PeerId leader = routes.selectLeader(GROUP);
        return Optional.of((key, value) -> {
            Request request = new Request();
            request.key = key;
            request.value = value;
            return send(service.getRpcClient(), leader, request, timeout);
        });
    }

    private static CompletableFuture<?> send(RpcClient client, PeerId leader, Request request, Duration timeout) {
        CompletableFuture<Object> result = new CompletableFuture<>();
        try {
            client.invokeAsync(
                    leader.getEndpoint(),
                    request,
                    (reply, error) -> {
                        if (reply instanceof byte[]) {
                            result.complete(reply);
                        } else {
                            result.completeExceptionally(
                                    error != null ? error : new IOException(String.valueOf(reply)));
                        }
                    },
                    timeout.toMillis());
        } catch (InterruptedException | RemotingException e) {
            result.completeExceptionally(e);
        }
        return result;
    }
}
