// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

/**
 * The middle of a long run, which is simulated but not recorded.
 *
 * @param from the number of its first event
 * @param until the number of the first event after it
 * @param shown an event in between that is recorded nevertheless, with those around it; 0 if there is none
 */
public record OmittedEvents(long from, long until, long shown) {

    private static final long EVENTS_BEFORE_SHOWN = 400;
    private static final long EVENTS_AFTER_SHOWN = 100;
    public static final OmittedEvents NONE = new OmittedEvents(0, 0, 0);

    /** Leaves about {@code recorded} of {@code total} events. A run that is only a little longer stays whole. */
    public static OmittedEvents leaving(long recorded, long total) {
        return total <= recorded * 5 / 4 ? NONE : new OmittedEvents(recorded * 3 / 5, total - recorded * 2 / 5, 0);
    }

    public OmittedEvents except(long event) {
        return new OmittedEvents(from, until, event);
    }

    public boolean contains(long event) {
        boolean isShown = shown > 0 && shown - EVENTS_BEFORE_SHOWN <= event && event <= shown + EVENTS_AFTER_SHOWN;
        return from <= event && event < until && !isShown;
    }

    /** The first recorded event after the omitted {@code event}. */
    long nextRecorded(long event) {
        return event < shown ? shown - EVENTS_BEFORE_SHOWN : until;
    }
}
