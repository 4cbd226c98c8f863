// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.grader.timeline.Timeline.Lane;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExplainingEventsTest {
    private static final List<Lane> LANES = List.of(new Lane("n1", "", "server"));

    private static Event event(String mark) {
        Event event = new Event();
        event.lane = 0;
        event.kind = "task";
        event.mark(mark, mark);
        return event;
    }

    @Test
    void theLastSnapshotIsAKeyEventIfTheMessageMentionsASnapshot() {
        List<Event> events =
                List.of(event("snapshot"), event("snapshot"), event("apply"), event("apply"), event("apply"));
        ExplainingEvents keyEvents = new ExplainingEvents(LANES, events, new ClientOperations());
        Violation withSnapshot =
                new Violation(Property.EXACTLY_ONCE, "n1 has installed a snapshot, and then appended twice.");
        assertThat(keyEvents.find(withSnapshot, 4)).contains(1).doesNotContain(0);
        Violation withoutSnapshot = new Violation(Property.EXACTLY_ONCE, "n1 has appended twice.");
        assertThat(keyEvents.find(withoutSnapshot, 4)).doesNotContain(0, 1);
    }
}
