// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.testing.Browser;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A page opens at the event that its headline names, and each link leads to the event that it names. */
@Tag("ci")
class PageLinksTest {
    private static final String IS_UP_TO_DATE =
            "!isUpToDate\\(request.getLastLogIndex\\(\\), request.getLastLogTerm\\(\\)\\)";

    @AutoClose
    private static Browser browser;

    @TempDir
    private Path home;

    @BeforeAll
    static void start(@TempDir Path profile) throws Exception {
        browser = Browser.start(profile);
        browser.emulate(1280, 800, true);
    }

    private List<String> followLinks(String test, String type, String correct, String wrong) throws Exception {
        PlantedBug bug = new PlantedBug(home, test, type, correct, wrong).analyse(ReportBudget.PRIMARY);
        return new PageLinks(browser).followAll(home.resolve(bug.failure.picture()));
    }

    @Test
    void inLab1AFieldThatHoldsAnObjectDatesFromItsAssignment() throws Exception {
        assertThat(followLinks(
                        "aLogWithConflictingEntriesOfManyTermsIsRepairedInFewSteps",
                        "RaftNode",
                        IS_UP_TO_DATE,
                        "false"))
                .anyMatch(label -> label.startsWith("role = Leader since event"));
    }

    @Test
    void inLab1TheCheckOfATaskOpensAtTheWrongVote() throws Exception {
        followLinks("aServerVotesOnlyForCandidatesWithAnUpToDateLog", "RaftNode", IS_UP_TO_DATE, "false");

        assertThat(browser.text("#panel .marks")).startsWith("What it doesvotes for");
    }

    @Test
    void inLab2TheRowOfAnExceptionNamesIt() throws Exception {
        followLinks(
                "everyCommittedCommandIsExecuted",
                "PendingRequests",
                "ProposedEntry proposed = proposedByIndex.remove",
                "if (!entry.isEmpty()) java.util.List.of(1).add(2); $0");

        assertThat(browser.text(".event.crash .label")).contains("throws", "UnsupportedOperationException");
        browser.fill("#search", "UnsupportedOperation");
        assertThat(browser.text("#matches")).isEqualTo("1 of 1");
    }

    @Test
    void inLab3TheMarkedEventsCanBeFollowed() throws Exception {
        followLinks(
                "eachValidJoinAndMoveHasTheRightEffect",
                "ConfigApplication",
                "ExecutionResult.recorded\\(",
                "ExecutionResult.notRecorded(");

        assertThat(browser.text("#code")).contains("ConfigApplication.execute");
    }

    @Test
    void inLab4AFlagLeadsToTheEventThatHasSetIt() throws Exception {
        assertThat(followLinks(
                        "aCommandWaitsForAGroupThatOwnsItsBucket",
                        "ShardKv",
                        "\\} else \\{\\s*isPolling = false;\\s*\\}",
                        "}"))
                .anyMatch(label -> label.startsWith("isPolling = true"));
    }
}
