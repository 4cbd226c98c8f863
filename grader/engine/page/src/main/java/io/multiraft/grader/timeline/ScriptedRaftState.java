// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.base.Ascii;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.sim.Scripted;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.node.port.NodeEffect;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/** Follows the Raft that a test plays below the code under test, and adds its changes to the events. */
final class ScriptedRaftState {
    /** This many entries are shown up to the last applied one, and as many after it. */
    private static final int WINDOW = 5;

    private static final int MAX_COMMAND_LENGTH = 160;

    /** An entry as the page shows it. The term is a string, because JavaScript rounds large numbers. */
    record ShownEntry(long index, String term, String command) {}

    private final Supplier<Scripted.RaftState> current;
    private final Function<Scripted.Entry, String> nameOf;
    private final Map<String, Object> reported = new HashMap<>();
    private final Map<Scripted.Entry, String> names = new HashMap<>();
    private Scripted.RaftState before;
    private int lastIndex;

    ScriptedRaftState(Supplier<Scripted.RaftState> current, Function<Scripted.Entry, String> nameOf) {
        this.nameOf = nameOf;
        this.current = current;
    }

    /** Must also be called before each event, because the servers of a group may share their log. */
    void rememberLog() {
        lastIndex = current.get().log().size();
    }

    /** The whole state, with the keys of {@link Event#state}. */
    Map<String, Object> state() {
        return reported;
    }

    long lastApplied() {
        return current.get().lastApplied();
    }

    /** The entries from {@code first} on that have been applied. */
    List<NodeEffect.Applied> appliedFrom(long first) {
        Scripted.RaftState now = current.get();
        return LongStream.rangeClosed(
                        Math.max(1, first),
                        Math.min(now.lastApplied(), now.log().size()))
                .mapToObj(index -> new NodeEffect.Applied(
                        index, now.log().get((int) index - 1).bytes()))
                .toList();
    }

    void update(Event event) {
        Scripted.RaftState now = current.get();
        if (before != null) {
            describeChanges(event, now);
        }
        before = now;
        rememberLog();
        long focus = Math.min(now.lastApplied(), lastIndex);
        List<ShownEntry> entries = LongStream.rangeClosed(
                        Math.max(1, focus - WINDOW + 1), Math.min(lastIndex, focus + WINDOW))
                .mapToObj(index -> entry(now, index))
                .toList();
        set(event, "role", now.isLeader() ? "leader" : "follower");
        set(event, "currentTerm", Long.toString(now.term()));
        set(event, "commitIndex", now.commitIndex());
        set(event, "lastApplied", now.lastApplied());
        set(event, "lastIndex", lastIndex);
        set(event, "entries", entries);
    }

    private void set(Event event, String key, Object value) {
        if (!value.equals(reported.put(key, value))) {
            event.state.put(key, value);
        }
    }

    private ShownEntry entry(Scripted.RaftState state, long index) {
        Scripted.Entry entry = state.log().get((int) index - 1);
        return new ShownEntry(
                index,
                Long.toString(entry.term()),
                names.computeIfAbsent(entry, key -> Ascii.truncate(nameOf.apply(entry), MAX_COMMAND_LENGTH, "…")));
    }

    private void describeChanges(Event event, Scripted.RaftState now) {
        if (now.isLeader() && (!before.isLeader() || now.term() != before.term())) {
            event.markTerm(MarkKind.LEADER, Text.format("page.becomes-leader", now.term()), now.term());
        } else if (before.isLeader() && !now.isLeader()) {
            event.markTerm(MarkKind.FOLLOWER, Text.format("page.becomes-follower", now.term()), now.term());
        } else if (now.isLeader() && now.log().size() > lastIndex) {
            event.markEntries(
                    MarkKind.APPEND,
                    Text.format(
                            "page.appends",
                            entries(now, lastIndex + 1, now.log().size())),
                    lastIndex + 1,
                    now.log().size());
        }
        if (now.lastApplied() > before.lastApplied() && now.snapshotIndex() == now.lastApplied()) {
            event.markEntries(
                    MarkKind.SNAPSHOT, Text.format("page.installs-snapshot", now.lastApplied()), 1, now.lastApplied());
        } else if (now.lastApplied() > before.lastApplied()) {
            long first = before.lastApplied() + 1;
            event.markEntries(
                    MarkKind.APPLY,
                    Text.format("page.applies", entries(now, first, now.lastApplied())),
                    first,
                    now.lastApplied());
        }
    }

    private String entries(Scripted.RaftState state, long first, long last) {
        if (first != last || first < 1 || last > state.log().size()) {
            return NodeState.entries(first, last);
        }
        ShownEntry entry = entry(state, first);
        return Text.format("page.entry-with-command", first, entry.term(), entry.command());
    }
}
