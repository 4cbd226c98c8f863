// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.generated;

import com.github.javaparser.ast.Node;
import com.github.javaparser.ast.body.MethodDeclaration;
import com.github.javaparser.ast.expr.BinaryExpr;
import com.github.javaparser.ast.expr.BinaryExpr.Operator;
import com.github.javaparser.ast.expr.BooleanLiteralExpr;
import com.github.javaparser.ast.expr.ConditionalExpr;
import com.github.javaparser.ast.expr.Expression;
import com.github.javaparser.ast.expr.IntegerLiteralExpr;
import com.github.javaparser.ast.expr.LambdaExpr;
import com.github.javaparser.ast.expr.MethodCallExpr;
import com.github.javaparser.ast.expr.StringLiteralExpr;
import com.github.javaparser.ast.stmt.BreakStmt;
import com.github.javaparser.ast.stmt.ContinueStmt;
import com.github.javaparser.ast.stmt.ExpressionStmt;
import com.github.javaparser.ast.stmt.IfStmt;
import com.github.javaparser.ast.stmt.ReturnStmt;
import java.util.List;
import java.util.Map;

/** The kinds of changes that make mutants. They work without types, so some results do not compile. */
public final class Operators {
    private static final Map<Operator, Operator> SIMILAR_OPERATORS = Map.of(
            Operator.LESS, Operator.LESS_EQUALS,
            Operator.LESS_EQUALS, Operator.LESS,
            Operator.GREATER, Operator.GREATER_EQUALS,
            Operator.GREATER_EQUALS, Operator.GREATER,
            Operator.PLUS, Operator.MINUS,
            Operator.MINUS, Operator.PLUS,
            Operator.MULTIPLY, Operator.DIVIDE,
            Operator.DIVIDE, Operator.MULTIPLY);

    private Operators() {}

    /** The source texts that can take the place of {@code node}, each in a mutant of its own. */
    static List<String> replacements(Node node) {
        return switch (node) {
            case BinaryExpr binary -> ofBinary(binary);
            case IntegerLiteralExpr literal -> {
                long value = literal.asNumber().longValue();
                yield List.of(Long.toString(value == 1 ? 0 : value + 1));
            }
            case BooleanLiteralExpr literal -> List.of(Boolean.toString(!literal.getValue()));
            case MethodCallExpr call
            when isMinOrMax(call) ->
                call.getArguments().stream()
                        .map(argument -> "(" + text(argument) + ")")
                        .toList();
            case ExpressionStmt statement when isRemovable(statement) -> List.of("{}");
            case ReturnStmt statement -> ofReturn(statement);
            case ContinueStmt _ -> List.of("break;");
            case BreakStmt _ -> List.of("continue;");
            default -> List.of();
        };
    }

    /** The same for {@code node} in its role as a condition: it is negated, or always has the same value. */
    static List<String> replacementsAsCondition(Node node) {
        Node parent = node.getParentNode().orElse(node);
        if (!(node instanceof Expression)) {
            return List.of();
        } else if (parent instanceof IfStmt) {
            return List.of("!(" + text(node) + ")", "false", "true");
        } else if (parent instanceof ConditionalExpr choice
                && choice.getCondition().getRange().equals(node.getRange())) {
            return List.of("false", "true");
        }
        return List.of();
    }

    private static List<String> ofBinary(BinaryExpr binary) {
        String left = text(binary.getLeft());
        String right = text(binary.getRight());
        if (binary.getOperator() == Operator.AND || binary.getOperator() == Operator.OR) {
            return List.of(left, right);
        }
        Operator similar = SIMILAR_OPERATORS.get(binary.getOperator());
        return similar == null || binary.findFirst(StringLiteralExpr.class).isPresent()
                ? List.of()
                : List.of(left + " " + similar.asString() + " " + right);
    }

    private static List<String> ofReturn(ReturnStmt statement) {
        if (statement.getExpression().isEmpty()) {
            return List.of("{}");
        }
        Node owner = statement.stream(Node.TreeTraversal.PARENTS)
                .filter(node -> node instanceof MethodDeclaration || node instanceof LambdaExpr)
                .findFirst()
                .orElse(statement);
        if (!(owner instanceof MethodDeclaration method)
                || statement.getExpression().orElseThrow().isLiteralExpr()) {
            return List.of();
        }
        String type = method.getType().asString().replaceAll("<.*", "");
        return switch (type) {
            case "boolean" -> List.of("return true;", "return false;");
            case "int", "long" -> List.of("return 0;");
            case "Optional", "OptionalLong", "OptionalInt" -> List.of("return " + type + ".empty();");
            case "List", "Set", "Map" -> List.of("return " + type + ".of();");
            default -> List.of();
        };
    }

    /** Whether {@code call} chooses the lower or the higher of two values. */
    public static boolean isMinOrMax(MethodCallExpr call) {
        return List.of("min", "max").contains(call.getNameAsString())
                && call.getArguments().size() == 2;
    }

    /** A declaration is needed, and so is the expression of a lambda, which the parser treats as a statement. */
    private static boolean isRemovable(ExpressionStmt statement) {
        return !statement.getExpression().isVariableDeclarationExpr()
                && !(statement.getParentNode().orElseThrow() instanceof LambdaExpr);
    }

    /** The text of {@code node} as it stands in the source. */
    public static String text(Node node) {
        return node.getTokenRange().orElseThrow().toString();
    }
}
