// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.common.base.Throwables;
import com.google.common.net.HostAndPort;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.metrics.MetricsServer;
import io.multiraft.grader.text.Text;
import io.multiraft.host.HostListener;
import io.multiraft.host.membership.RefusedException;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.host.server.Server;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.host.storage.DataDirectoryException;
import io.multiraft.host.storage.DiskFullException;
import io.multiraft.host.transport.ConnectionLimit;
import io.multiraft.host.transport.Routes;
import io.multiraft.node.Address;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.BindException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;

/**
 * Servers that run in this process until Ctrl-C or SIGTERM ends it, or until all of them have failed or the disk is full. Prints a line
 * for each important event, such as the start of a server or a new leader.
 */
public final class ForegroundServers {
    private static final int MAX_PORT = 65_535;
    private static final int HAND_OVER_SECONDS = 5;

    /** An HTTP port gets this part of the connections that the servers may have. */
    private static final int HTTP_SHARE = 4;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** Prints a stack trace for each damaged gRPC frame, of which the caller is told anyway. A field keeps its level. */
    private static final Logger GRPC_LOGGER = Logger.getLogger("io.grpc.netty");

    private final PrintWriter out;
    private final PrintWriter err;
    private final boolean printsTrace;
    private final UnaryOperator<ServerDefinition> instrumentation;
    private final List<RunningServer> servers = new CopyOnWriteArrayList<>();

    /** The names of the servers that must not run with their data directories. */
    private final Set<String> refused = ConcurrentHashMap.newKeySet();

    /** The servers that {@link #crash} has stopped, and that have not been opened again. */
    private final Set<Address> crashed = ConcurrentHashMap.newKeySet();

    private final Map<Address, String> failures = new ConcurrentHashMap<>();
    private final List<RunningServer> notStarted = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> diskFull = new CompletableFuture<>();
    private final Set<String> reportedProblems = new HashSet<>();
    private Runnable repeatedTask = () -> {};
    private volatile Runnable lastTask = () -> {};
    private volatile boolean isStarted;
    private Optional<MetricsServer> metrics = Optional.empty();

    private record RunningServer(ServerDefinition definition, Path data, Server server) {
        String name() {
            return definition.identity().toString();
        }
    }

    /**
     * Creates an object without servers; {@link #open} adds them.
     *
     * @param printsTrace whether to print all trace events of the nodes, not only the most important ones
     * @param instrumentation each server runs what this makes of its definition
     */
    public ForegroundServers(
            PrintWriter out, PrintWriter err, boolean printsTrace, UnaryOperator<ServerDefinition> instrumentation) {
        this.instrumentation = instrumentation;
        this.out = out;
        this.err = err;
        this.printsTrace = printsTrace;
        GRPC_LOGGER.setLevel(printsTrace ? Level.INFO : Level.SEVERE);
        ConnectionLimit limit = ConnectionLimit.OF_PROCESS;
        limit.whenExceeded(() -> printError(Text.format("cluster.too-many-connections", limit.max())));
        Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "stop"));
    }

    /** Keeps the connections to pages and metrics from taking the servers' file descriptors. Call it before these are served. */
    public static void limitHttpConnections() {
        System.setProperty(
                "jdk.httpserver.maxConnections", Integer.toString(ConnectionLimit.OF_PROCESS.max() / HTTP_SHARE));
    }

    /**
     * Serves the metrics of the servers that are opened from now on, and prints the address.
     *
     * @param listen the address at which one of them listens; the metrics use the same network interface
     * @throws CannotRunException if the port cannot be opened
     */
    public void serveMetrics(Address listen, int port) {
        if (port < 0 || port > MAX_PORT) {
            throw new IllegalArgumentException(Text.format("usage.out-of-range", "--metrics-port", 0, MAX_PORT, port));
        }
        try {
            metrics = Optional.of(
                    new MetricsServer(HostAndPort.fromString(listen.text()).getHost(), port));
        } catch (IOException e) {
            throw new CannotRunException(
                    Text.format("metrics.cannot-listen", Integer.toString(port), e.getMessage()), e);
        }
        printLine(Text.format("metrics.address", metrics.get().url()));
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
        HostListener listener = listenerFor(name, definition.address());
        try {
            ServerDefinition instrumented = instrumentation.apply(definition);
            Consumer<String> warnings = notice -> printError(name + ": " + notice);
            Server server = metrics.isPresent()
                    ? metrics.get().open(instrumented, data, routes, listener, warnings)
                    : Server.open(instrumented, data, routes, listener, warnings);
            register(new RunningServer(definition, data, server));
            if (!server.listenAddress().equals(definition.address())) {
                printLine(Text.format("cluster.listening", name, server.listenAddress()));
            }
        } catch (IOException | DataDirectoryException e) {
            throw new CannotRunException(e.getMessage() + (isPortInUse(e) ? ". " + portAdvice : ""), e);
        }
    }

    /** Adds a server, in place of a stopped one with the same address. */
    private void register(RunningServer opened) {
        Address address = opened.definition().address();
        servers.add(opened);
        servers.removeIf(
                each -> !each.equals(opened) && each.definition().address().equals(address));
        notStarted.add(opened);
        crashed.remove(address);
        failures.remove(address);
        refused.remove(opened.name());
    }

    private static boolean isPortInUse(Exception e) {
        return Throwables.getRootCause(e) instanceof BindException bind
                && !String.valueOf(bind.getMessage()).matches("(?i).*(assign|denied).*");
    }

    private HostListener listenerFor(String name, Address address) {
        Consumer<String> onFailure = failure -> {
            failures.put(address, failure);
            printError(failure);
        };
        return new NodeEventPrinter(name, printsTrace, this::printLine, onFailure) {
            // The advice is for a user who starts the other servers.
            @Override
            public void waits(Address node, String advice) {
                printError(servers.size() == 1 ? name + ": " + advice : Text.format("cluster.waits-for-others", name));
            }

            @Override
            public void nodeFailed(Address node, String during, Throwable cause) {
                if (cause instanceof RefusedException) {
                    refused.add(name);
                }
                synchronized (diskFull) { // one line is enough for all servers on the disk
                    if (!diskFull.isDone()) {
                        super.nodeFailed(node, during, cause);
                    }
                    if (cause.getCause() instanceof DiskFullException) {
                        diskFull.complete(null);
                    }
                }
            }
        };
    }

    /**
     * Starts the nodes of the servers that were opened since the last call, waits until they are ready, and prints their state.
     *
     * @return whether all of them are ready, except for some that were refused; if not, the reason has been printed
     */
    public boolean start() {
        List<RunningServer> starting = List.copyOf(notStarted);
        notStarted.clear();
        List<CompletableFuture<StatusReply>> starts =
                starting.stream().map(each -> each.server().start()).toList();
        return IntStream.range(0, starting.size()).allMatch(i -> awaitStart(starting.get(i), starts.get(i)))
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

    /** Returns when all servers have stopped by themselves, or when one of them has found the disk full. */
    public void awaitStopped() {
        while (!diskFull.isDone() && !haveAllStopped()) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            runRepeatedTask();
        }
    }

    private synchronized boolean haveAllStopped() {
        return servers.stream().allMatch(each -> each.server().stopped().isDone()) && crashed.isEmpty();
    }

    /** Lets {@link #awaitStopped} run {@code task} several times per second. */
    void repeatWhileRunning(Runnable task) {
        repeatedTask = task;
    }

    /** Runs the repeated task now. The running servers must not stop because of a problem with another one. */
    public synchronized void runRepeatedTask() {
        try {
            repeatedTask.run();
        } catch (CannotRunException e) {
            if (reportedProblems.add(e.getMessage())) {
                printError(e.getMessage());
            }
        }
    }

    /** Opens and starts servers, given by their data directories, while the others already run. */
    synchronized void add(Map<Path, ServerDefinition> added, Routes routes) {
        try {
            added.forEach((data, definition) ->
                    open(definition, data, routes, Text.format("cluster.free-port-of-old-cluster")));
        } finally {
            start(); // a server that was opened would otherwise keep its port without ever replying
        }
    }

    /** The server at {@code address}; empty if it has stopped or was never opened. */
    public Optional<Server> running(Address address) {
        return find(address)
                .map(RunningServer::server)
                .filter(server -> !server.stopped().isDone());
    }

    /** Passes on the status of each server that replies promptly and has been admitted to its group. */
    void forEachStatus(BiConsumer<Address, StatusReply> action) {
        for (RunningServer each : servers) {
            StatusReply status = each.server()
                    .status()
                    .orTimeout(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
                    .exceptionally(failure -> StatusReply.getDefaultInstance())
                    .join();
            if (!status.getCluster().isEmpty()) {
                action.accept(each.definition().address(), status);
            }
        }
    }

    private Optional<RunningServer> find(Address address) {
        return servers.stream()
                .filter(each -> each.definition().address().equals(address))
                .findFirst();
    }

    /** The line that was printed when the server at {@code address} failed; empty if it has not failed. */
    public Optional<String> failureOf(Address address) {
        return Optional.ofNullable(failures.get(address));
    }

    /** Stops the server at {@code address} as a crash would. It can be opened again. */
    public void crash(Address address) {
        find(address).ifPresent(each -> {
            crashed.add(address);
            each.server().halt();
            printLine(Text.format("cluster.stopped", each.name()));
        });
    }

    /** Whether the server at {@code address} was refused, or was not even opened. */
    boolean isRefused(Address address) {
        return find(address).map(each -> refused.contains(each.name())).orElse(true);
    }

    /** The exit code of a process whose servers have stopped by themselves. */
    public int exitCode() {
        return refused.isEmpty() || diskFull.isDone() ? ExitCode.FAILURE : ExitCode.CANNOT_START;
    }

    /** If this process has a single server, its group keeps running, and should not wait for an election timeout. */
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

    /** Runs {@code task} when the process ends, while the servers still run. It must not take long. */
    public void beforeStop(Runnable task) {
        lastTask = task;
    }

    private void stop() {
        lastTask.run();
        handOver();
        for (RunningServer each : servers) {
            try {
                each.server().stop();
            } catch (IllegalStateException e) {
                printError(e.getMessage()); // it ends with the process, and the others must still be stopped
            }
        }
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
