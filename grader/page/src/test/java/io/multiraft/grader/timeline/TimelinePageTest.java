// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.testing.Browser;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.grader.timeline.Timeline.Lane;
import io.multiraft.grader.timeline.Timeline.SentMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens pages in Chromium. Skipped if Chromium is not installed. */
@Tag("ci")
class TimelinePageTest {
    private static final String EVIL = "</script><img src=x onerror=\"document.title='evil'\">{{script}}\u202e\ud800";

    @TempDir
    private static Path folder;

    @AutoClose
    private static Browser browser;

    private final List<Event> events = new ArrayList<>();
    private final List<SentMessage> messages = new ArrayList<>();

    private final List<Argument> arguments = new ArrayList<>();
    private final List<Evidence.Value> values = new ArrayList<>();
    private final List<String> rules = new ArrayList<>();
    private final List<String> story = new ArrayList<>();
    private final List<Timeline.BucketChange> buckets = new ArrayList<>();
    private final List<Timeline.Owner> owners = new ArrayList<>();

    @BeforeAll
    static void startTheBrowser() throws IOException, InterruptedException {
        browser = Browser.start(Files.createDirectory(folder.resolve("profile")));
    }

    private Event addEvent(int lane, EventKind kind, String name, Integer cause) {
        Event event = new Event();
        event.time = events.size() * 1_000L;
        event.number = events.size();
        event.lane = lane;
        event.kind = kind;
        event.name = name;
        event.cause = cause;
        events.add(event);
        return event;
    }

    /** Adds two events: a timer of n1 makes it send a message, and n2 handles the message. */
    private void addMessage(String text) {
        int sent = events.size();
        addEvent(0, EventKind.TIMER, "heartbeat", null);
        Event handled = addEvent(1, EventKind.MESSAGE, null, sent);
        handled.messageIndex = messages.size();
        handled.state.put("currentTerm", events.size());
        SentMessage message = new SentMessage();
        message.sendingEventIndex = sent;
        message.from = 0;
        message.to = 1;
        message.method = "AppendEntries";
        message.fields = Map.of("entries", text);
        message.handlingEvents.add(sent + 1);
        messages.add(message);
    }

    /** Writes the page and opens it; returns how long opening has taken, in milliseconds. */
    private double open(List<Integer> keyEvents, String facts) throws IOException, InterruptedException {
        Timeline timeline = new Timeline(
                List.of(new Lane("n1", "", "server"), new Lane("n2", "", "server")),
                events,
                messages,
                List.of(),
                List.of(),
                buckets,
                owners,
                keyEvents,
                0,
                false);
        Path page = folder.resolve("page.html");
        TimelinePage.write(
                page,
                new TimelinePage.Heading(
                        true,
                        "VOTE_ONCE",
                        "meaning",
                        facts,
                        new Evidence(arguments, values, rules),
                        "hint",
                        "1A",
                        "a test",
                        story,
                        false,
                        "cmd"),
                timeline);
        browser.consoleMessages().clear();
        browser.requestedUrls().clear();
        return browser.open(page.toUri());
    }

    private static String selected() throws IOException, InterruptedException {
        return browser.evaluate("location.hash").asString();
    }

    private static void assertNothingWasLoadedOrReported() {
        assertThat(browser.consoleMessages()).isEmpty();
        assertThat(browser.requestedUrls()).allMatch(url -> url.endsWith("/page.html"));
    }

    @Test
    void thePageOpensAtTheViolationAndFollowsTheKeyboard() throws IOException, InterruptedException {
        for (int i = 0; i < 20; i++) {
            addMessage("command " + i);
        }
        events.get(31).mark(MarkKind.VOTE, "votes for n1");
        open(List.of(31), "n2 voted twice.");

        assertThat(selected()).isEqualTo("#event=31");
        assertThat(browser.evaluate("document.getElementById('heading').textContent")
                        .asString())
                .contains("VOTE_ONCE", "n2 voted twice.", "hint");
        assertThat(browser.evaluate("document.getElementById('panel').textContent")
                        .asString())
                .contains("votes for n1", "command 15", "currentTerm");
        browser.press("c");
        assertThat(selected())
                .as("the cause is the event that sent the message")
                .isEqualTo("#event=30");
        browser.press("v");
        browser.press("ArrowLeft");
        assertThat(selected()).as("previous event of the same server").isEqualTo("#event=29");
        browser.press("3");
        browser.press("ArrowUp");
        assertThat(selected()).as("previous event of the run").startsWith("#event=28");
        browser.press("/");
        browser.type("command 13");
        browser.press("Enter");
        assertThat(selected()).as("the only match").startsWith("#event=27");
        assertNothingWasLoadedOrReported();
    }

    @Test
    void aLongRunIsDrawnOnlyWhereItIsVisible() throws IOException, InterruptedException {
        for (int i = 0; i < 5_000; i++) {
            addMessage("command " + i);
        }
        double milliseconds = open(List.of(9_999), "The last message is wrong.");
        browser.press("3");
        browser.press("-");

        System.out.printf("a page with 10,000 events opens in %.0f ms%n", milliseconds);
        assertThat(browser.evaluate("document.querySelectorAll('*').length").asInt())
                .isLessThan(2_000);
        assertThat(browser.evaluate("document.querySelector('[data-event=\"9999\"]') !== null")
                        .asBoolean())
                .as("the end of the run is shown")
                .isTrue();
        browser.evaluate("document.getElementById('diagram').scrollTop = 0");
        browser.press("Shift");
        assertThat(browser.evaluate("document.querySelector('[data-event=\"0\"]') !== null")
                        .asBoolean())
                .as("after scrolling up, the beginning of the run is shown")
                .isTrue();
        assertNothingWasLoadedOrReported();
    }

    @Test
    void theHeadlineReachesTheViolationAndStaysShort() throws IOException, InterruptedException {
        addMessage("x");
        open(List.of(1), "n1 is the leader.\nIt must reply " + "1.1;".repeat(300) + "end.");

        assertThat(browser.text("h1"))
                .contains("n1 is the leader. It must reply", " … ")
                .endsWith("1.1;end.");
        assertThat(browser.text("#heading details")).contains("More details", "1.1;end.");
    }

    private static String textsOf(String selector) throws IOException, InterruptedException {
        return browser.evaluate(
                        "[...document.querySelectorAll('" + selector + "')].map(each => each.textContent).join('|')")
                .asString();
    }

    @Test
    void theLogsAndBucketsOfTheFindingAreCompared() throws IOException, InterruptedException {
        addMessage("x");
        events.get(0).state.put("log", "1..2@1 3@2 4@?");
        events.get(1).state.put("log", "1..2@1 3..4@3");
        arguments.add(new Argument("index", Argument.Type.INDEX, 3));
        arguments.add(new Argument("bucket", Argument.Type.BUCKET, 5));
        owners.addAll(List.of(new Timeline.Owner(0, 1, 5, 7), new Timeline.Owner(0, 2, 5, 8)));
        buckets.add(new Timeline.BucketChange(0, 5, 7, "serving", 1, ""));
        buckets.add(new Timeline.BucketChange(1, 5, 8, "pulling", 2, ""));

        open(List.of(1), "facts");

        assertThat(textsOf(".logs .differs"))
                .as("an unknown term differs from none")
                .isEqualTo("2|3");
        assertThat(textsOf(".owners td")).isEqualTo("7|SERVING||8||PULLING");
        assertThat(browser.evaluate("""
                const right = (each) => each.getBoundingClientRect().right;
                Math.max(...[...document.querySelectorAll('.arrow')].map(right))
                    < document.querySelector('.label').getBoundingClientRect().left
                """).asBoolean())
                .as("the labels are beside the arrows")
                .isTrue();
        assertNothingWasLoadedOrReported();
    }

    @Test
    void changedFieldsAndReplacedEntriesAreMarked() throws IOException, InterruptedException {
        addMessage("x");
        addMessage("y");
        VariableChanges changes = new VariableChanges();
        changes.record(events.get(1), Map.of("Replica.id", "7", "Replica.next", "1", "Replica.waiters[1]", "<b>"));
        changes.record(events.get(3), Map.of("Replica.id", "7", "Replica.next", "2"));
        events.get(1).state.put("entries", List.of(new ScriptedRaftState.ShownEntry(1, "1", "x")));
        events.get(3)
                .state
                .putAll(Map.of(
                        "entries",
                        List.of(new ScriptedRaftState.ShownEntry(1, "2", "y")),
                        "lastIndex",
                        1,
                        "lastApplied",
                        1));
        open(List.of(3), "facts");

        assertThat(textsOf(".variables th")).isEqualTo("next|waiters[1]|id");
        assertThat(textsOf(".variables .changed td")).isEqualTo("1 → 2|<b>");
        assertThat(textsOf(".entries td")).isEqualTo("x|1✗|y|2");
        assertNothingWasLoadedOrReported();
    }

    @Test
    void aTestWithoutANetworkShowsItsValues() throws IOException, InterruptedException {
        values.add(new Evidence.Value("groups", "1, 2"));
        values.add(new Evidence.Value("expectedOwners", "<b>[1, 1, 2]"));
        values.add(new Evidence.Value("actualOwners", "<b>[1, 7, 2]"));

        open(List.of(), "facts");

        assertThat(textsOf("#values td")).isEqualTo("groups = 1, 2|owners = <b>[1, 1, 2]|owners = <b>[1, 7, 2]");
        assertThat(textsOf("#values mark")).isEqualTo("1|7");
        assertNothingWasLoadedOrReported();
    }

    @Test
    void theInputOfADirectCallIsWhatTheTestHasDoneAndTheRuleIsQuotedOnce() throws IOException, InterruptedException {
        story.add("The test calls rebalance.");
        rules.add("3A.2: Few buckets move.");
        values.add(new Evidence.Value("largestGroup", "1"));
        values.add(new Evidence.Value("expectedMoves", "0"));

        open(List.of(), "facts");

        assertThat(textsOf("#values .input td")).isEqualTo(story.get(0));
        assertThat(textsOf("#values .expected div")).isEqualTo("moves = 0|" + rules.get(0));
        assertThat(textsOf("#heading dd")).doesNotContain("3A.2");
    }

    @Test
    void aLabelOfWideCharactersEndsInsideTheDiagram() throws IOException, InterruptedException {
        addMessage("x");
        events.get(1).mark(MarkKind.VOTE, "在任期中投票".repeat(40));

        open(List.of(1), "facts");

        assertThat(textsOf(".outcome")).startsWith("在任期中投票").endsWith("…");
        assertThat(browser.evaluate("""
                                document.querySelector('.outcome').getBoundingClientRect().right
                                    <= document.getElementById('diagram').getBoundingClientRect().right
                                """).asBoolean()).isTrue();
        assertNothingWasLoadedOrReported();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 3})
    void aShortenedLabelKeepsTheOutcomeOfItsCommand(int zoomsOut) throws IOException, InterruptedException {
        addMessage("x");
        events.get(1).mark(MarkKind.APPLY, "applies entry 5: put k " + "and more ".repeat(40));
        events.get(1).mark(MarkKind.IGNORED, "leaves k unchanged");
        events.get(1).prints.add("a long line ".repeat(20));

        open(List.of(1), "facts");
        browser.type("-".repeat(zoomsOut));

        assertThat(textsOf(".key .outcome")).startsWith("applies entry 5").contains("…", "leaves k unchanged");
    }

    @Test
    void textOfTheCodeUnderTestIsNeverInterpreted() throws IOException, InterruptedException {
        addMessage(EVIL);
        events.get(1).prints.add(EVIL);
        events.get(1).mark(MarkKind.VOTE, EVIL);
        events.get(0).name = EVIL;
        open(List.of(1), EVIL);

        assertThat(browser.evaluate("document.querySelectorAll('img').length").asInt())
                .isZero();
        assertThat(browser.evaluate("document.title").asString()).isEqualTo("a test: VOTE_ONCE");
        assertThat(browser.evaluate("document.getElementById('panel').textContent")
                        .asString())
                .contains("<img src=x")
                .doesNotContain("\u202e");
        assertNothingWasLoadedOrReported();
    }
}
