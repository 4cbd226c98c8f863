// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.history.ExplainedHistory;
import io.multiraft.grader.check.history.History;
import io.multiraft.grader.check.history.KvModel;
import io.multiraft.grader.check.history.KvModel.Input;
import io.multiraft.grader.check.history.KvModel.Output;
import io.multiraft.grader.check.history.RecordedHistory;
import io.multiraft.grader.check.history.TimeFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class HistoryTimelineTest {
    private static final Pattern DATA = Pattern.compile("id=\"(heading-data|timeline)\">(.*?)</script>");

    /** The JSON data in a page: the heading above the diagram, and the timeline. */
    private record PageData(JsonNode heading, JsonNode timeline) {}

    @TempDir
    private Path folder;

    private final History<Input, Output> history = new History<>();
    private long now;

    private void put(int client, String key, String value) {
        int call = history.recordCall(client, Input.put(key, value), now++);
        history.recordReturn(call, Optional.of(new KvModel.Done()), now++);
    }

    private void read(int client, String key, String value) {
        int call = history.recordCall(client, Input.get(key), now++);
        history.recordReturn(call, Optional.of(new KvModel.Found(value)), now++);
    }

    /** Writes the page of the history, and returns the data in it. */
    private PageData writePage(long maxSteps) throws IOException {
        var recorded = new RecordedHistory<>(new KvModel(), history.operations(), TimeFormat.MICROSECONDS);
        Path page = folder.resolve("page.html");
        HistoryTimeline.writePage(
                page, "a history", ExplainedHistory.of(recorded, recorded.checkPrefixIfUndecided(maxSteps)));
        Matcher data = DATA.matcher(Files.readString(page));
        return new PageData(nextJson(data), nextJson(data));
    }

    private static JsonNode nextJson(Matcher data) throws IOException {
        assertThat(data.find()).isTrue();
        return new ObjectMapper().readTree(data.group(2));
    }

    @Test
    void theImpossibleResultAndTheLastPossibleOneAreTheKeyEvents() throws IOException {
        put(1, "x", "1");
        put(1, "x", "2");
        history.recordCall(3, Input.append("x", "late"), now++);
        read(2, "x", "1");
        PageData page = writePage(1_000_000);

        assertThat(page.heading().get("property").asString()).isEqualTo("Not linearizable");
        assertThat(page.timeline().get("lanes")).hasSize(3);
        assertThat(page.timeline().get("keyEvents").toString())
                .as("call and return of the second put and of the read")
                .isEqualTo("[2,3,5,6]");
        assertThat(page.timeline().at("/events/6/marks/0/text").asString())
                .isEqualTo("get(x) -> \"1\" ✗ but x can only have been \"2\" or \"2late\" at that point");
        assertThat(page.timeline().at("/operations/1/order").asInt()).isEqualTo(2);
        assertThat(page.timeline().at("/operations/2").has("to"))
                .as("never returned")
                .isFalse();
    }

    @Test
    void otherVerdictsAreShownToo() throws IOException {
        for (int i = 0; i < 20; i++) {
            put(1, "x", "" + i);
        }
        assertThat(writePage(1_000_000).heading().get("property").asString()).isEqualTo("Linearizable");
        JsonNode undecided = writePage(15).heading();
        assertThat(undecided.get("property").asString()).isEqualTo("Undecided");
        assertThat(undecided.get("facts").asString()).contains("the first 10 of 20 operations");
    }
}
