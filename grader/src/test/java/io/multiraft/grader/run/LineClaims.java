// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import io.multiraft.grader.code.EventCode;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** The part of {@link PageClaims} that is about the labels beside lines of code. A new kind of label needs a claim. */
final class LineClaims {
    private static final Pattern REPLY = Pattern.compile("replies to (\\S+): .*", Pattern.DOTALL);
    private static final Pattern REQUEST = Pattern.compile("sends \\w+ to (\\S+): .*", Pattern.DOTALL);
    private static final Pattern RAFT_REPLY = Pattern.compile("replies to \\S+: term=.*");
    private static final Pattern SCALAR_READING = Pattern.compile("\\S+ = (\\w+)(?: since event (\\d+))?");

    /** The messages of the last events may still wait for a disk when the run ends. */
    private static final long LONGEST_SYNC_MICROS = 1_000_000;

    private final JsonNode timeline;
    private final ListMultimap<Integer, JsonNode> sent = ArrayListMultimap.create();

    LineClaims(JsonNode timeline) {
        this.timeline = timeline;
        timeline.path("messages")
                .forEach(message -> sent.put(message.path("event").asInt(-1), message));
    }

    List<String> falseLabels() {
        List<String> wrong = new ArrayList<>();
        for (int index = 0; index < timeline.path("events").size(); index++) {
            for (JsonNode call : event(index).at("/code/calls")) {
                JsonNode method = timeline.at("/listing/methods/" + call.path("method"));
                for (JsonNode label : Iterables.concat(call.path("notes"), call.path("values"))) {
                    if (!hasRun(call, label.path("line").asInt()) || !holds(label, call, method, index)) {
                        wrong.add(label + " in " + method.path("name") + " of event "
                                + event(index).path("number"));
                    }
                }
            }
        }
        return wrong;
    }

    private JsonNode event(int index) {
        return timeline.path("events").get(index);
    }

    private static boolean hasRun(JsonNode call, int line) {
        return call.path("ran").valueStream().anyMatch(number -> number.asInt() == line);
    }

    private boolean holds(JsonNode label, JsonNode call, JsonNode method, int index) {
        String text = label.path("text").asString();
        String source = method.path("source").toString();
        String line = method.at("/source/" + label.path("line")).asString();
        return switch (EventCode.Kind.valueOf(label.path("kind").asString())) {
            case MESSAGE ->
                isSent(text, index)
                        && (!RAFT_REPLY.matcher(text).matches()
                                || method.path("path").asString().contains("/lab1/"));
            case WRITE ->
                text.startsWith("writes to the state") || event(index).has("writes") || sharesItsHandler(index);
            case TIMER -> line.contains("(");
            case FIELD ->
                !text.contains(" → ")
                        || event(index)
                                .path("variables")
                                .has(label.path("field").asString())
                        || event(index).path("kind").asString().equals("direct")
                        || text.contains(" = ");
            case RESULT -> source.contains("return") || method.path("lambda").asBoolean();
            case READ -> hasValue(label, index);
            case EXCEPTION ->
                call.path("values").findValuesAsString("kind").stream().noneMatch("RESULT"::equals);
        };
    }

    /** A test that calls a server within a handler splits that handler into several events. The last one has the writes. */
    private boolean sharesItsHandler(int index) {
        return timeline.path("events")
                .path(index + 1)
                .path("number")
                .equals(event(index).path("number"));
    }

    private boolean isSent(String text, int index) {
        boolean isReply = REPLY.matcher(text).matches();
        Matcher said = (isReply ? REPLY : REQUEST).matcher(text);
        return said.matches()
                && (sent.get(index).stream()
                                .anyMatch(message -> message.has("reply") == isReply
                                        && timeline.at("/lanes/" + message.path("to") + "/name")
                                                .asString()
                                                .equals(said.group(1)))
                        || event(index).has("discarded")
                        || recordingEndsSoonAfter(index));
    }

    private boolean recordingEndsSoonAfter(int index) {
        int end = index;
        while (end < timeline.path("events").size() - 1
                && !event(end).path("kind").asString().equals("earlier")) {
            end++;
        }
        return event(end).path("time").asLong() - event(index).path("time").asLong() < LONGEST_SYNC_MICROS;
    }

    /** The event has not changed the field. A simple value is the one that the named event has recorded. */
    private boolean hasValue(JsonNode label, int index) {
        String field = label.path("field").asString();
        Matcher said = SCALAR_READING.matcher(label.path("text").asString());
        for (int earlier = index; earlier >= 0 && said.matches(); earlier--) {
            JsonNode event = event(earlier);
            if (event.path("lane").equals(event(index).path("lane"))
                    && event.path("variables").has(field)) {
                return event.path("variables").path(field).asString().equals(said.group(1))
                        && (said.group(2) == null || event.path("number").asLong() <= Long.parseLong(said.group(2)));
            }
        }
        return !said.matches() && !event(index).path("variables").has(field);
    }
}
