// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Turns the sentences of a failed {@link ModelBasedTest} into the events of its story. The trace and the diagram keep all
 * sentences. The components are keys of the catalogue.
 *
 * @param results sentences that say how the code has reacted, and so belong to the event before them
 * @param introductions sentences that belong to the event after them
 * @param repetitive events of which only the last one in a series is told
 * @param ofOneBucket events that are left out if the failure is about other buckets than the one that they name
 */
public record Folding(Set<String> results, Set<String> introductions, Set<String> repetitive, Set<String> ofOneBucket) {
    /** A story with more events is hard to follow.  */
    public static final int MAX_EVENTS = 8;

    /** A story with more words is folded too, to leave room for the message. */
    private static final int MAX_WORDS = 130;

    /** Each sentence is an event. */
    public static final Folding NONE = new Folding(Set.of(), Set.of(), Set.of(), Set.of());

    /** A copy with these {@link #results}. */
    public Folding withResults(String... keys) {
        return new Folding(Set.of(keys), introductions, repetitive, ofOneBucket);
    }

    /** A copy with these {@link #introductions}. */
    public Folding withIntroductions(String... keys) {
        return new Folding(results, Set.of(keys), repetitive, ofOneBucket);
    }

    /** A copy with these {@link #repetitive} events. */
    public Folding withRepetitive(String... keys) {
        return new Folding(results, introductions, Set.of(keys), ofOneBucket);
    }

    /** A copy with these events {@link #ofOneBucket}. */
    public Folding withEventsOfOneBucket(String... keys) {
        return new Folding(results, introductions, repetitive, Set.of(keys));
    }

    /** The events that lead to a failure with these {@code facts}. The last event is never folded. */
    List<Text> apply(List<Text> sentences, Text facts) {
        List<Text> events = joined(sentences);
        if (events.size() <= MAX_EVENTS && Text.sentences(events).toString().split(" ", -1).length <= MAX_WORDS) {
            return events;
        }
        Set<Object> buckets = bucketsIn(facts);
        List<Text> related = IntStream.range(0, events.size())
                .filter(i -> i == events.size() - 1 || !isOfOtherBucket(events.get(i), buckets))
                .mapToObj(events::get)
                .toList();
        List<Text> story = withoutSeries(related);
        if (related.size() < events.size()) {
            story.add(Text.of(RandomSteps.REMARK, Text.of("spec.other-buckets", events.size() - related.size())));
        }
        return story;
    }

    private List<Text> joined(List<Text> sentences) {
        List<List<Text>> events = new ArrayList<>();
        boolean isIntroduced = false;
        for (Text sentence : sentences) {
            if (events.isEmpty() || !(isIntroduced || results.contains(keyOf(sentence)))) {
                events.add(new ArrayList<>());
            }
            events.get(events.size() - 1).add(sentence);
            isIntroduced = introductions.contains(keyOf(sentence));
        }
        return events.stream()
                .map(event -> event.size() == 1 ? event.get(0) : Text.sentences(withoutSeries(event)))
                .toList();
    }

    private boolean isOfOtherBucket(Text event, Set<Object> buckets) {
        return !buckets.isEmpty()
                && ofOneBucket.contains(keyOf(event))
                && Collections.disjoint(buckets, bucketsIn(event));
    }

    private List<Text> withoutSeries(List<Text> events) {
        List<Text> told = new ArrayList<>();
        boolean isInSeries = false;
        for (int i = 0; i < events.size(); i++) {
            Text event = events.get(i);
            if (i + 1 < events.size()
                    && repetitive.contains(keyOf(event))
                    && subjectOf(event).equals(subjectOf(events.get(i + 1)))) {
                isInSeries = true;
            } else {
                told.add(isInSeries ? Text.of("spec.after-similar", event) : event);
                isInSeries = false;
            }
        }
        return told;
    }

    /** The keys of the first sentence and of its first phrase, which tell a reply to Pull from one to Delete. */
    private static List<String> subjectOf(Text event) {
        return event.parts()
                .limit(1)
                .flatMap(Text::parts)
                .limit(2)
                .map(Text::key)
                .toList();
    }

    private static String keyOf(Text sentence) {
        return sentence.parts().findFirst().orElse(sentence).key();
    }

    private static Set<Object> bucketsIn(Text text) {
        return new Finding(null, text).valuesOf(Argument.Type.BUCKET).collect(Collectors.toSet());
    }
}
