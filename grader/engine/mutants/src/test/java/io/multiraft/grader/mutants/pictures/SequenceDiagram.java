// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.pictures;

import io.multiraft.grader.text.Language;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A column for each node, and time from top to bottom, in phases with captions. The last phase is the failure. */
final class SequenceDiagram {
    private static final int HEADER_HEIGHT = 28;
    private static final int ARROW_HEIGHT = 24;

    sealed interface Row {}

    record Arrow(String from, String to, Words label, boolean lost) implements Row {}

    /** Some lines about the state of each node. */
    record States(Map<String, List<Words>> byNode) implements Row {}

    /** A set, so that retries and heartbeats are drawn only once in a phase. */
    private record Phase(Words caption, Set<Row> rows) {}

    private final List<String> columns;
    private final List<Phase> phases = new ArrayList<>();

    /** The columns are servers like {@code n1}, groups like {@code g1}, and clients like {@code c1}. */
    SequenceDiagram(List<String> columns) {
        this.columns = columns;
    }

    void beginPhase(Words caption) {
        phases.add(new Phase(caption, new LinkedHashSet<>()));
    }

    /** Ignores what happens before the first phase, and nodes without a column. */
    void add(Row row) {
        boolean hidden = row instanceof Arrow arrow && !columns.containsAll(List.of(arrow.from(), arrow.to()));
        if (!phases.isEmpty() && !hidden) {
            phases.getLast().rows().add(row);
        }
    }

    String toSvg(Language language) {
        return toSvg(language, /* endsInFailure= */ true);
    }

    String toSvg(Language language, boolean endsInFailure) {
        Svg content = new Svg();
        int y = HEADER_HEIGHT;
        for (int number = 1; number <= phases.size(); number++) {
            Phase phase = phases.get(number - 1);
            boolean isFailure = endsInFailure && number == phases.size();
            String colour = isFailure ? Svg.RED : Svg.BLUE;
            content.line(0, y, Svg.WIDTH, y, Svg.GREY);
            int captionEnd =
                    content.caption(y, number + ". " + phase.caption().in(language), isFailure ? Svg.RED : Svg.BLACK);
            for (Row row : phase.rows()) {
                y = row instanceof Arrow arrow
                        ? draw(content, y, arrow, colour, language)
                        : draw(content, y, (States) row, colour, language);
            }
            y = Math.max(y + 10, captionEnd);
        }
        Svg svg = new Svg();
        for (String node : columns) {
            svg.text(centreOf(node), 19, titleOf(node).in(language), Svg.BLACK, "middle");
            svg.line(centreOf(node), HEADER_HEIGHT, centreOf(node), y, Svg.GREY);
        }
        svg.overlay(content);
        return svg.toFile(y);
    }

    private int draw(Svg svg, int top, Arrow arrow, String colour, Language language) {
        int y = top + ARROW_HEIGHT;
        int from = centreOf(arrow.from());
        int to = centreOf(arrow.to());
        svg.label((from + to) / 2, y - 7, arrow.label().in(language), colour);
        if (arrow.lost()) {
            int end = to + Integer.signum(from - to) * 14;
            svg.line(from, y, end, y, colour);
            svg.cross(end, y);
        } else {
            svg.arrow(from, to, y, colour);
        }
        return y;
    }

    private int draw(Svg svg, int top, States states, String colour, Language language) {
        int bottom = top;
        int width = columnWidth() - 8;
        for (String node : columns.stream().filter(states.byNode()::containsKey).toList()) {
            List<Words> lines = states.byNode().get(node);
            int y = top + 10;
            svg.box(centreOf(node) - width / 2, y, width, lines.size() * Svg.LINE_HEIGHT + 7, colour);
            for (Words line : lines) {
                y += Svg.LINE_HEIGHT;
                svg.text(centreOf(node), y, line.in(language), Svg.BLACK, "middle");
            }
            bottom = Math.max(bottom, y + 7);
        }
        return bottom;
    }

    static Words titleOf(String node) {
        return switch (node.charAt(0)) {
            case 'n' -> new Words("server %s", "服务器 %s").with(node);
            case 'g' -> new Words("group %s", "分组 %s").with(node.substring(1));
            default -> new Words("client %s", "客户端 %s").with(node);
        };
    }

    private int columnWidth() {
        return (Svg.WIDTH - Svg.CAPTION_WIDTH - 4) / columns.size();
    }

    private int centreOf(String node) {
        return Svg.CAPTION_WIDTH + columnWidth() * columns.indexOf(node) + columnWidth() / 2;
    }
}
