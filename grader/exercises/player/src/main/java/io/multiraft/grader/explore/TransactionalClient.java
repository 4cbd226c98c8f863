// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import com.google.protobuf.ByteString;
import io.multiraft.config.ConfigClientOptions;
import io.multiraft.config.RetryingConfigClient;
import io.multiraft.grader.harness.ClientEvent;
import io.multiraft.grader.lab2.harness.ClientNode;
import io.multiraft.grader.load.Implementations;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.layer.TxnClient;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A client of the sharded store that also executes transactions. */
final class TransactionalClient implements KvClient {
    /** The task that executes the operations of a {@link TxnRequest}. Its result is traced. */
    static final String TASK = "transact";

    private final KvClient plain;
    private final TxnClient transactions;

    TransactionalClient(Implementations code, List<Address> configServers) {
        Supplier<RetryingConfigClient> configs =
                () -> new RetryingConfigClient(configServers, ConfigClientOptions.DEFAULT);
        plain = code.shardClient().create(configs.get(), KvClientOptions.DEFAULT);
        transactions = code.transactions().client(configs.get(), KvClientOptions.DEFAULT);
    }

    @Override
    public void start(NodeContext context, Services services) {
        plain.start(context, services);
        transactions.start(context, services);
        services.handleTask(TASK, (encoded, reply) -> {
            TxnRequest request = ClientNode.decode(TxnRequest.parser(), encoded);
            ClientEvent.Called call = new ClientEvent.Called(request);
            context.trace(call);
            transactions.execute(
                    new Transaction(request.getOperationsList()),
                    result -> context.trace(new ClientEvent.Returned(call, result)));
            reply.send(ByteString.EMPTY);
        });
    }

    @Override
    public void execute(KvCommand command, Consumer<KvResult> onResult) {
        plain.execute(command, onResult);
    }
}
