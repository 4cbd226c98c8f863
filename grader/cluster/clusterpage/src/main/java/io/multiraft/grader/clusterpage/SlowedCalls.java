// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.grpc.MethodDescriptor;
import io.multiraft.grader.cluster.UnaryCalls;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Calls whose clock follows the speed of the servers, so that a time limit also follows a change of the speed. */
record SlowedCalls(UnaryCalls real, Conditions conditions) implements UnaryCalls {
    @Override
    public long nanoTime() {
        return conditions.slowedNanos();
    }

    @Override
    public <Q, R> CompletableFuture<Optional<R>> call(Address server, MethodDescriptor<Q, R> method, Q request) {
        return real.call(server, method, request);
    }

    @Override
    public void await(CompletableFuture<?> future, Duration limit) {
        real.await(future, limit);
    }

    @Override
    public void close() {
        real.close();
    }
}
