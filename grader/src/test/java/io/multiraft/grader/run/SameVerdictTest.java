// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.testing.SampleFiles;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One code and one seed give one verdict, at home and in the isolated grading of a class. */
@Tag("ci")
class SameVerdictTest {
    private static final long SEED = 4;

    @AutoClose
    private static final Workers AT_HOME = new WorkerPool(1, WorkerPool.FAST_START_OPTIONS);

    @TempDir
    private Path home;

    private CompiledLayers compiled(String lab) {
        return RunFixture.onReference(home, Layer.firstOf(lab), Layer.usedBy(lab));
    }

    private CompiledLayers referenceWith(String lab, String text, String replacement) {
        SampleFiles.writeSolved(home, lab, text, replacement);
        return compiled(lab);
    }

    /** Runs the first runs of each test in both ways, and returns the outcomes at home. */
    private static List<RunOutcome> outcomes(CompiledLayers classes, int runs, String... targets) {
        try (Workers inClass = new IsolatedWorkers(Sandbox.create(Sandbox.Mode.AUTO), WorkerPool.FAST_START_OPTIONS)) {
            return RunFixture.CATALOGUE.select(List.of(targets)).stream()
                    .map(test -> {
                        RunRequest request = RunFixture.runsOf(test.limitedTo(runs), classes, SEED);
                        RunOutcome own = AT_HOME.execute(request);
                        RunOutcome isolated = inClass.confirm(test, inClass.execute(request));
                        assertThat(verdictOf(isolated)).as(test.name()).isEqualTo(verdictOf(own));
                        return own;
                    })
                    .toList();
        }
    }

    private static String verdictOf(RunOutcome outcome) {
        return outcome.status() + " " + outcome.property() + " " + outcome.message() + " "
                + (outcome.hasPassed() ? outcome.totals().traceHash() : "");
    }

    @Test
    void votesMayBeRequestedInAnyOrder() {
        CompiledLayers classes = referenceWith(
                "lab1",
                "for (Address peer : peers) {\n            context.call(peer, RaftServiceGrpc.getRequestVoteMethod()",
                "for (Address peer : java.util.Set.copyOf(peers)) { context.call(peer, RaftServiceGrpc.getRequestVoteMethod()");
        assertThat(outcomes(classes, 3, "sevenServersElectANewLeaderAfterEachFailure", "electionsUnderRandomFaults"))
                .allMatch(RunOutcome::hasPassed);
    }

    @Test
    void requestsMayBeCompletedInTheOrderOfASetWithoutHashCodes() {
        CompiledLayers classes =
                referenceWith("lab2", "List.copyOf(byDeadline)", "new java.util.HashSet<>(byDeadline)");
        assertThat(outcomes(classes, 20, "eachRequestHasTheRightOutcomeInEveryOrderOfCommandsAndLeaders"))
                .allMatch(RunOutcome::hasPassed);
    }

    @Test
    void aResultThatDependsOnAnOpenOrderFailsWithItsLine() {
        SampleFiles.writeSolved(
                home,
                "lab3",
                source -> source.replace(".thenComparing(gid -> gid)", "")
                        .replace("new ArrayList<>(gids)", "new ArrayList<>(Set.copyOf(gids))"));
        assertThat(outcomes(compiled("lab3"), 3, "3A"))
                .filteredOn(outcome -> outcome.property() == Property.DETERMINISM)
                .isNotEmpty()
                .allSatisfy(outcome ->
                        assertThat(outcome.message()).contains("differs from server to server, at Rebalancing.java:"));
    }

    @Test
    void theLimitOnReadingAppliesAtHome() {
        CompiledLayers classes = readingAtEachStart(400);
        assertThat(outcomes(classes, 1, "aLeaderIsElectedAndRemainsLeaderWithoutFaults"))
                .singleElement()
                .satisfies(outcome -> assertThat(outcome.message()).contains("read more than 100 MB"));
    }

    @Test
    @Tag("release")
    void runsBelowTheLimitOnReadingPassHoweverManyTheyAre() {
        assertThat(outcomes(readingAtEachStart(40), 20, "electionsUnderRandomFaults"))
                .allMatch(RunOutcome::hasPassed);
    }

    private CompiledLayers readingAtEachStart(int times) {
        String reads = """
                var key = io.multiraft.storage.Keys.ofLong(1);
                context.storage().write(io.multiraft.storage.Durability.RELAXED, io.multiraft.storage.WriteBatch.put(
                        "junk", key, com.google.protobuf.ByteString.copyFrom(new byte[100_000])));
                for (int i = 0; i < %d; i++) { context.storage().get("junk", key); }
                """.formatted(times);
        String anchor = "persistent = new PersistentState(context.storage());";
        return referenceWith("lab1", anchor, reads + anchor);
    }

    @Test
    void aTimerOfLab4MayHaveTheNameOfOneOfRaft() {
        CompiledLayers classes = referenceWith("lab4", "\"shard/poll\"", "\"election\"");
        assertThat(outcomes(classes, 1, "aClientFindsTheLeaderOfEachGroupAndItsSuccessor"))
                .allMatch(RunOutcome::hasPassed);
    }

    @Tag("release")
    @ParameterizedTest
    @CsvSource({
        "lab1, tick, 1B",
        "lab1, microraft, 1D",
        "lab2, dragonboat, 2C",
        "lab3, reconcile, 3B",
        "lab4, reconcile, 4B"
    })
    void aWholeSolutionPassesInBothWays(String lab, String design, String step) {
        Design.of(lab, design).writeTo(home);
        assertThat(outcomes(compiled(lab), 1, step)).allMatch(RunOutcome::hasPassed);
    }

    @Tag("release")
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            lab1 | 1D | compactedTerm = term;                     | ''
            lab3 | 3A | .thenComparing(gid -> gid)                | ''
            lab4 | 4D | bucket.hasFrozenCopyForHandover(handover.version()) | curConfig.version() >= handover.version()
            """)
    void aMutantFailsTheSameTestsInBothWays(String lab, String step, String text, String replacement) {
        assertThat(outcomes(referenceWith(lab, text, replacement), 1, step)).anyMatch(outcome -> !outcome.hasPassed());
    }
}
