// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.base.Ascii;
import io.multiraft.grader.code.EventCode;
import io.multiraft.grader.code.EventCode.Note;
import io.multiraft.grader.code.RecordedCode;
import io.multiraft.grader.probe.MethodCall;
import io.multiraft.grader.probe.ProbedMethod.Block;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** For an event in which a node could have acted: which fields its conditions have read. */
final class Conditions {
    private static final int MAX_FIELDS_PER_LINE = 3;
    private static final int MAX_VALUE_LENGTH = 120;

    /** How many calls deep the fields of a condition are searched. */
    private static final int MAX_DEPTH = 2;

    /** A row of the fields that a line depends on. {@code origin} is the event that has set it, if that is known. */
    private record Reading(int line, String row, String value, Optional<Integer> origin) {}

    private final RecordedRun run;
    private final int index;

    private final RecordedCode code;
    private final Map<String, String> rows = new LinkedHashMap<>();

    /** For each row, the last event that has changed or removed it. */
    private final Map<String, Integer> changes = new HashMap<>();

    Conditions(RecordedRun run, int index) {
        this.run = run;
        this.index = index;
        this.code = run.codeOf(index);
        for (int earlier = 0; earlier <= index; earlier++) {
            Event event = run.event(earlier);
            if (Objects.equals(event.lane, run.event(index).lane)) {
                rows.putAll(event.variables);
                for (String row : event.variables.keySet()) {
                    changes.put(row, earlier);
                }
            }
        }
        rows.values().removeIf(Objects::isNull);
    }

    List<Note> notesOf(MethodCall call) {
        List<Note> notes = new ArrayList<>();
        for (Reading reading : readingsOf(call)) {
            String name = reading.row.substring(reading.row.indexOf('.') + 1);
            String words = reading.origin
                    .map(origin -> Text.format(
                            run.timeline().omission() == null ? "code.read-since" : "code.read-last-seen",
                            name,
                            reading.value,
                            run.event(origin).number))
                    .orElse(name + " = " + reading.value);
            reading.origin.ifPresent(origin -> run.event(origin).anchor = origin);
            notes.add(new Note(
                    reading.line,
                    EventCode.Kind.READ,
                    words,
                    reading.row,
                    reading.origin.orElse(null),
                    /* aside= */ false));
        }
        return notes;
    }

    /** The fields that the conditions of {@code call} have read, unless the event itself has changed them. */
    private List<Reading> readingsOf(MethodCall call) {
        Set<Integer> lines = call.blocks().stream()
                .filter(block -> block.content().hasCondition())
                .map(Block::line)
                .collect(Collectors.toCollection(TreeSet::new));
        List<Reading> readings = new ArrayList<>();
        for (int line : lines) {
            call.blocks().stream()
                    .filter(block -> block.line() == line)
                    .flatMap(block -> fieldsOf(block, 0))
                    .distinct()
                    .flatMap(field -> read(line, field).stream())
                    .limit(MAX_FIELDS_PER_LINE)
                    .forEach(readings::add);
        }
        return readings;
    }

    private Stream<String> fieldsOf(Block block, int depth) {
        Stream<String> indirect = code.calls().stream()
                .filter(call -> depth < MAX_DEPTH && call.method().hasResult())
                .filter(call -> block.content().methods().contains(call.method().qualifiedName()))
                .flatMap(call -> call.blocks().stream())
                .flatMap(inner -> fieldsOf(inner, depth + 1));
        return Stream.concat(block.content().fields().stream(), indirect);
    }

    private Optional<Reading> read(int line, String field) {
        Map<String, String> objects = run.objectNames().getOrDefault(run.event(index).lane, Map.of());
        int dot = field.indexOf('.');
        String row = objects.get(field.substring(0, dot)) + field.substring(dot);
        if (!run.event(index).hasKnownFields || (objects.containsValue(row) && !rows.containsKey(row))) {
            return Optional.empty(); // such a field only leads to another object, whose fields are read separately
        }
        Predicate<String> isPart = other -> objects.containsValue(row)
                ? other.equals(row)
                : FieldNotes.isWithin(/* row= */ other, /* outer= */ row);
        int origin = changes.entrySet().stream()
                .filter(change -> isPart.test(change.getKey()))
                .mapToInt(Map.Entry::getValue)
                .max()
                .orElse(index);
        String value = valueOf(row, isPart);
        if (origin == index || value.isEmpty() || value.startsWith("→") || value.startsWith("<")) {
            return Optional.empty();
        }
        boolean isCertain = !run.event(origin).firstRead.contains(Variables.objectOf(row));
        return Optional.of(new Reading(line, row, value, Optional.of(origin).filter(any -> isCertain)));
    }

    /** The value of a row, or those of its parts. */
    private String valueOf(String row, Predicate<String> isPart) {
        String parts = rows.entrySet().stream()
                .filter(part -> isPart.test(part.getKey())
                        && !part.getKey().equals(row)
                        && !part.getValue().startsWith("size="))
                .map(part -> part.getKey().substring(row.length()).replaceFirst("^\\.", "") + "=" + part.getValue())
                .collect(Collectors.joining(", "));
        return parts.isEmpty()
                ? rows.getOrDefault(row, "")
                : Ascii.truncate("{" + parts + "}", MAX_VALUE_LENGTH, Variables.MORE);
    }
}
