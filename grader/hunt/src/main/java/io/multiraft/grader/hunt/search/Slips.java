// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt.search;

import static io.multiraft.grader.mutants.generated.Operators.text;

import com.github.javaparser.ast.Node;
import com.github.javaparser.ast.expr.AssignExpr;
import com.github.javaparser.ast.expr.BinaryExpr;
import com.github.javaparser.ast.expr.EnclosedExpr;
import com.github.javaparser.ast.expr.Expression;
import com.github.javaparser.ast.expr.LiteralExpr;
import com.github.javaparser.ast.expr.MethodCallExpr;
import com.github.javaparser.ast.expr.SimpleName;
import com.github.javaparser.ast.expr.StringLiteralExpr;
import com.github.javaparser.ast.expr.UnaryExpr;
import com.github.javaparser.ast.stmt.BlockStmt;
import com.github.javaparser.ast.stmt.IfStmt;
import com.github.javaparser.ast.stmt.ReturnStmt;
import com.github.javaparser.ast.stmt.Statement;
import io.multiraft.grader.mutants.generated.Operators;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The slips that people make: a wrong boundary, a forgotten condition or statement, a similar name. Unlike the {@link
 * Operators} of generated mutants, they leave code that somebody could have written. Some do not compile.
 */
final class Slips {
    private static final Map<String, List<String>> OPERATORS = Map.of(
            "<",
            List.of("<="),
            "<=",
            List.of("<", "=="),
            ">",
            List.of(">=", "!="),
            ">=",
            List.of(">", "=="),
            "==",
            List.of(">=", "<="),
            "!=",
            List.of("<", ">"),
            "&&",
            List.of("||"),
            "||",
            List.of("&&"));

    /** What people write in place of a word. */
    private static final Map<String, String> CONFUSED = Map.ofEntries(
            Map.entry("true", "false"),
            Map.entry("false", "true"),
            Map.entry("0", "1"),
            Map.entry("1", "0"),
            Map.entry("min", "max"),
            Map.entry("max", "min"),
            Map.entry("anyMatch", "allMatch"),
            Map.entry("allMatch", "anyMatch"),
            Map.entry("continue;", "break;"),
            Map.entry("break;", "return;"),
            Map.entry("DURABLE", "RELAXED"),
            Map.entry("recorded", "notRecorded"),
            Map.entry("notRecorded", "recorded"),
            Map.entry("commitIndex", "lastApplied"),
            Map.entry("lastApplied", "commitIndex"),
            Map.entry("matchIndex", "nextIndex"),
            Map.entry("lastTerm", "lastIndex"),
            Map.entry("lastIndex", "lastTerm"));

    /** People confuse "equal" with "at least" only for such numbers, and not for ids. */
    private static final Pattern ORDERED = Pattern.compile("(?i)term|index|version|seq|number|offset|round|size");

    private static final int MAX_FORGOTTEN_LINES = 4;

    private Slips() {}

    /** The texts that can take the place of {@code node}. The empty text stands for the removal of its lines. */
    static List<String> of(Node node) {
        Node parent = node.getParentNode().orElseThrow();
        if (node instanceof BinaryExpr binary) {
            return ofBinary(binary, parent);
        } else if (node instanceof MethodCallExpr call && Operators.isMinOrMax(call)) {
            return call.getArguments().stream()
                    .filter(argument -> !argument.isLiteralExpr())
                    .map(Operators::text)
                    .toList();
        } else if (node instanceof MethodCallExpr call
                && call.getArguments().size() == 1
                && call.getNameAsString().matches("(?i).*(order|sorted|copyOf).*")) {
            return List.of(text(call.getArgument(0)));
        } else if (node instanceof UnaryExpr not && text(not).matches("!\\w.*")) {
            return List.of(text(not.getExpression()));
        } else if (node instanceof AssignExpr sum && sum.getOperator() == AssignExpr.Operator.PLUS) {
            return List.of(text(sum).replaceFirst("\\+=", "="));
        } else if (node instanceof Statement statement
                && parent instanceof BlockStmt block
                && isForgettable(statement)) {
            return block.getStatements().size() > 1 ? List.of("") : List.of();
        }
        boolean isWord = (node instanceof LiteralExpr && !(parent instanceof BinaryExpr))
                || node instanceof Statement
                || (node instanceof SimpleName && parent instanceof Expression);
        // nobody compares a variable with itself, or assigns it to itself
        return Stream.ofNullable(isWord ? CONFUSED.get(text(node)) : null)
                .filter(word -> !(node instanceof SimpleName
                        && text(parent.getParentNode().orElseThrow()).contains(word)))
                .toList();
    }

    private static List<String> ofBinary(BinaryExpr binary, Node parent) {
        String operator = binary.getOperator().asString();
        boolean isLogical = operator.matches("&&|\\|\\|");
        String right = text(binary.getRight());
        int endOfLeft = text(binary.getLeft()).length();
        List<String> texts = new ArrayList<>();
        boolean hasNoOrder = operator.matches("[=!]=")
                && (right.matches("null|\\d+|(.*\\.)?[A-Z_]+")
                        || !ORDERED.matcher(text(binary)).find());
        if (!hasNoOrder && !(isLogical && parent instanceof EnclosedExpr)) {
            for (String other : OPERATORS.getOrDefault(operator, List.of())) {
                texts.add(text(binary.getLeft())
                        + text(binary).substring(endOfLeft).replaceFirst(Pattern.quote(operator), other));
            }
        }
        // a needless pair of parentheses would show where an operand is missing
        if ((isLogical || operator.matches("[+-]"))
                && !(parent instanceof EnclosedExpr)
                && binary.findFirst(StringLiteralExpr.class).isEmpty()) {
            Stream.of(binary.getLeft(), binary.getRight())
                    .limit(isLogical ? 2 : 1)
                    .filter(kept -> !kept.isEnclosedExpr()
                            && !kept.isLiteralExpr()
                            && !text(kept).contains("\n"))
                    .forEach(kept -> texts.add(text(kept)));
        }
        return texts;
    }

    private static boolean isForgettable(Statement statement) {
        if (text(statement).contains("ServiceGrpc.get") && text(statement).contains(".handle(")) {
            return false; // a server without one of its handlers teaches nothing
        }
        return text(statement).lines().count() <= MAX_FORGOTTEN_LINES
                && ((statement.isExpressionStmt()
                                && !statement.asExpressionStmt().getExpression().isVariableDeclarationExpr())
                        || (statement instanceof IfStmt check && !check.hasElseBranch())
                        || (statement instanceof ReturnStmt end
                                && end.getExpression().isEmpty()));
    }
}
