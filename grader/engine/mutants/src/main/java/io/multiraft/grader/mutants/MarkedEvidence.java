// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import io.multiraft.grader.spec.Story;
import io.multiraft.grader.spec.StoryTrait;
import io.multiraft.grader.text.Text;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Checks that each event and each command that a report names exists in the run of its page, and is marked there. Like
 * {@link ListedEvents}, it reads the English words.
 */
final class MarkedEvidence {
    /** Report and page may cut a longer sentence at different places. */
    private static final int COMPARED_LENGTH = 300;

    private static final Pattern RETURNED =
            Pattern.compile("client (\\d+)(?:: .*?, called at [\\d.]+ s,|, which) returned at ([\\d.]+) s");
    private static final Pattern TOKEN = Pattern.compile("token (\\d+\\.\\d+)");
    private static final Pattern NUMBERED_COMMAND = Pattern.compile("command \\d+ of client -?\\d+\\b");

    private final JsonNode timeline;
    private final List<JsonNode> events;
    private final List<Integer> marked;

    MarkedEvidence(JsonNode timeline) {
        this.timeline = timeline;
        this.events = timeline.path("events").valueStream().toList();
        this.marked =
                timeline.path("keyEvents").valueStream().map(JsonNode::asInt).toList();
    }

    /**
     * What the page lacks.
     *
     * @param numbers the events that the report names by their numbers
     * @param listed the events that it lists; none if it lists faults
     */
    List<String> gaps(String message, List<Long> numbers, List<Text> listed) {
        if (events.size() <= 1 || events.getFirst().path("kind").asString().equals("direct")) {
            return List.of(); // there is no diagram
        }
        return Stream.of(
                        numbers.stream()
                                .filter(number -> number > 0 && !marksEvent(number))
                                .map(number -> "the page does not mark event " + number),
                        unmarked(RETURNED, message, this::marksResult),
                        unmarked(TOKEN, message, token -> marksWrite(token.group(1) + ";")),
                        unmarked(NUMBERED_COMMAND, message, command -> marksMention(command.group())),
                        listed.stream().flatMap(line -> gapOf(line).stream()))
                .flatMap(gaps -> gaps)
                .distinct()
                .toList();
    }

    private static Stream<String> unmarked(Pattern pattern, String message, Predicate<MatchResult> isMarked) {
        return pattern.matcher(message)
                .results()
                .filter(isMarked.negate())
                .map(named -> "the page does not mark the command of: " + named.group());
    }

    private Stream<JsonNode> markedEvents() {
        return marked.stream().map(events::get);
    }

    private boolean marksEvent(long number) {
        JsonNode end = events.getLast();
        if (end.path("number").asLong() == number) { // no handler has run if a limit has ended the run
            return !end.has("cause") || marked.contains(end.path("cause").asInt());
        }
        return markedEvents().anyMatch(event -> event.path("number").asLong() == number) || marksSenderAt(number);
    }

    /** A message that has waited for the disk leaves in a later event than the one that has produced it. */
    private boolean marksSenderAt(long number) {
        long earliest = events.stream()
                .filter(event -> event.path("number").asLong() < number)
                .mapToLong(event -> event.path("time").asLong())
                .max()
                .orElse(0);
        return timeline.path("messages")
                .valueStream()
                .filter(message -> marked.contains(message.path("event").asInt(-1)))
                .anyMatch(message -> message.path("sent").asLong() >= earliest
                        && events.get(message.path("event").asInt())
                                        .path("number")
                                        .asLong()
                                < number);
    }

    private Stream<JsonNode> markedOperations() {
        return timeline.path("operations")
                .valueStream()
                .filter(operation -> marked.contains(
                        operation.path("to").asInt(operation.path("from").asInt())));
    }

    private boolean marksResult(MatchResult named) {
        long micros = new BigDecimal(named.group(2)).movePointRight(6).longValue();
        return markedOperations()
                .filter(operation -> operation.has("to"))
                .anyMatch(operation ->
                        events.get(operation.path("to").asInt()).path("time").asLong() == micros
                                && timeline.at("/lanes/" + operation.path("lane") + "/name")
                                        .asString()
                                        .equals("c" + named.group(1)));
    }

    private boolean marksWrite(String token) {
        return markedOperations()
                .anyMatch(operation -> operation.path("writes").asBoolean()
                        && operation.path("text").asString().contains(token));
    }

    /** Not every test has a sentence for each of its commands. */
    private boolean marksMention(String command) {
        Predicate<String> mentions =
                Pattern.compile(Pattern.quote(command) + "\\b").asPredicate();
        Predicate<JsonNode> isMentioned =
                event -> event.has("lane") && sentencesOf(event).anyMatch(mentions);
        return events.stream().noneMatch(isMentioned) || markedEvents().anyMatch(isMentioned);
    }

    private Optional<String> gapOf(Text line) {
        if (Story.isRemark(line) || line.has(StoryTrait.OMISSION)) {
            return Optional.empty();
        }
        String words = line.toString();
        Predicate<JsonNode> isTold = event -> sentencesOf(event)
                .anyMatch(sentence ->
                        words.contains(sentence.substring(0, Math.min(sentence.length(), COMPARED_LENGTH))));
        List<JsonNode> told = events.stream().filter(isTold).toList();
        if (told.isEmpty()) {
            return Optional.of("the run has no such event: " + words)
                    .filter(_ -> Story.isEvidence(line) || !timeline.has("omission"));
        }
        // a step that no node has noticed has nothing to mark
        boolean isMarked = told.stream().anyMatch(event -> !event.has("lane"))
                || markedEvents().anyMatch(isTold);
        return Optional.of("the page does not mark the evidence: " + words)
                .filter(_ -> Story.isEvidence(line) && !isMarked);
    }

    private static Stream<String> sentencesOf(JsonNode event) {
        return event.path("sentences").valueStream().map(JsonNode::asString);
    }
}
