// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.Purpose;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A test that has failed on a patched copy of the reference, outside of a {@link Grading}. */
public record SingleFailure(TestCase test, CompiledLayers classes, RunOutcome.Failure outcome) {
    /**
     * The report of a grading that consists of this test. Writes the trace and the page to {@code folder}, which stands
     * for the student's repository.
     *
     * @param shrinks whether to search for a smaller schedule first, as a grading does. This can take seconds
     */
    public GradeReport report(Path folder, Workers workers, boolean shrinks) {
        return report(folder, workers, shrinks, /* brief= */ false);
    }

    /** The result of this test, without running it again or writing anything to {@code folder}. */
    public GradeReport.Test briefResult(Path folder, Workers workers) {
        return report(folder, workers, /* shrinks= */ false, /* brief= */ true)
                .allTests()
                .findFirst()
                .orElseThrow();
    }

    private GradeReport report(Path folder, Workers workers, boolean shrinks, boolean brief) {
        ImplementationChoice choice = ImplementationChoice.all("reference");
        LayerCompiler compiler = new LayerCompiler(folder);
        Workers withoutShrinking =
                request -> request instanceof RunRequest.Shrinking ? outcome : workers.execute(request);
        FailureReporter reporter = new FailureReporter(
                GradingRequest.of(folder, Purpose.PRACTICE, choice, Selection.of(List.of(test))),
                Map.of(),
                new FaultyLayerFinder(compiler, workers, RunSeeds.from(1)),
                shrinks ? workers : withoutShrinking);
        Tally tally = new Tally(new PlannedTest(test, choice, classes, Optional.empty()));
        tally.add(0, outcome);
        return new GradeReportBuilder(1, Set.of(), brief ? reporter::describeBriefly : reporter::analyse, compiler)
                .build(List.of(tally), List.of());
    }
}
