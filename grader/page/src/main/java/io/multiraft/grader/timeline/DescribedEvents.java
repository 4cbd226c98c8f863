// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Links the sentences from which a report makes its list of events to the events of the diagram. */
final class DescribedEvents {
    private static final int MAX_SENTENCE_LENGTH = 400;

    private static final class Sentence {
        Text text;

        /** The number of events before this sentence. */
        int position;

        /** The event that it describes; null if that is unknown so far, or if no node has noticed it. */
        Integer event;

        int place() {
            return event == null ? Math.max(0, position - 1) : event;
        }
    }

    private final Simulation simulation;
    private final EventList events;
    private final List<Sentence> sentences = new ArrayList<>();

    DescribedEvents(Simulation simulation, EventList events) {
        this.simulation = simulation;
        this.events = events;
    }

    void add(Text text) {
        Sentence sentence = new Sentence();
        sentence.text = text;
        sentence.position = events.all().size();
        // the test starts a node outside of any event of the simulation
        boolean isStarting =
                events.last().filter(last -> last.kind == EventKind.START).isPresent();
        if (isStarting
                || (simulation.isInEvent() && events.current() >= 0 && events.get(events.current()).lane != null)) {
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
        for (Sentence sentence : sentences) {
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

    /** The last event about each {@linkplain Finding#subjects subject}, which the list in the report keeps, too. */
    List<Integer> lastAboutEachSubject(Finding finding) {
        return finding.subjects().stream()
                .flatMap(isAboutIt -> lastInDiagram(isAboutIt).map(sentence -> sentence.event).stream())
                .toList();
    }

    /** A message is described when it is sent, so its event may come after that of a later sentence. */
    private Optional<Sentence> lastInDiagram(Predicate<Text> condition) {
        return sentences.stream()
                .filter(sentence -> condition.test(sentence.text))
                .reduce((earlier, later) -> earlier.place() > later.place() ? earlier : later);
    }
}
