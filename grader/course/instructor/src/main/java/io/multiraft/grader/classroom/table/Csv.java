// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import java.util.List;
import java.util.stream.Collectors;

/** Writes lines of a CSV file (RFC 4180) that spreadsheets can open without danger. */
public final class Csv {
    private Csv() {}

    /** A file with these lines. Unless it is ASCII, it has a byte order mark, or Excel would use the encoding of Windows. */
    public static String file(List<List<String>> lines) {
        String text = lines.stream().map(Csv::line).collect(Collectors.joining());
        return text.chars().allMatch(character -> character < 0x80) ? text : "\uFEFF" + text;
    }

    /** A line with {@code cells}, including the line terminator. */
    public static String line(List<String> cells) {
        return cells.stream().map(Csv::cell).collect(Collectors.joining(",")) + "\r\n";
    }

    /**
     * Escapes the text of a cell. A text that begins like a formula is prefixed with an apostrophe, because
     * spreadsheets would otherwise execute it. Numbers and a single dash stay as they are.
     */
    private static String cell(String text) {
        boolean formula = text.matches("(?s)[=+\\-@\\t\\r].*") && !text.matches("-|-?\\d+(\\.\\d+)?");
        // A spreadsheet that expects semicolons or tabs as separators begins a new cell after them. It then does not
        // recognize the quotes around this cell, so it also begins one after a line break.
        String safe = (formula ? "'" + text : text).replaceAll("[;\\t\\r\\n](?=\"*+[=+\\-@])", "$0'");
        return safe.matches("(?s).*[\",\\r\\n].*") ? '"' + safe.replace("\"", "\"\"") + '"' : safe;
    }
}
