// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.shard;

import static io.multiraft.grader.check.shard.HandoverMessages.CONFIG_METHOD;
import static io.multiraft.grader.check.shard.HandoverMessages.isOkReply;
import static io.multiraft.grader.check.shard.HandoverMessages.isRequest;
import static io.multiraft.grader.check.shard.HandoverMessages.validChunkIn;

import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.shard.rpc.Chunk;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Announces events of a migration, so that faults can be injected at critical times. An event is announced when a node
 * has handled a message. If the node has proposed a command in response, this command is not committed yet.
 *
 * <p>Stored fault schedules contain the string values of the constants, so these values must not change.
 */
public final class ShardTriggerEvents implements Observer {

    /** A server of a group receives a newer configuration than before; the event is announced for this server. */
    public static final String CONFIG_RECEIVED = "config-heard";

    /**
     * A chunk is requested from the previous owner, or a pushed chunk is confirmed; the event is announced for the
     * previous owner.
     */
    public static final String CHUNK_REQUESTED_OR_CONFIRMED = "part-asked";

    /** The new owner receives a chunk of a bucket; the event is announced for the receiver. */
    public static final String CHUNK_RECEIVED = "part-arrived";

    /** The new owner receives the last chunk of a bucket; the event is announced for the receiver. */
    public static final String LAST_CHUNK_RECEIVED = "last-part-arrived";

    /** The previous owner receives a Delete request; the event is announced for the receiver. */
    public static final String DELETE_REQUESTED = "delete-asked";

    /** The new owner receives the reply that a bucket has been deleted; the event is announced for the receiver. */
    public static final String DELETE_CONFIRMED = "delete-confirmed";

    /** All events. */
    public static final List<String> ALL = List.of(
            CONFIG_RECEIVED,
            CHUNK_REQUESTED_OR_CONFIRMED,
            CHUNK_RECEIVED,
            LAST_CHUNK_RECEIVED,
            DELETE_REQUESTED,
            DELETE_CONFIRMED);

    private final Simulation simulation;
    private final Predicate<Address> isShardServer;
    private final Map<Address, Long> latestVersions = new HashMap<>();
    private long chunksReceived;

    /** Announces events to the faults of {@code simulation}. {@code isShardServer} selects the servers of groups. */
    public ShardTriggerEvents(Simulation simulation, Predicate<Address> isShardServer) {
        this.simulation = simulation;
        this.isShardServer = isShardServer;
    }

    /** Describes an event in messages, as a clause in the past tense. */
    public static Text describe(String event) {
        return switch (event) {
            case CONFIG_RECEIVED -> Text.of("shard.on-config");
            case CHUNK_REQUESTED_OR_CONFIRMED -> Text.of("shard.on-chunk-request");
            case CHUNK_RECEIVED -> Text.of("shard.on-chunk");
            case LAST_CHUNK_RECEIVED -> Text.of("shard.on-last-chunk");
            case DELETE_REQUESTED -> Text.of("shard.on-delete-request");
            case DELETE_CONFIRMED -> Text.of("shard.on-delete-reply");
            default -> throw new IllegalArgumentException("unknown event: " + event);
        };
    }

    /** Number of chunks that new owners have received. */
    public long chunksReceived() {
        return chunksReceived;
    }

    @Override
    public void onDeliver(Message message) {
        if (message.method().equals(CONFIG_METHOD) && message.isReply()) {
            handleConfigReply(message);
        } else if (isRequest(message, "Pull") || isOkReply(message, "Push")) {
            announce(CHUNK_REQUESTED_OR_CONFIRMED, message.to());
        } else if (isRequest(message, "Delete")) {
            announce(DELETE_REQUESTED, message.to());
        } else if (isOkReply(message, "Delete")) {
            announce(DELETE_CONFIRMED, message.to());
        }
        validChunkIn(message).ifPresent(chunk -> chunkReceived(message.to(), chunk));
    }

    /** Announces the event after the node has handled the message, but before its durable writes are on disk. */
    private void announce(String event, Address triggeringNode) {
        simulation.after(0, () -> simulation.faults().announce(event, triggeringNode));
    }

    private void handleConfigReply(Message message) {
        ConfigReply reply = message.parse(ConfigReply.parser());
        if (reply.hasConfig() && isShardServer.test(message.to())) {
            long version = reply.getConfig().getVersion();
            if (version > latestVersions.getOrDefault(message.to(), 0L)) {
                latestVersions.put(message.to(), version);
                announce(CONFIG_RECEIVED, message.to());
            }
        }
    }

    private void chunkReceived(Address server, Chunk chunk) {
        chunksReceived++;
        announce(CHUNK_RECEIVED, server);
        if (chunk.getDone()) {
            announce(LAST_CHUNK_RECEIVED, server);
        }
    }
}
