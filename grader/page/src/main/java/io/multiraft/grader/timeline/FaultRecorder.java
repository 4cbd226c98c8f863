// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.sim.TraceRecord;
import io.multiraft.grader.timeline.Timeline.Band;
import io.multiraft.grader.timeline.Timeline.Event;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/** Turns the faults in a trace into events, and into bands that show how long each fault lasts. */
final class FaultRecorder {

    /** A fault in effect. */
    private record ActiveFault(Integer lane, String kind, String text) {}

    private final EventList events;
    private final List<Band> bands = new ArrayList<>();

    /** The faults in effect, with the events that began them. */
    private final Map<ActiveFault, Integer> activeFaults = new LinkedHashMap<>();

    FaultRecorder(EventList events) {
        this.events = events;
    }

    /** Records a line of the trace if it is about a fault. Returns whether it was recorded. */
    boolean recordIfFault(Integer lane, TraceRecord line) {
        String detail = line.detail();
        switch (line.kind()) {
            case "crashes" -> begin(lane, "crash", "crashes");
            case "pauses" -> begin(lane, "pause", "is paused");
            case "resumes" -> end(lane, "pause", "resumes");
            case "clock" -> {
                end(lane, "clock", "has a correct clock again");
                if (!detail.startsWith("1000 ")) {
                    begin(lane, "clock", "has a clock with " + detail.replace(" permille", " ‰ of the correct speed"));
                }
            }
            case "disk" -> {
                end(lane, "disk", "has a normal disk again");
                if (!detail.equals("normal")) {
                    begin(lane, "disk", "has a slow disk: " + detail);
                }
            }
            case "noise" -> {
                end(null, "noise", "messages are no longer lost at random");
                if (!detail.equals("ends")) {
                    begin(null, "noise", "messages are lost, duplicated and delayed at random");
                }
            }
            case "cuts" -> {
                addOrExtend("cut: ", detail);
                activeFaults.putIfAbsent(new ActiveFault(null, "cut", detail), events.current());
            }
            case "heals" -> heal(line);
            case "holds" -> events.add(null, "fault", "some messages are delayed: " + detail);
            case "duplicates" -> events.add(null, "fault", "some messages are duplicated: " + detail);
            default -> {
                return false;
            }
        }
        return true;
    }

    private void heal(TraceRecord line) {
        if (line.node().equals("network")) {
            addOrExtend("healed: ", line.detail());
            endAll(fault -> fault.kind.equals("cut") && fault.text.equals(line.detail()));
        } else if (activeFaults.keySet().stream().anyMatch(fault -> fault.lane == null)) {
            events.add(null, "fault", "all faults of the network are healed");
            endAll(fault -> fault.lane == null);
        }
    }

    /** Adds an event, or extends the last one: links that are cut or healed at the same time share one event. */
    private void addOrExtend(String prefix, String links) {
        Event last = events.last().orElse(null);
        if (last != null && last.lane == null && last.time == events.nowMicros() && last.name.startsWith(prefix)) {
            last.name += ", " + links;
        } else {
            events.add(null, "fault", prefix + links);
        }
    }

    private void begin(Integer lane, String kind, String text) {
        events.add(lane, "fault", text);
        activeFaults.putIfAbsent(new ActiveFault(lane, kind, text), events.current());
    }

    private void end(Integer lane, String kind, String text) {
        Predicate<ActiveFault> isEnded = fault -> Objects.equals(fault.lane, lane) && fault.kind.equals(kind);
        if (activeFaults.keySet().stream().anyMatch(isEnded)) {
            events.add(lane, "fault", text);
            endAll(isEnded);
        }
    }

    /** A node has started, so it is not down any more. */
    void onNodeStarted(int lane) {
        endAll(fault -> Objects.equals(fault.lane, lane) && fault.kind.equals("crash"));
    }

    private void endAll(Predicate<ActiveFault> isEnded) {
        activeFaults.entrySet().removeIf(each -> {
            ActiveFault fault = each.getKey();
            boolean ends = isEnded.test(fault);
            if (ends) {
                bands.add(new Band(fault.lane, fault.kind, fault.text, each.getValue(), events.current()));
            }
            return ends;
        });
    }

    /** All faults; those that are still in effect have no end. */
    List<Band> timeSpans() {
        List<Band> all = new ArrayList<>(bands);
        activeFaults.forEach((fault, from) -> all.add(new Band(fault.lane, fault.kind, fault.text, from, null)));
        all.sort(Comparator.comparingInt(Band::from));
        return all;
    }
}
