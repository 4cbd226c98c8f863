// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.course.Warning;
import io.multiraft.grader.mutants.PatchRepository.Entry;
import io.multiraft.grader.run.RunOutcome;
import io.multiraft.grader.run.RunRequest;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.testing.PatchFixture;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Correct variants pass runs with situations that only few seeds produce. */
@Tag("release")
class RareRunsTest {
    private static final Path HOME = PatchFixture.home();

    @Test
    void aFollowerMayCrashBetweenACompactionAndItsReply() throws Exception {
        RunOutcome outcome = run("only-voter-leads-at-once", "preVoteUnderRandomFaults", 93747774690626L);

        assertThat(outcome).isInstanceOf(RunOutcome.Passed.class);
    }

    @Test
    void aScriptedCandidateHasAHigherTermThanItsLastEntry() throws Exception {
        assertThat(run("validates-messages", "aServerFollowsFigure2WhenItReplicatesEntries", 21948978456948L))
                .isInstanceOf(RunOutcome.Passed.class);
    }

    @Test
    void aClientThatQueriesAtItsStartGetsNoConfigurationFromCrashedServers() throws Exception {
        assertThat(run("client-queries-config-at-start", "aRoutingClientKeepsQueryingUntilTheDeadline", 1))
                .isInstanceOf(RunOutcome.Passed.class);
    }

    @Test
    void aClientThatWaitsForAConfigurationIsNotIdle() throws Exception {
        RunOutcome outcome =
                run("client-backoff-grows", "aClientFindsTheRightGroupInEveryOrderOfEvents", 148636692173322L);

        assertThat(outcome).isInstanceOf(RunOutcome.Passed.class);
    }

    @Test
    void aLeaderThatStartsOverAfterEachHeartbeatGetsConflictHints() throws Exception {
        RunOutcome outcome =
                run("one-request-at-a-time", "aServerFollowsFigure2WhenItReplicatesEntries", 230484070011227L);

        assertThat(outcome).isInstanceOf(RunOutcome.Passed.class);
    }

    @Test
    void aLeaderMayStepDownWhileAReadWaitsForAMajority() throws Exception {
        assertThat(run("leader-lease", "aLeaderConfirmsItsLeadershipForEachRead", 1))
                .isInstanceOf(RunOutcome.Passed.class);
        assertThat(run("leader-lease", "aNewLeaderServesReadsOnlyAfterItHasCommittedAnEntryOfItsTerm", 1))
                .isInstanceOf(RunOutcome.Passed.class);
    }

    @Test
    void aGroupWithoutBucketsNeedNotLearnItsCommitIndexAfterARestart() throws Exception {
        RunOutcome outcome = run(
                "commit-index-starts-at-zero",
                "commandsTakeEffectOnceInTheOwningGroupUnderRandomFaults",
                216025820922691L);

        assertThat(outcome).isInstanceOf(RunOutcome.Passed.class);
    }

    @Test
    void aLeaderMayStepDownAlthoughOldRequestsAreStillAnswered() throws Exception {
        assertThat(run("v-leader-steps-down-early", "aServerFollowsFigure2InEveryElection", 203271994622506L))
                .isInstanceOf(RunOutcome.Passed.class);
    }

    @Test
    void aClientThatCanGetStuckGetsWarningsAndPasses() throws Exception {
        RunOutcome ofLab2 = run("client-stays-after-timeout", "aClientTriesOtherServersIfOneDoesNotReply", 1);
        RunOutcome ofLab4 =
                run("client-treats-each-reply-differently", "aClientFindsTheLeaderOfEachGroupAndItsSuccessor", 1);

        assertThat(List.of(ofLab2, ofLab4)).hasOnlyElementsOfType(RunOutcome.Passed.class);
        assertThat(Warning.in(ofLab2.totals().coverage())).containsExactly(Warning.CLIENT_HELD_BY_SERVERS);
        assertThat(Warning.in(ofLab4.totals().coverage()))
                .containsExactly(Warning.ROUTING_HELD_BY_SERVERS, Warning.ROUTING_HELD_BY_GROUP);
    }

    @Test
    void aClientThatEndsItsAttemptsEarlyGetsAWarningAndPasses() throws Exception {
        RunOutcome ofLab2 = run("client-waits-only-for-backoff", "aClientTriesOtherServersIfOneDoesNotReply", 1);
        RunOutcome ofLab4 =
                run("routing-client-waits-only-for-backoff", "aClientFindsTheLeaderOfEachGroupAndItsSuccessor", 1);

        assertThat(List.of(ofLab2, ofLab4)).hasOnlyElementsOfType(RunOutcome.Passed.class);
        assertThat(Warning.in(ofLab2.totals().coverage())).containsExactly(Warning.CLIENT_RETRIES_EARLY);
        assertThat(Warning.in(ofLab4.totals().coverage())).containsExactly(Warning.ROUTING_RETRIES_EARLY);
    }

    private static RunOutcome run(String variant, String testName, long seed) throws BadPatchException {
        Entry entry = PatchRepository.variants(HOME).select(List.of(variant)).get(0);
        PatchFile patch = PatchFile.read(entry.file(), PatchFile.Kind.VARIANT);
        try (PatchRunner runner = new PatchRunner(HOME, 1, 0, 1)) {
            TestCase test = new TestCatalogue()
                    .allWithChecks().stream()
                            .filter(each -> each.name().equals(testName))
                            .findFirst()
                            .orElseThrow();
            return runner.workers()
                    .execute(new RunRequest.Runs(test.method(), runner.compile(entry, patch), List.of(seed)));
        }
    }
}
