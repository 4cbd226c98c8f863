// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import io.multiraft.service.ClientRequest;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.StateReader;
import io.multiraft.shard.rpc.ShardRequest;
import java.util.function.Consumer;

/** Passes commands to the replicated service. */
final class RaftRouter {
    private final ReplicatedService service;

    RaftRouter(ReplicatedService service) {
        this.service = service;
    }

    RaftStatus status() {
        return service.status();
    }

    boolean isLeader() {
        return status().role() == Role.LEADER;
    }

    StateReader state() {
        return service.state();
    }

    void sendNormal(ShardRequest request, Consumer<Outcome> callback) {
        ByteString entry = CommandCodec.encode(new RaftCommand.Normal(request.getCommand()));
        ClientRequest clientRequest = new ClientRequest(request.getClientId(), request.getSequence(), entry);
        if (request.getCommand().getOperation() == Operation.GET) {
            service.read(clientRequest, callback);
        } else {
            service.submit(clientRequest, callback);
        }
    }

    void sendAdmin(RaftCommand.Admin command, Consumer<Outcome> callback) {
        service.proposeInternal(CommandCodec.encode(command), callback);
    }
}
