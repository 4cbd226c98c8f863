// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.Purpose;
import io.multiraft.grader.testing.SampleFiles;
import java.util.List;
import java.util.Optional;

/** Processes for several gradings, in which the simulator is then compiled only once. */
final class SharedProcesses implements AutoCloseable {
    private final WorkerPool workers;

    SharedProcesses(List<String> jvmOptions) {
        workers = new WorkerPool(1, jvmOptions);
    }

    GradeReport grade(ImplementationChoice choice, List<TestCase> tests) {
        GradingRequest request = GradingRequest.of(SampleFiles.HOME, Purpose.PRACTICE, choice, Selection.of(tests));
        return new PiecewiseGrading(request.runWith(Optional.empty(), 1), GradingProgress.NONE).grade(tests, workers);
    }

    @Override
    public void close() {
        workers.close();
    }
}
