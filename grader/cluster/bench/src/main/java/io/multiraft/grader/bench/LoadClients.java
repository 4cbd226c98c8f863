// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.bench;

import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Consumer;

/** The clients of a load test, numbered from 0. Each executes one command at a time. */
interface LoadClients extends AutoCloseable {
    /**
     * Runs {@code action} on a thread that may call {@link #execute}.
     *
     * @param action is given a callback, which it calls when it has finished
     * @return completed when the action has finished; fails if the clients fail first
     */
    default CompletableFuture<?> run(Consumer<Runnable> action) {
        CompletableFuture<?> finished = new CompletableFuture<>();
        action.accept(() -> finished.complete(null));
        return finished;
    }

    /** Sends a put or a get, or a delete to this project's store. {@code onResult} is called later, and may send the next command. */
    void execute(int client, KvCommand command, Consumer<KvResult> onResult);

    /** Reports an error on another thread. Otherwise, commands that fail immediately would overflow the stack. */
    static void reportError(Throwable error, Consumer<KvResult> onResult) {
        ForkJoinPool.commonPool().execute(() -> onResult.accept(new KvResult.GaveUp(error.toString())));
    }

    @Override
    void close();
}
