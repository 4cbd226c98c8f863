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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Correct variants pass runs with situations that only few seeds produce. */
@Tag("release")
class RareRunsTest {
    private static final Path HOME = PatchFixture.home();

    @ParameterizedTest
    @CsvSource(textBlock = """
            # A follower may crash between a compaction and its reply.
            only-voter-leads-at-once, preVoteUnderRandomFaults, 93747774690626
            # A scripted candidate has a higher term than its last entry.
            validates-messages, aServerFollowsFigure2WhenItReplicatesEntries, 21948978456948
            # A client that queries at its start gets no configuration from crashed servers.
            client-queries-config-at-start, aRoutingClientKeepsQueryingUntilTheDeadline, 1
            # A client that waits for a configuration is not idle.
            client-backoff-grows, aClientFindsTheRightGroupInEveryOrderOfEvents, 148636692173322
            # A leader that starts over after each heartbeat gets conflict hints.
            one-request-at-a-time, aServerFollowsFigure2WhenItReplicatesEntries, 230484070011227
            # A leader may step down while a read waits for a majority.
            leader-lease, aLeaderConfirmsItsLeadershipForEachRead, 1
            leader-lease, aNewLeaderServesReadsOnlyAfterItHasCommittedAnEntryOfItsTerm, 1
            # A group without buckets need not learn its commit index after a restart.
            commit-index-starts-at-zero, commandsTakeEffectOnceInTheOwningGroupUnderRandomFaults, 216025820922691
            # A leader may step down although old requests are still answered.
            v-leader-steps-down-early, aServerFollowsFigure2InEveryElection, 203271994622506
            # A callback can send a request at the very end of a wait.
            service-acts-on-ticks, eachRequestHasTheRightOutcomeInEveryOrderOfCommandsAndLeaders, 178096844712970
            # Retries and handovers read a run's large value hundreds of times.
            txn-shared-read-locks, transactionsOverBucketsSurviveRandomFaults, 52104956691008
            txn-shared-read-locks, abandonedTransactionsEndWhileBucketsMoveUnderRandomFaults, 243169018287200
            """)
    void theVariantPasses(String variant, String test, long seed) throws BadPatchException {
        assertThat(run(variant, test, seed)).isInstanceOf(RunOutcome.Passed.class);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            client-stays-after-timeout, aClientTriesOtherServersIfOneDoesNotReply, [CLIENT_HELD_BY_SERVERS]
            client-waits-only-for-backoff, aClientTriesOtherServersIfOneDoesNotReply, [CLIENT_RETRIES_EARLY]
            client-treats-each-reply-differently, aClientFindsTheLeaderOfEachGroupAndItsSuccessor, '[ROUTING_HELD_BY_SERVERS, ROUTING_HELD_BY_GROUP]'
            routing-client-waits-only-for-backoff, aClientFindsTheLeaderOfEachGroupAndItsSuccessor, [ROUTING_RETRIES_EARLY]
            """)
    void aClientThatCanGetStuckOrRetriesEarlyPassesWithWarnings(String variant, String test, String warnings)
            throws BadPatchException {
        RunOutcome outcome = run(variant, test, 1);

        assertThat(outcome).isInstanceOf(RunOutcome.Passed.class);
        assertThat(Warning.in(outcome.totals().coverage())).hasToString(warnings);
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
