// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.run.RunOutcome;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.testing.PatchFixture;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A mistake that only wastes work fails the tests of its rule, and no others. */
@Tag("ci")
class PartialCreditTest {
    @AutoClose
    private static final PatchRunner RUNNER = new PatchRunner(PatchFixture.home(), 1, 0, 1);

    private static final TestCatalogue TESTS = new TestCatalogue();
    private static final int MAX_RUNS = 10;

    /** The kind of the finding of each test with points that {@code mutant} fails. */
    private static Map<String, String> failures(String mutant, String... targets) throws BadPatchException {
        PatchRepository.Entry entry = PatchRepository.mutants(PatchFixture.home())
                .select(List.of(mutant))
                .get(0);
        CompiledLayers classes = RUNNER.compile(entry, PatchFile.read(entry.file(), PatchFile.Kind.MUTANT));
        Map<String, String> kinds = new HashMap<>();
        for (TestCase test : TESTS.select(List.of(targets))) {
            RunOutcome outcome = RUNNER.run(test, 0, Math.min(test.runs(), MAX_RUNS), classes);
            if (!outcome.hasPassed() && test.points() > 0) {
                kinds.put(test.name(), outcome.finding().kind());
            }
        }
        return kinds;
    }

    @Test
    void roundRobinFailsOnlyTheTestsOfMinimalMoves() throws BadPatchException {
        assertThat(failures("cs-02-round-robin-reassign", "3A"))
                .isEqualTo(Map.of(
                        "bucketsStayBalancedWhileGroupsJoinAndLeave", "config.too-many-moves",
                        "anyAssignmentIsBalancedWithAsFewMovesAsPossible", "config.too-many-moves"));
    }

    @Test
    void aBucketWithoutAnOwnerAlsoFailsATestOfAnotherRule() throws BadPatchException {
        assertThat(failures("cs-23-unassigned-buckets-stay", "theResultDoesNotDependOnTheOrderOfTheGroups"))
                .containsValue("config.unassigned-bucket");
    }

    @ParameterizedTest
    @CsvSource({
        "rl-01-heartbeat-flood, electionsAndIdleLeadersSendFewRequests, electionsUnderRandomFaults",
        "rs-26-disk-never-trimmed, theLogStaysSmallOverAThousandCommands, aServerThatWasDownGetsASnapshot",
        "kl-88-command-proposed-twice, eachRequestHasTheRightOutcomeInEveryOrderOfCommandsAndLeaders, followersImmediatelyReferClientsToTheLeaderAndExecuteNothing",
        "kl-26-no-hint, eachRequestHasTheRightOutcomeInEveryOrderOfCommandsAndLeaders, eachCommandTakesEffectOnceInEveryOrderOfDuplicates"
    })
    void wastedWorkFailsOnlyTheTestOfItsRule(String mutant, String testOfRule, String otherTest)
            throws BadPatchException {
        assertThat(failures(mutant, testOfRule, otherTest)).containsOnlyKeys(testOfRule);
    }

    /** The test must stop by itself, because its oracle tolerates the oversized records. */
    @Test
    void aMissingSizeLimitIsReportedAtTheFirstOversizedConfiguration() throws BadPatchException {
        assertThat(failures("cs-52-no-size-limit", "invalidCommandsAreRefusedWithAReasonAndChangeNothing"))
                .containsValue("config.size-limit-exceeded");
    }
}
