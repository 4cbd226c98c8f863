// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import io.multiraft.config.ConfigLayers;
import io.multiraft.host.rpc.Code;
import io.multiraft.host.rpc.GroupView;
import io.multiraft.kv.KvClientFactory;
import io.multiraft.kv.KvLayers;
import io.multiraft.shard.ShardLayers;
import io.multiraft.txn.layer.TxnLayer;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Provides the code of the labs' clients, of which this library contains none. The library finds a provider with a
 * {@link java.util.ServiceLoader}: that of the grader compiles the code of its repository. Without a provider, the
 * reference must be on the class path.
 */
public interface ClientProvider {
    /** The client of lab 2, for servers whose store is {@code ofServers}, if that is known. */
    KvClientFactory kvClient(Optional<Code> ofServers);

    /** The client and the transactions of lab 4, for groups that run {@code ofServers}, if that is known. */
    TxnLayer shardClient(Optional<Code> ofServers);

    /**
     * The code that a client should prefer, according to a server of a single group or a config server. The latter's
     * knowledge may be outdated, so this is no reason to refuse anything.
     */
    static Optional<Code> codeOfServers(GroupView view) {
        boolean isSharded = view.getName().equals(ConfigLayers.KIND);
        Set<Code> all = (isSharded ? view.getOtherGroupsMap().values().stream() : Stream.of(view.getGroup()))
                .map(group -> group.getRunningCodeMap().get(isSharded ? ShardLayers.KIND : KvLayers.KIND))
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
        return all.size() == 1 ? all.stream().findFirst() : Optional.empty();
    }
}
