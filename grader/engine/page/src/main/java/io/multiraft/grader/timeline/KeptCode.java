// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.collect.Iterables;
import io.multiraft.grader.code.RecordedCode;
import io.multiraft.grader.timeline.Timeline.Event;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The code of the events so far, within a limit. Beyond it, old events lose their code. The first and the latest event
 * of each node with a given {@linkplain Event#path path} keep theirs, because they show how a repetition began.
 */
final class KeptCode {
    /** In calls and notes. */
    private static final int MAX_ITEMS = 200_000;

    private static final int MAX_PATHS = 1_000;

    private record PathOfLane(Integer lane, long path) {}

    private record Entry(Event event, RecordedCode code) {}

    private final Deque<Entry> withMarks = new ArrayDeque<>();
    private final Deque<Entry> withoutMarks = new ArrayDeque<>();
    private final List<Entry> permanent = new ArrayList<>();
    private final Map<PathOfLane, Entry> latest = new HashMap<>();
    private int items;

    void add(Event event, RecordedCode code, boolean isAskedFor) {
        while (items > MAX_ITEMS) {
            Deque<Entry> longer = withoutMarks.size() > withMarks.size() ? withoutMarks : withMarks;
            items -= longer.removeFirst().code.size();
        }
        Entry entry = new Entry(event, code);
        if (event.marks.isEmpty()) {
            withoutMarks.addLast(entry);
        } else {
            withMarks.addLast(entry);
        }
        items += code.size();
        PathOfLane path = new PathOfLane(event.lane, event.path);
        boolean isFirst = (latest.size() < MAX_PATHS || latest.containsKey(path)) && latest.put(path, entry) == null;
        if (isFirst || isAskedFor) {
            permanent.add(entry);
        }
    }

    Map<Event, RecordedCode> byEvent() {
        Map<Event, RecordedCode> all = new HashMap<>();
        Iterables.concat(withMarks, withoutMarks, permanent, latest.values())
                .forEach(entry -> all.putIfAbsent(entry.event, entry.code));
        return all;
    }
}
