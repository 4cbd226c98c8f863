// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import java.util.Collection;
import java.util.List;

/**
 * The middle of a long run, which is simulated but not recorded.
 *
 * @param from the number of its first event
 * @param until the number of the first event after it
 * @param evidence events in between that are recorded nevertheless, with those around them
 */
public record OmittedEvents(long from, long until, List<Span> evidence) {
    private static final long EVENTS_BEFORE_EVIDENCE = 400;
    private static final long EVENTS_AFTER_EVIDENCE = 100;

    public static final OmittedEvents NONE = new OmittedEvents(0, 0, List.of());

    /** The events with the numbers from {@code first} up to and including {@code last}. */
    public record Span(long first, long last) {

        /** A single event. */
        public static Span of(long event) {
            return new Span(event, event);
        }
    }

    /** Leaves about {@code recorded} of {@code total} events. A run that is only a little longer stays whole. */
    public static OmittedEvents leaving(long recorded, long total) {
        return total <= recorded * 5 / 4
                ? NONE
                : new OmittedEvents(recorded * 3 / 5, total - recorded * 2 / 5, List.of());
    }

    public OmittedEvents except(Collection<Span> spans) {
        return new OmittedEvents(from, until, List.copyOf(spans));
    }

    public boolean contains(long event) {
        return from <= event
                && event < until
                && evidence.stream()
                        .noneMatch(span -> span.first - EVENTS_BEFORE_EVIDENCE <= event
                                && event <= span.last + EVENTS_AFTER_EVIDENCE);
    }

    /** The first recorded event after the omitted {@code event}. */
    long nextRecorded(long event) {
        return evidence.stream()
                .mapToLong(span -> span.first - EVENTS_BEFORE_EVIDENCE)
                .filter(first -> first > event)
                .reduce(until, Math::min);
    }
}
