// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.code.PendingNote;
import io.multiraft.grader.probe.Recording;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.timeline.Timeline.Event;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads the fields of nodes, which takes longer than simulating. In the last events of a run, it reads them all. Before,
 * it reads only those of the highest lab, only when this code has changed something, and only so many times.
 */
final class FieldRecorder {
    private static final int MAX_EARLY_READINGS = 1_500;
    private static final Variables UNREAD = Variables.read(List.of());

    private final VariableChanges changes = new VariableChanges();
    private final CodeRecorder code;
    private final long allFromEvent;

    /** The lab whose fields were read last. Config servers start before it is known that there is a higher one. */
    private final Map<Integer, Integer> labsOfLanes = new HashMap<>();

    private int earlyReadings;

    /** With {@link Long#MAX_VALUE}, no fields are read. */
    FieldRecorder(CodeRecorder code, long allFromEvent) {
        this.code = code;
        this.allFromEvent = allFromEvent;
        this.earlyReadings = allFromEvent == Long.MAX_VALUE ? MAX_EARLY_READINGS : 0;
    }

    /** The fields of {@code node} after {@code event}; empty if those that were read last are still valid. */
    Optional<Variables> read(SimNode node, Event event, Recording recording) {
        if (event.number >= allFromEvent) {
            return Optional.of(Variables.read(node.objectsUnderTest()));
        } else if (event.kind != EventKind.START && !recording.hasChangesBy(code.highestLab())) {
            boolean isOfOtherLab = labsOfLanes.getOrDefault(event.lane, code.highestLab()) != code.highestLab();
            return isOfOtherLab ? Optional.of(UNREAD) : Optional.empty();
        }
        labsOfLanes.put(event.lane, code.highestLab());
        return Optional.of(
                earlyReadings++ < MAX_EARLY_READINGS
                        ? Variables.readOfLab(node.objectsUnderTest(), code.highestLab())
                        : UNREAD);
    }

    /** Gives {@code event} the changes of all events that are left out. */
    void catchUp(SimNode node, Event event) {
        if (allFromEvent != Long.MAX_VALUE) {
            earlyReadings = 0;
            changes.record(
                    event,
                    Variables.readOfLab(node.objectsUnderTest(), code.highestLab())
                            .rows());
        }
    }

    /** Gives {@code event} its code, and the changes of its {@code fields}. */
    void record(
            int lane,
            Event event,
            Recording recording,
            Optional<Variables> fields,
            Function<Recording.Output, Optional<PendingNote>> describe) {
        Map<String, String> before = changes.latest(lane);
        code.record(event, recording, before, fields.orElse(UNREAD), describe);
        fields.ifPresent(read -> changes.record(event, read.rows(), FieldNotes.reassignedRows(read, recording)));
        event.hasKnownFields = (event.kind == EventKind.START || !before.isEmpty())
                && !changes.latest(lane).isEmpty();
    }
}
