// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.text;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Measures, pads and wraps text for a terminal, in which a Chinese character takes two columns. */
public final class Columns {
    /** First and last code point of each range whose East Asian Width (Unicode annex 11) is wide or fullwidth. */
    private static final int[] WIDE = {
        0x1100, 0x115F, 0x2E80, 0x303E, 0x3041, 0xA4CF, 0xAC00, 0xD7A3, 0xF900, 0xFAFF, 0xFE30, 0xFE6F, 0xFF01, 0xFF60,
        0xFFE0, 0xFFE6, 0x1F300, 0x1F64F, 0x1F900, 0x1F9FF, 0x20000, 0x3FFFD
    };

    private static final String NEVER_FIRST = "。，、；：？！）》」”…,.;:?!)";
    private static final String NEVER_LAST = "（《「“(";

    private Columns() {}

    /** The number of columns that {@code text} takes. */
    public static int width(String text) {
        return text.codePoints().map(Columns::width).sum();
    }

    private static int width(int codePoint) {
        for (int i = 0; i < WIDE.length && codePoint >= WIDE[i]; i += 2) {
            if (codePoint <= WIDE[i + 1]) {
                return 2;
            }
        }
        return Character.getType(codePoint) == Character.NON_SPACING_MARK ? 0 : 1;
    }

    /** {@code text} with as many spaces after it as make it {@code width} columns wide. */
    public static String padded(String text, int width) {
        return text + " ".repeat(Math.max(0, width - width(text)));
    }

    /** {@code text} with as many spaces before it as make it {@code width} columns wide. */
    public static String rightAligned(String text, int width) {
        return " ".repeat(Math.max(0, width - width(text))) + text;
    }

    /**
     * A row of a table, with a space between its cells.
     *
     * @param widths the width of each cell; as in a format string, a negative one aligns it to the left
     */
    public static String row(List<Integer> widths, Object... cells) {
        return IntStream.range(0, cells.length)
                .mapToObj(i -> widths.get(i) < 0
                        ? padded(String.valueOf(cells[i]), -widths.get(i))
                        : rightAligned(String.valueOf(cells[i]), widths.get(i)))
                .collect(Collectors.joining(" "));
    }

    /** The longest beginning of {@code text} that fits into {@code width} columns. */
    public static String start(String text, int width) {
        int end = 0;
        int used = 0;
        while (end < text.length() && used + width(text.codePointAt(end)) <= width) {
            used += width(text.codePointAt(end));
            end = text.offsetByCodePoints(end, 1);
        }
        return text.substring(0, end);
    }

    /** {@code text}, or its beginning and an ellipsis if it is wider than {@code width} columns. */
    public static String shortened(String text, int width) {
        return width(text) <= width ? text : start(text, width - 1) + "…";
    }

    /**
     * Breaks {@code text} into lines of {@code width} columns, at spaces and next to wide characters. A longer word,
     * such as the name of a file, stays whole.
     */
    public static List<String> wrapped(String text, int width) {
        return wrapped(text, width, 0);
    }

    /** The same, but each line after the first begins with {@code indent} spaces, which count towards its width. */
    public static List<String> wrapped(String text, int width, int indent) {
        List<String> lines = new ArrayList<>();
        String line = "";
        int start = 0;
        for (int end = 1; end <= text.length(); end++) {
            if (end == text.length() || mayBreakBefore(text, end)) {
                String word = text.substring(start, end);
                if (!line.isBlank() && width(line) + width(word.stripTrailing()) > width) {
                    lines.add(line.stripTrailing());
                    line = " ".repeat(indent);
                }
                line += word;
                start = end;
            }
        }
        lines.add(line);
        return lines;
    }

    private static boolean mayBreakBefore(String text, int index) {
        int before = text.codePointBefore(index);
        int after = text.codePointAt(index);
        if (after == ' ' || Character.isLowSurrogate(text.charAt(index))) {
            return false;
        }
        return before == ' '
                || ((width(before) == 2 || width(after) == 2)
                        && NEVER_FIRST.indexOf(after) < 0
                        && NEVER_LAST.indexOf(before) < 0);
    }
}
