// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.report;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.testing.SampleFiles;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Lab 2 on a Raft that commits entries of older terms by counting replicas (Raft §5.4.2, Figure 8). */
@Tag("release")
class UnsoundRaftTest {

    private static final String WRITE_TEST = "aCommandIsAcknowledgedAfterOneRoundTripToAMajority";
    private static final String READ_TEST = "readsWriteNothingToTheLogAndWaitForNoTimer";
    private static final String RANDOM_TEST = "resultsAreLinearizableUnderRandomFaults";

    @TempDir
    private Path folder;

    @BeforeEach
    void copyTheReferenceWithTheBug() {
        SampleFiles.writeSolved(folder, "lab2", text -> text);
        SampleFiles.writeSolved(
                folder, "lab1", "index > commitIndex && log.term(index) == currentTerm", "index > commitIndex");
    }

    private JsonNode grade(String... arguments) {
        return report(
                ExitCode.FAILURE, folder, "grade --no-isolated", ObjectArrays.concat(arguments, "--impl=" + folder));
    }

    @Test
    void lab2IsGradedOnTheReferenceRaftAndStep2DIsInconclusive() {
        JsonNode report = grade(WRITE_TEST, READ_TEST, "--schedules", "40");

        assertThat(report.at("/layers/raft").asString()).isEqualTo("reference");
        assertThat(report.at("/labs/0/steps/0/status").asString()).isEqualTo("passed");
        assertThat(report.at("/labs/0/steps/1/step").asString()).isEqualTo("2D");
        assertThat(report.at("/labs/0/steps/1/status").asString()).isEqualTo("did-not-test");
        assertThat(report.at("/labs/0/steps/1/score").asLong(-1)).isZero();
    }

    @Test
    void step2DIsNotRunWhileAStepOfLab1IsNotStarted() {
        // the test of 2D never compacts the log, so it would pass
        String method = "public void compact(long index) {";
        String todo = "if (index >= 0) { throw new io.multiraft.node.TodoException(\"1D\", \"compact the log\"); }";
        SampleFiles.writeSolved(folder, "lab1", method, method + todo); // in place of the bug

        JsonNode step = grade(READ_TEST).at("/labs/0/steps/0");

        assertThat(step.get("status").asString()).isEqualTo("not-started");
        assertThat(step.at("/tests/0/failure/message").asString()).isEqualTo("1D: compact the log");
    }

    @Test
    void anExplicitlyChosenRaftIsUsedAndReportedAsFaulty() {
        JsonNode test = grade(RANDOM_TEST, "--raft=" + folder).at("/labs/0/steps/0/tests/0");

        assertThat(test.get("status").asString()).isEqualTo("failed");
        assertThat(test.at("/failure/property").asString()).isEqualTo("LEADER_COMPLETENESS");
        assertThat(test.at("/failure/layer").asString()).isEqualTo("raft");
    }
}
