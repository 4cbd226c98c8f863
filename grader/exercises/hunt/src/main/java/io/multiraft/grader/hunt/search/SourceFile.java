// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt.search;

import static io.multiraft.grader.mutants.generated.Operators.text;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.javaparser.ParseResult;
import com.github.javaparser.Position;
import com.github.javaparser.ast.CompilationUnit;
import com.github.javaparser.ast.Node;
import com.github.javaparser.ast.body.CallableDeclaration;
import com.github.javaparser.ast.stmt.IfStmt;
import com.github.javaparser.ast.stmt.Statement;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.hash.Hashing;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.hunt.PlantedBug;
import io.multiraft.grader.mutants.JavaSyntax;
import io.multiraft.grader.mutants.generated.Mutations;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** A student's file, and the {@link TypicalMistakes} that leave no trace in its comments, layout, line ends and encoding. */
final class SourceFile {
    private static final Pattern COMMENT = Pattern.compile("//|/\\*|\\*/");
    private static final int CONTEXT_LINES = 4;

    private final String path;
    private final Charset encoding;
    private final String source;
    private final boolean isParsed;

    /** Each line with its line end. */
    private final List<String> lines;

    private final List<Node> methods = new ArrayList<>();

    /** Replaces the characters {@code from} (inclusive) to {@code to} (exclusive), which belong to {@code node}. */
    record Edit(SourceFile file, String method, Node node, int from, int to, String replacement) {
        /** The same for all changes of one line. */
        String place() {
            return hash(method + file.lines.get(line() - 1));
        }

        String id() {
            Node statement =
                    node instanceof Statement ? node : node.getParentNode().orElseThrow();
            return hash(method + text(statement) + "|" + text(node) + "|" + replacement);
        }

        private static String hash(String code) {
            return Hashing.farmHashFingerprint64()
                    .hashUnencodedChars(code.replaceAll("\\s", ""))
                    .toString();
        }

        int line() {
            return node.getBegin().orElseThrow().line;
        }

        private String source() {
            return file.source.substring(0, from) + replacement + file.source.substring(to);
        }

        byte[] content() {
            return source().getBytes(file.encoding);
        }

        List<String> diff() {
            List<String> before = file.source.lines().toList();
            return UnifiedDiffUtils.generateUnifiedDiff(
                            "",
                            "",
                            before,
                            DiffUtils.diff(before, source().lines().toList()),
                            CONTEXT_LINES)
                    .stream()
                    .skip(3) // the names of the files, and the numbers of the lines
                    .map(PlantedBug::shownInChange)
                    .toList();
        }
    }

    /** A file that cannot be parsed has no methods. */
    SourceFile(String path, byte[] content) {
        this.path = path;
        encoding = TextFile.decode(content)
                .encoding()
                .filter(found -> Arrays.equals(content, new String(content, found).getBytes(found)))
                .orElse(StandardCharsets.ISO_8859_1);
        source = new String(content, encoding);
        lines = List.of(source.split("(?<=\\n)|(?<=\\r)(?!\\n)"));
        ParseResult<CompilationUnit> parsed = JavaSyntax.parse(source);
        isParsed = parsed.isSuccessful();
        parsed.ifSuccessful(unit ->
                unit.stream().filter(CallableDeclaration.class::isInstance).forEach(methods::add));
    }

    boolean isParsed() {
        return isParsed;
    }

    String path() {
        return path;
    }

    /** The methods and constructors by names such as {@code RaftLog.append}. */
    ListMultimap<String, Node> methods() {
        String prefix = path.replaceAll(".*/|java$", "");
        return Multimaps.index(methods, method -> prefix + ((CallableDeclaration<?>) method).getNameAsString());
    }

    List<Edit> changes() {
        List<Edit> changes = new ArrayList<>();
        for (Map.Entry<String, Node> method : methods().entries()) {
            for (Node node :
                    method.getValue().stream().filter(SourceFile::mayChange).toList()) {
                for (String replacement : TypicalMistakes.of(node)) {
                    change(method.getKey(), node, replacement).ifPresent(changes::add);
                }
            }
        }
        return changes;
    }

    private static boolean mayChange(Node node) {
        return node.getTokenRange().isPresent()
                && !isDiagnostic(node)
                && node.stream(Node.TreeTraversal.PARENTS).noneMatch(SourceFile::isDiagnostic);
    }

    /** An assertion or a trace event is no part of the protocol. */
    private static boolean isDiagnostic(Node node) {
        return Mutations.isDiagnostic(node)
                || (node instanceof IfStmt check
                        && !check.hasElseBranch()
                        && text(check.getThenStmt()).matches("(?s)[{\\s]*throw\\b.*"));
    }

    Optional<Edit> change(String method, Node node, String replacement) {
        Position begin = node.getBegin().orElseThrow();
        int from = offsetOf(begin.line - 1) + begin.column - 1;
        if (!source.startsWith(text(node), from) || COMMENT.matcher(text(node)).find()) {
            return Optional.empty();
        }
        if (replacement.isEmpty()) {
            return removal(method, node);
        }
        return Optional.of(new Edit(this, method, node, from, from + text(node).length(), replacement));
    }

    /** Removes whole lines, unless this would leave a comment without its code, or a gap. */
    private Optional<Edit> removal(String method, Node node) {
        int first = node.getBegin().orElseThrow().line - 1;
        int next = node.getEnd().orElseThrow().line;
        if (!String.join("", lines.subList(first, next)).strip().equals(text(node))) {
            return Optional.empty();
        }
        String above = lines.get(first - 1).strip();
        String below = lines.get(next).strip();
        boolean leavesTwoBlankLines = above.isEmpty() && below.isEmpty();
        boolean leavesGapAtBrace =
                (above.isEmpty() && below.startsWith("}")) || (above.endsWith("{") && below.isEmpty());
        boolean leavesComment = above.startsWith("//") || above.endsWith("*/");
        if (leavesTwoBlankLines || leavesGapAtBrace || leavesComment) {
            return Optional.empty();
        }
        return Optional.of(new Edit(this, method, node, offsetOf(first), offsetOf(next), ""));
    }

    private int offsetOf(int lineIndex) {
        return lines.stream().limit(lineIndex).mapToInt(String::length).sum();
    }
}
