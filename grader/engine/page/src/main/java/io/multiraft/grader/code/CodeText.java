// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.code;

import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Says in a terminal which methods and lines have run. */
public record CodeText(CodeSummary summary) {
    private static final String INDENTATION = "    ";

    /**
     * The calls of the summary's events, each with the lines that ran and what they caused.
     *
     * @throws IllegalArgumentException if the run has ended before the event with this {@code number}
     */
    public List<String> linesOf(long number) {
        if (summary.listing().problem() != null) {
            return List.of(summary.listing().problem());
        } else if (number > summary.lastEvent()) {
            throw new IllegalArgumentException(Text.format("code.no-such-event", number, summary.lastEvent()));
        } else if (summary.events().isEmpty()) {
            return List.of(Text.format("code.none-in-event", number));
        }
        List<String> lines = new ArrayList<>();
        for (CodeSummary.Event event : summary.events()) {
            lines.add(Text.format("code.ran-these", actorOf(event)));
            event.code().calls().forEach(call -> addCall(call, lines));
            event.code().notes().forEach(note -> lines.add("→ " + note.text()));
            lines.addAll(event.code().remarks());
        }
        return printable(lines);
    }

    /**
     * A heading, and the lines that {@code event} has executed in the methods that the page unfolds. If these are more than
     * {@code maxLines}, the deepest calls are left out, except for those with the {@linkplain CodeSummary#places places}.
     */
    public List<String> ownLinesOf(CodeSummary.Event event, int maxLines) {
        List<EventCode.Call> open = event.code().calls().stream()
                .filter(call -> call.fold() == EventCode.Fold.OPEN)
                .toList();
        int deepest = open.stream().mapToInt(EventCode.Call::depth).max().orElse(0);
        int depth = deepest;
        while (depth > 0 && linesOf(open, depth).size() > maxLines) {
            depth--;
        }
        List<String> lines = new ArrayList<>(List.of(Text.format("code.ran-these", actorOf(event))));
        lines.addAll(linesOf(open, depth));
        if (depth < deepest) {
            lines.add(Text.format("code.deeper-calls", event.number()));
        }
        return printable(lines);
    }

    private List<String> linesOf(List<EventCode.Call> calls, int maxDepth) {
        List<String> lines = new ArrayList<>();
        calls.stream()
                .filter(call -> call.depth() <= maxDepth || hasPlace(call))
                .forEach(call -> addCall(call, lines));
        return lines;
    }

    /** Whether {@code call} has run a line that the report names. */
    private boolean hasPlace(EventCode.Call call) {
        String path = summary.methodOf(call).path();
        return summary.places().stream()
                .anyMatch(place -> place.path().equals(path) && call.ran().contains(place.line()));
    }

    private static List<String> printable(List<String> lines) {
        return lines.stream()
                .map(line -> UntrustedText.printable(line.replace("\t", INDENTATION)))
                .toList();
    }

    private void addCall(EventCode.Call call, List<String> lines) {
        Listing.Method method = summary.methodOf(call);
        lines.add(nameOf(method).shown() + (call.times() > 1 ? " ×" + call.times() : ""));
        boolean isOpen = call.fold() == EventCode.Fold.OPEN;
        for (int line : call.ran()) {
            List<EventCode.Note> notes = Stream.concat(
                            call.notes().stream(), isOpen ? call.values().stream() : Stream.empty())
                    .filter(note -> note.line() == line && !note.aside())
                    .toList();
            String source = method.source().get(line).strip();
            if ((isOpen && !source.equals("}")) || !notes.isEmpty()) {
                String place = INDENTATION + method.place(line) + (call.partly().contains(line) ? " ~ " : "   ");
                lines.add(place + source);
                notes.forEach(note -> lines.add(" ".repeat(place.length()) + "→ " + note.text()));
            }
        }
    }

    private static Text actorOf(CodeSummary.Event event) {
        return event.node().isEmpty()
                ? Text.of("code.of-call", event.number())
                : Text.of("code.of-event", event.number(), event.node());
    }

    private static Text nameOf(Listing.Method method) {
        return Text.of(
                method.lambda() ? "code.lambda-at" : "code.method-at", method.name(), method.place(method.line()));
    }
}
