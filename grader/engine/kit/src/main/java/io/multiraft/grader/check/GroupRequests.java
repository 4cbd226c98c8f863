// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import io.multiraft.config.rpc.ConfigServiceGrpc;
import io.multiraft.grader.check.Awaited.Purpose;
import io.multiraft.grader.sim.Message;
import io.multiraft.node.Address;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.PushRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import java.util.Optional;

/** Tells what the servers of a sharded store send their requests for. */
public final class GroupRequests {
    private GroupRequests() {}

    /** The purpose of a query of a group, or of a request of a handover; empty for all other requests. */
    public static Optional<Purpose> purposeOf(Message request) {
        if (request.method().startsWith(ConfigServiceGrpc.SERVICE_NAME)) {
            return groupOf(request.from()).map(Awaited.Queries::new);
        } else if (!request.method().startsWith(ShardKvServiceGrpc.SERVICE_NAME) || isForwarded(request)) {
            return Optional.empty();
        }
        return handoverOf(request).map(Purpose.class::cast);
    }

    /** The handover that {@code request} is about; empty unless its method is Pull, Push or Delete. */
    public static Optional<Awaited.Handover> handoverOf(Message request) {
        String method = request.methodName();
        if (method.equals("Pull")) {
            PullRequest pull = request.parse(PullRequest.parser());
            return Optional.of(new Awaited.Handover(method, pull.getBucket(), pull.getVersion()));
        } else if (method.equals("Push")) {
            Chunk chunk = request.parse(PushRequest.parser()).getChunk();
            return Optional.of(new Awaited.Handover(method, chunk.getBucket(), chunk.getVersion()));
        } else if (method.equals("Delete")) {
            DeleteRequest delete = request.parse(DeleteRequest.parser());
            return Optional.of(new Awaited.Handover(method, delete.getBucket(), delete.getVersion()));
        }
        return Optional.empty();
    }

    /** Whether a server only passes {@code request} on within its group. */
    public static boolean isForwarded(Message request) {
        Optional<String> group = groupOf(request.from());
        return group.isPresent() && group.equals(groupOf(request.to()));
    }

    /** The group of a server: {@code g1} for {@code g1-2}. Empty for other nodes. */
    public static Optional<String> groupOf(Address node) {
        int hyphen = node.text().indexOf('-');
        return node.text().startsWith("g") && hyphen > 0
                ? Optional.of(node.text().substring(0, hyphen))
                : Optional.empty();
    }
}
