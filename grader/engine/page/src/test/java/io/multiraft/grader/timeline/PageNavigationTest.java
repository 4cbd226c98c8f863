// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.grader.timeline.Timeline.Lane;
import io.multiraft.grader.timeline.TimelinePage.Heading;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reader finds the way through a failure page with keys and clicks, and is told what it leaves out. */
class PageNavigationTest extends FailurePageTestBase {

    /** Five servers take turns in 100 events, whose numbers are 500, 505 and so on. Every tenth one is an election. */
    @BeforeEach
    void addEvents() throws Exception {
        browser.emulate(1280, 720, true);
        IntStream.rangeClosed(1, 5).forEach(server -> lanes.add(new Lane("n" + server, "", "server")));
        for (int index = 0; index < 100; index++) {
            Event event = add(index % 5, EventKind.TIMER);
            event.state.putAll(Map.of("role", "follower", "log", "1.." + (index + 1) + "@1"));
            if (index % 10 == 0) {
                event.mark(MarkKind.LEADER, "becomes leader of term " + index);
            } else {
                event.traces.add("becomes a follower of the leader");
            }
        }
    }

    private Event add(Integer lane, EventKind kind) {
        Event event = add(lane, kind, "tick");
        event.number = 500 + 5 * event.number;
        return event;
    }

    private void open(Integer... marked) throws Exception {
        Evidence evidence = new Evidence(List.of(new Argument("index", Argument.Type.INDEX, 3)), List.of(), List.of());
        Heading heading =
                new Heading(true, "LOG_MATCHING", "", "facts", evidence, null, "1B", "a test", List.of(), false, null);
        open(heading, timeline(marked));
    }

    private static int shownEvent() throws Exception {
        return Integer.parseInt(browser.text("#panel .when").replaceFirst(".* ", ""));
    }

    @Test
    void theSearchReachesEachMatchInBothDirections() throws Exception {
        open(99);
        browser.press("/");
        browser.type("becomes leader");
        assertThat(browser.text("#matches")).isEqualTo("10 found");

        for (int match = 0; match < 10; match++) {
            browser.press("Enter");
            assertThat(shownEvent()).isEqualTo(500 + 50 * match);
        }
        for (int match = 8; match >= 0; match--) {
            browser.press("Shift+Enter");
            assertThat(shownEvent()).isEqualTo(500 + 50 * match);
        }
        browser.click("#previous-match");
        assertThat(browser.text("#matches")).isEqualTo("10 of 10");

        browser.click("#search");
        browser.press("Escape");
        assertThat(browser.texts("#matches, .match")).containsExactly("");
        browser.back();
        assertThat(shownEvent()).as("where the search began").isEqualTo(995);
    }

    @ParameterizedTest
    @ValueSource(ints = {640, 960, 1280})
    void theHelpCanBeReadAndClosed(int width) throws Exception {
        browser.emulate(width, 480, true);
        open(99);
        for (String close : List.of("Escape", "#help summary", "#heading h1")) {
            browser.click("#help summary");
            assertThat(browser.isOnScreen("#help > div")).isTrue();
            assertThat(browser.isOnScreen("#help summary")).isTrue();
            assertThat(browser.isReachable("#help p:last-child kbd:last-child")).isTrue();

            if (close.startsWith("#")) {
                browser.click(close);
            } else {
                browser.press(close);
            }
            assertThat(browser.texts("#help[open]")).as(close).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {640, 1280})
    void theDetailsOfAnEventComeBeforeTheTables(int width) throws Exception {
        browser.emulate(width, 720, true);
        open(99);
        assertThat(browser.isReachable("#panel .logs p:last-child")).isTrue();
        assertThat(browser.isReachable("#panel .state tr:last-child")).isTrue();

        browser.click("[data-event='90'] circle");

        assertThat(browser.isOnScreen("#panel h2")).isTrue();
        assertThat(browser.isOnScreen("#panel .marks li")).isTrue();
    }

    @Test
    void theAddressHasTheNumbersOfTheReportAndBackReturns() throws Exception {
        events.get(20).number = 595; // the test acts after event 595
        events.get(20).kind = EventKind.STEP;
        events.get(20).lane = null;
        open(99);
        URI page = page().toUri();
        browser.open(URI.create(page + "#event=595"));
        assertThat(browser.text("#panel h2")).isEqualTo("n5: timer tick");
        assertThat(shownEvent()).isEqualTo(595);

        browser.click("[data-field=role]");
        browser.click("#marked button");
        browser.press("3");
        browser.press("ArrowUp");
        browser.press("ArrowUp");
        browser.reload();
        assertThat(shownEvent()).isEqualTo(985);
        assertThat(browser.text("#level :checked")).isEqualTo("everything");
        browser.back();
        assertThat(shownEvent()).as("before all steps").isEqualTo(995);
        browser.back();
        browser.back();
        assertThat(shownEvent()).isEqualTo(595);
        assertThat(browser.text("#level :checked")).isNotEqualTo("everything");

        browser.open(URI.create(page + "#event=595.2"));
        browser.awaitTrue("document.querySelector('#panel h2').textContent.startsWith('test')");
        browser.open(URI.create(page + "#event=712"));
        browser.await("#panel .note");
        assertThat(shownEvent()).isEqualTo(710);
        assertThat(browser.text("#panel .note")).contains("no row for event 712");
    }

    @Test
    void eachEventHasARowOrIsCountedInAGreyOne() throws Exception {
        browser.emulate(1280, 2_000, true);
        events.get(3).mark(MarkKind.LEADER, "becomes leader");
        for (int index = 0; index < 40; index++) {
            add(0, EventKind.CALL);
        }
        open(1, 5, 99);

        int folded = browser.texts(".fold").stream()
                .mapToInt(text -> Integer.parseInt(text.replaceFirst("⋯ (\\d+) .*", "$1")))
                .sum();
        assertThat(browser.texts(".fold")).contains("⋯ 1 event");
        assertThat(folded + browser.texts(".event").size()).isEqualTo(events.size());
    }

    @ParameterizedTest
    @ValueSource(ints = {640, 1280})
    void ofManyClientsOnlyThoseOnTheScreenHaveLanes(int width) throws Exception {
        browser.emulate(width, 720, true);
        for (int client = 1; client <= 850; client++) {
            lanes.add(new Lane("c" + client, "", "test"));
            add(lanes.size() - 1, EventKind.CALL);
        }
        open(99, 500);
        assertThat(browser.texts(".lane")).containsExactly("n1", "n2", "n3", "n4", "n5", "c401test");
        assertThat(browser.text(".absent-lanes")).startsWith("849 other nodes");

        browser.press("3");
        assertThat(browser.texts(".lane"))
                .contains("n1", "c400test", "c401test")
                .doesNotContain("c1test");
        for (int zoom = 0; zoom < 2; zoom++) {
            assertThat(browser.evaluate("""
                    [...document.querySelectorAll('.lane')].map((lane) => lane.getBoundingClientRect())
                      .every((box, at, all) => !at || all[at - 1].right <= box.left + 1)""").asBoolean())
                    .as("no two names overlap")
                    .isTrue();
            browser.type("----");
        }
    }

    @Test
    void theCrossOfALostMessageIsNearerToItsReceiverThanToAnyOtherServer() throws Exception {
        Timeline.SentMessage lost = new Timeline.SentMessage();
        lost.sendingEventIndex = 98;
        lost.from = 3;
        lost.to = 1;
        lost.method = "RequestVote";
        lost.lost = "the network lost it";
        messages.add(lost);
        open(98);

        double lanesFromReceiver = browser.evaluate("""
                (() => {
                  const middle = (element) => (({left, right}) => (left + right) / 2)(element.getBoundingClientRect());
                  const [, n2, n3] = [...document.querySelectorAll('.lane')].map(middle);
                  return (middle(document.querySelector('.cross')) - n2) / (n3 - n2);
                })()""").asDouble();
        assertThat(lanesFromReceiver).isBetween(0.2, 0.45);
    }

    @Test
    void markedEventsHaveLettersBecauseTheListedOnesHaveNumbers() throws Exception {
        open(IntStream.range(72, 100).boxed().toArray(Integer[]::new));

        assertThat(browser.texts("#marked button")).startsWith("A", "B").endsWith("Z", "AA", "AB");
        assertThat(browser.text("[data-event='99'] .label")).startsWith("AB. n5");
    }

    @Test
    void theSelectedRowStaysInSightWhenTheHeadingGrows() throws Exception {
        Heading heading = new Heading(
                true,
                "PROTOCOL",
                "",
                "facts",
                null,
                null,
                "1B",
                "a test",
                Collections.nCopies(30, "an event"),
                false,
                null);
        open(heading, timeline(99));
        browser.press("3");

        browser.click("#heading summary");

        browser.awaitTrue("document.querySelector('#heading').offsetHeight > 300");
        assertThat(browser.isOnScreen("[data-event='99'] circle")).isTrue();
    }

    @Test
    void aNarrowLabelBreaksOnlyBetweenWords() throws Exception {
        browser.emulate(420, 720, true);
        events.get(99).mark(MarkKind.LEADER, "sends AppendEntriesRequestOfTheLeader again");
        open(99);

        assertThat(browser.texts("[data-event='99'] .outcome").getFirst()).isEqualTo("sends");
    }

    @Test
    void theTableOfWritesShowsWhatEachHasAddedAndStaysUnfolded() throws Exception {
        browser.emulate(1280, 800, true);
        List<Timeline.Operation> operations = new ArrayList<>();
        String value = "";
        for (int order = 1; order <= 12; order++) {
            value += "3." + order + ";";
            operations.add(new Timeline.Operation(
                    0, "append", null, order * 5, order * 5 + 1, order, '"' + value + '"', null, "k", true));
        }
        operations.add(new Timeline.Operation(0, "get", null, 95, 99, 0, null, "wrong", "k", false));
        open(
                new Heading(true, "LINEARIZABILITY", "", "facts", null, null, "2A", "a test", List.of(), false, null),
                new Timeline(lanes, events, messages, bands, operations, buckets, owners, List.of(21, 99), 0, false));

        assertThat(browser.texts(".afterwards")).contains("\"….9;3.10;\"");
        assertThat(browser.evaluate(
                                "(({scrollWidth, clientWidth}) => scrollWidth <= clientWidth)(document.querySelector('.commands'))")
                        .asBoolean())
                .isTrue();
        assertThat(browser.texts(".commands .earlier")).containsExactly("⋯ 3 earlier commands", "⋯ 5 earlier commands");
        browser.click(".commands .earlier");
        browser.click(".commands tr:nth-of-type(2) button");
        assertThat(shownEvent()).isEqualTo(555);
        assertThat(browser.texts(".afterwards")).hasSize(13);
    }

    @Test
    void aDoubleClickHidesOneLane() throws Exception {
        open(99);

        browser.doubleClick(".lane");

        assertThat(browser.texts(".lane.hidden")).containsExactly("n1");
    }

    @Test
    void aReloadKeepsAHiddenLaneAndAFoldedHeading() throws Exception {
        open(99);
        browser.click(".lane");
        browser.click("#fold-heading");

        browser.reload();

        assertThat(browser.texts(".lane.hidden")).containsExactly("n1");
        assertThat(browser.isReachable("#heading summary")).isFalse();
        browser.press("h");
        assertThat(browser.isReachable("#heading summary")).isTrue();
    }

    @Test
    void afterAChoiceWithTheMouseTheKeysMoveInTheDiagram() throws Exception {
        open(99);

        browser.choose("#level", "everything");
        browser.press("ArrowUp");

        assertThat(shownEvent()).isEqualTo(990);
        assertThat(browser.text("#level :checked")).isEqualTo("everything");
    }

    @Test
    void blanksDoNotMatterInAChineseSearch() throws Exception {
        events.get(7).mark(MarkKind.BUCKET, "冻结桶 0");
        events.get(8).mark(MarkKind.BUCKET, "冻结桶0");
        open(99);

        browser.fill("#search", "冻结桶0");

        assertThat(browser.text("#matches")).isEqualTo("2 found");
    }

    @Test
    void noOldStateIsShownAsThePresentOne() throws Exception {
        bands.add(new Timeline.Band(0, "crash", "crashes", events.size(), null));
        add(0, EventKind.FAULT);
        add(null, EventKind.EARLIER);
        add(1, EventKind.FAULT);
        open(100, 102);

        assertThat(browser.text("#panel"))
                .contains("State after this eventunknown")
                .doesNotContain("follower");
        assertThat(browser.texts("#panel .logs")).isEmpty();
        assertThat(browser.texts(".unrecorded")).hasSize(1);

        browser.click("#marked button");
        assertThat(browser.text("#panel")).contains("State before the crash", "n1†");
    }
}
