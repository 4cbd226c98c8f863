// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.bench;

import com.google.common.base.Suppliers;
import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.grader.cluster.ChosenCluster;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.cluster.LoadKeys;
import io.multiraft.grader.cluster.RepositoryClients;
import io.multiraft.grader.cluster.TemporaryCluster;
import io.multiraft.grader.cluster.cli.DestinationOptions;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.options.ClientLayerOptions;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.scale.ScaleCommand;
import io.multiraft.grader.text.Text;
import io.multiraft.host.rpc.Code;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Measures throughput and latency of a running cluster. */
@Command(name = "bench", subcommands = ScaleCommand.class)
public final class BenchCommand extends Subcommand {
    /** The report compares the throughput in this many seconds at the start and at the end of the measurement. */
    private static final int COMPARED_SECONDS = 10;

    private static final CompletableFuture<Set<Integer>> NO_MOVES = CompletableFuture.completedFuture(null);

    @Parameters(paramLabel = "put|get|mixed|transfer", descriptionKey = "put", arity = "0..1")
    private Workload.Kind kind;

    @Option(names = "--clients", paramLabel = "N", defaultValue = "64")
    private int clients;

    @Option(names = "--seconds", paramLabel = "S", defaultValue = "10")
    private int seconds;

    @Option(names = "--warm-up", paramLabel = "S")
    private Integer warmUpSeconds;

    @Option(names = "--value-size", paramLabel = "BYTES", defaultValue = "100")
    private int valueBytes;

    @Option(names = "--keys", paramLabel = "N", defaultValue = "10000")
    private int keys;

    @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "10")
    private int timeout;

    @Option(names = "--moves", paramLabel = "N", defaultValue = "0")
    private int moves;

    @Option(names = "--stages")
    private boolean stages;

    @Option(names = "--against", paramLabel = "etcd|jraft|rheakv")
    private OtherSystem against;

    @Option(names = "--rounds", paramLabel = "N", defaultValue = "5")
    private int rounds;

    @Mixin
    private DestinationOptions destinationOptions;

    @Option(names = "--json")
    private boolean json;

    @Mixin
    private ClientLayerOptions layers;

    @Override
    public Integer call() {
        checkOptions();
        return against == null ? measureRunningCluster() : compare();
    }

    private void checkOptions() {
        if (kind == null) {
            throw new IllegalArgumentException(Text.format("scale.kind-missing"));
        } else if (clients < 1 || seconds < 1 || keys < 1 || timeout < 1 || rounds < 1) {
            throw new IllegalArgumentException("--clients, --seconds, --keys, --timeout and --rounds must be positive");
        } else if (warmUp().isNegative() || valueBytes < 0 || moves < 0) {
            throw new IllegalArgumentException("--warm-up, --value-size and --moves must not be negative");
        } else if (against != null && (stages || moves > 0 || destinationOptions.isSpecified())) {
            throw new IllegalArgumentException(
                    "--against starts its own servers: use it without --stages, --moves, --servers, --config and --data");
        } else if (kind == Workload.Kind.TRANSFER
                && (against != null
                        || moves > 0
                        || spec.commandLine().getParseResult().hasMatchedOption("--value-size"))) {
            throw new IllegalArgumentException("use transfer without --against, --moves and --value-size");
        } else if (kind == Workload.Kind.TRANSFER && keys < 2) {
            throw new IllegalArgumentException("a transfer needs two accounts: use --keys 2 or more");
        } else if (stages && json) {
            throw new IllegalArgumentException("--stages prints tables: use it without --json");
        }
    }

    private Duration warmUp() {
        return Duration.ofSeconds(
                Objects.requireNonNullElse(warmUpSeconds, against == null ? 5 : WarmUp.DEFAULT_LIMIT_SECONDS));
    }

    private int measureRunningCluster() {
        Destination target;
        Optional<Code> ofServers;
        try (ChosenCluster cluster = destinationOptions.choose(timeout)) {
            ofServers = DestinationOptions.identify(cluster, timeout, this::printNotice);
            target = cluster.destination();
        }
        Implementations code =
                new RepositoryClients(layers).load(target.layers().get(0), ofServers);
        if (kind == Workload.Kind.TRANSFER) {
            return runTransfers(target, code);
        } else if (moves == 0) {
            return run(target, code, /* buckets= */ 0, () -> NO_MOVES);
        }
        if (!target.isSharded()) {
            throw new IllegalArgumentException(
                    "--moves requires a sharded cluster, but this cluster is a single group");
        }
        try (BucketMover mover = new BucketMover(target)) {
            if (clients < mover.bucketCount()) {
                throw new IllegalArgumentException("--moves requires at least one client per bucket: use --clients "
                        + mover.bucketCount() + " or more");
            }
            return run(
                    target, code, mover.bucketCount(), () -> mover.move(moves, warmUp(), Duration.ofSeconds(seconds)));
        }
    }

    private int run(
            Destination target,
            Implementations code,
            int buckets,
            Supplier<CompletableFuture<Set<Integer>>> startMoves) {
        try (LabClients labs = LabClients.open(target, code, clients, Duration.ofSeconds(timeout), Optional.empty())) {
            LoadGenerator load = loadWithOwnKeys(labs, valueBytes, buckets);
            return runAndDeleteKeys(load, () -> {
                populateIfNeeded(load);
                CompletableFuture<Set<Integer>> moved = startMoves.get();
                return measureAndPrint(target, labs, () -> load.measure(warmUp(), Duration.ofSeconds(seconds), moved));
            });
        }
    }

    private int runTransfers(Destination target, Implementations code) {
        try (LabClients labs = LabClients.open(
                target,
                code,
                clients,
                Duration.ofSeconds(timeout),
                Optional.of(Suppliers.memoize(() -> new RepositoryClients(layers).transactionsOf(code))))) {
            LoadGenerator load = loadWithOwnKeys(labs, Transfers.VALUE_BYTES, /* buckets= */ 0);
            return runAndDeleteKeys(load, () -> measureTransfers(target, labs, load));
        }
    }

    private int measureTransfers(Destination target, LabClients labs, LoadGenerator load) {
        Transfers transfers = new Transfers(labs, load, keys);
        transfers.openAccounts();
        int exitCode = measureAndPrint(
                target,
                labs,
                () -> load.measure(warmUp(), Duration.ofSeconds(seconds), NO_MOVES, client -> transfers::transfer));
        // after an error, a transfer may still take effect between two reads
        if (exitCode == ExitCode.OK && transfers.total() != 0) {
            printNotice("the total of the accounts has changed; test the code with ./lab grade 4F");
            return ExitCode.FAILURE;
        }
        return exitCode;
    }

    private LoadGenerator loadWithOwnKeys(LabClients labs, int bytes, int buckets) {
        return new LoadGenerator(new Workload(kind, keys, bytes, buckets, LoadKeys.newPrefix("bench")), clients, labs);
    }

    /** Runs {@code load} with {@code run}. Its keys are deleted however that ends, also at Ctrl-C. Returns the exit code. */
    private int runAndDeleteKeys(LoadGenerator load, IntSupplier run) {
        CompletableFuture<Boolean> deleted = new CompletableFuture<>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            load.interrupt();
            deleted.join();
        }));
        int exitCode;
        try {
            exitCode = run.getAsInt();
        } finally {
            try {
                load.deleteKeys();
                deleted.complete(true);
            } catch (CannotRunException | CompletionException e) {
                printNotice(Text.format(
                        "scale.keys-left", e.getMessage(), load.workload().keyPrefix()));
            } finally {
                deleted.complete(false);
            }
        }
        return deleted.join() ? exitCode : ExitCode.FAILURE;
    }

    private int measureAndPrint(Destination target, LabClients labs, Supplier<LoadReport> measurement) {
        Executor afterWarmUp = CompletableFuture.delayedExecutor(warmUp().toSeconds(), TimeUnit.SECONDS);
        Optional<CompletableFuture<StageTable>> stageTable = stages
                ? Optional.of(CompletableFuture.supplyAsync(() -> StageTable.start(target, labs), afterWarmUp))
                : Optional.empty();
        LoadReport report = measurement.get();
        if (json) {
            printLine(Json.toIndentedText(report));
        } else {
            print(report);
            stageTable.ifPresent(table -> table.join().print(out()));
        }
        return report.errors() == 0 ? ExitCode.OK : ExitCode.FAILURE;
    }

    /** The load of a comparison has its clusters to itself, and their data is deleted with them. */
    private LoadGenerator prepareComparedLoad(LoadClients loadClients) {
        LoadGenerator load = new LoadGenerator(
                new Workload(kind, keys, valueBytes, /* bucketCount= */ 0, "bench/"), clients, loadClients);
        populateIfNeeded(load);
        return load;
    }

    private void populateIfNeeded(LoadGenerator load) {
        if (kind != Workload.Kind.PUT) {
            load.populateKeys();
        }
    }

    private int compare() {
        line(
                err(),
                "starting the servers; each system is warmed up until its rate is level, for at most %d s,"
                        + " and the rounds then take %d s",
                warmUp().toSeconds(),
                2L * rounds * seconds);
        try (TemporaryCluster otherCluster = new TemporaryCluster(against.label());
                LoadClients other = against.start(otherCluster, Duration.ofSeconds(timeout));
                TemporaryCluster labsCluster = new TemporaryCluster("labs");
                LoadClients labs = LabClients.start(labsCluster, layers, clients, Duration.ofSeconds(timeout))) {
            Comparison comparison = measureInTurns(prepareComparedLoad(labs), prepareComparedLoad(other));
            if (json) {
                printLine(Json.toIndentedText(comparison));
            } else {
                comparison.print(out());
            }
            return comparison.firstError().isEmpty() ? ExitCode.OK : ExitCode.FAILURE;
        } catch (IOException e) {
            throw new CannotRunException("cannot start the servers: " + e.getMessage(), e);
        }
    }

    private Comparison measureInTurns(LoadGenerator labs, LoadGenerator other) {
        WarmUp labsWarmUp = warmUp("labs", labs);
        WarmUp otherWarmUp = warmUp(against.label(), other);
        List<Comparison.Round> results = new ArrayList<>();
        Duration measured = Duration.ofSeconds(seconds);
        for (int number = 1; number <= rounds; number++) {
            Comparison.Round round = new Comparison.Round(
                    labs.measure(Duration.ZERO, measured, NO_MOVES), other.measure(Duration.ZERO, measured, NO_MOVES));
            line(
                    err(),
                    "round %d: labs %s; %s %s",
                    number,
                    round.labs().summary(),
                    against.label(),
                    round.other().summary());
            results.add(round);
        }
        return new Comparison(against.label(), labsWarmUp, otherWarmUp, results);
    }

    private WarmUp warmUp(String name, LoadGenerator load) {
        line(err(), "warming up %s", name);
        return WarmUp.run(warmUp(), time -> load.measure(Duration.ZERO, time, NO_MOVES));
    }

    private void printMoved(Map<Integer, Double> slowestByBucket, Set<Integer> moved) {
        line(
                out(),
                "slowest command to a moved bucket (%s): %.0f ms; to any other bucket: %.0f ms",
                moved.stream().map(Object::toString).collect(Collectors.joining(", ")),
                slowest(slowestByBucket, moved::contains),
                slowest(slowestByBucket, bucket -> !moved.contains(bucket)));
    }

    private static double slowest(Map<Integer, Double> slowestByBucket, IntPredicate chosen) {
        return slowestByBucket.entrySet().stream()
                .filter(each -> chosen.test(each.getKey()))
                .mapToDouble(Map.Entry::getValue)
                .max()
                .orElse(0);
    }

    private void print(LoadReport report) {
        line(
                out(),
                "%s with %d clients, %,d keys and values of %,d bytes; measured for %.0f s after %d s of warm-up",
                report.workload(),
                report.clients(),
                report.keys(),
                report.valueBytes(),
                report.seconds(),
                warmUp().toSeconds());
        line(
                out(),
                "%,.0f operations/s   p50 %.2f ms   p99 %.2f ms   p99.9 %.2f ms   max %.2f ms   errors %,d",
                report.operationsPerSecond(),
                report.p50(),
                report.p99(),
                report.p999(),
                report.max(),
                report.errors());
        if (report.conflicts() != null) {
            line(
                    out(),
                    "%,d transfers committed; %,d others found a balance changed",
                    report.operations(),
                    report.conflicts());
        }
        List<Long> perSecond = report.perSecond();
        if (perSecond.size() >= 2 * COMPARED_SECONDS) {
            line(
                    out(),
                    "first %d s: %,.0f operations/s; last %d s: %,.0f operations/s",
                    COMPARED_SECONDS,
                    mean(perSecond.subList(0, COMPARED_SECONDS)),
                    COMPARED_SECONDS,
                    mean(perSecond.subList(perSecond.size() - COMPARED_SECONDS, perSecond.size())));
        }
        if (report.moved() != null) {
            printMoved(report.slowestByBucket(), report.moved());
        }
        if (report.firstError() != null) {
            printLine("first error: " + report.firstError());
        }
    }

    private static double mean(List<Long> numbers) {
        return numbers.stream().mapToLong(number -> number).average().orElse(0);
    }

    @SuppressWarnings("AnnotateFormatMethod") // the program does not depend on the annotations of Error Prone
    private static void line(PrintWriter writer, String format, Object... values) {
        writer.println(String.format(Locale.ROOT, format, values));
    }
}
