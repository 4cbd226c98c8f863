// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import io.multiraft.grader.course.Rule;
import io.multiraft.grader.report.TextReport;
import io.multiraft.grader.text.Columns;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Prints the key of a hunt in a terminal. */
public record KeyPrinter(PrintWriter out) {
    /** Tables stand below the text of the paragraphs. */
    private static final String INDENT = " ".repeat(12);

    private static final int TABLE_WIDTH = 88;
    private static final String SEPARATOR = " | ";

    public void print(PlantedBug bug) {
        out.println(bug.place() + "\n");
        bug.change().forEach(out::println);
        out.println();
        if (bug.divergence() != null) {
            TextReport.printParagraph(
                    out,
                    Text.format("hunt.label-effect"),
                    Text.format("hunt.same-until", bug.divergence().event()));
            printTable(bug.divergence().table());
        }
        TextReport.printParagraph(
                out, Text.format("hunt.label-failure"), bug.failureLines().get(0));
        bug.brokenRules().forEach(this::printRule);
    }

    private void printRule(Rule rule) {
        TextReport.printParagraph(out, Text.format("hunt.label-rule"), rule.quotationWithLimits());
        printTable(rule.table(Language.current()));
        TextReport.printParagraph(out, "", Text.format("course.see", rule.place()));
        TextReport.printParagraph(out, Text.format("hunt.label-why"), rule.reason());
    }

    private void printTable(List<List<String>> rows) {
        if (rows.isEmpty()) {
            return;
        }
        int columns = rows.get(0).size();
        int width = (TABLE_WIDTH + SEPARATOR.length()) / columns - SEPARATOR.length();
        out.println();
        printRow(rows.get(0), width);
        printRow(Collections.nCopies(columns, "-".repeat(width)), width);
        for (List<String> row : Iterables.skip(rows, 1)) {
            printRow(row, width);
        }
        out.println();
    }

    private void printRow(List<String> cells, int width) {
        List<List<String>> wrapped =
                cells.stream().map(cell -> linesOf(cell, width)).toList();
        int height = wrapped.stream().mapToInt(List::size).max().orElse(0);
        for (int i = 0; i < height; i++) {
            List<String> parts = new ArrayList<>();
            for (List<String> cell : wrapped) {
                parts.add(Columns.padded(Iterables.get(cell, i, ""), width));
            }
            out.println(INDENT + String.join(SEPARATOR, parts).stripTrailing());
        }
    }

    /** A word that is wider than its column, such as a long key, is broken, too. */
    private static List<String> linesOf(String cell, int width) {
        List<String> lines = new ArrayList<>();
        for (String line : Columns.wrapped(cell, width)) {
            lines.addAll(Splitter.fixedLength(width).splitToList(line));
        }
        return lines;
    }
}
