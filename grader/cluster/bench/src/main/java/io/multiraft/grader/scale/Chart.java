// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

import com.google.common.html.HtmlEscapers;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/**
 * A line chart whose axes begin at 0. It becomes an SVG without scripts or styles, which looks the same inside a page
 * and as a file.
 *
 * @param name the name of its file, without the extension
 * @param xTicks where the horizontal axis is labelled; if empty, at round numbers
 * @param marks moments that are shown as vertical lines
 */
record Chart(String name, Text title, Text xLabel, List<Double> xTicks, List<Line> lines, List<Mark> marks) {
    private static final int WIDTH = 640;
    private static final int LEFT = 76;
    private static final int RIGHT = WIDTH - 28;
    private static final int TOP = 52;
    private static final int BOTTOM = 290;
    private static final int LEGEND_TOP = BOTTOM + 62;
    private static final int ROW_HEIGHT = 20;
    private static final int MIN_TICK_DISTANCE = 22;

    /** Lines with more points have no dots. */
    private static final int MAX_DOTS = 20;

    /** A point whose {@code y} is NaN interrupts its line. */
    record Point(double x, double y) {}

    record Line(Text label, Style style, List<Point> points) {}

    record Mark(Text label, double x) {}

    /** The lines differ in more than their colour. */
    enum Style {
        FIRST("#0072b2", "none"),
        SECOND("#d55e00", "9 4"),
        GUIDE("#808080", "2 4");

        private final String colour;
        private final String dashes;

        Style(String colour, String dashes) {
            this.colour = colour;
            this.dashes = dashes;
        }
    }

    /** An axis from 0 to {@code max}, which is drawn between two coordinates. */
    private record Axis(double max, double step, int from, int to) {
        static Axis upTo(double largest, int from, int to) {
            double max = largest > 0 ? largest : 1;
            double power = Math.pow(10, Math.floor(Math.log10(max / 6)));
            double step = DoubleStream.of(1, 2, 5, 10)
                    .map(factor -> factor * power)
                    .filter(candidate -> max / candidate <= 6)
                    .findFirst()
                    .orElse(10 * power);
            return new Axis(max, step, from, to);
        }

        Axis extendedToNextTick() {
            return new Axis(Math.ceil(max / step) * step, step, from, to);
        }

        List<Double> ticks() {
            return DoubleStream.iterate(0, tick -> tick <= max + step / 1_000, tick -> tick + step)
                    .boxed()
                    .toList();
        }

        double position(double value) {
            return from + (to - from) * value / max;
        }
    }

    String toSvg() {
        Axis x = Axis.upTo(largest(Point::x), LEFT, RIGHT);
        Axis y = Axis.upTo(largest(Point::y), BOTTOM, TOP).extendedToNextTick();
        int height = LEGEND_TOP + ROW_HEIGHT * lines.size();
        StringBuilder svg = new StringBuilder(format(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %1$d %2$d' width='%1$d' height='%2$d'"
                        + " role='img' font-family='sans-serif' font-size='13' fill='#222'>",
                WIDTH, height));
        svg.append(format("<title>%s</title>", escaped(title)));
        svg.append(format("<rect width='%d' height='%d' fill='#fff'/>", WIDTH, height));
        svg.append(format("<text x='16' y='24' font-size='15' font-weight='bold'>%s</text>", escaped(title)));
        drawAxes(svg, x, y);
        for (Mark mark : marks) {
            svg.append(segment(x.position(mark.x()), TOP - 14, x.position(mark.x()), BOTTOM, "#808080"));
            svg.append(label(x.position(mark.x()) + 5, TOP - 5, "start", mark.label()));
        }
        for (int row = 0; row < lines.size(); row++) {
            drawLine(svg, lines.get(row), x, y, LEGEND_TOP + row * ROW_HEIGHT);
        }
        return svg.append("</svg>\n").toString();
    }

    private double largest(ToDoubleFunction<Point> coordinate) {
        return lines.stream()
                .flatMap(line -> line.points().stream())
                .mapToDouble(coordinate)
                .filter(Double::isFinite)
                .max()
                .orElse(0);
    }

    private void drawAxes(StringBuilder svg, Axis x, Axis y) {
        for (double tick : y.ticks()) {
            svg.append(segment(LEFT, y.position(tick), RIGHT, y.position(tick), tick == 0 ? "#222" : "#e4e4e4"));
            svg.append(label(LEFT - 8, y.position(tick) + 4, "end", number(tick, y.step() < 1 ? 1 : 0)));
        }
        double lastPosition = 0;
        for (double tick : xTicks.isEmpty() ? x.ticks() : xTicks) {
            svg.append(segment(x.position(tick), BOTTOM, x.position(tick), BOTTOM + 5, "#222"));
            if (x.position(tick) - lastPosition >= MIN_TICK_DISTANCE) {
                lastPosition = x.position(tick);
                svg.append(label(lastPosition, BOTTOM + 20, "middle", number(tick, 0)));
            }
        }
        svg.append(label((LEFT + RIGHT) / 2.0, BOTTOM + 40, "middle", xLabel));
    }

    private static void drawLine(StringBuilder svg, Line line, Axis x, Axis y, int legendY) {
        Style style = line.style();
        String stroke = format(
                        "fill='none' stroke='%s' stroke-width='2' stroke-dasharray='%s'", style.colour, style.dashes)
                .strip();
        StringBuilder path = new StringBuilder();
        boolean isDrawing = false;
        for (Point point : line.points()) {
            if (!Double.isNaN(point.y())) {
                String position = String.format(Locale.ROOT, "%.1f,%.1f", x.position(point.x()), y.position(point.y()));
                path.append(isDrawing ? "L" + position : "M" + position + "h1"); // a single point is visible, too
            }
            isDrawing = !Double.isNaN(point.y());
        }
        svg.append(format("<path d='%s' %s/>", path, stroke));
        if (style != Style.GUIDE && line.points().size() <= MAX_DOTS) {
            line.points()
                    .forEach(point -> svg.append(format(
                            "<circle cx='%.1f' cy='%.1f' r='4' fill='%s'/>",
                            x.position(point.x()), y.position(point.y()), style.colour)));
        }
        svg.append(format("<path d='M%d,%dh32' %s/>", LEFT, legendY, stroke));
        svg.append(label(LEFT + 40, legendY + 4, "start", line.label()));
    }

    private static String segment(double x1, double y1, double x2, double y2, String colour) {
        return format("<path d='M%.1f,%.1fL%.1f,%.1f' stroke='%s'/>", x1, y1, x2, y2, colour);
    }

    private static String label(double x, double y, String anchor, Object words) {
        return format("<text x='%.1f' y='%.1f' text-anchor='%s'>%s</text>", x, y, anchor, escaped(words));
    }

    /** A number with groups of three digits. */
    static String number(Number value, int decimals) {
        return String.format(Locale.ROOT, "%,." + decimals + "f", value.doubleValue());
    }

    static String escaped(Object words) {
        return HtmlEscapers.htmlEscaper().escape(shown(words));
    }

    /** A text in the language of the reader, or any other value as it is. */
    static String shown(Object words) {
        return words instanceof Text text ? text.shown() : words.toString();
    }

    /** One line of the file. */
    @SuppressWarnings("AnnotateFormatMethod") // the annotation is in a library that this module does not have
    private static String format(String pattern, Object... values) {
        return String.format(Locale.ROOT, pattern, values) + "\n";
    }
}
