// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.HostileSubmission;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IsolatedWorkersTest {
    private static final String KILLED_BY_SIGKILL = "137";
    private static final String ENDED_BY_ITSELF = "1";

    @TempDir
    private Path home;

    @Test
    void theWorkOfAKilledProcessIsRepeated() throws IOException {
        assertThat(outcomeAfterProcessEnds(KILLED_BY_SIGKILL).message()).contains("the server has started");
    }

    @Test
    void aProcessThatEndsByItselfGetsNoSecondAttempt() throws IOException {
        RunOutcome outcome = outcomeAfterProcessEnds(ENDED_BY_ITSELF);
        assertThat(outcome.hasPassed()).isFalse();
        assertThat(outcome.message()).doesNotContain("the server has started");
    }

    /** Executes a request twice, with code that ends its process if a server has run there before. */
    private RunOutcome outcomeAfterProcessEnds(String exitCode) throws IOException {
        String field = "static final java.util.List<int[]> STARTS = java.util.List.of(new int[1]);";
        String start = "if (RaftNodeFactory.STARTS.get(0)[0]++ > 0) Runtime.getRuntime().halt(" + exitCode + ");"
                + " throw new IllegalStateException(\"the server has started\");";
        new HostileSubmission("ends", Map.of(), Map.of("factory", field, "start", start)).writeTo(home, home);
        CompiledLayers classes = new LayerCompiler(home).compile(ImplementationChoice.all("mine"), List.of(Layer.RAFT));
        TestCase test = new TestCatalogue()
                .select(List.of("aLeaderIsElectedAndRemainsLeaderWithoutFaults"))
                .get(0);
        RunRequest request = new RunRequest.Runs(test.method(), classes, List.of(1L));

        try (Workers workers = new IsolatedWorkers(Sandbox.create(Sandbox.Mode.AUTO), WorkerPool.FAST_START_OPTIONS)) {
            assertThat(workers.execute(request).message()).contains("the server has started");
            return workers.execute(request);
        }
    }
}
