// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt.search;

import static io.multiraft.grader.mutants.generated.Operators.text;

import com.github.javaparser.ast.Node;
import com.github.javaparser.ast.expr.AssignExpr;
import com.github.javaparser.ast.expr.BinaryExpr;
import com.github.javaparser.ast.expr.BinaryExpr.Operator;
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

/**
 * The mistakes that people make: a wrong boundary, a forgotten condition or statement, a similar name. Unlike the {@link
 * Operators} of generated mutants, they leave code that somebody could have written. Some do not compile.
 */
final class TypicalMistakes {
    /** What people write in place of an operator. */
    private static final Map<Operator, List<Operator>> OPERATORS = Map.ofEntries(
            Map.entry(Operator.LESS, List.of(Operator.LESS_EQUALS)),
            Map.entry(Operator.LESS_EQUALS, List.of(Operator.LESS, Operator.EQUALS)),
            Map.entry(Operator.GREATER, List.of(Operator.GREATER_EQUALS, Operator.NOT_EQUALS)),
            Map.entry(Operator.GREATER_EQUALS, List.of(Operator.GREATER, Operator.EQUALS)),
            Map.entry(Operator.EQUALS, List.of(Operator.GREATER_EQUALS, Operator.LESS_EQUALS)),
            Map.entry(Operator.NOT_EQUALS, List.of(Operator.LESS, Operator.GREATER)),
            Map.entry(Operator.AND, List.of(Operator.OR)),
            Map.entry(Operator.OR, List.of(Operator.AND)));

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

    private static final Pattern CONSTANT = Pattern.compile("null|\\d+|(.*\\.)?[A-Z_]+");
    private static final Pattern SORTS_OR_COPIES = Pattern.compile("(?i)order|sorted|copyOf");
    private static final Pattern NEGATED_NAME = Pattern.compile("!\\w.*");

    private static final int MAX_FORGOTTEN_LINES = 4;

    private TypicalMistakes() {}

    /** The texts that can take the place of {@code node}. The empty text stands for the removal of its lines. */
    static List<String> of(Node node) {
        Node parent = node.getParentNode().orElseThrow();
        if (node instanceof BinaryExpr binary) {
            List<String> texts = new ArrayList<>(withOtherOperator(binary, parent));
            texts.addAll(withOneOperand(binary, parent));
            return texts;
        } else if (node instanceof MethodCallExpr call && Operators.isMinOrMax(call)) {
            return call.getArguments().stream()
                    .filter(argument -> !argument.isLiteralExpr())
                    .map(Operators::text)
                    .toList();
        } else if (node instanceof MethodCallExpr call
                && call.getArguments().size() == 1
                && SORTS_OR_COPIES.matcher(call.getNameAsString()).find()) {
            return List.of(text(call.getArgument(0)));
        } else if (node instanceof UnaryExpr not
                && NEGATED_NAME.matcher(text(not)).matches()) {
            return List.of(text(not.getExpression()));
        } else if (node instanceof AssignExpr sum && sum.getOperator() == AssignExpr.Operator.PLUS) {
            return List.of(text(sum).replaceFirst("\\+=", "="));
        } else if (node instanceof Statement statement
                && parent instanceof BlockStmt block
                && isForgettable(statement)) {
            return block.getStatements().size() > 1 ? List.of("") : List.of();
        }
        return confusedWords(node, parent);
    }

    private static List<String> confusedWords(Node node, Node parent) {
        boolean isWord = (node instanceof LiteralExpr && !(parent instanceof BinaryExpr))
                || node instanceof Statement
                || (node instanceof SimpleName && parent instanceof Expression);
        if (!isWord || !CONFUSED.containsKey(text(node))) {
            return List.of();
        }
        String other = CONFUSED.get(text(node));
        if (node instanceof SimpleName
                && text(parent.getParentNode().orElseThrow()).contains(other)) {
            return List.of(); // nobody compares a variable with itself, or assigns it to itself
        }
        return List.of(other);
    }

    private static List<String> withOtherOperator(BinaryExpr binary, Node parent) {
        if (comparesUnorderedValues(binary) || (isLogical(binary) && parent instanceof EnclosedExpr)) {
            return List.of();
        }
        String left = text(binary.getLeft());
        String rest = text(binary).substring(left.length());
        List<String> texts = new ArrayList<>();
        for (Operator other : OPERATORS.getOrDefault(binary.getOperator(), List.of())) {
            texts.add(
                    left + rest.replaceFirst(Pattern.quote(binary.getOperator().asString()), other.asString()));
        }
        return texts;
    }

    private static boolean comparesUnorderedValues(BinaryExpr binary) {
        if (binary.getOperator() != Operator.EQUALS && binary.getOperator() != Operator.NOT_EQUALS) {
            return false;
        }
        return CONSTANT.matcher(text(binary.getRight())).matches()
                || !ORDERED.matcher(text(binary)).find();
    }

    private static boolean isLogical(BinaryExpr binary) {
        return binary.getOperator() == Operator.AND || binary.getOperator() == Operator.OR;
    }

    /** Forgets a condition or a summand, unless needless parentheses would show where it is missing. */
    private static List<String> withOneOperand(BinaryExpr binary, Node parent) {
        if (parent instanceof EnclosedExpr
                || binary.findFirst(StringLiteralExpr.class).isPresent()) {
            return List.of();
        }
        List<Expression> operands = switch (binary.getOperator()) {
            case AND, OR -> List.of(binary.getLeft(), binary.getRight());
            case PLUS, MINUS -> List.of(binary.getLeft());
            default -> List.of();
        };
        List<String> texts = new ArrayList<>();
        for (Expression kept : operands) {
            if (!kept.isEnclosedExpr() && !kept.isLiteralExpr() && !text(kept).contains("\n")) {
                texts.add(text(kept));
            }
        }
        return texts;
    }

    private static boolean isForgettable(Statement statement) {
        if (text(statement).contains("ServiceGrpc.get") && text(statement).contains(".handle(")) {
            return false; // a server without one of its handlers teaches nothing
        }
        if (text(statement).lines().count() > MAX_FORGOTTEN_LINES) {
            return false;
        }
        if (statement.isExpressionStmt()) {
            return !statement.asExpressionStmt().getExpression().isVariableDeclarationExpr();
        }
        if (statement instanceof IfStmt check) {
            return !check.hasElseBranch();
        }
        return statement instanceof ReturnStmt end && end.getExpression().isEmpty();
    }
}
