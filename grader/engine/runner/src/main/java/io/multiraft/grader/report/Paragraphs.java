// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import io.multiraft.grader.text.Columns;
import java.io.PrintWriter;
import java.util.List;

/** Prints paragraphs with a label at their left, wrapped to {@code width} columns. */
public record Paragraphs(PrintWriter out, int width) {
    private static final int LABEL_WIDTH = 12;
    private static final int CODE_INDENT = 2;
    private static final int ITEM_INDENT = "1. ".length();

    /** Prints a paragraph; nothing if {@code text} is null. */
    public void print(String label, String text) {
        if (text != null) {
            printLines(label, Columns.wrapped(text, width - LABEL_WIDTH));
        }
    }

    /** Prints a list. The further lines of an item are indented, so that none can be taken for the next item. */
    void printList(String label, List<String> items) {
        List<String> lines = items.stream()
                .flatMap(item -> Columns.wrapped(item, width - LABEL_WIDTH, ITEM_INDENT).stream())
                .toList();
        printLines(label, lines);
    }

    /** Prints a command on one line, however long it is, so that it can be pasted; nothing if it is null. */
    void printCommand(String label, String command) {
        if (command != null) {
            printLines(label, List.of(command));
        }
    }

    /** Prints lines of code below a paragraph. Each keeps its own indentation. */
    public void printCode(List<String> lines) {
        for (String line : lines) {
            String indent = " "
                    .repeat(LABEL_WIDTH
                            + CODE_INDENT
                            + line.length()
                            - line.stripLeading().length());
            Columns.wrapped(line.strip(), Math.max(width / 3, width - indent.length()))
                    .forEach(part -> out.println(indent + part));
        }
    }

    /** Prints a paragraph for each of the {@code texts}. Only the first one has the label. */
    public void printAll(String label, List<String> texts) {
        for (int i = 0; i < texts.size(); i++) {
            print(i == 0 ? label : "", texts.get(i));
        }
    }

    private void printLines(String label, List<String> lines) {
        for (int i = 0; i < lines.size(); i++) {
            out.println(Columns.padded(i == 0 ? "  " + label : "", LABEL_WIDTH) + lines.get(i));
        }
    }
}
