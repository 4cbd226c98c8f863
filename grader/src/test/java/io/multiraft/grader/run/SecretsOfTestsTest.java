// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.config.ConfigFactory;
import io.multiraft.config.Rebalancer;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.HostileSubmission;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.tests.hidden.HiddenExample;
import io.multiraft.service.Application;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Students see the messages of their failed tests. So their code must not be able to leak seeds or details of hidden
 * tests through these messages.
 */
class SecretsOfTestsTest {
    private static TestMethod test(String name) {
        return new TestCatalogue().select(List.of(name)).get(0).method();
    }

    private static RunRequest request(TestMethod test, CompiledLayers classes) {
        return new RunRequest.Runs(test, classes, List.of(1L));
    }

    @Test
    void theSeedIsNotAddedToAnExceptionOfTheCode() {
        RuntimeException kept = new IllegalStateException("kept");
        ConfigFactory factory = new ConfigFactory() {
            @Override
            public Rebalancer rebalancer() {
                throw kept;
            }

            @Override
            public Application<ConfigCommand> create(int nBuckets) {
                throw kept;
            }
        };
        RunRequest request = request(test("manyBucketsAreBalancedOverManyGroups"), new CompiledLayers(Map.of()));

        assertThat(new TestRunner(new Implementations(type -> factory))
                        .execute(request)
                        .message())
                .contains("kept");
        assertThat(kept).hasNoSuppressedExceptions();
    }

    @Test
    void codeCannotCarryDataFromAHiddenTestIntoAVisibleOne(@TempDir Path home) throws IOException {
        String field =
                "static final java.util.List<java.util.List<Integer>> SIZES = java.util.List.of(new java.util.ArrayList<>());";
        String start = """
                RaftNodeFactory.SIZES.get(0).add(config.members().size());
                throw new IllegalStateException("sizes " + RaftNodeFactory.SIZES.get(0));
                """;
        new HostileSubmission("remembers-tests", Map.of(), Map.of("factory", field, "start", start))
                .writeTo(home, home);
        CompiledLayers classes = new LayerCompiler(home).compile(ImplementationChoice.all("mine"), List.of(Layer.RAFT));
        TestMethod hidden =
                new TestMethod(HiddenExample.class.getName(), "nineServersElectALeader", RaftTrial.class.getName());
        TestMethod visible = test("aLeaderIsElectedAndRemainsLeaderWithoutFaults");

        try (Workers workers = new IsolatedWorkers(Sandbox.create(Sandbox.Mode.AUTO), WorkerPool.FAST_START_OPTIONS)) {
            assertThat(workers.execute(request(hidden, classes)).message()).contains("sizes [9]");
            assertThat(workers.execute(request(visible, classes)).message()).contains("sizes [2]");
        }
    }
}
