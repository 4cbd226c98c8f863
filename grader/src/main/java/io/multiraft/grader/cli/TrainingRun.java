// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import com.google.common.base.Throwables;
import io.multiraft.grader.cluster.ForegroundServers;
import io.multiraft.grader.cluster.LocalCluster;
import io.multiraft.grader.cluster.ServerCode;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.options.AllLayerOptions;
import io.multiraft.grader.options.LayerOptions;
import io.multiraft.grader.report.Purpose;
import io.multiraft.grader.report.TextReport;
import io.multiraft.grader.run.FailurePages;
import io.multiraft.grader.run.Grading;
import io.multiraft.grader.run.GradingProgress;
import io.multiraft.grader.run.GradingRequest;
import io.multiraft.grader.run.Selection;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.host.transport.Routes;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import picocli.CommandLine;

/**
 * Exercises the code of the most frequent commands. The launcher records which classes this run
 * loads, and puts them into an archive from which Java starts faster (class data sharing). As a side effect, the
 * compiled reference is in the cache before the first server needs it.
 */
final class TrainingRun {
    /** Time limit of the run, so that a bug in the reference cannot block the launcher. */
    private static final int TIMEOUT_SECONDS = 60;

    private TrainingRun() {}

    /** Entry point. The argument is a folder for temporary data. */
    public static void main(String[] args) {
        CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .execute(() -> Runtime.getRuntime().halt(ExitCode.FAILURE));
        try {
            Lab.commandLine();
            grade(ImplementationChoice.all("reference"));
            useCluster(Path.of(args[0]));
            failWarmUp(Path.of(args[0]).resolveSibling("student").toAbsolutePath());
        } catch (RuntimeException e) {
            System.err.println(Throwables.getStackTraceAsString(e));
        } finally {
            Runtime.getRuntime().halt(ExitCode.OK);
        }
    }

    private static void grade(ImplementationChoice choice) {
        List<TestCase> tests = new TestCatalogue().select(List.of("1A"));
        GradingRequest request = GradingRequest.of(
                LabHome.path(), Purpose.PRACTICE, choice, Selection.of(tests).withRandomRuns(1));
        Json.toIndentedText(Grading.execute(request, GradingProgress.NONE).report());
    }

    /** What a student waits for most often: new code is compiled, fails a test, and gets a report with a page. */
    private static void failWarmUp(Path folder) {
        Path home = LabHome.path();
        String neverCompiled = "// " + UUID.randomUUID() + "\n";
        Skeleton skeleton = Skeleton.of(home, "lab1");
        Path module = folder.resolve(skeleton.module());
        skeleton.files().forEach((name, source) -> FileAccess.write(module.resolve(name), source + neverCompiled));
        Selection warmUp = Selection.of(new TestCatalogue().select(List.of("0A")));
        GradingRequest request = GradingRequest.of(
                        home, Purpose.PRACTICE, ImplementationChoice.all(folder.toString()), warmUp)
                .with(GradingRequest.Detail.FIRST_FAILURE)
                .with(new FailurePages(folder.resolve("failures")));
        new TextReport(new PrintWriter(Writer.nullWriter()), home, TextReport.Extent.DETAILS)
                .print(Grading.execute(request, GradingProgress.NONE).report(), 1);
    }

    private static void useCluster(Path folder) {
        OptionalInt one = OptionalInt.of(1);
        int anyFreePort = 0;
        LocalCluster cluster = LocalCluster.loadOrCreate(
                folder, new LocalCluster.Shape(one, one, one, OptionalInt.empty()), anyFreePort);
        PrintWriter silent = new PrintWriter(Writer.nullWriter());
        LayerOptions reference = CommandLine.populateCommand(new AllLayerOptions(), "--impl=reference");
        ForegroundServers servers = new ForegroundServers(silent, silent, false, UnaryOperator.identity());
        cluster.open(
                ServerCode.forDirectories(folder, cluster.directories(), cluster.layers(), reference, notice -> {}),
                servers,
                Routes.DIRECT);
        if (servers.start()) {
            cluster.joinGroupsIfNew();
            Lab.run("kv", "put", "key", "value", "--impl=reference", "--data=" + folder);
        }
    }
}
