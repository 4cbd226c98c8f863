// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explorepage;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.explore.LocalPlayer;
import io.multiraft.grader.explore.Player;
import io.multiraft.grader.explore.session.OpenRun;
import io.multiraft.grader.explore.session.RunSession;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.testing.Browser;
import io.multiraft.grader.testing.SampleFiles;
import io.multiraft.grader.testing.Tab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The page off its main path: with two tabs, hasty clicks, failures, and in small windows. */
@Tag("ci")
class ExplorePageSafetyTest {
    private static final Player PLAYER = new LocalPlayer();
    private static final String SOLUTION =
            "timeout n1;timeout n2;deliver n1 n3;deliver n2 n3;deliver n3 n1;deliver n3 n2";
    private static final String SAVE = "[data-action=save]";
    private static final String UNDO = "[aria-keyshortcuts=u]";

    @AutoClose
    private static Browser browser;

    @TempDir
    Path folder;

    @AutoClose
    private ExplorePage page;

    @AutoClose
    private Tab tab;

    private RunSession session;

    @BeforeAll
    static void startBrowser(@TempDir Path profile) throws IOException, InterruptedException {
        browser = Browser.start(profile);
    }

    @BeforeEach
    void openTab() throws IOException, InterruptedException {
        tab = browser.newTab();
    }

    private Path file() {
        return folder.resolve("runs/my.run");
    }

    private static String text(String lines) {
        return lines.replace(';', '\n') + "\n";
    }

    private void open(String lines, int width) throws Exception {
        open(LabHome.path(), "reference", lines, width);
    }

    private void open(Path home, String code, String lines, int width) throws Exception {
        OpenRun run = new OpenRun(file(), new RunFile(text(lines)), Optional.empty());
        session = new RunSession(home, ImplementationChoice.all(code), PLAYER, run);
        page = new ExplorePage(session, 0);
        tab.emulate(width, 720, /* reducesMotion= */ true);
        tab.open(page.address());
    }

    private void awaitReplies() throws Exception {
        tab.await("body[aria-busy=false]");
    }

    private void click(String... selectors) throws Exception {
        for (String selector : selectors) {
            tab.click(selector);
            awaitReplies();
        }
    }

    private void perform(String lines) throws Exception {
        for (String line : lines.split(";", -1)) {
            click("[data-line^='" + line + "']");
        }
    }

    @Test
    void undoingAndSavingTwiceKeepsEachSavedRun() throws Exception {
        open("timeout n1;timeout n2;timeout n3", 1280);
        assertThat(tab.text("#saved")).isEqualTo("not saved");

        click(SAVE, UNDO, SAVE, UNDO, SAVE);

        assertThat(tab.text("#saved")).isEqualTo("saved");
        assertThat(tab.text("#notice")).endsWith("The earlier content is in my.2.run.bak.");
        assertThat(file()).hasContent("timeout n1");
        assertThat(file().resolveSibling("my.run.bak")).hasContent(text("timeout n1;timeout n2;timeout n3"));
        assertThat(file().resolveSibling("my.2.run.bak")).hasContent(text("timeout n1;timeout n2"));
    }

    @Test
    void aSolutionReplacesAnAttemptAndStaysAndTheBannerSaysWhatIsSaved() throws Exception {
        open("puzzle two-votes;timeout n3;timeout n2", 640);
        click(SAVE, UNDO, UNDO);

        perform(SOLUTION);
        assertThat(tab.text("#answer")).startsWith("This answer is saved in ");
        assertThat(tab.isOnScreen("#notice")).isTrue();
        String solution = FileAccess.read(file());

        click(UNDO, SAVE, UNDO, SAVE);
        assertThat(tab.text("#notice")).startsWith("Not saved: this run does not solve the puzzle");
        perform("deliver n3 n2;deliver n3 n1");
        click("[data-action=compare]");
        assertThat(tab.text("#answer")).startsWith("This answer is not saved. Your earlier answer");
        assertThat(file()).hasContent(solution);

        click(SAVE);
        assertThat(tab.text("#answer")).startsWith("This answer is saved in ");
        assertThat(tab.isOnScreen("#notice")).isTrue();
        assertThat(file().resolveSibling("my.2.run.bak")).hasContent(solution);
    }

    @Test
    void aClickInAStaleTabChangesNothingAndBackReturnsToThePuzzle() throws Exception {
        open("puzzle two-votes;timeout n1", 1280);
        try (Tab other = browser.newTab()) {
            other.open(page.address());
            other.choose("#puzzle", "late-vote");
            other.awaitTrue("history.state.puzzle === 'late-vote'");
            RunSession.Revision revision = session.revision();

            // The first tab cannot catch up before the clicks, because its requests wait for the page's lock.
            Object lock = page;
            synchronized (lock) {
                tab.click("[data-line^='timeout n2']");
                tab.click(SAVE);
            }
            awaitReplies();

            assertThat(session.revision()).isEqualTo(revision);
            assertThat(tab.text("#notice")).contains("your action was not performed");
            assertThat(tab.evaluate("puzzle.value").asString()).isEqualTo("late-vote");
            assertThat(file()).doesNotExist();

            other.back();
            other.awaitTrue("puzzle.value === 'two-votes'");
            assertThat(other.text("#diagram")).contains("1. ").doesNotContain("2. ");
        }
    }

    @Test
    void aDoubleClickIsOneActionAndAKeyInTheListIsNoShortcut() throws Exception {
        open("puzzle two-votes", 1280);
        tab.press("s");
        awaitReplies();
        assertThat(tab.text("#notice")).contains("nothing to save");
        tab.press("Escape");
        assertThat(tab.text("#notice")).isEmpty();

        tab.doubleClick("[data-line^='timeout n1']");
        tab.doubleClick("[data-action=hint]");
        tab.reload();
        assertThat(tab.texts("#task li")).hasSize(1);
        assertThat(session.lastView().orElseThrow().actions()).hasSize(1);

        tab.press("Tab");
        assertThat(tab.evaluate("document.activeElement.id").asString()).isEqualTo("puzzle");
        tab.press("s");
        awaitReplies();
        assertThat(file()).doesNotExist();
    }

    @Test
    void aSaveThatFailsSaysSoInASentenceAndCanBeRepeated() throws Exception {
        FileAccess.write(file().getParent(), "not a folder");
        open("puzzle two-votes", 1280);

        perform(SOLUTION);
        assertThat(tab.text("#notice")).startsWith("Not saved: ").doesNotContain("Exception");
        assertThat(tab.text("#answer")).startsWith("This answer is not saved");

        Files.delete(file().getParent());
        click(SAVE);
        assertThat(tab.text("#answer")).startsWith("This answer is saved");
    }

    @Test
    void whileTheCodeDoesNotCompileAnUndoChangesNothing() throws Exception {
        Path sources = SampleFiles.writeSolved(folder, "lab1", text -> text);
        open(folder, "mine", "timeout n1;timeout n2", 1280);
        click(SAVE);

        FileAccess.write(sources.resolve("Broken.java"), "class Broken {");
        click(UNDO, SAVE);
        tab.reload();

        assertThat(tab.text("#problem")).contains("your earlier code", "Broken.java");
        assertThat(tab.text("#saved")).isEqualTo("saved");
        assertThat(FileAccess.filesIn(file().getParent())).containsExactly(file());
        assertThat(file()).hasContent(text("timeout n1;timeout n2"));

        Files.delete(sources.resolve("Broken.java"));
        click(UNDO);
        assertThat(tab.text("#problem")).isEmpty();
    }

    @Test
    void afterTheCommandHasEndedThePageSaysSo() throws Exception {
        open("system raft", 640);

        page.close();
        perform("timeout n1");

        assertThat(tab.text("#problem")).startsWith("The command that serves this page has ended.");
        assertThat(tab.isOnScreen("#problem")).isTrue();
    }

    @Test
    void inANarrowWindowTheIntroductionTheFeedbackAndTheLessonAreInSight() throws Exception {
        open("puzzle two-votes", 640);
        assertThat(tab.isOnScreen("#introduction")).isTrue();

        perform("timeout n1;timeout n2;deliver n1 n3;deliver n2 n3");
        assertThat(tab.isOnScreen("#remark")).isTrue();

        perform("deliver n3 n1;deliver n3 n2");
        assertThat(tab.isOnScreen("#outcome .differs")).isTrue();
        assertThat(tab.text("#graded-file")).contains("counts only in lab1-raft/puzzles/two-votes.run");
    }

    @Test
    void aLeaderThatHasCrashedHasNoLinksOutsideItsGroup() throws Exception {
        open("system sharded 1;join admin 1 2;run 1000;crash g1-1", 1280);
        int afterCrash = tab.texts("path.link").size();

        click(UNDO);

        assertThat(tab.texts("path.link")).hasSizeGreaterThan(afterCrash);
    }

    @Test
    void theClientsCanBeReachedWhenAllKeysOfABucketAreShown() throws Exception {
        String puts = IntStream.range(0, 40)
                .mapToObj(key -> ";put c1 k" + key + " v;run 100")
                .collect(Collectors.joining());
        open("system sharded 1;join admin 1 2;run 1000" + puts, 1280);

        tab.click(".bucket-box summary");

        assertThat(tab.isReachable(".bucket-box details[open] .fact:last-child"))
                .isTrue();
        assertThat(tab.isReachable("[data-node=c1] .command")).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"sharded 3, 1280", "sharded 5, 960", "sharded 7, 640", "kv 7, 640", "raft 7, 640"})
    void eachNodeOfALargeSystemCanBeReached(String system, int width) throws Exception {
        String move = ";join admin 1 2;run 1000;move admin 1 1;run 1000";
        open("system " + system + (system.startsWith("sharded") ? move : ""), width);

        for (String name : tab.texts("#picture .node .name")) {
            for (String button : List.of(".name", ".more")) {
                assertThat(tab.isReachable("[data-node=" + name + "] " + button))
                        .as(name + button)
                        .isTrue();
            }
        }
        assertThat(tab.texts("#picture .node"))
                .hasSameSizeAs(session.view().position().nodes());
        assertThat(tab.text("#diagram")).isNotEmpty();
        assertThat(tab.evaluate("document.documentElement.scrollWidth").asInt()).isLessThanOrEqualTo(width);
    }
}
