// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.UncheckedExecutionException;
import io.grpc.ManagedChannel;
import io.multiraft.config.ConfigLayers;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.host.transport.Channels;
import io.multiraft.node.Address;
import io.multiraft.shard.ShardLayers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;

/** The kind of servers that a command needs. Others never answer its requests, so it would wait for its timeout. */
public enum ExpectedServers {
    /** A single group that stores all keys. */
    SINGLE_GROUP,
    /** The config servers. */
    CONFIG_SERVERS;

    /**
     * Returns {@code servers}, unless they are of another kind. A minority of such servers proves nothing: they may have
     * taken the addresses of former members.
     *
     * @param source the option or variable that names the servers
     * @throws IllegalArgumentException if most of them are of another kind, and none replies that is of this one
     */
    public List<Address> require(String source, List<Address> servers) {
        List<ManagedChannel> channels = servers.stream()
                .flatMap(server -> Channels.open(server).stream())
                .toList();
        try {
            List<String> others = findOtherKinds(channels);
            if (2 * others.size() > servers.size()) {
                throw new IllegalArgumentException(describe(source, others.get(0)));
            }
            return servers;
        } finally {
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    /** The kinds of the servers that reply; empty as soon as one is right, so that a server that hangs delays nothing. */
    private List<String> findOtherKinds(List<ManagedChannel> channels) {
        List<String> others = new ArrayList<>();
        for (Future<StatusReply> reply : Futures.inCompletionOrder(
                channels.stream().map(StatusQuery::askForStatus).toList())) {
            try {
                String kind = Futures.getUnchecked(reply).getKind();
                if (accepts(kind)) {
                    return List.of();
                }
                others.add(kind);
            } catch (UncheckedExecutionException e) {
                // The server may still be starting. The command itself waits for it.
            }
        }
        return others;
    }

    private boolean accepts(String kind) {
        return switch (kind) {
            case ConfigLayers.KIND -> this == CONFIG_SERVERS;
            case ShardLayers.KIND -> false;
            default -> this == SINGLE_GROUP;
        };
    }

    private String describe(String source, String kind) {
        if (kind.equals(ConfigLayers.KIND)) {
            return Text.format("cluster.names-config-servers", source);
        } else if (!kind.equals(ShardLayers.KIND)) {
            return Text.format("cluster.names-single-group", source);
        }
        return this == SINGLE_GROUP
                ? Text.format("cluster.names-shard-servers", source)
                : Text.format("cluster.names-no-config-servers", source);
    }
}
