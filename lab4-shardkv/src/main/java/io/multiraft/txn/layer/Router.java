// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn.layer;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Reply;
import io.multiraft.node.Services;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.Storage;
import io.multiraft.txn.rpc.TxnReply;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends one request at a time with the client of step 4A. That client knows no transactions and discards the replies to
 * writes. So it is given a Put, and its context exchanges the command and keeps the reply.
 */
final class Router {
    private final KvClient client;
    private Exchange current;

    private static final class Exchange {
        private final KvCommand command;
        private Optional<TxnReply> reply = Optional.empty();

        Exchange(KvCommand command) {
            this.command = command;
        }

        void observe(KvReply seen) {
            if (seen.getError() == ErrorCode.OK) {
                reply = Optional.of(TxnCommands.replyIn(seen));
            } else if (seen.getError() == ErrorCode.BAD_COMMAND) {
                reply = Optional.of(
                        TxnCommands.refusal("the servers run a release without transactions: upgrade all of them"));
            }
        }
    }

    /** Starts {@code client}. */
    Router(KvClient client, NodeContext context, String name) {
        this.client = client;
        client.start(new ExchangingContext(context, name), new NoServices());
    }

    void send(KvCommand command, Consumer<TxnReply> onReply) {
        Exchange exchange = new Exchange(command);
        current = exchange;
        client.execute(
                KvCommands.command(Operation.PUT, command.getKey(), ByteString.EMPTY),
                result -> onReply.accept(exchange.reply.orElseGet(() -> TxnCommands.noReply(
                        result instanceof KvResult.GaveUp gaveUp ? gaveUp.reason() : result.toString()))));
    }

    private final class ExchangingContext extends PartContext {
        /** A client may keep its id here. It must not share it with another, or keep it across a restart. */
        private final Storage storage = new MemoryStorage(MemoryStorage.Image.EMPTY);

        ExchangingContext(NodeContext context, String name) {
            super(context, name);
        }

        @Override
        public Storage storage() {
            return storage;
        }

        @Override
        @SuppressWarnings("unchecked") // the request keeps its type
        public <Q, R> void call(
                Address peer, MethodDescriptor<Q, R> rpc, Q request, CallOptions options, Consumer<R> onReply) {
            if (request instanceof ShardRequest put) {
                Exchange exchange = current;
                super.call(
                        peer,
                        rpc,
                        (Q) put.toBuilder().setCommand(exchange.command).build(),
                        options,
                        reply -> {
                            exchange.observe((KvReply) reply);
                            onReply.accept(reply);
                        });
            } else {
                super.call(peer, rpc, request, options, onReply);
            }
        }
    }

    /** Nobody calls a client. */
    private static final class NoServices implements Services {
        @Override
        public <Q, R> void handle(MethodDescriptor<Q, R> rpc, Function<Q, R> handler) {}

        @Override
        public <Q, R> void handleAsync(MethodDescriptor<Q, R> rpc, BiConsumer<Q, Reply<R>> handler) {}

        @Override
        public void handleTask(String name, BiConsumer<ByteString, Reply<ByteString>> handler) {}
    }
}
