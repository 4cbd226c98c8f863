// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.common.base.Throwables;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.text.Text;
import io.multiraft.host.HostListener;
import io.multiraft.host.membership.RefusedException;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.host.server.Server;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.host.storage.DataDirectoryException;
import io.multiraft.host.storage.DiskFullException;
import io.multiraft.host.transport.Routes;
import io.multiraft.node.Address;
import io.multiraft.node.TraceEvent;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.BindException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Servers that run in this process until Ctrl-C or SIGTERM ends it, or until all of them have failed or the disk is full. Prints a line
 * for each important event, such as the start of a server or a new leader.
 */
public final class ForegroundServers {
    private static final int HAND_OVER_SECONDS = 5;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final PrintWriter out;
    private final PrintWriter err;
    private final boolean printsTrace;
    private final List<RunningServer> servers = new CopyOnWriteArrayList<>();

    /** The names of the servers that must not run with their data directories. */
    private final Set<String> refused = ConcurrentHashMap.newKeySet();

    private final CompletableFuture<Void> diskFull = new CompletableFuture<>();
    private final Set<String> reportedProblems = new HashSet<>();
    private Runnable repeatedTask = () -> {};
    private volatile boolean isStarted;

    private record RunningServer(ServerDefinition definition, Path data, Server server) {
        String name() {
            return definition.identity().toString();
        }
    }

    /**
     * Creates an object without servers; {@link #open} adds them.
     *
     * @param printsTrace whether to print all trace events of the nodes, not only the most important ones
     */
    public ForegroundServers(PrintWriter out, PrintWriter err, boolean printsTrace) {
        this.out = out;
        this.err = err;
        this.printsTrace = printsTrace;
        Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "stop"));
    }

    /**
     * Opens the data directory and the port of a server. If the server has a proxy for incoming connections, this method
     * prints the address at which the server itself listens. Point that proxy at the printed address before you call
     * {@link #start}. Otherwise {@code start} may block, because a server may need a message from a peer.
     *
     * @throws CannotRunException if the directory or the port cannot be opened
     */
    public void open(ServerDefinition definition, Path data, Routes routes) {
        open(definition, data, routes, Text.format("cluster.free-port"));
    }

    /** Opens a server; {@code portAdvice} tells the user what to do if its port is in use. */
    void open(ServerDefinition definition, Path data, Routes routes, String portAdvice) {
        String name = definition.identity().toString();
        HostListener listener = listenerFor(name);
        try {
            Server server = Server.open(definition, data, routes, listener, notice -> printError(name + ": " + notice));
            servers.add(new RunningServer(definition, data, server));
            if (!server.listenAddress().equals(definition.address())) {
                printLine(Text.format("cluster.listening", name, server.listenAddress()));
            }
        } catch (IOException | DataDirectoryException e) {
            throw new CannotRunException(e.getMessage() + (isPortInUse(e) ? ". " + portAdvice : ""), e);
        }
    }

    private static boolean isPortInUse(Exception e) {
        return Throwables.getRootCause(e) instanceof BindException bind
                && !String.valueOf(bind.getMessage()).matches("(?i).*(assign|denied).*");
    }

    private HostListener listenerFor(String name) {
        HostListener printer = new NodeEventPrinter(name, printsTrace, this::printLine, this::printError);
        return new HostListener() {
            @Override
            public void traceEmitted(Address node, long nowMicros, TraceEvent event) {
                printer.traceEmitted(node, nowMicros, event);
            }

            @Override
            public void nodeFailed(Address node, String during, Throwable cause) {
                if (cause instanceof RefusedException) {
                    refused.add(name);
                }
                synchronized (diskFull) { // one line is enough for all servers on the disk
                    if (!diskFull.isDone()) {
                        printer.nodeFailed(node, during, cause);
                    }
                    if (cause.getCause() instanceof DiskFullException) {
                        diskFull.complete(null);
                    }
                }
            }
        };
    }

    /**
     * Starts the nodes of all servers, waits until they are ready, and prints their state.
     *
     * @return whether all of them are ready, except for some that were refused; if not, the reason has been printed
     */
    public boolean start() {
        List<CompletableFuture<StatusReply>> starts =
                servers.stream().map(each -> each.server().start()).toList();
        return IntStream.range(0, servers.size()).allMatch(i -> awaitStart(servers.get(i), starts.get(i)))
                && refused.size() < servers.size();
    }

    private boolean awaitStart(RunningServer starting, CompletableFuture<StatusReply> start) {
        try {
            StatusReply status = start.join();
            isStarted = true;
            printLine(Text.format(
                    "cluster.ready",
                    starting.name(),
                    starting.definition().address(),
                    starting.data(),
                    status.getTerm(),
                    status.getFirstIndex(),
                    status.getLastIndex(),
                    status.getLastApplied()));
            return true;
        } catch (CompletionException e) {
            starting.server().stopped().join(); // by then the listener has printed the reason
            return refused.contains(starting.name());
        }
    }

    /** Returns when all servers have stopped, or when one of them has found the disk full. */
    public void awaitStopped() {
        while (!diskFull.isDone()
                && !servers.stream().allMatch(each -> each.server().stopped().isDone())) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            runRepeatedTask();
        }
    }

    /** Lets {@link #awaitStopped} run {@code task} several times per second. */
    void repeatWhileRunning(Runnable task) {
        repeatedTask = task;
    }

    /** The running servers must not stop because of a problem with another one. */
    private void runRepeatedTask() {
        try {
            repeatedTask.run();
        } catch (CannotRunException e) {
            if (reportedProblems.add(e.getMessage())) {
                printError(e.getMessage());
            }
        }
    }

    /** Opens and starts a server while the others already run. */
    void add(ServerDefinition definition, Path data, Routes routes) {
        open(definition, data, routes);
        RunningServer added = servers.get(servers.size() - 1);
        awaitStart(added, added.server().start());
    }

    /** Whether the server at {@code address} was refused. */
    boolean isRefused(Address address) {
        return servers.stream()
                .anyMatch(each -> each.definition().address().equals(address) && refused.contains(each.name()));
    }

    /** The exit code of a process whose servers have stopped by themselves. */
    public int exitCode() {
        return refused.isEmpty() || diskFull.isDone() ? ExitCode.FAILURE : ExitCode.CANNOT_START;
    }

    /** A single server leaves a running group behind, which then need not wait for an election timeout. */
    private void handOver() {
        if (servers.size() == 1 && isStarted) {
            servers.get(0)
                    .server()
                    .handOver()
                    .orTimeout(HAND_OVER_SECONDS, TimeUnit.SECONDS)
                    .handle((done, failure) -> done) // a server that has failed or hangs is stopped all the same
                    .join();
        }
    }

    private void stop() {
        handOver();
        servers.forEach(each -> each.server().stop());
        servers.forEach(each -> printLine(Text.format("cluster.stopped", each.name())));
    }

    private void printLine(String line) {
        out.println(line);
        out.flush();
    }

    /** Prints a line about a problem. */
    void printError(String line) {
        err.println("lab: " + line);
        err.flush();
    }
}
