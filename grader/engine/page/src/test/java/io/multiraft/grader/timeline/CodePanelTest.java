// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.code.EventCode;
import io.multiraft.grader.code.Listing;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.TimelinePage.Heading;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The code panel of the failure page, in a browser. */
class CodePanelTest extends FailurePageTestBase {
    private static final String COUNT = "[data-field='Counter.count']";

    private static CounterRuns runs;
    private static Timeline timeline;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        runs = new CounterRuns(home, CounterRuns.SOURCE);
        timeline = runs.run("add", "idle", "collect");
        browser.emulate(1280, 720, true);
    }

    private void open(Timeline shown) throws Exception {
        open(new Heading(false, null, null, null, null, null, "0A", "a test", List.of(), false, null), shown);
    }

    private static void foldAsGivenCode(String method, Timeline shown) {
        UnaryOperator<EventCode.Call> fold = call -> new EventCode.Call(
                call.method(),
                call.depth(),
                call.times(),
                call.ran(),
                call.partly(),
                call.notes(),
                call.values(),
                shown.listing().methods().get(call.method()).name().equals(method) ? EventCode.Fold.MINOR : call.fold(),
                call.main(),
                call.mainLine());
        shown.events().stream()
                .filter(event -> event.code != null)
                .forEach(event -> event.code = new EventCode(
                        event.code.calls().stream().map(fold).toList(), event.code.notes(), event.code.remarks()));
    }

    private static String of(String selector, String expression) throws Exception {
        return browser.evaluate("document.querySelector(`" + selector + "`)." + expression)
                .asString();
    }

    @Test
    void aClickOnAFieldLeadsToItsLineAndOneOnAFoldOpensIt() throws Exception {
        Timeline withFold = runs.run("add", "idle", "collect");
        foldAsGivenCode("Counter.step", withFold);
        open(withFold);
        browser.click(COUNT);

        assertThat(browser.evaluate("location.hash").asString()).isEqualTo("#event=1");
        assertThat(of(".origin", "textContent")).contains("count += step();", "count: 7 → 8");
        assertThat(of("#code", "innerText")).doesNotContain("return 1;");
        browser.click(".code-fold:last-of-type > summary");
        assertThat(of("#code", "innerText")).contains("return 1;");
    }

    @Test
    void afterAClickOnAFieldTheArrowKeysStillMoveThroughTheEvents() throws Exception {
        open(timeline);
        browser.click(COUNT);

        browser.press("ArrowDown");

        assertThat(of("#code", "innerText")).contains("Counter.idle");
    }

    @Test
    void theKeyboardSelectsEventsFollowsFieldsAndHidesThePanel() throws Exception {
        open(timeline);
        assertThat(of("#code", "innerText")).contains("Counter.collect");
        browser.press("ArrowLeft");
        assertThat(of("#code", "innerText")).contains("Counter.idle").doesNotContain("Counter.collect");

        of(COUNT, "focus()");
        browser.press("Enter");
        assertThat(of(".origin", "dataset.number")).isEqualTo(Integer.toString(CounterRuns.lineOf("count += step();")));
        assertThat(of("#chart", "offsetWidth")).isEqualTo(of("#code", "offsetLeft"));
        browser.press("o");
        assertThat(of("#code", "offsetWidth")).isEqualTo("0");
    }

    @Test
    void aClickOnAFieldThatAConditionHasReadLeadsToTheLineThatHasSetIt() throws Exception {
        open(runs.runUntilStuck("add", "poll", "poll", "poll"));

        browser.click(".of-read");

        assertThat(of(".origin", "textContent")).contains("count += step();");
    }

    @Test
    void sourceIsText() throws Exception {
        open(timeline);
        browser.press("ArrowLeft");
        browser.press("ArrowLeft");

        assertThat(of(".skipped[data-number='" + CounterRuns.lineOf("</script>") + "'] code", "textContent"))
                .isEqualTo("\t\t// </script><b>加一</b>\t{{title}} }");
    }

    @Test
    void withoutARecordingThePageHasNoPanelAndSaysWhy() throws Exception {
        open(timeline.with(Listing.missing(Text.of("probe.runs-isolated"))));

        assertThat(of("#code", "offsetWidth")).isEqualTo("0");
        assertThat(of("#heading", "innerText")).contains("An isolated grading records no lines");
    }
}
