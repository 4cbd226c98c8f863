// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.run.PageClaims.Observation;
import io.multiraft.grader.timeline.TimelineRecorder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** On passing runs of the reference, each sentence of a page agrees with the state that was recorded with it. */
class PageSentencesTest {
    /** As on the page of a grading, only the last events have the fields of the code. */
    private static final long EVENTS_WITH_FIELDS = 600;

    /** {@code -Dpages=4F,4G} chooses other tests. */
    private static final String ALL_STEPS = String.join(",", LabStep.namesOf(LabStep.ALL));

    private static final Map<String, TestRunner> RUNNERS = new HashMap<>();

    @Test
    void aLeaderThatAppendsACommandIsNotSaidToRejectIt() {
        TestCase test = RunFixture.test("aServerFollowsFigure2WhenItReplicatesEntries");

        assertThat(assertSentencesHold(test, 8)).contains("page.appends", "page.not-leader");
    }

    @TestFactory
    @Tag("release")
    Stream<DynamicTest> theSentencesHoldInAllTests() {
        return DynamicTest.stream(
                RunFixture.CATALOGUE
                        .select(List.of(System.getProperty("pages", ALL_STEPS).split(",")))
                        .stream(),
                TestCase::name,
                test -> assertSentencesHold(test, test.hasRandomRuns() ? 3 : 1));
    }

    /** Returns the keys of the sentences that have occurred. */
    private static Set<String> assertSentencesHold(TestCase test, int runs) {
        Set<String> seen = new TreeSet<>();
        Map<String, String> falseSentences = new TreeMap<>();
        for (int number = 0; number < Math.min(runs, test.runs()); number++) {
            for (Observation observation : observationsIn(record(test, number))) {
                for (JsonNode mark : observation.event().path("marks")) {
                    PageClaims.Verdict verdict = PageClaims.check(mark, observation);
                    seen.add(verdict.key());
                    if (!verdict.holds()) {
                        falseSentences.putIfAbsent(verdict.key(), mark + " in run " + number + ", " + observation);
                    }
                }
                if (!observation.showsTrueVote()) {
                    falseSentences.putIfAbsent("votedFor", "run " + number + ", " + observation);
                }
            }
        }
        assertThat(falseSentences).isEmpty();
        return seen;
    }

    private static JsonNode record(TestCase test, int number) {
        CompiledLayers classes = RunFixture.reference(test.layers());
        TestRunner runner = RUNNERS.computeIfAbsent(test.lab(), lab -> new TestRunner(new Implementations(classes)));
        RunRequest.SingleRun run = new RunRequest.SingleRun(
                test.method(), classes, new RunInput.Seed(RunSeeds.from(1).of(test.name(), number)));
        long events = runner.execute(run).totals().events();
        TimelineRecorder recorder = new TimelineRecorder(line -> {}).withVariablesFrom(events - EVENTS_WITH_FIELDS);
        assertThat(runner.executeRecorded(run, recorder)).isEmpty();
        if (!recorder.isComplete()) {
            return JsonNodeFactory.instance.objectNode(); // such a long run gets no page
        }
        // A page looks for causes only after a failure. It must find none in what the reference has done.
        return new ObjectMapper().valueToTree(recorder.finish(Optional.of(new IllegalStateException())));
    }

    /** An event carries only what has changed, so the state of each lane is accumulated. */
    private static List<Observation> observationsIn(JsonNode timeline) {
        ListMultimap<Integer, JsonNode> sent = ArrayListMultimap.create();
        timeline.path("messages")
                .forEach(message -> sent.put(message.path("event").asInt(-1), message));
        Map<Integer, ObjectNode> states = new HashMap<>();
        List<Observation> observations = new ArrayList<>();
        for (JsonNode event : timeline.path("events")) {
            int lane = event.path("lane").asInt(-1);
            ObjectNode before = states.getOrDefault(lane, JsonNodeFactory.instance.objectNode());
            ObjectNode after = before.objectNode().setAll(before);
            event.path("state").forEachEntry(after::set);
            ObjectNode facts = before.withObjectProperty("facts").deepCopy();
            event.path("facts").forEachEntry(facts::set);
            after.set("facts", facts);
            if (event.path("variables").has(PageClaims.VOTED_FOR_FIELD)) {
                after.set(PageClaims.VOTED_FOR_FIELD, event.path("variables").get(PageClaims.VOTED_FOR_FIELD));
            }
            states.put(lane, after);
            String node = timeline.path("lanes").path(lane).path("name").asString();
            JsonNode received =
                    timeline.path("messages").path(event.path("message").asInt(-1));
            observations.add(new Observation(node, event, received, sent.get(observations.size()), before, after));
        }
        return observations;
    }
}
