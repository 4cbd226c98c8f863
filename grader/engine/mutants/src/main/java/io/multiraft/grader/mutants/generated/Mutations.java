// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.generated;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.javaparser.ParseResult;
import com.github.javaparser.ast.CompilationUnit;
import com.github.javaparser.ast.Node;
import com.github.javaparser.ast.body.CallableDeclaration;
import com.github.javaparser.ast.body.FieldDeclaration;
import com.github.javaparser.ast.expr.MethodCallExpr;
import com.github.javaparser.ast.stmt.ExpressionStmt;
import com.github.javaparser.ast.stmt.IfStmt;
import com.github.javaparser.ast.stmt.ThrowStmt;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Multiset;
import com.google.common.hash.Hashing;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.load.JavaTokens;
import io.multiraft.grader.mutants.JavaSyntax;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.skeleton.Skeleton.ReferenceFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the mutations of one file of the reference. Only lines that students write are changed. */
public final class Mutations {
    private static final Pattern REGION = Pattern.compile("// region (\\d[A-Z])");

    /** Marks a statement that students add to a finished method in a later step. */
    private static final Pattern STEP_COMMENT = Pattern.compile("// (\\d[A-Z])\\b");

    private final ReferenceFile file;
    private final List<String> lines;
    private final List<Mutation> found = new ArrayList<>();
    private final Multiset<String> changes = HashMultiset.create();

    private Mutations(ReferenceFile file) {
        this.file = file;
        this.lines = file.source().lines().toList();
    }

    /** The mutations of all labs in the repository {@code home}, in the order of the source. */
    static List<Mutation> of(Path home) {
        return Skeleton.labs(home).stream()
                .flatMap(lab -> Skeleton.referenceFiles(home, lab).stream())
                .flatMap(file -> of(file).stream())
                .toList();
    }

    static List<Mutation> of(ReferenceFile file) {
        ParseResult<CompilationUnit> parsed = JavaSyntax.parse(file.source());
        if (!parsed.isSuccessful()) {
            throw new IllegalArgumentException(file.path() + " is not valid Java; make the reference compile first");
        }
        Mutations mutations = new Mutations(file);
        mutations.visit(parsed.getResult().orElseThrow());
        return mutations.found;
    }

    private void visit(Node node) {
        if (isDiagnostic(node)) {
            return;
        }
        if (file.studentLineNumbers().get(node.getBegin().orElseThrow().line)) {
            for (String replacement :
                    Iterables.concat(Operators.replacementsAsCondition(node), Operators.replacements(node))) {
                if (!replacement.equals(Operators.text(node))) {
                    add(node, replacement);
                }
            }
        }
        node.getChildNodes().stream()
                .filter(child -> child.getRange().isPresent())
                .sorted(Node.NODE_BY_BEGIN_POSITION)
                .forEach(this::visit);
    }

    /** Whether {@code node} only throws an exception or emits a trace event. No handout prescribes their details. */
    public static boolean isDiagnostic(Node node) {
        return node instanceof ThrowStmt
                || (node instanceof ExpressionStmt statement
                        && statement.getExpression() instanceof MethodCallExpr call
                        && call.getNameAsString().startsWith("trace"))
                || (node instanceof CallableDeclaration<?> method
                        && method.getNameAsString().startsWith("trace"))
                || (node instanceof IfStmt branch
                        && branch.getElseStmt().isEmpty()
                        && branch.getThenStmt().getChildNodes().stream()
                                .allMatch(each -> each instanceof ExpressionStmt && isDiagnostic(each)));
    }

    private void add(Node node, String replacement) {
        String member = Path.of(file.path()).getFileName().toString().replace(".java", ".") + memberOf(node);
        String change = member + textForId(Operators.text(node)) + "=>" + textForId(replacement);
        int occurrence = changes.add(change, 1);
        String hash = Hashing.sha256().hashString(change + occurrence, UTF_8).toString();
        int line = node.getBegin().orElseThrow().line;
        int from = offsetOfLine(line) + node.getBegin().orElseThrow().column - 1;
        String step = stepOf(node, stepOfRegion(from));
        int to = from + Operators.text(node).length();
        found.add(new Mutation(member + ":" + hash.substring(0, 6), step, file, line, from, to, replacement));
    }

    /** Rewording a comment changes no id. The markers of optional steps count, because published ids include them. */
    private static String textForId(String source) {
        return JavaTokens.of(source).stream()
                .filter(token -> !token.isComment() || isMarkerOfOptionalStep(token.text()))
                .map(JavaTokens.Token::text)
                .collect(Collectors.joining())
                .replaceAll("\\s", "");
    }

    private static boolean isMarkerOfOptionalStep(String comment) {
        return STEP_COMMENT.matcher(comment).results().anyMatch(marker -> LabStep.isOptional(marker.group(1)));
    }

    /** The tests of a required step never reach a line in the region of an optional one. */
    private String stepOf(Node node, String region) {
        return stepInComment(node)
                .filter(step -> LabStep.isOptional(step) || !LabStep.isOptional(region))
                .orElse(region);
    }

    /** The step that a comment names on the first line of {@code node}, or of a statement that contains it. */
    private Optional<String> stepInComment(Node node) {
        return Stream.concat(Stream.of(node), node.stream(Node.TreeTraversal.PARENTS))
                .map(each -> lines.get(each.getBegin().orElseThrow().line - 1))
                .flatMap(line -> STEP_COMMENT.matcher(line).results())
                .map(comment -> comment.group(1))
                .findFirst();
    }

    private String stepOfRegion(int offset) {
        return REGION.matcher(file.source().substring(0, offset))
                .results()
                .reduce((first, second) -> second)
                .orElseThrow()
                .group(1);
    }

    private int offsetOfLine(int line) {
        int offset = 0;
        for (int i = 1; i < line; i++) {
            offset = file.source().indexOf('\n', offset) + 1;
        }
        return offset;
    }

    private static String memberOf(Node node) {
        return node.stream(Node.TreeTraversal.PARENTS)
                .flatMap(parent -> parent instanceof CallableDeclaration<?> method
                        ? Stream.of(method.getNameAsString())
                        : parent instanceof FieldDeclaration field
                                ? Stream.of(field.getVariable(0).getNameAsString())
                                : Stream.empty())
                .findFirst()
                .orElse("class");
    }
}
