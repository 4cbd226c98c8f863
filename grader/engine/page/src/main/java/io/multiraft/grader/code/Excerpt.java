// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.code;

import com.google.common.base.Ascii;
import io.multiraft.grader.probe.ProbedMethod;
import io.multiraft.grader.probe.SourceCode;
import io.multiraft.grader.skeleton.Markers;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The lines of source code that belong to one method, with the student's constants that it uses. */
final class Excerpt {
    /** Of a longer method, only the lines with instructions are shown. */
    private static final int MAX_LINES = 1_000;

    private static final int MAX_LINE_LENGTH = 1_000;
    private static final int MAX_CONSTANT_LINES = 3;
    private static final int MAX_STATEMENT_LINES = 3;

    private final SourceOutline outline;
    private final BitSet linesWithInstructions = new BitSet();
    private final Listing.Method listed;
    private final boolean isGenerated;
    private final boolean isGiven;

    Excerpt(ProbedMethod method, SourceOutline outline, GivenCode given) {
        this.outline = outline;
        method.blocks().forEach(block -> linesWithInstructions.set(block.line()));
        Optional<SourceOutline.Span> span = outline.find(method);
        isGenerated = span.isEmpty() && !method.isLambda() && method.lines().size() == 1;
        BitSet numbers = new BitSet();
        method.lines().forEach(numbers::set); // a constructor also runs the initializers of fields
        addContinuations(numbers);
        if (span.isPresent() && span.get().last() - span.get().first() < MAX_LINES) {
            numbers.set(span.get().first(), span.get().last() + 1);
            for (SourceOutline.Span constant : outline.constantsIn(span.get())) {
                if (constant.last() - constant.first() < MAX_CONSTANT_LINES
                        && !given.contains(method.source(), outline.textOf(constant))) {
                    numbers.set(constant.first(), constant.last() + 1);
                }
            }
        }
        String type = method.declaredClass();
        String name = method.declaredName().equals(type) ? type : type + "." + method.declaredName();
        int line = span.isPresent() ? span.get().first() : method.lines().get(0);
        listed = new Listing.Method(
                name, method.isLambda(), method.source().path(), line, textOf(numbers, method.source()));
        isGiven = span.isPresent() && given.contains(method.source(), outline.textOf(span.get()));
    }

    private NavigableMap<Integer, String> textOf(BitSet numbers, SourceCode file) {
        NavigableMap<Integer, String> text = new TreeMap<>();
        for (int number : numbers.stream().toArray()) {
            String line = Ascii.truncate(outline.line(number), MAX_LINE_LENGTH, "…");
            if (file.belongsToReference()) {
                Markers.removeFrom(line).ifPresent(rest -> text.put(number, rest));
            } else {
                text.put(number, line);
            }
        }
        return text;
    }

    Listing.Method listed() {
        return listed;
    }

    /** The text of the statement to which {@code line} belongs, without its indentation. Of a long one, a part. */
    List<String> statementAt(int line) {
        int first = line;
        while (outline.continuesStatement(first) && line - first < MAX_STATEMENT_LINES - 1) {
            first--;
        }
        int last = line;
        while (outline.continuesStatement(last + 1) && last - first < MAX_STATEMENT_LINES - 1) {
            last++;
        }
        return listed.source().subMap(first, true, last, true).values().stream()
                .map(String::strip)
                .toList();
    }

    /** Whether the method has no code in the source, like the accessor of a record. */
    boolean isGenerated() {
        return isGenerated;
    }

    /** Whether the method is still as it was in the skeleton. */
    boolean isGiven() {
        return isGiven;
    }

    /** {@code lines}, and the further lines of their statements that have no instructions of their own. */
    List<Integer> withContinuations(BitSet lines) {
        addBeginnings(lines);
        addContinuations(lines);
        return listed.source().keySet().stream().filter(lines::get).toList();
    }

    /** The first lines of a statement can lack instructions, as in {@code Session session =}. */
    private void addBeginnings(BitSet lines) {
        for (int line : lines.stream().toArray()) {
            int first = line;
            while (outline.continuesStatement(first) && !linesWithInstructions.get(first - 1)) {
                first--;
            }
            if (!outline.continuesStatement(first) && first > listed.line()) {
                lines.set(first, line);
            }
        }
    }

    private void addContinuations(BitSet lines) {
        for (int line = lines.nextSetBit(0); line >= 0; line = lines.nextSetBit(line + 1)) {
            if (outline.continuesStatement(line + 1) && !linesWithInstructions.get(line + 1)) {
                lines.set(line + 1);
            }
        }
    }
}
