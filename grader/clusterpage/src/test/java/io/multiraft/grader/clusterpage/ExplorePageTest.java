// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.explore.LocalPlayer;
import io.multiraft.grader.explore.RunFile;
import io.multiraft.grader.explore.session.OpenRun;
import io.multiraft.grader.explore.session.RunReport;
import io.multiraft.grader.explore.session.RunSession;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.testing.Browser;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class ExplorePageTest {
    private static final String IDLE = """
            new Promise((resolve) => {
              const check = () => (document.body.ariaBusy === 'true' ? setTimeout(check, 5) : resolve(0));
              check();
            })""";

    private static RunSession session(OpenRun run) {
        return new RunSession(LabHome.path(), ImplementationChoice.all("reference"), new LocalPlayer(), run);
    }

    private static void click(Browser browser, String attribute, String... values)
            throws IOException, InterruptedException {
        for (String value : values) {
            browser.evaluate("document.querySelector('[data-" + attribute + "^=\"" + value + "\"]').click();" + IDLE);
        }
    }

    private static String textOf(Browser browser, String id) throws IOException, InterruptedException {
        browser.evaluate(IDLE);
        return browser.evaluate("document.getElementById('" + id + "').innerText")
                .asText();
    }

    @Test
    void aPuzzleThatIsSolvedByClickingGetsTheSameVerdictFromItsFile(@TempDir Path folder, @TempDir Path profile)
            throws IOException, InterruptedException {
        OpenRun run = new OpenRun(folder.resolve("answer.run"), RunFile.ofPuzzle("forgotten-vote"), Optional.empty());
        try (ExplorePage page = new ExplorePage(session(run), 0);
                Browser browser = Browser.start(Browser.executable().orElseThrow(), profile)) {
            browser.open(page.address());
            assertThat(textOf(browser, "task"))
                    .contains("does not save its vote")
                    .doesNotContain("after a crash");
            browser.press("h");
            assertThat(textOf(browser, "task")).contains("after a crash");

            browser.evaluate("document.getElementById('line').value = '<b>x'; document.forms.typed.requestSubmit()");
            assertThat(textOf(browser, "notice")).startsWith("\"<b>x\" is not known");

            click(browser, "line", "timeout n1", "timeout n2", "deliver n1 n3", "deliver n3 n1", "deliver n2 n3");
            assertThat(textOf(browser, "run")).contains("does not vote for n2");
            browser.press("u");
            assertThat(textOf(browser, "run")).doesNotContain("does not vote for n2");
            click(browser, "line", "crash n3", "restart n3", "deliver n2 n3", "deliver n3 n2");
            String verdict = textOf(browser, "verdict");
            click(browser, "action", "save", "compare");

            assertThat(verdict).isEqualTo("Solved! n1 and n2 have both become leader of term 1.");
            assertThat(textOf(browser, "run")).contains("does not vote for n2", "faulty system first shows");
            assertThat(textOf(browser, "task")).contains("rule 1 of step 1C");
            assertThat(browser.consoleMessages()).isEmpty();
            StringWriter replay = new StringWriter();
            assertThat(new RunReport(new PrintWriter(replay)).print(session(OpenRun.read(run.file()))))
                    .isTrue();
            assertThat(replay.toString().lines()).contains(verdict);
        }
    }
}
