// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Turns the sentences of a failed {@link ModelBasedTest} into the events of its story. The trace and the diagram keep all
 * sentences. Each sentence declares its part in the story with a {@link StoryTrait}.
 *
 * @param introductions the traits of the sentences that belong to the event after them
 * @param isRoutine whether a sentence can be left out of a long story, given the facts of the failure
 */
public record Folding(Set<StoryTrait> introductions, BiPredicate<Text, Text> isRoutine) {
    /** A story with more events is hard to follow. */
    public static final int MAX_EVENTS = 8;

    /** A story with more words is folded too, to leave room for the message. */
    private static final int MAX_WORDS = 130;

    /** No event is routine. */
    public static final Folding WITHOUT_ROUTINE =
            new Folding(Set.of(StoryTrait.INTRODUCTION), (sentence, facts) -> false);

    /**
     * The events that lead to a failure with these {@code facts}. A short story is complete. A long one keeps its last
     * event, and the last sentence about each {@linkplain Finding#subjects subject} of the failure.
     *
     * @param repeated those of the sentences that were repeated later, and so may be the last about a subject, too
     */
    List<Text> apply(List<Text> sentences, List<Text> repeated, Text facts) {
        List<List<Text>> withResults = groups(
                        sentences, (previous, next) -> firstSentence(next).is(StoryTrait.REACTION))
                .toList();
        List<Text> complete =
                introduced(withResults.stream().map(Text::sentences).toList());
        if (isShort(complete)) {
            return complete;
        }
        Set<Text> essential = Story.lastAboutEachSubject(sentences, facts);
        essential.addAll(Story.lastAboutEachSubject(repeated, facts));
        List<Text> events = new ArrayList<>();
        for (List<Text> parts : withResults) {
            events.add(Text.sentences(withoutSeries(parts, essential)));
            if (parts.stream().anyMatch(essential::contains)) {
                essential.add(events.getLast());
            }
        }
        List<Text> whole = introduced(events);
        if (isShort(whole)) {
            return whole;
        }
        List<Text> told = IntStream.range(0, events.size())
                .filter(i -> i == events.size() - 1
                        || essential.contains(events.get(i))
                        || !isRoutine.test(firstSentence(events.get(i)), facts))
                .mapToObj(events::get)
                .toList();
        List<Text> story = new ArrayList<>(introduced(withoutSeries(told, essential)));
        if (told.size() < events.size()) {
            story.add(Text.of(RandomSteps.REMARK, Text.of("spec.routine-left-out")));
        }
        return story;
    }

    private static boolean isShort(List<Text> events) {
        return events.size() <= MAX_EVENTS && Text.sentences(events).toString().split(" ", -1).length <= MAX_WORDS;
    }

    private List<Text> introduced(List<Text> events) {
        return groups(events, (previous, next) -> introductions.stream().anyMatch(firstSentence(previous)::is))
                .map(Text::sentences)
                .toList();
    }

    private static List<Text> withoutSeries(List<Text> events, Set<Text> essential) {
        return groups(
                        events,
                        (previous, next) -> firstSentence(next).is(StoryTrait.REPETITIVE)
                                && !essential.contains(previous)
                                && subjectOf(previous).equals(subjectOf(next)))
                .map(series -> series.size() == 1 ? series.get(0) : Text.of("spec.after-similar", series.getLast()))
                .toList();
    }

    private static Stream<List<Text>> groups(List<Text> texts, BiPredicate<Text, Text> belongTogether) {
        List<List<Text>> groups = new ArrayList<>();
        for (int i = 0; i < texts.size(); i++) {
            if (i == 0 || !belongTogether.test(texts.get(i - 1), texts.get(i))) {
                groups.add(new ArrayList<>());
            }
            groups.getLast().add(texts.get(i));
        }
        return groups.stream();
    }

    /** The keys of the first sentence and of its first phrase, which tell a reply to Pull from one to Delete. */
    private static List<String> subjectOf(Text event) {
        return firstSentence(event).parts().limit(2).map(Text::key).toList();
    }

    private static Text firstSentence(Text event) {
        // called for each sentence of each execution while shrinking, where Text.parts is too slow
        return event.joinsSentences() ? firstSentence((Text) event.values().get(0)) : event;
    }
}
