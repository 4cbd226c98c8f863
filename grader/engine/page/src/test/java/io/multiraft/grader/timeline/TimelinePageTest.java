// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.grader.timeline.Timeline.Lane;
import io.multiraft.grader.timeline.Timeline.SentMessage;
import io.multiraft.grader.timeline.TimelinePage.Heading;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a failure page shows of a run of two servers. */
class TimelinePageTest extends FailurePageTestBase {
    private static final String EVIL = "</script><img src=x onerror=\"document.title='evil'\">{{script}}\u202e\ud800";

    private final List<Argument> arguments = new ArrayList<>();
    private final List<Evidence.Value> values = new ArrayList<>();
    private final List<String> rules = new ArrayList<>();
    private final List<String> story = new ArrayList<>();

    /** Adds two events: a timer of n1 makes it send a message, and n2 handles the message. */
    private void addMessage(String text) {
        int sent = events.size();
        add(0, EventKind.TIMER, "heartbeat");
        Event handled = add(1, EventKind.MESSAGE, null);
        handled.cause = sent;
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

    private double open(String facts, Integer... keyEvents) throws Exception {
        lanes.addAll(List.of(new Lane("n1", "", "server"), new Lane("n2", "", "server")));
        Evidence evidence = new Evidence(arguments, values, rules);
        Heading heading =
                new Heading(true, "VOTE_ONCE", "meaning", facts, evidence, "hint", "1A", "a test", story, false, "cmd");
        return open(heading, timeline(keyEvents));
    }

    private static String selected() throws Exception {
        return browser.evaluate("location.hash").asString();
    }

    @Test
    void thePageOpensAtTheViolationAndFollowsTheKeyboard() throws Exception {
        for (int i = 0; i < 20; i++) {
            addMessage("command " + i);
        }
        events.get(31).mark(MarkKind.VOTE, "votes for n1");
        open("n2 voted twice.", 31);

        assertThat(selected()).isEqualTo("#event=31");
        assertThat(browser.text("#heading")).contains("VOTE_ONCE", "n2 voted twice.", "hint");
        assertThat(browser.text("#panel")).contains("votes for n1", "command 15", "currentTerm");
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
    }

    @Test
    void aLongRunIsDrawnOnlyWhereItIsVisible() throws Exception {
        for (int i = 0; i < 5_000; i++) {
            addMessage("command " + i);
        }
        double milliseconds = open("The last message is wrong.", 9_999);
        browser.press("3");
        browser.press("-");

        System.out.printf("a page with 10,000 events opens in %.0f ms%n", milliseconds);
        assertThat(browser.evaluate("document.querySelectorAll('*').length").asInt())
                .isLessThan(2_000);
        assertThat(browser.texts("[data-event=\"9999\"]"))
                .as("the end of the run is shown")
                .isNotEmpty();
        browser.evaluate("document.getElementById('diagram').scrollTop = 0");
        browser.press("Shift");
        assertThat(browser.texts("[data-event=\"0\"]"))
                .as("after scrolling up, the beginning of the run is shown")
                .isNotEmpty();
    }

    @Test
    void theHeadlineReachesTheViolationAndStaysShort() throws Exception {
        addMessage("x");
        open("n1 is the leader.\nIt must reply " + "1.1;".repeat(300) + "end.", 1);

        assertThat(browser.text("h1"))
                .contains("n1 is the leader. It must reply", " … ")
                .endsWith("1.1;end.");
        assertThat(browser.text("#heading details")).contains("More details", "1.1;end.");
    }

    private static String textsOf(String selector) throws Exception {
        return String.join("|", browser.texts(selector));
    }

    @Test
    void theLogsAndBucketsOfTheFindingAreCompared() throws Exception {
        addMessage("x");
        events.get(0).state.put("log", "1..2@1 3@2 4@?");
        events.get(1).state.put("log", "1..2@1 3..4@3");
        arguments.add(new Argument("index", Argument.Type.INDEX, 3));
        arguments.add(new Argument("bucket", Argument.Type.BUCKET, 5));
        owners.addAll(List.of(new Timeline.Owner(0, 1, 5, 7), new Timeline.Owner(0, 2, 5, 8)));
        buckets.add(new Timeline.BucketChange(0, 5, 7, "serving", 1, ""));
        buckets.add(new Timeline.BucketChange(1, 5, 8, "pulling", 2, ""));

        open("facts", 1);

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
    }

    @Test
    void changedFieldsAndReplacedEntriesAreMarked() throws Exception {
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
        open("facts", 3);

        assertThat(textsOf(".variables th")).isEqualTo("next|waiters[1]|id");
        assertThat(textsOf(".variables .changed td")).isEqualTo("1 → 2|<b>");
        assertThat(textsOf(".entries td")).isEqualTo("x|1✗|y|2");
    }

    @Test
    void aTestWithoutANetworkShowsItsValues() throws Exception {
        values.add(new Evidence.Value("groups", "1, 2"));
        values.add(new Evidence.Value("expectedOwners", "<b>[1, 1, 2]"));
        values.add(new Evidence.Value("actualOwners", "<b>[1, 7, 2]"));

        open("facts");

        assertThat(textsOf("#values td")).isEqualTo("groups = 1, 2|owners = <b>[1, 1, 2]|owners = <b>[1, 7, 2]");
        assertThat(textsOf("#values mark")).isEqualTo("1|7");
    }

    @Test
    void theInputOfADirectCallIsWhatTheTestHasDoneAndTheRuleIsQuotedOnce() throws Exception {
        story.add("The test calls rebalance.");
        rules.add("3A.2: Few buckets move.");
        values.add(new Evidence.Value("largestGroup", "1"));
        values.add(new Evidence.Value("expectedMoves", "0"));

        open("facts");

        assertThat(textsOf("#values .input td")).isEqualTo(story.get(0));
        assertThat(textsOf("#values .expected div")).isEqualTo("moves = 0|" + rules.get(0));
        assertThat(textsOf("#heading dd")).doesNotContain("3A.2");
    }

    @Test
    void aLabelOfWideCharactersEndsInsideTheDiagram() throws Exception {
        addMessage("x");
        events.get(1).mark(MarkKind.VOTE, "在任期中投票".repeat(40));

        open("facts", 1);

        assertThat(textsOf(".outcome")).startsWith("在任期中投票").endsWith("…");
        assertThat(browser.evaluate("""
                                document.querySelector('.outcome').getBoundingClientRect().right
                                    <= document.getElementById('diagram').getBoundingClientRect().right
                                """).asBoolean()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 3})
    void aShortenedLabelKeepsTheOutcomeOfItsCommand(int zoomsOut) throws Exception {
        addMessage("x");
        events.get(1).mark(MarkKind.APPLY, "applies entry 5: put k " + "and more ".repeat(40));
        events.get(1).mark(MarkKind.IGNORED, "leaves k unchanged");
        events.get(1).prints.add("a long line ".repeat(20));

        open("facts", 1);
        browser.type("-".repeat(zoomsOut));

        assertThat(textsOf(".key .outcome")).startsWith("applies entry 5").contains("…", "leaves k unchanged");
    }

    @Test
    void textOfTheCodeUnderTestIsNeverInterpreted() throws Exception {
        addMessage(EVIL);
        events.get(1).prints.add(EVIL);
        events.get(1).mark(MarkKind.VOTE, EVIL);
        events.get(0).name = EVIL;
        open(EVIL, 1);

        assertThat(browser.texts("img")).isEmpty();
        assertThat(browser.evaluate("document.title").asString()).isEqualTo("a test: VOTE_ONCE");
        assertThat(browser.text("#panel")).contains("<img src=x").doesNotContain("\u202e");
    }
}
