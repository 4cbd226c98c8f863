// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import io.multiraft.grader.text.Argument;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * Checks that the events in a report are about its failure. For each server, client, key and bucket that the finding
 * names, the list must have the last event that mentions it, and the page must mark that event.
 *
 * <p>The code that selects the events compares typed values. This check reads the English words of the finished report
 * and page instead, so that the two do not share their mistakes.
 */
final class ListedEvents {
    /** Report and page may cut a longer sentence at different places. */
    private static final int COMPARED_LENGTH = 300;

    private static final Pattern SERVER_OF_GROUP = Pattern.compile("g(\\d+)-\\w+");

    private record Subject(String name, Pattern mention) {
        static Optional<Subject> of(Argument argument) {
            String value = argument.value().toString();
            String word = Pattern.quote(value) + "(?![\\w-])";
            return switch (argument.type()) {
                case SERVER, CLIENT -> Optional.of(new Subject(value, Pattern.compile("(?<![\\w-])" + word)));
                case KEY ->
                    Optional.of(new Subject(value, Pattern.compile(value.startsWith("\"") ? word : '"' + word + '"')));
                case BUCKET ->
                    Optional.of(
                            new Subject("bucket " + value, Pattern.compile("[Bb]uckets? (\\d+(, | and ))*" + word)));
                default -> Optional.empty();
            };
        }

        boolean isIn(String sentence) {
            return mention.matcher(sentence).find();
        }

        /** Lab 4 tells most events for a whole group, whose servers have names like {@code g1-2}. */
        boolean hasGroupIn(String sentence) {
            Matcher server = SERVER_OF_GROUP.matcher(name);
            return server.matches()
                    && Pattern.compile("[Gg]roups? (\\[(\\d+, )*)?" + server.group(1) + "\\b")
                            .matcher(sentence)
                            .find();
        }
    }

    private record Sentence(String words, boolean isOfNode, boolean isMarked) {}

    private final List<String> listed;
    private final JsonNode timeline;
    private final List<Sentence> sentences = new ArrayList<>();

    /** {@code listed} has the lines of the report, and {@code timeline} the whole run as the page has it. */
    ListedEvents(List<String> listed, JsonNode timeline) {
        this.listed = listed;
        this.timeline = timeline;
        List<Integer> marked =
                timeline.path("keyEvents").valueStream().map(JsonNode::asInt).toList();
        for (int index = 0; index < timeline.path("events").size(); index++) {
            JsonNode event = timeline.path("events").get(index);
            for (JsonNode words : event.path("sentences")) {
                sentences.add(new Sentence(words.asString(), event.has("lane"), marked.contains(index)));
            }
        }
    }

    /** What the list or the page lacks for a finding with these arguments; empty if the test describes no events. */
    Optional<List<String>> gaps(List<Argument> arguments) {
        if (sentences.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(arguments.stream()
                .flatMap(argument -> Subject.of(argument).stream())
                .flatMap(subject -> gapOf(subject).stream())
                .distinct()
                .toList());
    }

    private Optional<String> gapOf(Subject subject) {
        Optional<Sentence> last =
                sentences.stream().filter(each -> subject.isIn(each.words())).reduce((earlier, later) -> later);
        if (last.isEmpty()) {
            return Optional.of("no listed event mentions " + subject.name())
                    .filter(gap -> hasSentMessage(subject)
                            && !isOnlyNodeUnderTest(subject)
                            && listed.stream().noneMatch(line -> subject.isIn(line) || subject.hasGroupIn(line)));
        }
        String words = last.get().words();
        String beginning = words.substring(0, Math.min(words.length(), COMPARED_LENGTH));
        if (listed.stream().noneMatch(line -> line.contains(beginning))) {
            return Optional.of("the list lacks the last event of " + subject.name() + ": " + words);
        }
        return Optional.of("the page does not mark the last event of " + subject.name() + ": " + words)
                .filter(gap -> last.get().isOfNode() && !last.get().isMarked());
    }

    /** Each step of the test is then about this node, even one that only lets time pass. */
    private boolean isOnlyNodeUnderTest(Subject subject) {
        return timeline.path("lanes")
                .valueStream()
                .filter(lane -> !lane.path("role").asString().equals("test"))
                .map(lane -> lane.path("name").asString())
                .toList()
                .equals(List.of(subject.name()));
    }

    private boolean hasSentMessage(Subject subject) {
        return timeline.path("messages")
                .valueStream()
                .map(message -> timeline.path("lanes").path(message.path("from").asInt()))
                .anyMatch(lane -> lane.path("name").asString().equals(subject.name()));
    }
}
