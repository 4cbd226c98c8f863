// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.pictures;

import com.google.common.xml.XmlEscapers;
import io.multiraft.grader.text.Columns;
import java.util.Locale;

/** An SVG file without scripts or styles. It has a background of its own, so that it is readable on a dark page. */
final class Svg {
    static final int WIDTH = 688;
    static final int LINE_HEIGHT = 17;

    /** About the width of a Latin letter. */
    static final int COLUMN_WIDTH = 7;

    /** The left part of a picture has the captions. */
    static final int CAPTION_WIDTH = 208;

    static final String BLACK = "#222";
    static final String GREY = "#c4c9d0";
    static final String BLUE = "#0b5c94";
    static final String RED = "#b3261e";

    private final StringBuilder elements = new StringBuilder();

    /** Centred text that hides the lines below it. */
    void label(int x, int y, String text, String colour) {
        int width = Columns.width(text) * COLUMN_WIDTH;
        box(x - width / 2, y - 12, width, 16, "none");
        text(x, y, text, colour, "middle");
    }

    void text(int x, int y, String text, String colour, String anchor) {
        add(
                "<text x='%d' y='%d' fill='%s' text-anchor='%s'>%s</text>",
                x, y, colour, anchor, XmlEscapers.xmlContentEscaper().escape(text));
    }

    /** Writes a caption below {@code top}, and returns where it ends. */
    int caption(int top, String text, String colour) {
        int y = top;
        for (String line : Columns.wrapped(text, CAPTION_WIDTH / COLUMN_WIDTH - 1)) {
            y += LINE_HEIGHT;
            text(10, y, line, colour, "start");
        }
        return y + 10;
    }

    void line(int x1, int y1, int x2, int y2, String colour) {
        add("<path d='M%d %dL%d %d' stroke='%s'/>", x1, y1, x2, y2, colour);
    }

    void arrow(int from, int to, int y, String colour) {
        line(from, y, to, y, colour);
        add("<path d='M%d %dl%d -4v8z' fill='%s'/>", to, y, to > from ? -9 : 9, colour);
    }

    void cross(int x, int y) {
        add("<path d='M%d %dl10 10m0 -10l-10 10' stroke='%s' stroke-width='2'/>", x - 5, y - 5, RED);
    }

    void box(int x, int y, int width, int height, String border) {
        add("<rect x='%d' y='%d' width='%d' height='%d' rx='4' fill='#fff' stroke='%s'/>", x, y, width, height, border);
    }

    /** Draws {@code other} over everything so far. */
    void overlay(Svg other) {
        elements.append(other.elements);
    }

    String toFile(int height) {
        Svg file = new Svg();
        file.add(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %1$d %2$d' width='%1$d' height='%2$d'"
                        + " font-family='Helvetica, Arial, sans-serif' font-size='13'>",
                WIDTH, height);
        file.box(0, 0, WIDTH, height, GREY);
        file.overlay(this);
        return file.elements + "</svg>\n";
    }

    @SuppressWarnings("AnnotateFormatMethod")
    private void add(String format, Object... arguments) {
        elements.append(String.format(Locale.ROOT, format, arguments)).append('\n');
    }
}
