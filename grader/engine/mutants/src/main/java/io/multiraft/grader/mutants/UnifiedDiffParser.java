// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.github.difflib.unifieddiff.UnifiedDiff;
import com.github.difflib.unifieddiff.UnifiedDiffParserException;
import com.github.difflib.unifieddiff.UnifiedDiffReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a unified diff. The diff library silently ignores what it does not understand, so this class checks the text
 * first: each hunk must have exactly the number of lines that its header announces, and there must be no changed lines
 * outside of hunks.
 */
final class UnifiedDiffParser {
    private static final Pattern HUNK_HEADER = Pattern.compile("@@ -\\d+(?:,(\\d+))? \\+\\d+(?:,(\\d+))? @@.*");

    private final List<String> lines;
    private final List<String> checkedLines = new ArrayList<>();

    private UnifiedDiffParser(List<String> lines) {
        this.lines = lines;
    }

    /** Index of the first line of the diff; the number of {@code lines} if there is no diff. */
    static int diffStart(List<String> lines) {
        int line = 0;
        while (line < lines.size()
                && !lines.get(line).startsWith("diff --git ")
                && !lines.get(line).startsWith("--- ")) {
            line++;
        }
        return line;
    }

    /** Parses the diff that begins at {@code lines[diffStart]}. */
    static UnifiedDiff parse(List<String> lines, int diffStart) throws BadPatchException {
        UnifiedDiffParser parser = new UnifiedDiffParser(lines);
        parser.check(diffStart);
        byte[] bytes = (String.join("\n", parser.checkedLines) + "\n").getBytes(StandardCharsets.UTF_8);
        try {
            return UnifiedDiffReader.parseUnifiedDiff(new ByteArrayInputStream(bytes));
        } catch (IOException | UnifiedDiffParserException e) {
            throw new BadPatchException("is not a unified diff: " + e.getMessage());
        }
    }

    private void check(int diffStart) throws BadPatchException {
        int line = diffStart;
        while (line < lines.size()) {
            String text = lines.get(line);
            if (text.startsWith("@@")) {
                line = checkHunk(line);
            } else if (text.equals("-- ")) {
                return; // the rest is an e-mail signature
            } else {
                if (isHunkLine(text)) {
                    throw new BadPatchException(
                            "has a changed or context line outside of a hunk in line " + (line + 1));
                }
                if (!text.isBlank()) {
                    checkedLines.add(text);
                }
                line++;
            }
        }
    }

    private static boolean isHunkLine(String text) {
        return !text.isBlank() && " +-".indexOf(text.charAt(0)) >= 0 && !text.matches("(\\+\\+\\+|---) .*");
    }

    /** Checks a hunk, and returns the index of the first line after it. */
    private int checkHunk(int header) throws BadPatchException {
        Matcher numbers = HUNK_HEADER.matcher(lines.get(header));
        if (!numbers.matches()) {
            throw new BadPatchException(
                    "has an invalid hunk header in line " + (header + 1) + ": " + lines.get(header));
        }
        checkedLines.add(lines.get(header));
        int oldLinesLeft = count(numbers.group(1));
        int newLinesLeft = count(numbers.group(2));
        int line = header + 1;
        while (oldLinesLeft > 0 || newLinesLeft > 0) {
            // At the end of the file, the sentinel "end" makes the check below fail.
            // An empty line is an empty context line whose leading space an editor has removed.
            String text = line == lines.size() ? "end" : lines.get(line).isEmpty() ? " " : lines.get(line);
            char kind = text.charAt(0);
            oldLinesLeft -= kind == ' ' || kind == '-' ? 1 : 0;
            newLinesLeft -= kind == ' ' || kind == '+' ? 1 : 0;
            if (" +-\\".indexOf(kind) < 0 || oldLinesLeft < 0 || newLinesLeft < 0) {
                throw new BadPatchException(
                        "has a hunk in line " + (header + 1) + " whose number of lines does not match its header");
            }
            checkedLines.add(text);
            line++;
        }
        return line;
    }

    private static int count(String number) {
        return number == null ? 1 : Integer.parseInt(number);
    }
}
