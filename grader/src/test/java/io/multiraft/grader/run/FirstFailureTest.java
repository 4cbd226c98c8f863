// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.PrimaryFailure;
import io.multiraft.grader.report.Purpose;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A grading tells what it knows as soon as that is certain, and analyses only what is asked for. */
@Tag("ci")
class FirstFailureTest {
    @TempDir
    private Path home;

    private final List<String> told = new ArrayList<>();
    private long runsSoFar;
    private long runsBeforeFailure;

    private final GradingProgress progress = new GradingProgress() {
        @Override
        public void advanced(long completed, long total, long events) {
            runsSoFar = completed;
        }

        @Override
        public void foundFirstFailure(GradeReport ofTest, ImplementationChoice code) {
            runsBeforeFailure = runsSoFar;
            ofTest.allTests().forEach(test -> told.add(test.name()));
        }

        @Override
        public void finishedStep(GradeReport ofStep) {
            ofStep.allSteps().forEach(step -> told.add(step.step()));
        }
    };

    private GradeReport grade(String... steps) {
        Selection selection =
                Selection.in(RunFixture.CATALOGUE, RunFixture.CATALOGUE.select(List.of(steps)), List.of());
        GradingRequest request = GradingRequest.of(
                        home, Purpose.PRACTICE, ImplementationChoice.all("mine"), selection.withRandomRuns(20))
                .with(GradingRequest.Detail.FIRST_FAILURE)
                .runWith(Optional.empty(), 1);
        return Grading.execute(request, progress).report();
    }

    @Test
    void theFirstFailureComesBeforeMostRunsAndOtherPagesAreWrittenOnDemand() {
        PlantedBug.write(home, "lab1", "RaftNode", "if \\(votedFor.isPresent\\(\\) &&", "if (currentTerm < 0 &&");

        GradeReport report = grade("1A");

        String first = PrimaryFailure.of(report).orElseThrow().name();
        assertThat(told).containsExactly(first, "1A");
        assertThat(runsBeforeFailure).isLessThan(runsSoFar / 2);
        String other = report.allTests()
                .filter(test -> test.failure() != null && !test.name().equals(first))
                .findFirst()
                .orElseThrow()
                .name();
        FailurePages pages = FailurePages.of(home);
        assertThat(pages.latest(first + "-")).isPresent();
        assertThat(pages.latest(other + "-")).isEmpty();
        PostponedPage.write(home, other + "-");
        assertThat(pages.latest(other + "-")).isPresent();
    }

    @Test
    void aStepThatHasPassedIsReportedBeforeTheFailureOfALaterOne() {
        PlantedBug.write(
                home,
                "lab1",
                "RaftNode",
                "new Proposal.NotLeader\\(role.leader\\(\\)\\)",
                "new Proposal.NotLeader(Optional.empty())");

        GradeReport report = grade("1A", "1B");

        assertThat(told)
                .containsExactly("1A", PrimaryFailure.of(report).orElseThrow().name(), "1B");
    }
}
