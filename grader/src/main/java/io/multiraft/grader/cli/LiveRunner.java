// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.cluster.ProcessLayers;
import io.multiraft.grader.cluster.cli.EngineOption;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.JavaCommand;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.live.LiveReport;
import io.multiraft.grader.live.LiveRun;
import io.multiraft.grader.live.LiveSetup;
import io.multiraft.grader.load.BytecodeScanner;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.options.AllLayerOptions;
import io.multiraft.grader.options.CommandOutput;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs a live test. Has the options that all labs share. */
@Command(sortOptions = false)
final class LiveRunner extends CommandOutput {
    private static final int MAX_SECONDS = 24 * 3_600;
    private static final int MAX_MEGABYTES = 1_000;

    @Option(names = "--seconds", paramLabel = "N", defaultValue = "60")
    private int seconds;

    @Option(names = "--seed", paramLabel = "N", descriptionKey = "seed-of-live")
    private Long chosenSeed;

    @Option(names = "--json", paramLabel = "FILE")
    private Path json;

    @Option(names = "--megabytes", paramLabel = "N")
    private int megabytes;

    @Mixin
    private EngineOption engine;

    @Mixin
    private AllLayerOptions layerOptions;

    /**
     * Runs the servers and prints the report. Returns the exit code. This process compiles all layers and scans their
     * bytecode beforehand, so that errors are printed only once and the server processes start quickly.
     */
    int run(boolean isSharded) {
        if (seconds < 1 || seconds > MAX_SECONDS) {
            throw new IllegalArgumentException("--seconds must be between 1 and " + MAX_SECONDS + ", not " + seconds);
        }
        if (megabytes < 0 || megabytes > MAX_MEGABYTES) {
            throw new IllegalArgumentException(
                    Text.format("usage.out-of-range", "--megabytes", 0, MAX_MEGABYTES, megabytes));
        }
        long seed = chosenSeed == null ? ThreadLocalRandom.current().nextInt(1, 1_000_000) : chosenSeed;
        printLine((isSharded ? "lab4" : "lab2") + ", seed " + seed + ", " + seconds + " s");
        List<Layer> layers = isSharded ? ProcessLayers.SHARDED_CLUSTER : List.of(Layer.RAFT, Layer.KV, Layer.KV_CLIENT);
        ImplementationChoice choice = layerOptions.runnableChoice(LabStep::isOptional, layers, this::printNotice);
        LiveSetup setup = new LiveSetup(
                LabHome.path().resolve(".lab/live"),
                seed,
                seconds,
                megabytes,
                labCommand(),
                engine.arguments(),
                choice,
                choice.byLabel(layers));
        CompiledLayers classes = new LayerCompiler(LabHome.path()).compile(choice, layers);
        classes.layers().values().stream()
                .distinct()
                .forEach(each -> BytecodeScanner.scan(each).requireAllowed());
        LiveReport report = LiveRun.run(isSharded, new Implementations(classes), setup, out());
        report.print(out());
        if (json != null) {
            Json.write(json, report);
        }
        return switch (report.verdict()) {
            case PASSED -> ExitCode.OK;
            case VIOLATED -> ExitCode.FAILURE;
            case UNDECIDED -> ExitCode.INTERNAL_ERROR;
        };
    }

    /** The command line that starts {@code ./lab} with the JVM and class path of this process, and options for a fast start. */
    private static List<String> labCommand() {
        return JavaCommand.of(
                List.of("-XX:TieredStopAtLevel=1", "-Xmx256m", "-Dlab.home=" + LabHome.path()), Lab.class.getName());
    }
}
