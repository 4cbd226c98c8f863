// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.sim.TraceRecord;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.Band;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Turns the faults in a trace into events, and into bands that show how long each fault lasts. */
final class FaultRecorder {

    /** A fault in effect. */
    private record ActiveFault(Integer lane, String kind, String text) {}

    private static final Pattern NUMBER = Pattern.compile("\\d+");

    private final EventList events;
    private final List<Band> bands = new ArrayList<>();

    /** The faults in effect, with the events that began them. */
    private final Map<ActiveFault, Integer> activeFaults = new LinkedHashMap<>();

    /** The latest event of each kind of line that names links. */
    private final Map<String, Integer> eventOfLinks = new HashMap<>();

    FaultRecorder(EventList events) {
        this.events = events;
    }

    /** Records a line of the trace if it is about a fault. Returns whether it was recorded. */
    boolean recordIfFault(Integer lane, TraceRecord line) {
        String detail = line.detail();
        switch (line.kind()) {
            case "crashes" -> begin(lane, "crash", Text.format("page.crashes"));
            case "pauses" -> begin(lane, "pause", Text.format("page.paused"));
            case "resumes" -> end(lane, "pause", Text.format("page.resumes"));
            case "clock" -> {
                end(lane, "clock", Text.format("page.correct-clock"));
                numberIn(detail)
                        .filter(permille -> !permille.equals("1000"))
                        .ifPresent(permille -> begin(lane, "clock", Text.format("page.wrong-clock", permille)));
            }
            case "disk" -> {
                end(lane, "disk", Text.format("page.normal-disk"));
                numberIn(detail).ifPresent(micros -> begin(lane, "disk", Text.format("page.slow-disk", micros)));
            }
            case "noise" -> {
                end(null, "noise", Text.format("page.noise-ends"));
                numberIn(detail).ifPresent(loss -> begin(null, "noise", Text.format("page.noise")));
            }
            case "cuts" -> {
                addOrExtend(line, Text.format("page.cut", detail));
                activeFaults.putIfAbsent(new ActiveFault(null, "cut", detail), events.current());
            }
            case "heals" -> heal(line);
            case "holds" -> events.add(null, EventKind.FAULT, Text.format("page.delayed", detail));
            case "duplicates" -> events.add(null, EventKind.FAULT, Text.format("page.duplicated", detail));
            default -> {
                return false;
            }
        }
        return true;
    }

    /** The size of a fault; a line that ends the fault has none. */
    private static Optional<String> numberIn(String detail) {
        return NUMBER.matcher(detail).results().map(MatchResult::group).findFirst();
    }

    private void heal(TraceRecord line) {
        if (line.node().equals("network")) {
            addOrExtend(line, Text.format("page.healed", line.detail()));
            endAll(fault -> fault.kind.equals("cut") && fault.text.equals(line.detail()));
        } else if (activeFaults.keySet().stream().anyMatch(fault -> fault.lane == null)) {
            events.add(null, EventKind.FAULT, Text.format("page.all-healed"));
            endAll(fault -> fault.lane == null);
        }
    }

    /** Adds an event, or extends the last one: links that are cut or healed at the same time share one event. */
    private void addOrExtend(TraceRecord line, String text) {
        int last = events.all().size() - 1;
        if (Objects.equals(eventOfLinks.get(line.kind()), last) && events.get(last).time == events.nowMicros()) {
            events.get(last).name += ", " + line.detail();
        } else {
            events.add(null, EventKind.FAULT, text);
            eventOfLinks.put(line.kind(), events.current());
        }
    }

    private void begin(Integer lane, String kind, String text) {
        events.add(lane, EventKind.FAULT, text);
        activeFaults.putIfAbsent(new ActiveFault(lane, kind, text), events.current());
    }

    private void end(Integer lane, String kind, String text) {
        Predicate<ActiveFault> isEnded = fault -> Objects.equals(fault.lane, lane) && fault.kind.equals(kind);
        if (activeFaults.keySet().stream().anyMatch(isEnded)) {
            events.add(lane, EventKind.FAULT, text);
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
