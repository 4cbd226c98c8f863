// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.grader.cluster.ProcessLayers;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.options.AllLayerOptions;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Columns;
import io.multiraft.grader.text.Text;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows how throughput depends on the number of groups. */
@Command(name = "scale")
public final class ScaleCommand extends Subcommand {
    private static final List<Layer> LAYERS = ProcessLayers.SHARDED_CLUSTER;

    @Mixin
    private ScaleOptions options;

    /** Empty for standard output. */
    @Option(names = "--json", paramLabel = "FILE", arity = "0..1", fallbackValue = "")
    private String json;

    @Option(names = "--out", paramLabel = "DIR")
    private Path folder = LabHome.path().resolve(".lab/scale");

    @Mixin
    private AllLayerOptions layers;

    @Override
    public Integer call() {
        if (!spec.parent().commandLine().getParseResult().matchedArgs().isEmpty()) {
            throw new IllegalArgumentException(Text.format("scale.options-before"));
        }
        Settings settings = options.settings();
        Set<Experiment> chosen = options.experiments();
        ImplementationChoice choice = layers.runnableChoice(LabStep::isOptional, LAYERS, this::printNotice);
        requireWritable("--out", folder.resolve("scale.html"));
        if (json != null && !json.isEmpty()) {
            requireWritable("--json", Path.of(json));
        }
        Experiments experiments = prepare(settings, choice);
        ScaleReport report = withoutOutputOfNodes(() -> experiments.run(
                chosen,
                choice.byLabel(LAYERS),
                experiment -> printNotice(Text.format("scale.running", Sections.title(experiment)))));
        present(report);
        return report.problem() == null ? ExitCode.OK : ExitCode.FAILURE;
    }

    /** Finds out before the experiments that their results could not be saved. */
    private static void requireWritable(String option, Path file) {
        Path existing = file.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (!Files.isWritable(existing) || Files.isDirectory(existing) == Files.exists(file)) {
            throw new IllegalArgumentException(Text.format("scale.not-writable", file, option));
        }
    }

    private Experiments prepare(Settings settings, ImplementationChoice choice) {
        Implementations code = new Implementations(new LayerCompiler(LabHome.path()).compile(choice, LAYERS));
        RealTestbed.Program program =
                new RealTestbed.Program(spec.root().userObject().getClass().getName(), choice, code);
        Function<Layout, Testbed> simulated =
                layout -> new SimulatedTestbed(code, layout, settings.costs(), settings.seed());
        Function<Layout, Testbed> real =
                layout -> new RealTestbed(program, layout, settings.costs().diskBytesPerSecond());
        return new Experiments(settings, simulated, settings.real() ? real : simulated);
    }

    /** A line that a student prints for debugging would appear a million times. */
    private static ScaleReport withoutOutputOfNodes(Supplier<ScaleReport> experiments) {
        PrintStream out = System.out;
        PrintStream err = System.err;
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        System.setOut(nowhere);
        System.setErr(nowhere);
        try {
            return experiments.get();
        } catch (OutOfMemoryError e) {
            throw new CannotRunException(Text.format("scale.out-of-memory"), e);
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
    }

    private void present(ScaleReport report) {
        Sections sections = new Sections(report);
        boolean hasResults = !sections.all().isEmpty();
        boolean printsJson = "".equals(json);
        if (printsJson) {
            printLine(Json.toIndentedText(report));
        } else if (hasResults) {
            print(sections);
        }
        if (json != null && !printsJson) {
            Json.write(Path.of(json), report);
        }
        Path page = ScalePage.write(folder, sections); // also without results: an older page must not pass for this one
        if (hasResults) {
            (printsJson ? err() : out())
                    .println(Text.format(
                            "scale.page", page.toAbsolutePath().normalize().toUri()));
        }
        if (report.problem() != null) {
            printNotice(UntrustedText.printable(report.problem().shown()));
        }
    }

    private void print(Sections sections) {
        Columns.wrapped(sections.introduction().shown(), Section.LINE_WIDTH).forEach(this::printLine);
        for (Section section : sections.all()) {
            printLine("");
            section.toLines().forEach(this::printLine);
        }
        printLine("");
        if (sections.report().problem() == null) {
            printLine(sections.conclusion().shown());
        }
    }
}
