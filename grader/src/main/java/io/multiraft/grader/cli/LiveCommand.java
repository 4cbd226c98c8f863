// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.ExitCode;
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
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Runs real server processes, injects faults and checks the results. */
@Command(name = "live", mixinStandardHelpOptions = true)
final class LiveCommand {
    @Spec
    private CommandSpec spec;

    @Command(name = "lab2", mixinStandardHelpOptions = true, sortOptions = false)
    int lab2(@Mixin LiveOptions options) {
        return run(options, false);
    }

    @Command(name = "lab4", mixinStandardHelpOptions = true, sortOptions = false)
    int lab4(@Mixin LiveOptions options) {
        return run(options, true);
    }

    /**
     * Runs the servers and prints the report. Returns the exit code. This process compiles all layers and scans their
     * bytecode beforehand, so that errors are printed only once and the server processes start quickly.
     */
    private int run(LiveOptions options, boolean isSharded) {
        int seconds = options.seconds();
        long seed = options.seed();
        PrintWriter out = spec.commandLine().getOut();
        out.println((isSharded ? "lab4" : "lab2") + ", seed " + seed + ", " + seconds + " s");
        List<Layer> layers = isSharded
                ? List.of(Layer.RAFT, Layer.KV, Layer.CONFIG, Layer.SHARD, Layer.SHARD_CLIENT)
                : List.of(Layer.RAFT, Layer.KV, Layer.KV_CLIENT);
        ImplementationChoice choice = options.layers().runnableChoice(layers, this::printNotice);
        LiveSetup setup = new LiveSetup(
                LabHome.path().resolve(".lab/live"),
                seed,
                seconds,
                LabLauncher.command(),
                choice,
                choice.byLabel(layers));
        CompiledLayers classes = new LayerCompiler(LabHome.path()).compile(choice, layers);
        classes.layers().values().stream()
                .distinct()
                .forEach(each -> BytecodeScanner.scan(each).requireAllowed());
        LiveReport report = LiveRun.run(isSharded, new Implementations(classes), setup, out);
        report.print(out);
        options.json().ifPresent(file -> Json.write(file, report));
        return switch (report.verdict()) {
            case PASSED -> ExitCode.OK;
            case VIOLATED -> ExitCode.FAILURE;
            case UNDECIDED -> ExitCode.INTERNAL_ERROR;
        };
    }

    private void printNotice(String line) {
        spec.commandLine().getErr().println("lab: " + line);
    }
}
