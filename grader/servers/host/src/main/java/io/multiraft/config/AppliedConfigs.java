// SPDX-License-Identifier: Apache-2.0
package io.multiraft.config;

import com.google.common.collect.Sets;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.host.membership.FormerGroups;
import io.multiraft.host.storage.StorageException;
import io.multiraft.node.Node;
import io.multiraft.service.Application;
import io.multiraft.service.ReplicatedService;
import io.multiraft.shard.ShardLayers;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Follows the configurations that a config server has applied. It queries the application, so any code will do. */
final class AppliedConfigs implements FormerGroups {
    private final Application<ConfigCommand> application;
    private final ReplicatedService service;
    private final int nBuckets;
    private final Set<String> everJoined = new HashSet<>();
    private final Set<String> everOwners = new HashSet<>();
    private Set<String> present = Set.of();
    private long version;
    private boolean isStarted;

    AppliedConfigs(Application<ConfigCommand> application, ReplicatedService service, int nBuckets) {
        this.application = application;
        this.service = service;
        this.nBuckets = nBuckets;
    }

    /** A node that starts {@code server}, which starts the service. */
    Node watching(Node server) {
        return (context, services) -> {
            server.start(context, services);
            isStarted = true;
        };
    }

    /**
     * A group that has owned buckets still counts until the code of a present group is known, because it may have the
     * only copy of these buckets.
     */
    @Override
    public Optional<Set<String>> among(Set<String> groups) {
        if (!isStarted || service.status().lastApplied() < service.status().lastIndex()) {
            return Optional.empty();
        }
        for (Optional<Config> next = query(version + 1); next.isPresent(); next = query(version + 1)) {
            version++;
            present = namesOf(next.get().groups().keySet());
            everJoined.addAll(present);
            everOwners.addAll(namesOf(next.get().buckets()));
        }
        Set<String> left = Sets.intersection(groups, Sets.difference(everJoined, present));
        return Optional.of(
                Set.copyOf(Collections.disjoint(groups, present) ? Sets.difference(left, everOwners) : left));
    }

    /** Empty if there is no such version yet. A learner's code that fails here must not stop its server. */
    private Optional<Config> query(long wanted) {
        ConfigCommand query =
                ConfigCommands.query(wanted).toBuilder().setNBuckets(nBuckets).build();
        try {
            return Optional.of(ConfigReply.parseFrom(application.read(query, service.state())))
                    .filter(ConfigReply::hasConfig)
                    .map(reply -> ConfigEncoding.decode(reply.getConfig()))
                    .filter(config -> config.version() == wanted);
        } catch (StorageException e) {
            throw e;
        } catch (InvalidProtocolBufferException | RuntimeException e) {
            return Optional.empty();
        }
    }

    private static Set<String> namesOf(Collection<Long> gids) {
        return gids.stream().distinct().map(gid -> ShardLayers.KIND + " " + gid).collect(Collectors.toSet());
    }
}
