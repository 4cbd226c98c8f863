// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.CodeUnderTest;
import io.multiraft.grader.text.Text;
import io.multiraft.host.server.ClientHost;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Clients on one host, and the threads that use them. */
final class LiveClients<C extends Node> implements AutoCloseable {
    private final String name;
    private final ClientHost<C> host;
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopped;

    /** What a thread does with a client. */
    interface Step {
        void run() throws InterruptedException;
    }

    /** Creates {@code count} clients; {@code name} begins the messages about them. */
    LiveClients(String name, Address address, int count, Supplier<C> newClient) {
        this.name = name;
        List<C> all = Stream.generate(newClient).limit(count).toList();
        host = FileAccess.unchecked(() -> ClientHost.open(address, all));
    }

    /** Waits for the result of {@code operation}; throws a {@link Violation} if the client fails or is stuck. */
    <R> R call(int client, long limitSeconds, BiConsumer<C, Consumer<R>> operation) {
        try {
            return host.call(client, operation).get(limitSeconds, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause().getCause(), e.getCause());
            Text place = CodeUnderTest.place(List.of(cause.getStackTrace()));
            throw new Violation(Property.CRASH, name + " " + client + " has failed: " + cause + place + ".");
        } catch (TimeoutException e) {
            throw new Violation(
                    Property.LIVENESS,
                    name + " " + client + " has neither a result nor given up after " + limitSeconds + " s.");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("the run is over");
        }
    }

    /** Runs {@code step} in a new thread. */
    void start(Step step, Consumer<Violation> onViolation) {
        Thread thread = new Thread(() -> run(step, onViolation), name + " thread " + threads.size());
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    private void run(Step step, Consumer<Violation> onViolation) {
        try {
            step.run();
        } catch (Violation e) {
            if (!Thread.currentThread().isInterrupted()) { // else close() has caused it
                onViolation.accept(e);
            }
        } catch (InterruptedException | CancellationException e) {
            Thread.currentThread().interrupt(); // the run is over
        }
    }

    /** Repeats {@code step} in a new thread until {@link #stop}, or until it throws a {@link Violation}. */
    void repeat(Step step, Consumer<Violation> onViolation) {
        stopped = false;
        Step loop = () -> {
            while (!stopped) {
                step.run();
            }
        };
        start(loop, onViolation);
    }

    /** Repeats no more steps, and waits for those in progress. */
    void stop() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
    }

    @Override
    public void close() {
        stopped = true;
        threads.forEach(Thread::interrupt);
        host.close();
    }
}
