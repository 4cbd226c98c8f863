// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The line {@code stuck} of a report says who waits for what. */
@Tag("ci")
class StallAccountTest {
    @TempDir
    private Path home;

    private String reportOf(String test, String type, String correct, String wrong) {
        return new PlantedBug(home, test, type, correct, wrong)
                .analyse(ReportBudget.PRIMARY)
                .report()
                .replaceAll("\\s+", " ");
    }

    @Test
    void aFollowerThatGetsNoEntriesIsShownWithItsHeartbeats() {
        assertThat(reportOf(
                        "aLeaderBringsEachFollowerUpToDate",
                        "Progress",
                        "boolean isPaused\\(.*\\{",
                        "$0 if (true) return true;"))
                .containsPattern("stuck n\\d has confirmed no entry in term \\d+. It has been sent only heartbeats");
    }

    @Test
    void aFollowerThatRepliesComesBeforeASilentOne() {
        assertThat(reportOf(
                        "aFollowerThatLacksDiscardedEntriesGetsASnapshot",
                        "Progress",
                        "(?s)(boolean isPaused\\(.*?\\{)(.*state = State.SNAPSHOT;)",
                        "boolean stuck; $1 if (stuck && state != State.SNAPSHOT) return true; $2 stuck = true;"))
                .containsPattern("stuck n3 has confirmed .* n2 has confirmed");
    }

    @Test
    void aLeaderThatStopsPollingHasLostItsLeadershipSinceItsLastQuery() {
        assertThat(reportOf(
                        "aLeaderKeepsPollingAfterEachFailure",
                        "ShardKv",
                        "(Outcome outcome\\) \\{\\s*)isPolling = false;",
                        "$1"))
                .containsPattern(
                        "stuck Group 1 has received .* “query version 1”.* g1-1 has lost its leadership since");
    }

    @Test
    void aRequestToAFormerAddressComesFirst() {
        assertThat(reportOf(
                        "anUnassignedBucketComesFromItsLastOwner",
                        "GroupState",
                        "addressesOf\\(PreviousOwner owner\\) \\{",
                        "$0 if (true) return owner.addresses();"))
                .containsPattern("stuck Group 1 waits for bucket \\d, [^.]*\\. The last request for it was “Pull")
                .contains("is no longer an address of that group");
    }
}
