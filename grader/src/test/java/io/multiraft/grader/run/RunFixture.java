// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.config.ConfigFactory;
import io.multiraft.config.Rebalancer;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.report.Purpose;
import io.multiraft.grader.testing.PatchFixture;
import io.multiraft.service.Application;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/** Tests, requests, code and results for the tests of the runner. */
public final class RunFixture {
    /** All graded tests. */
    public static final TestCatalogue CATALOGUE = new TestCatalogue();

    private RunFixture() {}

    public static TestCase test(String name) {
        return CATALOGUE.select(List.of(name)).get(0);
    }

    static RunRequest request(TestMethod test, CompiledLayers classes) {
        return new RunRequest.Runs(test, classes, List.of(1L));
    }

    /** The runs of {@code test} that {@code grade --seed} chooses. */
    static RunRequest.Runs runsOf(TestCase test, CompiledLayers classes, long seed) {
        return new RunRequest.Runs(test.method(), classes, RunSeeds.from(seed).of(test.method(), 0, test.runs()));
    }

    /** The layers of {@code lab} from {@code implementation}, and those of the earlier labs from the reference. */
    static ImplementationChoice onlyLab(String lab, String implementation) {
        List<Layer> earlier = LabDescription.named(lab).layers().stream()
                .filter(layer -> !layer.belongsTo(lab))
                .toList();
        return ImplementationChoice.all(implementation).withReferenceFor(earlier);
    }

    /** The reference, except for the layers that {@code step} changes, which come from a student's {@code repository}. */
    static ImplementationChoice onlyStep(LabStep step, Path repository) {
        ImplementationChoice choice = ImplementationChoice.all("reference");
        for (Layer layer : Layer.values()) {
            choice = step.changes(layer.lab()) ? choice.with(layer, repository.toString()) : choice;
        }
        return choice;
    }

    /** These layers of the reference. */
    public static CompiledLayers reference(List<Layer> layers) {
        return new LayerCompiler(PatchFixture.home()).compile(ImplementationChoice.all("reference"), layers);
    }

    /** Workers that get their outcomes from {@code outcomes}, in this process. */
    static Workers workers(Function<RunRequest, RunOutcome> outcomes) {
        return outcomes::apply;
    }

    /** Explains the failures of the student whose repository is {@code home}. */
    static FailureReporter reporter(Path home, Workers workers) {
        GradingRequest request =
                GradingRequest.of(home, Purpose.PRACTICE, ImplementationChoice.all("mine"), Selection.of(List.of()));
        return new FailureReporter(request, Map.of(), new FaultyLayerFinder(null, workers, RunSeeds.from(1)), workers);
    }

    /** The lab of {@code own} from the student's repository {@code home}, and the other layers from the reference. */
    static CompiledLayers onReference(Path home, Layer own, List<Layer> layers) {
        CompiledPackage written = new LayerCompiler(home).compile(ImplementationChoice.all("mine"), own);
        Map<Layer, CompiledPackage> all = new HashMap<>(reference(layers).layers());
        all.replaceAll((layer, reference) -> layer.belongsTo(own.lab()) ? written : reference);
        return new CompiledLayers(all);
    }

    /** A config server that has nothing but a rebalancer. */
    static Implementations withRebalancer(Supplier<Rebalancer> rebalancer) {
        return new Implementations(type -> new ConfigFactory() {
            @Override
            public Rebalancer rebalancer() {
                return rebalancer.get();
            }

            @Override
            public Application<ConfigCommand> create(int nBuckets) {
                throw new UnsupportedOperationException();
            }
        });
    }

    /** The result of one run of {@code test}. */
    public static GradeReport.Test result(TestCase test, Status status, GradeReport.Failure failure) {
        long earned = status == Status.PASSED ? test.points() : 0;
        return new GradeReport.Test(
                test.name(),
                test.title(),
                test.points(),
                earned,
                status,
                1,
                1,
                1,
                42,
                Map.of(),
                "",
                failure,
                test.step(),
                test.kind(),
                0);
    }
}
