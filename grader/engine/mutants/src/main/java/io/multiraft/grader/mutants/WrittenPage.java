// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.fasterxml.jackson.annotation.JsonValue;
import io.multiraft.grader.check.Mistake;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.text.StoredText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The content of the HTML page that shows a failed run. */
public record WrittenPage(JsonNode heading, JsonNode timeline, JsonNode messages) {
    /** What the code under test has printed or traced, the names of arguments, and data that is never shown. */
    private static final Set<String> NOT_OUR_WORDS =
            Set.of("prints", "traces", "variables", "arguments", "listing", "code", "sentences");

    /** What a page shows of its finding. */
    public enum Marks {
        /** At least one event of the diagram. */
        EVENTS,
        /** At least one value; the test has no network. */
        VALUES,
        /** There is no page, because no single run shows the failure, for example if the code is not deterministic. */
        NO_RUN,
        /** The page is missing or empty, or it marks nothing. */
        NOTHING;

        @Override
        @JsonValue
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Reads a page. */
    public static WrittenPage parse(String html) {
        return new WrittenPage(data(html, "heading-data"), data(html, "timeline"), data(html, "messages"));
    }

    private static JsonNode data(String html, String id) {
        Matcher element = Pattern.compile("<script type=\"application/json\" id=\"" + id + "\">([^<]*)<")
                .matcher(html);
        if (!element.find()) {
            throw new IllegalStateException("the page has no element " + id);
        }
        return Json.parse(element.group(1), JsonNode.class);
    }

    Marks marks() {
        if (timeline.at("/events/0/kind").asString().equals("direct")) {
            return Marks.VALUES;
        }
        boolean hasDiagram = timeline.path("events").size() > 1; // the last event is the end of the run
        if (hasDiagram) {
            return timeline.path("keyEvents").isEmpty() ? Marks.NOTHING : Marks.EVENTS;
        }
        return heading.at("/evidence/values").isEmpty() ? Marks.NOTHING : Marks.VALUES;
    }

    /** What this page, or the list of events in the report of {@code failure}, lacks of the things that the report names. */
    public List<String> gaps(GradeReport.Failure failure) {
        boolean listsEvents = failure.schedule() == null;
        List<Long> numbers = Stream.concat(
                        failure.events().stream(), failure.firstMistake().map(Mistake::event).stream())
                .toList();
        List<String> gaps = new ArrayList<>(new MarkedEvidence(timeline)
                .gaps(
                        failure.message(),
                        numbers,
                        listsEvents ? StoredText.or(failure.texts().story(), failure.story()) : List.of()));
        if (listsEvents) {
            new ListedEvents(failure.story(), timeline)
                    .gaps(failure.facts().arguments())
                    .ifPresent(gaps::addAll);
        }
        return gaps;
    }

    /** All texts that the page can show, except those of the code under test. */
    List<String> texts() {
        List<String> texts = new ArrayList<>();
        List.of(heading, timeline, messages).forEach(data -> addTexts(data, texts));
        return texts;
    }

    private static void addTexts(JsonNode data, List<String> texts) {
        if (data.isString()) {
            texts.add(data.asString());
        } else if (data.path("kind").asString().equals("direct")) {
            return; // arguments and results are data
        } else if (data.isArray()) {
            data.forEach(item -> addTexts(item, texts));
        } else {
            data.properties().stream()
                    .filter(field -> !NOT_OUR_WORDS.contains(field.getKey()))
                    .forEach(field -> addTexts(field.getValue(), texts));
        }
    }
}
