// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static io.multiraft.grader.run.RunFixture.CATALOGUE;
import static io.multiraft.grader.run.RunFixture.request;
import static io.multiraft.grader.run.RunFixture.test;
import static io.multiraft.grader.run.SecretsOfTestsTest.HIDDEN_TEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Splitter;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.isolation.IncarnationRecord;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.HostileSubmission;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.mutants.PatchFile;
import io.multiraft.grader.mutants.PatchRepository;
import io.multiraft.grader.mutants.PatchRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs code in the child processes of isolated grading. */
@Tag("ci")
class IsolatedWorkersTest {
    private static final Path REPOSITORY = Path.of(System.getProperty("lab.home"));
    private static final TestMethod VISIBLE_TEST =
            test("aLeaderIsElectedAndRemainsLeaderWithoutFaults").method();

    private static final String KILLED_BY_SIGKILL = "137";
    private static final String ENDED_BY_ITSELF = "1";

    /** Number of runs of each test in which a patch is compared. */
    private static final long COMPARED_RUNS = 5;

    @TempDir
    private Path home;

    private static Workers isolatedWorkers() {
        return new IsolatedWorkers(Sandbox.create(Sandbox.Mode.AUTO), WorkerPool.FAST_START_OPTIONS);
    }

    /** Compiles a Raft that has {@code field} in its factory, and executes {@code start} when a server starts. */
    private CompiledLayers raftWith(String field, String start) throws IOException {
        new HostileSubmission("raft", Map.of(), Map.of("factory", field, "start", start)).writeTo(home, home);
        return new LayerCompiler(home).compile(ImplementationChoice.all("mine"), List.of(Layer.RAFT));
    }

    @Test
    void theWorkOfAKilledProcessIsRepeated() throws IOException {
        assertThat(outcomeAfterProcessEnds(KILLED_BY_SIGKILL).message()).contains("the server has started");
    }

    @Test
    void aProcessThatCannotStartFailsNoTest() throws IOException {
        RunRequest request = request(VISIBLE_TEST, raftWith("", ""));

        try (Workers workers = new IsolatedWorkers(Sandbox.create(Sandbox.Mode.AUTO), List.of("-Xmx1k"))) {
            assertThatThrownBy(() -> workers.execute(request)).hasMessageContaining("Java cannot start");
        }
    }

    @ParameterizedTest
    @CsvSource({
        KILLED_BY_SIGKILL + ", '', true",
        "1, '', true",
        "3, '', false",
        "1, Runtime.getRuntime().halt(1);, false"
    })
    void onlyAFullHeapOrACallOfTheCodeBlamesItForTheEndOfAProcess(int exitCode, String start, boolean isMachine)
            throws IOException {
        assertThat(new ScanResults().isFailureOfMachine(raftWith("", start), exitCode))
                .isEqualTo(isMachine);
    }

    @Test
    void aProcessThatEndsByItselfGetsNoSecondAttempt() throws IOException {
        RunOutcome outcome = outcomeAfterProcessEnds(ENDED_BY_ITSELF);
        assertThat(outcome.hasPassed()).isFalse();
        assertThat(outcome.message()).doesNotContain("the server has started");
    }

    @ParameterizedTest
    @CsvSource({KILLED_BY_SIGKILL + ",true", ENDED_BY_ITSELF + ",false"})
    void onlyAKilledRepeatingProcessGetsASecondAttempt(String exitCode, boolean passes) throws IOException {
        CompiledLayers reference = RunFixture.reference(List.of(Layer.RAFT));
        RunRequest honest = request(VISIBLE_TEST, reference);
        RunOutcome passed = new TestRunner(new Implementations(reference)).execute(honest);
        List<IncarnationRecord> incarnation = IsolationTest.incarnationsIn(new Implementations(reference), honest)
                .subList(0, 1);
        RunRequest request = request(VISIBLE_TEST, raftThatEndsItsProcess(exitCode, ""));

        try (IncarnationVerifier verifier = new IncarnationVerifier(Sandbox.create(Sandbox.Mode.AUTO))) {
            verifier.add(request, incarnation);
            assertThat(verifier.confirm(VISIBLE_TEST, passed).hasPassed()).isTrue();
            verifier.add(request, incarnation);
            assertThat(verifier.confirm(VISIBLE_TEST, passed).hasPassed()).isEqualTo(passes);
        }
    }

    /** Compiles a Raft that ends its process if a server has run there before, and otherwise executes {@code start}. */
    private CompiledLayers raftThatEndsItsProcess(String exitCode, String start) throws IOException {
        return raftWith(
                "static final java.util.List<int[]> STARTS = java.util.List.of(new int[1]);",
                "if (RaftNodeFactory.STARTS.get(0)[0]++ > 0) Runtime.getRuntime().halt(" + exitCode + ");" + start);
    }

    /** Executes a request twice, so that its process ends the second time. */
    private RunOutcome outcomeAfterProcessEnds(String exitCode) throws IOException {
        String start = "throw new IllegalStateException(\"the server has started\");";
        RunRequest request = request(VISIBLE_TEST, raftThatEndsItsProcess(exitCode, start));

        try (Workers workers = isolatedWorkers()) {
            assertThat(workers.execute(request).message()).contains("the server has started");
            return workers.execute(request);
        }
    }

    @Test
    void hiddenTestsDoNotRunCodeThatReadsTheClock() throws IOException {
        CompiledLayers classes =
                raftWith("", "throw new IllegalStateException(\"ran at \" + System.currentTimeMillis());");

        try (Workers workers = isolatedWorkers()) {
            assertThat(workers.execute(request(HIDDEN_TEST, classes)).property())
                    .isEqualTo(Property.DETERMINISM);
        }
    }

    @Test
    void codeCannotCarryDataFromAHiddenTestIntoAVisibleOne() throws IOException {
        String field =
                "static final java.util.List<java.util.List<Integer>> SIZES = java.util.List.of(new java.util.ArrayList<>());";
        String start = """
                RaftNodeFactory.SIZES.get(0).add(config.members().size());
                throw new IllegalStateException("sizes " + RaftNodeFactory.SIZES.get(0));
                """;
        CompiledLayers classes = raftWith(field, start);

        try (Workers workers = isolatedWorkers()) {
            assertThat(workers.execute(request(HIDDEN_TEST, classes)).message()).contains("sizes [9]");
            assertThat(workers.execute(request(VISIBLE_TEST, classes)).message())
                    .contains("sizes [2]");
        }
    }

    /**
     * Checks only one mutant by default. To select other patches, use for example {@code -Disolated.mutants=lab1,ID} or
     * {@code -Disolated.variants=all}.
     */
    @TestFactory
    @Tag("release")
    Stream<DynamicTest> patchesHaveTheSameOutcomesWithAndWithoutIsolation() {
        PatchRunner compiler = new PatchRunner(REPOSITORY, 1, 0, 1);
        Workers plain = new WorkerPool(1);
        return Stream.concat(
                        comparisons(
                                compiler, plain, PatchFile.Kind.MUTANT, "mutants", "cs-86-other-bucket-count-accepted"),
                        comparisons(compiler, plain, PatchFile.Kind.VARIANT, "variants", ""))
                .onClose(compiler::close)
                .onClose(plain::close);
    }

    private static Stream<DynamicTest> comparisons(
            PatchRunner compiler, Workers plain, PatchFile.Kind kind, String folder, String defaultTargets) {
        List<String> targets = Splitter.on(',')
                .omitEmptyStrings()
                .splitToList(System.getProperty("isolated." + folder, defaultTargets));
        return (kind == PatchFile.Kind.MUTANT
                        ? PatchRepository.mutants(REPOSITORY)
                        : PatchRepository.variants(REPOSITORY))
                .select(targets).stream()
                        .map(entry -> DynamicTest.dynamicTest(entry.id(), () -> {
                            PatchFile patch = PatchFile.read(entry.file(), kind);
                            compare(entry.id(), patch.step(), compiler.compile(entry, patch), plain);
                        }));
    }

    private static void compare(String patch, String step, CompiledLayers classes, Workers plain) {
        Map<TestCase, RunOutcome> expected = outcomes(step, classes, plain);
        try (Workers isolated = isolatedWorkers()) {
            outcomes(step, classes, isolated)
                    .forEach((test, outcome) -> assertThat(outcome)
                            .as(patch + " in " + test.name())
                            .returns(expected.get(test).status(), RunOutcome::status)
                            .returns(expected.get(test).property(), RunOutcome::property)
                            .returns(expected.get(test).totals(), RunOutcome::totals));
        }
        long passed = expected.values().stream().filter(RunOutcome::hasPassed).count();
        System.out.println(
                patch + ": " + passed + " of " + expected.size() + " tests pass, with and without isolation");
    }

    /** The outcomes of the first runs of all tests of {@code step}, after the final checks of the workers. */
    private static Map<TestCase, RunOutcome> outcomes(String step, CompiledLayers classes, Workers workers) {
        Map<TestCase, RunOutcome> outcomes = new LinkedHashMap<>();
        for (TestCase test : CATALOGUE.select(List.of(step))) {
            List<Long> seeds = RunSeeds.from(1).of(test.method(), 0, Math.min(test.runs(), COMPARED_RUNS));
            outcomes.put(test, workers.execute(new RunRequest.Runs(test.method(), classes, seeds)));
        }
        outcomes.replaceAll((test, outcome) -> outcome.hasPassed() ? workers.confirm(test, outcome) : outcome);
        return outcomes;
    }
}
