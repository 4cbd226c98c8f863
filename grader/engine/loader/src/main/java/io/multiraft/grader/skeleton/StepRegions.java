// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.skeleton;

import com.google.common.collect.Iterables;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Removes the code of certain steps from a source file of the reference solution. Markers show where the code of a step
 * begins and ends:
 *
 * <pre>
 * // region 1B: append an entry to the log
 * …
 * // endregion
 * </pre>
 *
 * <p>A region with such a title is the body of a method, and a {@code TodoException} with the title takes its place.
 * A body whose marker ends with {@code (in the skeleton: CODE)} or {@code (empty in the skeleton)} is replaced by a TODO
 * comment and that code. A region whose marker names only the step
 * consists of whole fields or methods, and is removed without replacement. Regions must not be nested. Within a region,
 * {@link LaterLines} handles what later steps add.
 */
final class StepRegions {
    private static final Pattern BEGIN = Pattern.compile("( *)// region (\\d[A-Z])(?<body>: (?<title>[^\"\\\\]+)"
            + "| \\(in the skeleton: (?<code>.+)\\)| \\(empty in the skeleton\\))?");
    private static final Pattern END = Pattern.compile(" *// endregion");

    private final String fileName;
    private final Predicate<String> isOmitted;
    private final List<String> outputLines = new ArrayList<>();
    private final List<String> regionLines = new ArrayList<>();
    private String step; // step of the current region, or null
    private boolean hasRemovedFirstMembers; // of a class; then the blank line after them is removed, too

    private StepRegions(String fileName, Predicate<String> isOmitted) {
        this.fileName = fileName;
        this.isOmitted = isOmitted;
    }

    /**
     * Returns the lines of {@code source} without the markers. Regions of the steps for which {@code isOmitted} is true
     * are removed or replaced.
     *
     * @throws IllegalArgumentException if a marker is invalid; the message names the file and line
     */
    static List<String> strip(String fileName, String source, Predicate<String> isOmitted) {
        StepRegions regions = new StepRegions(fileName, isOmitted);
        List<String> sourceLines = source.lines().toList();
        for (int i = 0; i < sourceLines.size(); i++) {
            regions.processLine(i + 1, sourceLines.get(i));
        }
        if (regions.step != null) {
            throw regions.syntaxError(
                    sourceLines.size(), "the region of step " + regions.step + " has no // endregion");
        }
        return regions.outputLines;
    }

    /**
     * The line numbers of all lines inside a region, that is, of the lines that students write. The first line of
     * {@code source} is 1.
     */
    static BitSet studentLineNumbers(String source) {
        BitSet numbers = new BitSet();
        int number = 0;
        boolean inRegion = false;
        for (String line : source.lines().toList()) {
            number++;
            if (BEGIN.matcher(line).matches()) {
                inRegion = true;
            } else if (END.matcher(line).matches()) {
                inRegion = false;
            } else if (inRegion) {
                numbers.set(number);
            }
        }
        return numbers;
    }

    static boolean isMarker(String line) {
        return BEGIN.matcher(line).matches() || END.matcher(line).matches();
    }

    private void processLine(int number, String line) {
        Matcher begin = BEGIN.matcher(line);
        if (begin.matches()) {
            beginRegion(number, begin);
        } else if (END.matcher(line).matches()) {
            if (step == null) {
                throw syntaxError(number, "this // endregion has no // region");
            }
            if (!isOmitted.test(step)) {
                outputLines.addAll(LaterLines.strip(regionLines, isOmitted));
            }
            regionLines.clear();
            step = null;
        } else if (line.contains("// region") || line.contains("// endregion")) {
            throw syntaxError(
                    number,
                    "invalid marker; write \"// region 1A\", \"// region 1A: TITLE\" without quotes or backslashes,"
                            + " \"// region 1A (in the skeleton: CODE)\" or \"// endregion\"");
        } else if (!line.isEmpty() || !hasRemovedFirstMembers) {
            checkLaterLine(number, line);
            (step == null ? outputLines : regionLines).add(line);
        }
        hasRemovedFirstMembers = END.matcher(line).matches()
                && Iterables.getLast(outputLines, "").endsWith("{");
    }

    private void checkLaterLine(int number, String line) {
        if (LaterLines.isInvalidMarker(line)) {
            throw syntaxError(number, "invalid marker; write \"CODE // 1C\", or \"// before 1C: CODE\" above a line");
        }
        Optional<String> later = LaterLines.stepOf(line);
        if (later.isPresent() && (step == null || later.get().compareTo(step) <= 0)) {
            throw syntaxError(number, "a line of step " + later.get() + " must be in the region of an earlier step");
        }
    }

    private void beginRegion(int number, Matcher marker) {
        if (step != null) {
            throw syntaxError(number, "the region of step " + step + " is still open; regions must not be nested");
        }
        step = marker.group(2);
        boolean isMethodBody = marker.group("body") != null;
        if (isOmitted.test(step) && isMethodBody) {
            String replacement = marker.group("title") != null
                    ? "throw new TodoException(\"" + step + "\", \"" + marker.group("title") + "\");"
                    : Objects.toString(marker.group("code"), "");
            if (!replacement.contains("TodoException")) {
                outputLines.add(marker.group(1) + "// TODO " + step);
            }
            if (!replacement.isEmpty()) {
                outputLines.add(marker.group(1) + replacement);
            }
        }
    }

    private IllegalArgumentException syntaxError(int number, String what) {
        return new IllegalArgumentException(fileName + ":" + number + ": " + what);
    }
}
