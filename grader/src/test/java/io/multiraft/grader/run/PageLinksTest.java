// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.course.Rule;
import io.multiraft.grader.report.Purpose;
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
    void inLab2AWrongValueDoesNotMakeACorrectReplyRed() throws Exception {
        followLinks(
                "eachCommandTakesEffectOnceInEveryOrderOfDuplicates",
                "Sessions",
                "sequence > session",
                "sequence >= session");

        assertThat(browser.text("#heading h1")).contains("but a Get finds");
        assertThat(browser.texts(".event.key .label")).anyMatch(row -> row.contains("a copy of"));
        assertThat(browser.texts(".event.wrong")).isEmpty();
        assertThat(browser.text("#panel .marks")).contains("applies entr");
    }

    @Test
    void aPageQuotesTheRulesOfTheReportExceptInAHunt() throws Exception {
        PlantedBug bug = new PlantedBug(
                        home, "aPreviousOwnerSendsItsFrozenCopy", "Chunks", "\\.setCursor\\(cursor\\);", ";")
                .analyse(ReportBudget.PRIMARY);
        browser.open(bug.page());
        List<String> quotations = Rule.findAll(bug.failure.brokenRules()).stream()
                .map(Rule::quotation)
                .toList();

        assertThat(quotations).isNotEmpty().isSubsetOf(browser.texts("#heading dd"));
        TestCase test = RunFixture.test("aPreviousOwnerSendsItsFrozenCopy");
        assertThat(FailureReporter.heading(test, bug.outcome, Purpose.HUNT, List.of(), null)
                        .evidence()
                        .rules())
                .isEmpty();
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
