// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import static io.multiraft.grader.timeline.CounterRuns.lineOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.code.EventCode;
import io.multiraft.grader.code.Listing;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CodeRecorderTest {
    private static CounterRuns runs;
    private Timeline timeline;

    @BeforeAll
    static void compile(@TempDir Path home) {
        runs = new CounterRuns(home, CounterRuns.SOURCE);
    }

    private EventCode codeOf(String method) {
        timeline = runs.run(method);
        return timeline.events().get(1).code;
    }

    private Listing.Method methodOf(EventCode.Call call) {
        return timeline.listing().methods().get(call.method());
    }

    /** Each note after the text of its line. */
    private List<String> notesIn(EventCode code) {
        List<String> notes = new ArrayList<>();
        for (EventCode.Call call : code.calls()) {
            call.notes()
                    .forEach(note ->
                            notes.add(methodOf(call).source().get(note.line()).strip() + " | " + note.text()));
        }
        return notes;
    }

    @Test
    void callsAreInOrderAndShowTheBranchesThatWereNotTaken() {
        List<EventCode.Call> calls = codeOf("add").calls();

        assertThat(calls)
                .map(call -> methodOf(call).name())
                .containsExactly("Counter.start", "Counter.add", "Counter.step");
        assertThat(calls.get(1).ran()).contains(lineOf("count > 100")).doesNotContain(lineOf("count = 0"));
        assertThat(calls.get(1).partly()).containsExactly(lineOf("count < 0"));
        assertThat(calls).map(EventCode.Call::fold).containsOnly(EventCode.Fold.OPEN);
    }

    @Test
    void aConditionNamesTheFieldThatItHasReadAndTheEventThatHasSetIt() {
        timeline = runs.runUntilStuck("add", "poll", "poll", "poll");
        Timeline.Event focus = timeline.events().get(timeline.story().focus());

        assertThat(focus.repeats).isEqualTo(3);
        assertThat(focus.code.calls().stream().flatMap(call -> call.values().stream()))
                .map(EventCode.Note::text)
                .contains("count = 8 since event 1", "returns true");
    }

    @Test
    void theSourceIsThatWhichWasCompiled() {
        Listing.Method add = methodOf(codeOf("add").calls().get(1));

        assertThat(add.line()).isEqualTo(lineOf("void add()"));
        assertThat(CounterRuns.SOURCE).contains(String.join("\r\n", add.source().values()) + "\r\n\r\n\tint step");
    }

    @Test
    void aFieldStandsBesideTheLastLineThatHasChangedIt() {
        assertThat(notesIn(codeOf("add"))).containsExactly("count += step(); | count: 7 → 8");
        assertThat(notesIn(timeline.events().get(0).code)).contains("long count = 7; | count = 7");
    }

    @Test
    void changesWithinCollectionsHaveTheirLines() {
        assertThat(notesIn(codeOf("collect")))
                .contains(
                        "totals.put(\"a\", 1L); | totals[\"a\"] = 1",
                        "totals.put(\"b\", 2L); | totals[\"b\"] = 2",
                        "numbers.subList(1, 3).clear(); | numbers: [1, 2, 3] → [1]",
                        "weights[1] = 0.5; | weights: [0.0, 0.0] → [0.0, 0.5]",
                        "peer.next = 4; | peers[\"p\"].next = 4",
                        "peer.busy = true; | peers[\"p\"].busy = true");
    }

    @Test
    void timersWritesRequestsAndRepliesHaveTheirLines() {
        assertThat(notesIn(codeOf("send")))
                .satisfiesExactly(
                        note -> assertThat(note)
                                .startsWith("context.setTimer")
                                .endsWith("sets the timer later to 5000 ms"),
                        note -> assertThat(note).startsWith("context.storage()").contains("| writes mine: k"),
                        note -> assertThat(note)
                                .startsWith("context.call")
                                .contains("| sends RequestVote to n1: term=3"));
        assertThat(notesIn(timeline.events().get(2).code))
                .singleElement()
                .asString()
                .startsWith("return Replies")
                .contains("| replies to n1");
    }

    @Test
    void aCallbackRunsInItsOwnEvent() {
        int line = lineOf("count = reply");

        assertThat(codeOf("send").calls().get(1).ran()).doesNotContain(line);
        EventCode.Call callback = timeline.events().get(3).code.calls().get(0);
        assertThat(methodOf(callback).source()).containsOnlyKeys(line - 1, line, line + 1);
        assertThat(callback.ran()).contains(line);
    }

    @Test
    void anExceptionInAConstructorEndsOnlyTheCallsUpToItsHandler() {
        EventCode code = codeOf("recover");

        assertThat(code.calls())
                .map(call -> call.depth() + " " + methodOf(call).name())
                .endsWith("1 Counter.recover", "2 Peer", "3 Base", "2 Counter.idle");
        assertThat(notesIn(code)).hasSize(3).contains("count = -1; | count: 7 → -1");
    }

    @Test
    void anEndlessLoopOrRecursionIsBoundedAndSaysSo() {
        assertThat(codeOf("loop").remarks()).singleElement().asString().contains("did not end");
        assertThat(TimelinePage.embeddable(timeline)).hasSizeLessThan(20_000);
        assertThat(codeOf("recurse").remarks()).singleElement().asString().contains("left out");
        assertThat(TimelinePage.embeddable(timeline)).hasSizeLessThan(20_000);
    }

    @Test
    void theEventThatHasSentTheMessageOfAViolationIsMarked() {
        Timeline run = runs.run("send", "idle");
        int vote = 3;

        assertThat(LeadingEvents.addTo(run.with(List.of(vote), run.story())).keyEvents())
                .containsExactly(1, vote);
    }

    @Test
    void aLongRunKeepsTheCodeOfItsLastEvents() {
        List<Timeline.Event> events = runs.run(Collections.nCopies(5_000, "add").toArray(String[]::new))
                .events();

        assertThat(events.get(1).ranCode).isTrue();
        assertThat(events.get(1).code).isNull();
        assertThat(events.getLast().code).isNotNull();
    }

    @Test
    void codeThatCannotGetProbesStillRunsAndThePageSaysWhy(@TempDir Path home) {
        String source = CounterRuns.SOURCE.replace("void idle() {", "void idle() {" + "count++;\n".repeat(3_000));

        Timeline run = new CounterRuns(home, source).run("idle");

        assertThat(run.events().get(1).variables).containsEntry("Counter.count", "3007");
        assertThat(run.listing().methods()).isEmpty();
        assertThat(run.listing().problem()).contains("idle in Counter.java is too long");
    }

    @Test
    void aStatementHasRunFromItsFirstLineOn() {
        assertThat(codeOf("send").calls().get(1).ran()).contains(lineOf("var request ="));
    }
}
