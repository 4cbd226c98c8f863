// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.base.Strings;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.multiraft.grader.code.EventCode;
import io.multiraft.grader.code.PendingNote;
import io.multiraft.grader.probe.Recording;
import io.multiraft.grader.probe.Recording.ObjectChange;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Finds the lines that have changed the rows of the {@link Variables} in one event. */
final class FieldNotes {
    private static final int MAX_WHOLE_VALUE = 40;

    /** A change, and the name of the row that it assigns; null if it changes only a part of a row. */
    private record NamedChange(ObjectChange change, String assignedRow) {}

    private final Variables after;
    private final List<NamedChange> changes = new ArrayList<>();
    private final List<PendingNote> notes = new ArrayList<>();

    private FieldNotes(Recording recording, Variables after) {
        this.after = after;
        for (ObjectChange change : recording.changes()) {
            String owner = change.field() == null ? null : after.nameOfObject(change.target());
            changes.add(new NamedChange(change, owner == null ? null : owner + "." + change.field()));
        }
    }

    /** The notes for all rows that differ. {@code before} is empty if the node starts. */
    static List<PendingNote> between(Map<String, String> before, Variables after, Recording recording) {
        FieldNotes fields = new FieldNotes(recording, after);
        for (String row : Sets.union(after.rows().keySet(), before.keySet())) {
            if (!Objects.equals(before.get(row), after.rows().get(row)) && !row.contains(Variables.MORE + "]")) {
                fields.add(row, before.get(row), after.rows().get(row));
            }
        }
        for (NamedChange named : fields.reassignments()) {
            if (Objects.equals(before.get(named.assignedRow), after.rows().get(named.assignedRow))) {
                fields.addAssignment(named.change.field(), named.change, named.assignedRow);
            }
        }
        return fields.notes;
    }

    /** The rows that have got different values in one event. They have changed, even if they end as they began. */
    static Set<String> reassignedRows(Variables after, Recording recording) {
        return new FieldNotes(recording, after)
                .reassignments().stream().map(NamedChange::assignedRow).collect(Collectors.toSet());
    }

    private List<NamedChange> reassignments() {
        List<NamedChange> assignments = changes.stream()
                .filter(named -> named.assignedRow != null && after.rows().containsKey(named.assignedRow))
                .toList();
        SetMultimap<String, String> values = HashMultimap.create();
        assignments.forEach(named -> values.put(named.assignedRow, valueOf(named.change)));
        return assignments.stream()
                .filter(named -> values.get(named.assignedRow).size() > 1)
                .toList();
    }

    /** The notes for an event before which the fields were not read: the assignments of simple values. */
    static List<PendingNote> ofAssignments(Recording recording, Variables after) {
        FieldNotes fields = new FieldNotes(recording, after);
        for (NamedChange named : fields.changes) {
            ObjectChange change = named.change;
            if (change.field() != null && !change.place().call().method().isConstructor()) {
                fields.addAssignment(change.field(), change, named.assignedRow);
            }
        }
        return fields.notes;
    }

    private void add(String row, String old, String value) {
        List<NamedChange> causes = causesOf(row);
        String name = row.substring(row.indexOf('.') + 1);
        NamedChange last = Iterables.getLast(causes, null);
        if (value == null) {
            // a row also vanishes with the object around it, or among the hidden elements of a long collection
            if (last != null && last.assignedRow == null && after.showsAllElements(collectionOf(row))) {
                addNote(last.change, () -> Text.format("code.removed", name), row);
            }
        } else if (last == null) {
            if (old != null) {
                notes.add(new PendingNote(null, EventCode.Kind.FIELD, () -> name + ": " + difference(old, value), row));
            }
        } else if (old != null && causes.stream().allMatch(FieldNotes::assignsPartOfRow)) {
            causes.forEach(cause -> addAssignment(name + "." + cause.change.field(), cause.change, row));
        } else {
            addNote(last.change, () -> old == null ? name + " = " + value : name + ": " + difference(old, value), row);
        }
    }

    /** Both values. Of long ones, the equal fields or elements at the beginning and at the end are left out. */
    private static String difference(String old, String value) {
        if (old.length() <= MAX_WHOLE_VALUE) {
            return old + " → " + value;
        }
        int start = Strings.commonPrefix(old, value).lastIndexOf(' ') + 1;
        String suffix = Strings.commonSuffix(old.substring(start), value.substring(start));
        int cut = suffix.contains(", ") ? suffix.length() - suffix.indexOf(", ") : 0;
        String middle = old.substring(start, old.length() - cut) + " → " + value.substring(start, value.length() - cut);
        return (start > 0 ? "… " : "") + middle + (cut > 0 ? " …" : "");
    }

    private static boolean assignsPartOfRow(NamedChange cause) {
        return cause.assignedRow == null && cause.change.field() != null;
    }

    /** The last assignment that has replaced the whole row, and the changes within the row after it. */
    private List<NamedChange> causesOf(String row) {
        List<NamedChange> causes = new ArrayList<>();
        for (NamedChange named : changes) {
            if (named.assignedRow == null) {
                if (after.isPartOf(row, named.change.target()) || changesElement(named.change, row)) {
                    causes.add(named);
                }
            } else if (isWithin(row, named.assignedRow)) {
                causes.clear();
                causes.add(named);
            }
        }
        return causes;
    }

    static boolean isWithin(String row, String outer) {
        return row.startsWith(outer) && (row.equals(outer) || ".[".indexOf(row.charAt(outer.length())) >= 0);
    }

    private boolean changesElement(ObjectChange change, String row) {
        String collection = collectionOf(row);
        if (!after.isPartOf(collection, change.target())) {
            return false;
        }
        boolean hasKey = change.target() instanceof Map && change.value() != null;
        Optional<String> key = hasKey ? LibraryValues.text(change.value()) : Optional.empty();
        return key.isEmpty() || row.equals(collection + "[" + key.get() + "]");
    }

    private static String collectionOf(String row) {
        return row.contains("[") ? row.substring(0, row.indexOf('[')) : row;
    }

    private void addAssignment(String name, ObjectChange change, String row) {
        String value = valueOf(change);
        addNote(change, () -> name + " = " + value, row);
    }

    private static String valueOf(ObjectChange change) {
        return LibraryValues.text(LibraryValues.unwrap(change.value())).orElse(Variables.MORE);
    }

    private void addNote(ObjectChange change, Supplier<String> words, String row) {
        Object assigned = change.field() == null ? null : change.value();
        notes.add(new PendingNote(change.place(), EventCode.Kind.FIELD, words, row, assigned));
    }
}
