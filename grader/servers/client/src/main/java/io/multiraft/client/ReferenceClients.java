// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import io.multiraft.host.rpc.Code;
import io.multiraft.kv.KvClientFactory;
import io.multiraft.shard.ShardClientFactory;
import io.multiraft.txn.TxnFactory;
import io.multiraft.txn.layer.TxnLayer;
import java.util.Optional;

/** The clients of the reference on the class path, for programs without the grader. */
final class ReferenceClients implements ClientProvider {
    @Override
    public KvClientFactory kvClient(Optional<Code> ofServers) {
        return instantiate(KvClientFactory.class, "lab2.ClientFactory");
    }

    @Override
    public TxnLayer shardClient(Optional<Code> ofServers) {
        return new TxnLayer(
                        instantiate(TxnFactory.class, "lab4.TransactionFactory"),
                        instantiate(ShardClientFactory.class, "lab4.RoutingClientFactory"))
                .speaking(TxnLayer.REFERENCE);
    }

    private static <F> F instantiate(Class<F> type, String name) {
        try {
            return Class.forName("io.multiraft.solutions." + name)
                    .asSubclass(type)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "the class path has no client of the labs: add the grader.jar of your repository,"
                            + " or the Maven artifact io.multiraft:solutions",
                    e);
        }
    }
}
