// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.config.ConfigFactory;
import io.multiraft.config.Rebalancer;
import io.multiraft.config.rpc.ConfigCommand;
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

    static TestCase test(String name) {
        return CATALOGUE.select(List.of(name)).get(0);
    }

    static RunRequest request(TestMethod test, CompiledLayers classes) {
        return new RunRequest.Runs(test, classes, List.of(1L));
    }

    /** These layers of the reference. */
    static CompiledLayers reference(List<Layer> layers) {
        return new LayerCompiler(PatchFixture.home()).compile(ImplementationChoice.all("reference"), layers);
    }

    /** Workers that get their outcomes from {@code outcomes}, in this process. */
    static Workers workers(Function<RunRequest, RunOutcome> outcomes) {
        return new Workers() {
            @Override
            public RunOutcome execute(RunRequest request) {
                return outcomes.apply(request);
            }

            @Override
            public void close() {}
        };
    }

    /** Explains the failures of the student whose repository is {@code home}. */
    static FailureReporter reporter(Path home, Workers workers) {
        GradingRequest request =
                GradingRequest.of(home, Purpose.PRACTICE, ImplementationChoice.all("mine"), Selection.of(List.of()));
        return new FailureReporter(request, Map.of(), new FaultyLayerFinder(null, workers, RunSeeds.from(1)), workers);
    }

    /** Runs a test with seed 1, and writes its {@code trace} and its timeline. */
    static RunOutcome trace(String test, Implementations code, Path trace) {
        RunRequest request = new RunRequest.TracedRun(
                test(test).method(), new CompiledLayers(Map.of()), new RunInput.Seed(1), trace.toString(), 0);
        return new TestRunner(code).execute(request);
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
