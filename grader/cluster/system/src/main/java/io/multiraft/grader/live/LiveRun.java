// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import io.multiraft.config.Config;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.history.KvModel;
import io.multiraft.grader.check.history.TimeFormat;
import io.multiraft.grader.check.history.Verdict;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.Implementations;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs a system as real processes, injects faults, and checks the results of its clients. A run always ends after a
 * limited time, and stops all processes that it has started.
 */
public final class LiveRun {
    /** How long each phase of a run may take, for example the start of a process; long enough for slow machines. */
    static final long TIMEOUT_SECONDS = 300;

    /** A run is aborted after {@code RUN_LIMIT_FACTOR * (seconds + megabytes) + RUN_LIMIT_EXTRA_SECONDS} seconds. */
    private static final long RUN_LIMIT_FACTOR = 10;

    private static final long RUN_LIMIT_EXTRA_SECONDS = 1_800;

    private final String lab;
    private final LiveSetup setup;
    private final LiveSchedule schedule;
    private final EventLog eventLog;
    private final RunFolder folder;
    private final CountDownLatch stop = new CountDownLatch(1);
    private final HistoryRecorder recorder;
    private final LiveSystem system;
    private final Deployment deployment;
    private final LiveFaultInjector faultInjector;

    private Optional<BulkData> bulkData = Optional.empty();
    private boolean areClientsRunning;

    /** Why the run cannot give a verdict, if it cannot. */
    private Optional<String> inconclusiveReason = Optional.empty();

    /** Whether the final cleanup has begun. Either the run's own thread or the shutdown hook cleans up, never both. */
    private final AtomicBoolean isClosing = new AtomicBoolean();

    private LiveRun(boolean isSharded, Implementations code, LiveSetup setup, PrintWriter out) {
        this.lab = isSharded ? "lab4" : "lab2";
        this.setup = setup;
        LiveSchedule generated = LiveSchedule.generate(setup.seed(), setup.seconds(), LiveSystem.groupCount(isSharded));
        if (setup.megabytes() > 0) {
            generated = generated.forBulkData();
        }
        this.schedule = ServerProcess.CAN_PAUSE ? generated : generated.without(LiveFault.Kind.PAUSE);
        this.eventLog = new EventLog(out);
        this.folder = RunFolder.createIn(setup.runsFolder(), lab + "-seed-" + setup.seed());
        this.recorder = new HistoryRecorder(eventLog, stop);
        this.system = new LiveSystem(isSharded, code, setup, schedule, folder, eventLog, recorder);
        this.deployment = system.deployment();
        this.faultInjector = new LiveFaultInjector(deployment, folder, eventLog, stop);
    }

    /**
     * Tests a system.
     *
     * @param isSharded whether to test the sharded store of lab 4; otherwise, the key-value store of lab 2
     * @param code implementations of the clients
     * @param out receives a line for each event
     * @throws IllegalStateException if the run exceeds its time limit, or if the caller's thread is interrupted
     */
    public static LiveReport run(boolean isSharded, Implementations code, LiveSetup setup, PrintWriter out) {
        return new LiveRun(isSharded, code, setup, out).run();
    }

    private LiveReport run() {
        folder.save(schedule);
        Thread hook = new Thread(this::closeOnShutdown, "end of live run");
        Runtime.getRuntime().addShutdownHook(hook);
        long limitSeconds = RUN_LIMIT_FACTOR * (setup.seconds() + setup.megabytes()) + RUN_LIMIT_EXTRA_SECONDS;
        CompletableFuture<Void> interruption = CompletableFuture.runAsync(
                Thread.currentThread()::interrupt, CompletableFuture.delayedExecutor(limitSeconds, TimeUnit.SECONDS));
        try (KvClients clients = new KvClients(system, setup.seed(), recorder, eventLog)) {
            RecoveryChecker recoveryCheck = new RecoveryChecker(deployment, clients, recorder);
            try {
                runSchedule(clients, recoveryCheck);
            } catch (Violation e) {
                recorder.reportViolation(e);
            } catch (NotReadyException e) {
                eventLog.append(e.getMessage());
                inconclusiveReason = Optional.of(e.getMessage());
            } finally {
                bulkData.ifPresent(BulkData::close);
            }
            stop(clients);
            return closeAndReport(recorder.historyChecker().verdict());
        } catch (InterruptedException | CancellationException e) {
            throw new IllegalStateException(
                    "the run was interrupted before its end; its limit is " + limitSeconds + " s, and its files are in "
                            + folder.path(),
                    e);
        } finally {
            interruption.cancel(false);
            claimClosing();
            system.close();
            Runtime.getRuntime().removeShutdownHook(hook);
        }
    }

    private void runSchedule(KvClients clients, RecoveryChecker recoveryCheck) throws InterruptedException {
        if (!ServerProcess.CAN_PAUSE) {
            eventLog.append("pausing a process is not possible on Windows; the run has no such faults");
        }
        deployment.runAll();
        system.reconfigurer().ifPresent(Reconfigurer::joinAll);
        recoveryCheck.awaitAvailable();
        if (system.bank().isPresent()) {
            system.bank().get().openAccounts();
        }
        if (setup.megabytes() > 0) {
            bulkData = Optional.of(new BulkData(system, setup, recorder));
            eventLog.append(
                    "storing " + setup.megabytes() + " MB in " + bulkData.get().keyCount() + " keys");
            bulkData.get().fill();
        }
        eventLog.append("servers " + String.join(", ", deployment.serverNames()) + " are ready, " + describeLeaders()
                + "; starting " + KvClients.COUNT + " clients");
        areClientsRunning = true;
        recorder.clientsStarted();
        clients.start();
        system.bank().ifPresent(bank -> bank.start(recorder::reportViolation));
        if (bulkData.isPresent()) {
            bulkData.get().startChanges();
            new TransferKills(system, setup, recoveryCheck, eventLog, faultInjector.counts()).run();
            system.reconfigurer().ifPresent(Reconfigurer::startRareMoves);
        } else {
            system.reconfigurer().ifPresent(Reconfigurer::start);
        }
        faultInjector.run(schedule);
        deployment.requireNoExit();
        deployment.runAll();
        eventLog.append("all faults are healed: all servers run and all links work");
        stop(clients);
        if (recorder.violation().isEmpty()) {
            checkAtRest(recoveryCheck, clients);
        }
    }

    private void checkAtRest(RecoveryChecker recoveryCheck, KvClients clients) throws InterruptedException {
        system.settle();
        recoveryCheck.checkAllKeys();
        if (system.bank().isPresent()) {
            system.bank().get().checkAtRest(Config.DEFAULT_BUCKETS, clients::executeUnrecorded, TIMEOUT_SECONDS);
            eventLog.append("the bank's total is unchanged, and no lock or record of a transaction remains");
        }
        if (bulkData.isPresent()) {
            bulkData.get().stopAndVerify();
            eventLog.append("all " + bulkData.get().keyCount() + " keys of the " + setup.megabytes()
                    + " MB have the right values");
        }
        recoveryCheck.awaitAllCaughtUp();
        deployment.groups().forEach(group -> recoveryCheck.compareData(group, eventLog));
    }

    private void stop(KvClients clients) throws InterruptedException {
        if (areClientsRunning) {
            areClientsRunning = false;
            if (system.reconfigurer().isPresent()) {
                system.reconfigurer().get().stop();
            }
            clients.stop();
            recorder.clientsStopped();
            if (system.bank().isPresent()) {
                system.bank().get().stop();
            }
        }
    }

    private String describeLeaders() {
        List<String> leaders = deployment.groups().stream()
                .map(group -> group.leader().orElse("?"))
                .toList();
        return leaders.size() == 1 ? "server " + leaders.get(0) + " leads" : String.join(", ", leaders) + " lead";
    }

    // ---- end of the run --------------------------------------------------------------------------------------------

    private LiveReport closeAndReport(Verdict<KvModel.Input, KvModel.Output> verdict) {
        Optional<Violation> reported = recorder.violation();
        LiveReport.Outcome outcome = LiveReport.Outcome.PASSED;
        String property = null;
        String message = null;
        if (reported.isPresent()) {
            outcome = LiveReport.Outcome.VIOLATED;
            property = reported.get().property().name();
            message = reported.get().getMessage();
        } else if (verdict instanceof Verdict.NotLinearizable<KvModel.Input, KvModel.Output> violation) {
            outcome = LiveReport.Outcome.VIOLATED;
            property = Property.LINEARIZABILITY.name();
            message = violation.explanation();
        } else if (inconclusiveReason.isPresent()) {
            outcome = LiveReport.Outcome.UNDECIDED;
            message = inconclusiveReason.get();
        } else if (verdict instanceof Verdict.Undecided<KvModel.Input, KvModel.Output> undecided) {
            outcome = LiveReport.Outcome.UNDECIDED;
            message = "The checker could not decide whether the history is linearizable: "
                    + undecided.explanation(TimeFormat.MICROSECONDS) + ".";
        }
        boolean passed = outcome == LiveReport.Outcome.PASSED;
        LiveReport.Failure failure = passed
                ? null
                : new LiveReport.Failure(property, message, folder.path().toString());
        LiveReport report = createReport(outcome, failure);
        system.close();
        if (passed) {
            FileAccess.deleteFolder(folder.path());
        } else {
            folder.save(eventLog);
            folder.save(recorder.historyChecker().history(), verdict);
        }
        return report;
    }

    private LiveReport createReport(LiveReport.Outcome outcome, LiveReport.Failure failure) {
        return new LiveReport(
                lab,
                setup.seed(),
                setup.seconds(),
                setup.layerLabels(),
                eventLog.nowMicros() / 1e6,
                recorder.operationCounts(),
                recorder.historyChecker().completedCount(),
                recorder.gaveUpCount(),
                faultInjector.counts(),
                system.reconfigurer().map(Reconfigurer::counts).orElse(null),
                system.bank().map(Bank::counts).orElse(null),
                recorder.longestUnavailabilityMicros() / 1e6,
                recorder.longestUnavailabilityStartMicros() / 1e6,
                outcome,
                failure);
    }

    /**
     * Called when this program is terminated, for example with Ctrl-C: stops all processes that the run has started.
     */
    private void closeOnShutdown() {
        if (isClosing.compareAndSet(false, true)) {
            system.close();
            eventLog.append("aborted; the schedule, logs and data directories are in " + folder.path());
            folder.save(eventLog);
        }
    }

    /**
     * Sets {@link #isClosing}. Waits forever if the shutdown hook has already set it, because the program then ends
     * anyway.
     */
    private void claimClosing() {
        while (!isClosing.compareAndSet(false, true)) {
            LockSupport.park(this);
        }
    }
}
