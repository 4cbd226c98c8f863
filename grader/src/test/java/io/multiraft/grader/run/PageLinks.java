// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.Json;
import io.multiraft.grader.testing.Tab;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Follows each link that names an event on a failure page, and checks that it arrives there. */
public record PageLinks(Tab tab) {
    private static final Pattern NUMBER = Pattern.compile("event (\\d+)[^\"]*$");
    private static final Pattern TIME = Pattern.compile("\\d+\\.\\d{6} s");

    /** A selector for each visible element that the given one finds. */
    private static final String SELECTORS = """
            [...document.querySelectorAll('%s')].filter((link) => link.checkVisibility()).map((link) => {
              let path = '';
              for (; !link.id; link = link.parentElement) {
                path = ` > :nth-child(${[...link.parentElement.children].indexOf(link) + 1})${path}`;
              }
              return `#${link.id}${path}`;
            })""";

    /** Opens {@code page}, and follows the links of each marked event. Returns the words of those in its code. */
    public List<String> followAll(Path page) throws IOException, InterruptedException {
        tab.open(page.toUri());
        JsonNode timeline = Json.parse(tab.text("#timeline"), JsonNode.class);
        JsonNode events = timeline.path("events");
        int focus = timeline.path("focus").asInt();
        if (timeline.at("/story/mistake").isObject()) {
            assertThat(events.path(focus).path("number")).isEqualTo(timeline.at("/story/mistake/event"));
        }
        if (!tab.texts("body.empty").isEmpty()) {
            followCalls();
            return List.of();
        }
        assertShows(events, focus, "the opened page");
        List<String> labels = new ArrayList<>();
        for (JsonNode index : timeline.path("keyEvents")) {
            String button = "[data-marked='" + index + "']";
            JsonNode event = events.get(index.asInt());
            tab.click(button);
            assertShows(events, index.asInt(), button);
            for (String link : visible("#code button.of-read, #panel .link")) {
                String words = tab.text(link);
                if (link.startsWith("#panel") || !labels.contains(words)) {
                    follow(link, words);
                    labels.add(words);
                    tab.click(button);
                }
            }
            if (event.has("cause")) {
                tab.click("#panel .steps button");
                assertShows(events, event.path("cause").asInt(), "the cause of " + button);
            }
        }
        tab.press("v");
        assertShows(events, focus, "the key v");
        return labels.stream().filter(NUMBER.asPredicate()).toList();
    }

    private void follow(String link, String words) throws IOException, InterruptedException {
        tab.click(link);
        Matcher number = NUMBER.matcher(words);
        if (number.find()) {
            assertThat(tab.text("#panel .when")).as(words).endsWith(", event " + number.group(1));
            assertThat(tab.text("#code [role=status]")).as(words).endsWith("got its value in this event.");
        }
        Matcher time = TIME.matcher(words);
        if (time.find()) {
            assertThat(tab.text("#panel .when")).as(words).startsWith(time.group());
        }
    }

    /** In a test without a network, each call has a button. */
    private void followCalls() throws IOException, InterruptedException {
        for (String button : visible(".code-button")) {
            String call = tab.text(button + " + div var").replaceFirst(",.*", "");
            tab.click(button);
            assertThat(tab.text("#code h2")).isEqualTo("Code of " + call);
        }
    }

    /** In a test in which no time passes, all events have the same number, so the selected row is checked, too. */
    private void assertShows(JsonNode events, int index, String link) throws IOException, InterruptedException {
        assertThat(tab.text("#panel .when"))
                .as(link)
                .endsWith(", event " + events.get(index).path("number"));
        tab.await(".event[aria-current][data-event='" + index + "']");
    }

    private List<String> visible(String selector) throws IOException, InterruptedException {
        return tab.evaluate(SELECTORS.formatted(selector))
                .valueStream()
                .map(JsonNode::asString)
                .toList();
    }
}
