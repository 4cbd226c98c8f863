// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explorepage;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.explore.LocalPlayer;
import io.multiraft.grader.explore.Player;
import io.multiraft.grader.explore.session.OpenRun;
import io.multiraft.grader.explore.session.RunReport;
import io.multiraft.grader.explore.session.RunSession;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.testing.Browser;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class ExplorePageTest {
    private static final String IDLE = """
            new Promise((resolve) => {
              const isBusy = () => document.body.ariaBusy === 'true' || document.querySelector('.envelope')?.parentElement.getAnimations({subtree: true}).length;
              const check = () => (isBusy() ? setTimeout(check, 5) : resolve(0));
              check();
            })""";

    /** The words of each envelope that nothing covers at any of its corners. */
    private static final String UNCOVERED_ENVELOPES = """
            [...document.querySelectorAll('.envelope')].filter((envelope) => {
              const {left, right, top, bottom} = envelope.getBoundingClientRect();
              return [left + 4, right - 4].every((x) => [top + 4, bottom - 4].every((y) => envelope.contains(document.elementFromPoint(x, y))));
            }).map((envelope) => envelope.innerText)""";

    /** How much fits into the window depends on the font, so the tests choose one, and demand a fit only with it. */
    private static final String HAS_FONT = """
            new FontFace('probe', 'local("DejaVu Sans")').load().then(() => true, () => false)""";

    private static final Player PLAYER = new LocalPlayer();

    @AutoClose
    private static Browser browser;

    private static boolean hasFont;

    @TempDir
    Path folder;

    private ExplorePage page;

    @BeforeAll
    static void startBrowser(@TempDir Path profile) throws IOException, InterruptedException {
        browser = Browser.start(profile);
        hasFont = browser.evaluate(HAS_FONT).asBoolean();
    }

    @AfterEach
    void thePageHasFitAndHadNoError() throws IOException, InterruptedException {
        page.close();
        if (hasFont) {
            assertThat(browser.evaluate("[document.documentElement.scrollHeight, picture.style.overflow].join()")
                            .asString())
                    .isEqualTo("720,clip");
        }
        assertThat(browser.consoleMessages()).isEmpty();
    }

    private static RunSession session(OpenRun run) {
        return new RunSession(LabHome.path(), ImplementationChoice.all("reference"), PLAYER, run);
    }

    private void open(String lines, boolean reducesMotion) throws IOException, InterruptedException {
        page = new ExplorePage(
                session(new OpenRun(folder.resolve("my.run"), new RunFile(lines.replace(';', '\n')), Optional.empty())),
                0);
        browser.emulate(1280, 720, reducesMotion);
        browser.open(page.address());
        browser.evaluate("""
                document.documentElement.style.setProperty('--font', '"DejaVu Sans", sans-serif');
                dispatchEvent(new Event('resize'));
                window.movements = 0;
                const animate = Element.prototype.animate;
                Element.prototype.animate = function (...values) { movements++; return animate.apply(this, values); };
                """ + IDLE);
    }

    private static void click(String... lines) throws IOException, InterruptedException {
        for (String line : lines) {
            browser.click("[data-line^='" + line + "']");
            browser.evaluate(IDLE);
        }
    }

    private static String code(String selector) throws IOException, InterruptedException {
        return browser.evaluate("document.querySelector('#code " + selector + "').innerText")
                .asString();
    }

    @Test
    void theRunOfTheBookMapShowsTheCodeOfEachEventAndTheOriginOfAField() throws IOException, InterruptedException {
        open(FileAccess.read(LabHome.path().resolve("docs/examples/runs/moving-bucket.run")), true);
        press("c");
        assertThat(code(".code-body"))
                .contains("GroupState.install", "lower layer: ")
                .doesNotContain("// region");
        press("k");
        assertThat(code("h2")).contains("g2-1: Pull from g1-1");
        press("j");
        assertThat(code("h2")).contains("g1-1: Pull reply from g2-1");

        String row = browser.evaluate("""
                [...diagram.querySelectorAll('.event')]
                  .findLast((row) => row.textContent.includes('replies to g1-1')).dataset.event""").asString();
        browser.click("[data-event='" + row + "'] circle");
        browser.evaluate(IDLE);
        assertThat(code(".code-body")).contains("ShardKv.pull");

        press("f");
        String field = "[data-field$=curConfig]";
        browser.evaluate("document.querySelector('" + field + "').scrollIntoView()");
        browser.click(field);
        browser.evaluate(IDLE);
        assertThat(code(".origin")).contains("curConfig = ");
    }

    @Test
    void theOriginOfAFieldIsFoundFarBackInALongRun() throws IOException, InterruptedException {
        open("timeout n1;settle;run 9000", true);
        press("f");
        browser.evaluate("document.querySelector('[data-field$=currentTerm]').focus()");
        press("Enter");

        assertThat(code("h2")).contains("n1: timer election");
        assertThat(code(".origin")).contains("currentTerm++", "currentTerm: 0 → 1");
    }

    private static void press(String... keys) throws IOException, InterruptedException {
        for (String key : keys) {
            browser.press(key);
            browser.evaluate(IDLE);
        }
    }

    private static String textOf(String selector) throws IOException, InterruptedException {
        browser.evaluate(IDLE);
        return String.join("|", browser.texts(selector));
    }

    @Test
    void aPuzzleThatIsSolvedByClickingIsSavedAndComparedWithTheCorrectSystem()
            throws IOException, InterruptedException {
        open("puzzle forgotten-vote", /* reducesMotion= */ true);
        assertThat(textOf("#task")).contains("does not save its vote").doesNotContain("after a crash");
        assertThat(textOf("[data-line]")).isEqualTo("Start election|".repeat(3) + "Deliver alla");
        press("h");
        assertThat(textOf("#task")).contains("after a crash");
        browser.evaluate("document.getElementById('line').value = '<b>x'; document.forms.typed.requestSubmit()");
        assertThat(textOf("#notice")).startsWith("\"<b>x\" is not known");

        click("timeout n1", "timeout n2", "deliver n1 n3", "deliver n3 n1", "deliver n2 n3");
        assertThat(textOf("#diagram")).contains("does not vote for n2");
        press("u");
        assertThat(textOf("#diagram")).doesNotContain("does not vote for n2");
        browser.click("[data-node=n3] .more");
        click("crash n3");
        assertThat(textOf(".down h2")).contains("n3", "crashed");
        click("restart n3", "deliver n2 n3", "deliver n3 n2");

        String verdict = textOf("#verdict");
        assertThat(verdict).isEqualTo("Solved! n1 and n2 have both become leader of term 1.");
        assertThat(textOf(".harmed .name")).isEqualTo("n1|n2");
        assertThat(textOf("#outcome")).contains("step 6: Restart n3", "would vote again", "rule 1C.1");
        press("b");
        assertThat(textOf("[data-node=n3] .changed")).isEqualTo("no vote seen in this term|voted for n1");
        press("r");
        assertThat(textOf(".envelope.changed b")).isEqualTo("vote granted|vote denied");
        assertThat(textOf("#outcome h2")).contains("Deliver n2's request to n3");
        assertThat(browser.evaluate("movements").asInt()).isZero();
        StringWriter replay = new StringWriter();
        assertThat(new RunReport(new PrintWriter(replay)).print(session(OpenRun.read(folder.resolve("my.run")))))
                .isTrue();
        assertThat(replay.toString().lines()).contains(verdict);
    }

    @Test
    void aVoteThatNoMessageHasShownIsNotCalledNone() throws IOException, InterruptedException {
        open("system raft 1;timeout n1", /* reducesMotion= */ true);

        assertThat(textOf("[data-node=n1]")).contains("leader", "vote not known");
    }

    @Test
    void aCrashedServerDoesNotHaveTheDataOfALaterConfiguration() throws IOException, InterruptedException {
        open("system sharded 3;join admin 1;run 2s;crash g1-3;move admin 1 1;run 2s", /* reducesMotion= */ true);

        assertThat(textOf("[data-node=g1-3]")).contains("configuration 1").doesNotContain("the same data");
        assertThat(textOf(".side")).contains("configuration 2", "the same data as g1-");
    }

    @Test
    void theButtonsOfTheClientsAreInSightInALowWindow() throws IOException, InterruptedException {
        open("system sharded 3;join admin 1 2;run 2s;put c1 k v1;put c2 m v2;run 1s;move admin 1 1;run 1s", true);

        resize(1366, 650);

        assertThat(browser.isOnScreen("[data-node=c1] .command")).isTrue();
        assertThat(browser.isOnScreen("[data-node=c2] .command")).isTrue();
        resize(1280, 720);
    }

    private static void resize(int width, int height) throws IOException, InterruptedException {
        browser.emulate(width, height, true);
        browser.evaluate("dispatchEvent(new Event('resize'))");
    }

    @Test
    void anActionThatDoesNotFitIsNamedAndUndoRemovesOnlyIt() throws IOException, InterruptedException {
        open("timeout n1;deliver n1 n2;deliver n2 n1;deliver n3 n1;settle", /* reducesMotion= */ true);
        assertThat(textOf("#outcome b")).startsWith("Action 4 does not fit");

        press("u");

        assertThat(textOf("#outcome")).isEmpty();
        assertThat(textOf("[data-node=n1] h2")).contains("leader");
    }

    @Test
    void theNoticeDoesNotCoverABrokenRuleInANarrowWindow() throws IOException, InterruptedException {
        open("puzzle forgotten-vote;timeout n1;timeout n2;deliver n1 n3;deliver n3 n1;restart n3;deliver n2 n3", true);
        browser.emulate(640, 720, true);

        press("s");

        assertThat(textOf("#remark")).startsWith("A rule is broken");
        assertThat(browser.isOnScreen("#remark")).isTrue();
        assertThat(browser.isOnScreen("#notice")).isTrue();
        resize(1280, 720);
    }

    @Test
    void theNoticeStopsSayingSavedWhenTheFileIsGone() throws IOException, InterruptedException {
        open("timeout n1", /* reducesMotion= */ true);
        press("s");
        assertThat(textOf("#notice")).startsWith("Saved.");

        Files.delete(folder.resolve("my.run"));
        browser.evaluate("dispatchEvent(new Event('focus'))");

        browser.awaitTrue("document.getElementById('saved').textContent === 'not saved'");
        assertThat(textOf("#notice")).isEmpty();
    }

    @Test
    void aLateReplyIsNotSaidToBeLost() throws IOException, InterruptedException {
        open("timeout n1;deliver n1 n3;hold n3 n1;run 5s", true);

        assertThat(textOf(".envelope.held")).contains("would be ignored");
    }

    @Test
    void twelveEnvelopesCanBeToldApartAndHandledWithTheKeyboard() throws IOException, InterruptedException {
        open("system raft 5;timeout n1;timeout n1;timeout n2", /* reducesMotion= */ true);
        int drawn = browser.evaluate("document.querySelectorAll('.envelope').length")
                .asInt();
        assertThat(browser.evaluate(UNCOVERED_ENVELOPES))
                .hasSize(hasFont ? 12 : drawn)
                .doesNotHaveDuplicates();

        press("ArrowRight", "Enter", "x", "d", "ArrowRight", "o", "Tab", "Enter", "ArrowDown", "Enter", "a", "s");

        assertThat(TextFile.read(folder.resolve("my.run"))).endsWith("""
                deliver n1 n2 RequestVote
                drop n1 n3 RequestVote
                duplicate n1 n4 RequestVote
                hold n1 n4 RequestVote 2
                duplicate n1 n4 RequestVote 2
                settle
                """);
    }

    @Test
    void aBucketTravelsWithItsKeysAndSessions() throws IOException, InterruptedException {
        open(
                "system sharded;join admin 1 2;run 1s;put c1 k <i>你好;move admin 1 1;settle;timeout g2-1 shard/poll;settle;"
                        + "timeout g1-1 shard/poll;settle g1-1 cfg1;deliver g1-1 g2-1;partition c2",
                /* reducesMotion= */ false);
        assertThat(textOf(".envelope.about-chunk")).contains("bucket 1", "k = \"<i>你好\", session c1 #1");
        assertThat(browser.evaluate("document.querySelectorAll('.wires .cross').length")
                        .asInt())
                .isEqualTo(3);

        click("deliver g2-1 g1-1");

        assertThat(textOf("[data-node=g1-1] .serving .fact.changed")).isEqualTo("k = \"<i>你好\"|session c1 #1");
        assertThat(browser.evaluate("movements").asInt()).isPositive();
    }

    /** All statements of a script run before the page gets any reply, as for a user who is quicker than the server. */
    private static void atOnce(String script) throws IOException, InterruptedException {
        browser.evaluate("""
                window.button = (line) => document.querySelector(`[data-line='${line}']`);
                window.type = (text) => { document.getElementById('line').value += text; };
                window.enter = (text) => { type(text); document.forms.typed.requestSubmit(); };
                window.drop = (line) => button(line).dispatchEvent(new KeyboardEvent('keydown', {key: 'x', bubbles: true}));
                """ + script + ";" + IDLE);
    }

    private static String typedText() throws IOException, InterruptedException {
        return browser.evaluate("document.getElementById('line').value").asString();
    }

    @Test
    void textThatIsTypedDuringAnActionIsKept() throws IOException, InterruptedException {
        open("system raft", /* reducesMotion= */ true);

        atOnce("enter('timeout n1'); type('timeout')");
        assertThat(typedText()).isEqualTo("timeout");

        atOnce("enter(' n9'); enter('timeout n2'); type('crash')");
        assertThat(textOf("#notice")).isEqualTo("This line was refused: timeout n9");

        atOnce("enter(' n9')");
        assertThat(typedText()).isEqualTo("crash n9");
        press("s");
        assertThat(TextFile.read(folder.resolve("my.run"))).endsWith("timeout n1\ntimeout n2\n");
    }

    @Test
    void quickClicksAndKeysActOnTheMessagesThatWereChosen() throws IOException, InterruptedException {
        open("system raft;timeout n1;timeout n1;timeout n1;timeout n1", /* reducesMotion= */ true);

        atOnce("""
                button('deliver n1 n2 RequestVote').click();
                button('deliver n1 n2 RequestVote 2').click();
                drop('deliver n1 n2 RequestVote 3');
                drop('deliver n1 n2 RequestVote 3');
                button('deliver n1 n3 RequestVote 2').focus()""");

        assertThat(textOf("#notice")).isEqualTo("That message is no longer in flight.");
        press("Enter", "s");
        assertThat(TextFile.read(folder.resolve("my.run"))).endsWith("""
                timeout n1
                deliver n1 n2 RequestVote
                deliver n1 n2 RequestVote
                drop n1 n2 RequestVote
                deliver n1 n3 RequestVote 2
                """);
    }
}
