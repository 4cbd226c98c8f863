// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.skeleton;

import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Removes from the code of one step what later steps add to it. It only works on formatted source code.
 *
 * <pre>
 * save(); // 1C
 * // before 1E: setTimer(this::startElection);
 * setTimer(this::electionTimeout);
 * </pre>
 *
 * <p>The first marker says that a step adds what begins on its line, including a block and the comments directly above.
 * If it names several steps, the first one counts. The second marker says that a step changes the next line of code,
 * and gives the earlier form of that line.
 */
final class LaterLines {
    private static final Pattern ADDED = Pattern.compile(" *[^ /*].* // (\\d[A-Z])(?:(?:,| to) \\d[A-Z])*");
    private static final Pattern CHANGED = Pattern.compile(" *// before (\\d[A-Z]): (.+)");
    private static final Pattern RESEMBLES_MARKER = Pattern.compile("// *(?:before )?\\d[A-Z]\\b");
    private static final Pattern COMMENT = Pattern.compile(" *(?://|/\\*|\\*).*");

    private final PeekingIterator<String> input;
    private final List<String> output = new ArrayList<>();

    private LaterLines(List<String> lines) {
        input = Iterators.peekingIterator(lines.iterator());
    }

    /** The step that a marker in {@code line} names. */
    static Optional<String> stepOf(String line) {
        return Stream.of(ADDED.matcher(line), CHANGED.matcher(line))
                .filter(Matcher::matches)
                .map(marker -> marker.group(1))
                .findFirst();
    }

    static boolean isInvalidMarker(String line) {
        return RESEMBLES_MARKER.matcher(line).find() && stepOf(line).isEmpty();
    }

    /** The {@code lines} of a region as they are without the steps for which {@code isOmitted} is true. */
    static List<String> strip(List<String> lines, Predicate<String> isOmitted) {
        LaterLines region = new LaterLines(lines);
        while (region.input.hasNext()) {
            String line = region.input.next();
            if (stepOf(line).filter(isOmitted).isPresent()) {
                region.omit(line);
            } else if (!CHANGED.matcher(line).matches()) {
                region.output.add(line);
            }
        }
        return region.output;
    }

    private void omit(String line) {
        String indentation =
                line.substring(0, line.length() - line.stripLeading().length());
        Matcher changed = CHANGED.matcher(line);
        if (changed.matches()) {
            output.add(indentation + changed.group(2));
            skipWhile(COMMENT.asMatchPredicate());
            Iterators.advance(input, 1);
            return;
        }
        while (!output.isEmpty() && COMMENT.matcher(output.getLast()).matches()) {
            output.removeLast();
        }
        if (skipWhile(
                next -> next.isEmpty() || next.startsWith(indentation + " ") || next.startsWith(indentation + "}"))) {
            output.add("");
        }
    }

    /** Returns whether the last skipped line is empty. */
    private boolean skipWhile(Predicate<String> condition) {
        boolean isEmpty = false;
        while (input.hasNext() && condition.test(input.peek())) {
            isEmpty = input.next().isEmpty();
        }
        return isEmpty;
    }
}
