// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.testing.Browser;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a failure page shows at 1280 x 720 pixels, before the student scrolls or clicks. */
@Tag("ci")
class FirstScreenTest {
    @AutoClose
    private static Browser browser;

    @TempDir
    private Path home;

    @BeforeAll
    static void start(@TempDir Path profile) throws IOException, InterruptedException {
        browser = Browser.start(profile);
        browser.emulate(1280, 720, true);
    }

    @AfterEach
    void thePageHadNoError() {
        assertThat(browser.consoleMessages()).isEmpty();
    }

    private PlantedBug open(String test, String type, String correct, String wrong) throws Exception {
        PlantedBug bug = new PlantedBug(home, test, type, correct, wrong).analyse(ReportBudget.PRIMARY);
        browser.open(bug.page());
        assertThat(browser.evaluate("document.querySelector('.code-body').clientHeight")
                        .asInt())
                .isGreaterThan(600);
        return bug;
    }

    /** The text of those elements that nothing hides. */
    private static String visible(String selector) throws Exception {
        return browser.evaluate("""
                [...document.querySelectorAll('%s')].filter((each) => {
                  const { left, top, width, height } = each.getBoundingClientRect();
                  return document.elementsFromPoint(left + width / 2, top + height / 2).includes(each.closest('svg') ?? each);
                }).map((each) => each.textContent).join('\\n')
                """.formatted(selector)).asString();
    }

    @Test
    void aMissingSaveOpensBeforeTheRestart() throws Exception {
        PlantedBug bug = open(
                "aServerDoesNotReturnToAnOlderTermWhenItRestarts",
                "RaftNode",
                "(currentTerm = term;[^;]*;)[^;]*;",
                "$1");

        assertThat(bug.focus().path("kind").asString()).isNotEqualTo("start");
        assertThat(visible(".code-line")).contains("currentTerm = term;");
    }

    @Test
    void aStallShowsTheRequestsThatWereSentInstead() throws Exception {
        open(
                "aHandoverNeedsOnlyItsTwoGroups",
                "BucketPuller",
                "bucketsToPull\\(\\).gids\\(\\)",
                "$0.stream().limit(1).toList()");

        assertThat(visible("#diagram .label")).containsPattern("sends Pull bucket \\d .*to g2-\\d");
        assertThat(visible(".code-line")).contains("limit(1)");
    }

    @Test
    void aWrongReplyOpensAtTheServerThatSentItAndLanesHaveTheirWholeNames() throws Exception {
        open(
                "eachCommandIsExecutedByTheGroupThatOwnsItsBucket",
                "ShardKv",
                "== Operation.GET",
                "!= Operation.PUT && request.getCommand().getOperation() != Operation.APPEND");

        assertThat(visible(".code-line")).contains("!= Operation.PUT");
        assertThat(browser.evaluate("""
                                [...document.querySelectorAll('.lane')].some((lane) =>
                                  lane.scrollWidth > lane.clientWidth || lane.scrollHeight > lane.clientHeight + 2)
                                """).asBoolean()).isFalse();
    }

    @Test
    void aCheckWithoutANetworkScrollsToTheMethodOfItsTask() throws Exception {
        open(
                "eachValidLeaveHasTheRightEffect",
                "ConfigRules",
                "leave.getGidsList\\(\\).forEach\\(groups::remove\\);",
                "groups.remove(leave.getGids(0));");

        assertThat(visible(".code-line")).contains("groups.remove(leave.getGids(0));");
    }

    @Test
    void theEntryThatHasRemovedLostDataIsMarked() throws Exception {
        PlantedBug bug = open(
                "previousOwnersDeleteTheirCopiesUnderRandomFaults",
                "BucketMetadata",
                "Optional.empty\\(\\)(, previousOwner, chunk.getNextCursor)",
                "frozenCopyInfo$1");

        assertThat(bug.markedEvents())
                .anyMatch(event -> event.path("applied").toString().contains("delete="));
        assertThat(visible("#diagram .label")).containsPattern("[A-Z]\\. .*Delete");
    }
}
