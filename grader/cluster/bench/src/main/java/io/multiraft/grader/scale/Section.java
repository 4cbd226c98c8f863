// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

import io.multiraft.grader.text.Columns;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What the terminal and the page show of one experiment.
 *
 * @param setup what was run
 * @param table the first row has the headings
 * @param findings what limits the throughput
 */
record Section(Text title, Text setup, List<List<Object>> table, List<Chart> charts, Text findings) {
    static final int LINE_WIDTH = 100;

    /** Everything except for the charts. */
    List<String> toLines() {
        List<String> lines = new ArrayList<>(List.of(title.shown()));
        lines.addAll(Columns.wrapped(setup.shown(), LINE_WIDTH));
        lines.add("");
        table.forEach(row -> lines.add(IntStream.range(0, row.size())
                .mapToObj(column -> "  " + Columns.rightAligned(Chart.shown(row.get(column)), widthOf(column)))
                .collect(Collectors.joining())));
        lines.add("");
        lines.addAll(Columns.wrapped(findings.shown(), LINE_WIDTH));
        return lines;
    }

    private int widthOf(int column) {
        return table.stream()
                .mapToInt(row -> Columns.width(Chart.shown(row.get(column))))
                .max()
                .orElseThrow();
    }

    String toHtml() {
        StringBuilder html = new StringBuilder(element("h2", title)).append(element("p", setup));
        charts.forEach(chart -> html.append(chart.toSvg()));
        html.append(element("p", findings)).append("<div><table>\n");
        for (int row = 0; row < table.size(); row++) {
            String tag = row == 0 ? "th" : "td";
            html.append(table.get(row).stream()
                    .map(cell -> element(tag, cell))
                    .collect(Collectors.joining("", "<tr>", "</tr>\n")));
        }
        return html.append("</table></div>\n").toString();
    }

    static String element(String tag, Object words) {
        return "<" + tag + ">" + Chart.escaped(words) + "</" + tag + ">\n";
    }
}
