// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.diagnosis;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;
import io.multiraft.config.Config;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ConfigRequest;
import io.multiraft.grader.check.Awaited;
import io.multiraft.grader.check.GroupRequests;
import io.multiraft.grader.check.HandledEvent;
import io.multiraft.grader.check.LastRequests;
import io.multiraft.grader.check.config.ConfigReplies;
import io.multiraft.grader.check.shard.ChunkLog;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.PushRequest;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.shard.rpc.TransferError;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What the messages of a run and the views of its servers have shown so far. */
final class RunFacts {
    /** Consecutive queries of a group for the same version. The last one was sent in {@code event}, at {@code micros}. */
    record Query(long version, HandledEvent event, int count, long micros) {}

    final ConfigHistory configs = new ConfigHistory();
    final ClientData clientData = new ClientData();
    final LastRequests requests;
    final ChunkLog sentChunks = new ChunkLog();
    final ChunkLog receivedChunks = new ChunkLog();
    final Map<Address, ServerView> views = new LinkedHashMap<>();

    /** By gid. */
    final Map<Long, Query> lastQueries = new HashMap<>();

    /** By gid: the versions of the configurations that a server has received. */
    final SetMultimap<Long, Long> receivedVersions = HashMultimap.create();

    /** The handovers after which a server of the new owner has served the bucket. */
    final Set<Handover> installed = new HashSet<>();

    /** For each handover, the data that a server lacked when it began to serve the bucket. */
    final SetMultimap<Handover, ClientData.Item> missingAfterArrival = HashMultimap.create();

    /** For each handover, the data of the previous owner just before it lost the bucket. */
    final Map<Handover, ServerView.Data> dataBeforeLoss = new HashMap<>();

    /** The handovers whose previous owner has been told that the new one has all data. */
    final Set<Handover> released = new HashSet<>();

    /** The chunks whose Pull or Push has got the reply OK. */
    final Multiset<Chunk> confirmedChunks = HashMultiset.create();

    /** The number of replies OK, and of replies NOT_YET from a server that had adopted the version. */
    final Multiset<Awaited.Handover> successes = HashMultiset.create();

    final Multiset<Awaited.Handover> needlessRefusals = HashMultiset.create();

    private final Simulation simulation;
    private boolean pushes;

    RunFacts(Simulation simulation) {
        this.simulation = simulation;
        this.requests = LastRequests.observe(simulation, GroupRequests::purposeOf);
    }

    boolean isScripted(Address node) {
        return simulation.isScripted(node);
    }

    Optional<ServerView> viewOf(Address server) {
        return Optional.ofNullable(views.get(server));
    }

    /** Whether the code under test has shown that it pushes buckets. */
    boolean pushes() {
        return pushes;
    }

    /** Whether no new owner is known to have the data of this frozen copy. */
    boolean isCopyNeeded(Handover handover) {
        // the data of a later handover proves that this one is complete
        return !released.contains(handover)
                && !installed.contains(handover)
                && configs.transfersOf(handover.bucket())
                        .noneMatch(later -> later.version() > handover.version()
                                && !receivedChunks.of(later.handover()).isEmpty());
    }

    /** Says why {@code holder} must keep its frozen copy for {@code handover}. */
    Text explainCopy(ServerView holder, Handover handover) {
        return Text.of("diagnosis.copy-needed", handover.version()).breaking(rulesOfCopy(holder, handover));
    }

    /** The rules by which {@code holder} must keep its frozen copy for {@code handover}. */
    String[] rulesOfCopy(ServerView holder, Handover handover) {
        int bucket = handover.bucket();
        if (configs.owner(holder.version(), bucket) == holder.gid()) {
            return orDeletion("4B.14", holder, bucket);
        }
        return orDeletion(
                configs.owner(handover.version(), bucket) == Config.UNASSIGNED ? "4B.15" : "4B.3", holder, bucket);
    }

    /**
     * {@code rule} demands some data of {@code bucket}. If the group has deleted a copy of it, that may have been too
     * much.
     */
    String[] orDeletion(String rule, ServerView holder, int bucket) {
        boolean hasDeleted = configs.transfersOf(bucket)
                .anyMatch(transfer -> transfer.fromGid() == holder.gid() && released.contains(transfer.handover()));
        return hasDeleted ? new String[] {"4D.3", rule} : new String[] {rule};
    }

    /** Whether a chunk of {@code handover} has been sent more than once. */
    boolean hasRepeatedChunk(Handover handover) {
        return receivedChunks.of(handover).stream().anyMatch(chunk -> confirmedChunks.count(chunk) > 1);
    }

    void onReceived(Rpc rpc) {
        if (rpc.reply().orElse(null) instanceof ConfigReply reply && reply.hasConfig()) {
            addConfig(rpc.caller(), reply);
        } else if (rpc.request() instanceof ShardRequest request) {
            clientData.add(request.getCommand());
        }
        rpc.carriedChunk().ifPresent(chunk -> {
            receivedChunks.add(chunk);
            chunk.getRecordsList().forEach(record -> clientData.add(record.getKey(), record.getValue()));
        });
        rpc.handover().ifPresent(handover -> {
            boolean confirmsLastChunk = rpc.request() instanceof PushRequest push
                    && push.getChunk().getDone()
                    && rpc.reply().isPresent()
                    && rpc.error() == TransferError.OK;
            if (confirmsLastChunk || rpc.request() instanceof DeleteRequest) {
                released.add(handover);
            }
            countSuccess(rpc);
        });
    }

    private void addConfig(Address receiver, ConfigReply reply) {
        // the oracles have checked this reply when it was sent
        configs.add(ConfigReplies.configIn(reply));
        receivedVersions.put(ConfigHistory.gidOf(receiver), reply.getConfig().getVersion());
    }

    void onSent(Rpc rpc, HandledEvent event) {
        if (rpc.request() instanceof ConfigRequest request && rpc.reply().isEmpty()) {
            Query query = new Query(request.getCommand().getQuery().getVersion(), event, 1, simulation.nowMicros());
            lastQueries.merge(
                    ConfigHistory.gidOf(rpc.caller()),
                    query,
                    (old, next) -> old.version == next.version
                            ? new Query(old.version, event, old.count + 1, next.micros)
                            : next);
        }
        rpc.carriedChunk().ifPresent(sentChunks::add);
        rpc.handover().ifPresent(handover -> {
            pushes |= rpc.reply().isEmpty()
                    ? rpc.request() instanceof PushRequest
                    : rpc.request() instanceof PullRequest && rpc.error() == TransferError.REFUSED;
            if (simulation.isScripted(rpc.caller())) {
                countSuccess(rpc);
            }
        });
    }

    private void countSuccess(Rpc rpc) {
        if (!rpc.isForwarded() && rpc.reply().isPresent() && rpc.error() == TransferError.OK) {
            successes.add(rpc.purpose());
            rpc.chunk().ifPresent(confirmedChunks::add);
        }
    }
}
