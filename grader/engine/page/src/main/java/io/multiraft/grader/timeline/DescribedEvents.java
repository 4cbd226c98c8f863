// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Mistake;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.Story;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.Event;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Links the sentences from which a report makes its list of events to the events of the diagram. It has all sentences,
 * also those that the test leaves out of its list, and so it decides which ones are the {@linkplain Story evidence}.
 */
final class DescribedEvents {
    private static final int MAX_SENTENCE_LENGTH = 400;

    /** The arrival of a message can be overtaken by the events of so many later sentences. */
    private static final int MAX_OVERTAKING = 50;

    private static final class Sentence {
        Text text;

        /** The number of events before this sentence. */
        int position;

        /** The number of the simulation's last event at that time. */
        long number;

        boolean isOmitted;

        /** The event that it describes; null if that is unknown so far, or if no node has noticed it. */
        Integer event;

        int place() {
            return event == null ? Math.max(0, position - 1) : event;
        }
    }

    private final Simulation simulation;
    private final EventList events;
    private final List<Sentence> sentences = new ArrayList<>();
    private final Set<Sentence> evidence = new LinkedHashSet<>();

    DescribedEvents(Simulation simulation, EventList events) {
        this.simulation = simulation;
        this.events = events;
    }

    void add(Text text, boolean isOmitted) {
        Sentence sentence = new Sentence();
        sentence.text = text;
        sentence.position = events.all().size();
        sentence.number = simulation.eventCount();
        sentence.isOmitted = isOmitted;
        // the test starts a node outside of any event of the simulation
        boolean isStarting =
                events.last().filter(last -> last.kind == EventKind.START).isPresent();
        boolean isInHandler =
                simulation.isInEvent() && events.current() >= 0 && events.get(events.current()).lane != null;
        if (!isOmitted && (isStarting || isInHandler)) {
            sentence.event = events.current();
        }
        sentences.add(sentence);
    }

    @SuppressWarnings("ReferenceEquality") // other sentences may be equal
    void replace(Text earlier, Text exact) {
        lastThat(text -> text == earlier).ifPresent(sentence -> sentence.text = exact);
    }

    private Optional<Sentence> lastThat(Predicate<Text> condition) {
        return sentences.reversed().stream()
                .filter(sentence -> condition.test(sentence.text))
                .findFirst();
    }

    /** Gives the events of the finished run their sentences. One without an event stays with the step of the test. */
    void finish() {
        for (Sentence sentence : Iterables.filter(sentences, each -> !each.isOmitted)) {
            if (sentence.event == null) {
                sentence.event = firstEventOfStep(sentence.position).orElse(null);
            }
            Event event = events.get(sentence.place());
            event.sentences.add(sentence.text.limitedTo(MAX_SENTENCE_LENGTH).toString());
        }
    }

    /** If the step sends a message, this is the event in which the receiver handles it. */
    private Optional<Integer> firstEventOfStep(int position) {
        return IntStream.range(position, events.all().size())
                .takeWhile(index -> events.get(index).kind != EventKind.STEP)
                .filter(index -> events.get(index).lane != null)
                .mapToObj(index -> events.get(index).kind == EventKind.SEND ? arrival(index) : index)
                .findFirst();
    }

    private int arrival(int sending) {
        return IntStream.range(sending, events.all().size())
                .filter(index -> events.get(index).kind == EventKind.MESSAGE
                        && Integer.valueOf(sending).equals(events.get(index).cause))
                .findFirst()
                .orElse(sending);
    }

    /**
     * Decides on the evidence, and returns the events that the page must mark. The evidence is what has led to the
     * {@code mistake}, or else to the {@code facts}: the last sentence about each of its {@linkplain Finding#subjects
     * subjects}, and that of each of the {@code causes}.
     */
    List<Integer> findEvidence(Text facts, Optional<Mistake> mistake, List<Integer> causes) {
        List<Sentence> ofFinding = lastAboutEachSubject(facts, Integer.MAX_VALUE);
        int wrongEvent = causes.isEmpty() ? Integer.MAX_VALUE : causes.getFirst();
        evidence.addAll(mistake.map(first -> lastAboutEachSubject(first.facts(), wrongEvent))
                .orElse(ofFinding));
        causes.forEach(cause -> lastInDiagram(_ -> true, cause).ifPresent(evidence::add));
        sentences.stream().filter(sentence -> Story.isEvidence(sentence.text)).forEach(evidence::add);
        return Stream.concat(evidence.stream(), ofFinding.stream())
                .flatMap(sentence -> Stream.ofNullable(sentence.event))
                .toList();
    }

    private List<Sentence> lastAboutEachSubject(Text facts, int lastEvent) {
        return new Finding(null, facts)
                .subjects().stream()
                        .flatMap(isAboutIt -> lastInDiagram(isAboutIt, lastEvent).stream())
                        .toList();
    }

    /** A message is described when it is sent, so its event may come after that of a later sentence. */
    private Optional<Sentence> lastInDiagram(Predicate<Text> condition, int lastEvent) {
        return sentences.reversed().stream()
                .filter(sentence -> sentence.place() <= lastEvent && condition.test(sentence.text))
                .limit(MAX_OVERTAKING)
                .reduce((later, earlier) -> earlier.place() > later.place() ? earlier : later);
    }

    /** See {@link Story#withEvidence(List, List, Set)}; empty if the test has described no event. */
    Optional<List<Text>> story(List<Text> lines) {
        Set<Text> texts = Sets.newIdentityHashSet();
        evidence.forEach(sentence -> texts.add(sentence.text));
        List<Text> described = sentences.stream().map(sentence -> sentence.text).toList();
        return described.isEmpty() ? Optional.empty() : Optional.of(Story.withEvidence(lines, described, texts));
    }

    Stream<Long> numbersOfEvidence() {
        return evidence.stream().map(sentence -> sentence.number);
    }
}
