// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt;

import com.google.common.base.Strings;
import com.google.common.collect.Iterables;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Columns;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The first event in which the original and the changed code behave differently, as lines of their traces.
 *
 * @param event the last thing that has happened to both
 * @param original what the original does next; empty if it does nothing more in this event
 * @param changed the same for the changed code
 * @param followsRestart whether a node has restarted before
 */
public record Divergence(String event, List<String> original, List<String> changed, boolean followsRestart) {
    private static final int MAX_LINES = 3;
    private static final int MAX_WIDTH = 260;

    /** The columns of a trace: seconds, event, node, kind and details. */
    private static final Pattern LINE = Pattern.compile(" *([\\d.]+) +\\d+ (\\S+) +(\\S+) +(.*)");

    /** The kinds of lines that say what happens to the code. */
    private static final Set<String> INPUTS = Set.of("handles", "calls", "step");

    /** The kinds of lines that say what it does. What it prints or traces is no behaviour. */
    private static final Set<String> OUTPUTS =
            Set.of("sends", "writes", "returns", "completes", "applies", "booted", "compacted", "installed", "buckets");

    private record Line(String seconds, String node, String kind, String details) {
        boolean isInput() {
            return INPUTS.contains(kind);
        }

        String text() {
            String time = Double.parseDouble(seconds) == 0 ? "" : seconds + " s: ";
            String actor = node.equals("-") ? "" : node + " ";
            return UntrustedText.printable(time + (kind.equals("step") ? "" : actor + kind + " ") + details);
        }
    }

    /**
     * Compares the traces of the same run. Empty if they have no event in common.
     *
     * @param isCutOff whether the failure has ended the changed code's last event, which may then lack outputs
     */
    public static Optional<Divergence> between(String originalTrace, String changedTrace, boolean isCutOff) {
        List<Line> original = parse(originalTrace);
        List<Line> changed = parse(changedTrace);
        int first = Arrays.mismatch(original.toArray(), changed.toArray());
        if (first < 0) {
            first = changed.size();
        }
        if (first == 0) {
            return Optional.empty();
        }
        boolean outputsDiffer = hasOutputAt(original, first) || hasOutputAt(changed, first);

        int cause = first - 1;
        while (cause > 0 && !original.get(cause).isInput()) {
            cause--;
        }
        String event = Columns.shortened(original.get(cause).text(), MAX_WIDTH);
        boolean followsRestart = hasRestart(original.subList(0, first));
        if (first == changed.size() && (isCutOff || !outputsDiffer)) {
            return Optional.of(new Divergence(event, List.of(), List.of(), followsRestart));
        }
        // If no output differs, different events follow, for example because only one version has set a timer.
        boolean showsOriginal = !outputsDiffer || hasOutputAt(original, first);
        boolean showsChanged = !outputsDiffer || hasOutputAt(changed, first);
        List<String> left = showsOriginal ? reaction(original, first) : List.of();
        List<String> right = showsChanged ? reaction(changed, first) : List.of();
        int common = 0;
        if (!left.isEmpty() && !right.isEmpty()) {
            common = Strings.commonPrefix(left.get(0), right.get(0)).length();
        }
        return Optional.of(new Divergence(event, shortened(left, common), shortened(right, common), followsRestart));
    }

    private static boolean hasOutputAt(List<Line> lines, int position) {
        return position < lines.size() && !lines.get(position).isInput();
    }

    private static boolean hasRestart(List<Line> lines) {
        List<String> started = lines.stream()
                .filter(line -> line.isInput() && line.details().equals("start"))
                .map(Line::node)
                .toList();
        return Set.copyOf(started).size() < started.size();
    }

    private static List<Line> parse(String trace) {
        List<Line> lines = new ArrayList<>();
        for (String text : trace.lines().toList()) {
            Matcher line = LINE.matcher(text);
            if (line.matches() && (INPUTS.contains(line.group(3)) || OUTPUTS.contains(line.group(3)))) {
                lines.add(new Line(line.group(1), line.group(2), line.group(3), line.group(4)));
            }
        }
        // a peer that the test plays sends messages, but handles none
        Set<String> nodes = lines.stream().filter(Line::isInput).map(Line::node).collect(Collectors.toSet());
        lines.removeIf(line -> line.kind().equals("sends") && !nodes.contains(line.node()));
        return lines;
    }

    /** The line at {@code first}, and the outputs that follow it. */
    private static List<String> reaction(List<Line> lines, int first) {
        List<String> reaction = new ArrayList<>();
        for (Line line : lines.subList(first, Math.min(lines.size(), first + MAX_LINES))) {
            if (line.isInput() && !reaction.isEmpty()) {
                break;
            }
            reaction.add(line.text());
        }
        return reaction;
    }

    /** A long first line loses some of its {@code common} characters, so that the difference stays visible. */
    private static List<String> shortened(List<String> lines, int common) {
        List<String> shortened = new ArrayList<>(lines);
        int kept = MAX_WIDTH / 3;
        if (common > 2 * kept) {
            shortened.set(
                    0, lines.get(0).substring(0, kept) + "…" + lines.get(0).substring(common - kept));
        }
        shortened.replaceAll(line -> Columns.shortened(line, MAX_WIDTH));
        return shortened;
    }

    /** Whether the traces differ. Otherwise, only a check of the test tells the two versions apart. */
    public boolean showsInTrace() {
        return !original.isEmpty() || !changed.isEmpty();
    }

    /** The two sides as the rows of a table, the titles first, in the reader's language. */
    public List<List<String>> table() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of(Text.format("hunt.original"), Text.format("hunt.changed")));
        if (!showsInTrace()) {
            rows.add(List.of(Text.format("hunt.check-passes"), Text.format("hunt.check-fails")));
        }
        for (int i = 0; i < Math.max(original.size(), changed.size()); i++) {
            String missing = i == 0 ? Text.format("hunt.nothing-more") : "";
            rows.add(List.of(Iterables.get(original, i, missing), Iterables.get(changed, i, missing)));
        }
        return rows;
    }
}
