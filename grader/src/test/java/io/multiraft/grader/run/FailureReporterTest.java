// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailureReporterTest {
    /** Every run fails, and has a trace of 150 MB. */
    private static RunOutcome failWithLargeTrace(RunRequest request) {
        RunRequest.TracedRun run = (RunRequest.TracedRun) request;
        try (RandomAccessFile trace = new RandomAccessFile(run.traceFile(), "rw")) {
            trace.setLength(150 << 20); // a sparse file needs no space on the disk
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return failureWithSeed(run.input().seed());
    }

    private static RunOutcome failureWithSeed(long seed) {
        return new RunOutcome.FailedInRun(
                new RunTotals(1, 0, 0, 0, Map.of(), List.of()),
                Property.CRASH,
                List.of(),
                Text.verbatim("n1 threw an exception."),
                new RunOutcome.LastRun(new RunInput.Seed(seed), 0, 0, true, List.of(), null, null));
    }

    @Test
    void noMoreTracesAreWrittenAfter200Megabytes(@TempDir Path home) {
        ImplementationChoice mine = ImplementationChoice.all("mine");
        FailureReporter reporter =
                RunFixture.reporter(home, RunFixture.workers(FailureReporterTest::failWithLargeTrace));
        TestCase test = new TestCatalogue().select(List.of("1A")).get(0);
        PlannedTest planned = new PlannedTest(test, mine, new CompiledLayers(Map.of()), Optional.empty());

        assertThat(reporter.analyse(planned, failureWithSeed(1)).trace()).isNotNull();
        assertThat(reporter.analyse(planned, failureWithSeed(2)).trace()).isNotNull();
        assertThat(reporter.analyse(planned, failureWithSeed(3)).trace()).isNull();
        assertThat(home.resolve(".lab/failures").toFile().list()).hasSize(2);
    }
}
