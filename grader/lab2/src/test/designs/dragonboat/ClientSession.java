// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab2;

import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvRequest;
import java.util.random.RandomGenerator;

/** The client side of a session. The series id stays the same until the current proposal is completed. */
final class ClientSession {
    private static final long FIRST_SERIES_ID = 1;

    private final long clientId;
    private long seriesId = FIRST_SERIES_ID;

    private ClientSession(long clientId) {
        this.clientId = clientId;
    }

    static ClientSession open(RandomGenerator random) {
        long clientId = random.nextLong();
        // Real servers keep no session for the id 0.
        return new ClientSession(clientId == 0 ? 1 : clientId);
    }

    KvRequest prepare(KvCommand command) {
        return KvRequest.newBuilder()
                .setClientId(clientId)
                .setSequence(seriesId)
                .setCommand(command)
                .build();
    }

    boolean isCurrent(KvRequest request) {
        return request.getSequence() == seriesId;
    }

    void proposalCompleted() {
        seriesId++;
    }
}
