// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The future that a program gets. To complete a future is to run its callbacks, which takes a free thread. If there is
 * none, this future can already show its result to those who ask or wait for it.
 */
final class ResultFuture<T> extends CompletableFuture<T> {
    final CompletableFuture<T> early = new CompletableFuture<>();

    @Override
    public boolean isDone() {
        return super.isDone() || early.isDone();
    }

    @Override
    public boolean isCompletedExceptionally() {
        return super.isDone() ? super.isCompletedExceptionally() : early.isCompletedExceptionally();
    }

    @Override
    public T getNow(T valueIfAbsent) {
        return super.isDone() ? super.join() : early.getNow(valueIfAbsent);
    }

    @Override
    public T join() {
        whenDone().join();
        return super.isDone() ? super.join() : early.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        whenDone().get();
        return super.isDone() ? super.get() : early.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        whenDone().get(timeout, unit);
        return get();
    }

    private CompletableFuture<?> whenDone() {
        return anyOf(this, early).exceptionally(failure -> null);
    }
}
