// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.code;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Multimap;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LambdaExpressionTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreeScanner;
import io.multiraft.grader.load.JavaTokens;
import io.multiraft.grader.load.JavaTokens.Token;
import io.multiraft.grader.load.ParsedSource;
import io.multiraft.grader.probe.ProbedMethod;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.lang.model.element.Modifier;

/**
 * Finds where the methods and lambdas of a source file begin and end. A class file knows only the lines that have
 * instructions.
 */
final class SourceOutline {
    private static final Set<String> STATEMENT_ENDS = Set.of(";", "{", "}", ":");

    /** Stands for the name of a lambda. */
    private static final String LAMBDA = "->";

    /** The lines from {@code first} up to and including {@code last}. */
    record Span(int first, int last) {
        boolean contains(int line) {
            return first <= line && line <= last;
        }
    }

    private record Declaration(String name, Span span) {}

    private final List<String> lines;

    /** A method or lambda comes before those inside it. */
    private final List<Declaration> methods = new ArrayList<>();

    private final List<Declaration> constants = new ArrayList<>();
    private final Multimap<String, Integer> linesByIdentifier = HashMultimap.create();
    private final BitSet continuationLines = new BitSet();

    SourceOutline(String text) {
        lines = text.lines().toList();
        String source = String.join("\n", lines);
        findContinuationLines(source);
        try {
            ParsedSource parsed = ParsedSource.of(source);
            new DeclarationScanner(parsed).scan(parsed.unit(), null);
        } catch (IllegalStateException | StackOverflowError e) {
            // the code is nested too deeply for this thread, so the page shows only the lines with instructions
            methods.clear();
        }
    }

    private void findContinuationLines(String source) {
        List<Token> code = JavaTokens.of(source).stream()
                .filter(token -> !token.isComment())
                .toList();
        for (int i = 1; i < code.size(); i++) {
            Token previous = code.get(i - 1);
            Token token = code.get(i);
            if (!STATEMENT_ENDS.contains(previous.text()) && !token.text().equals("{")) {
                // the lines after that of the previous token; tokens count their lines from 0
                continuationLines.set(previous.line() + 2, token.line() + 2);
            }
        }
    }

    String line(int number) {
        return number <= lines.size() ? lines.get(number - 1) : "";
    }

    String textOf(Span span) {
        return String.join("\n", lines.subList(span.first() - 1, span.last()));
    }

    /** The declarations of the constants of this file that {@code method} names, except for strings. */
    List<Span> constantsIn(Span method) {
        return constants.stream()
                .filter(constant ->
                        linesByIdentifier.get(constant.name()).stream().anyMatch(method::contains))
                .map(Declaration::span)
                .toList();
    }

    /** Whether the line continues a statement of the line before it. */
    boolean continuesStatement(int line) {
        return continuationLines.get(line);
    }

    /** The innermost declaration that fits {@code method}; empty if the compiler has generated the method. */
    Optional<Span> find(ProbedMethod method) {
        String name = method.isLambda() ? LAMBDA : method.name();
        int firstLine = method.lines().get(0);
        int lastLine = method.lines().getLast();
        return methods.stream()
                .filter(declared -> declared.name().equals(name))
                .map(Declaration::span)
                .filter(span -> span.contains(firstLine) && span.last() >= lastLine)
                .reduce((outer, inner) -> inner);
    }

    private final class DeclarationScanner extends TreeScanner<Void, Void> {
        private final ParsedSource parsed;

        DeclarationScanner(ParsedSource parsed) {
            this.parsed = parsed;
        }

        @Override
        public Void visitMethod(MethodTree method, Void unused) {
            if (method.getBody() != null) {
                Tree first = method.getReturnType() == null ? method : method.getReturnType();
                methods.add(new Declaration(method.getName().toString(), span(first, method.getBody())));
            }
            return super.visitMethod(method, null);
        }

        @Override
        public Void visitLambdaExpression(LambdaExpressionTree lambda, Void unused) {
            methods.add(new Declaration(LAMBDA, span(lambda, lambda)));
            return super.visitLambdaExpression(lambda, null);
        }

        @Override
        public Void visitVariable(VariableTree variable, Void unused) {
            boolean isConstant = variable.getModifiers().getFlags().containsAll(Set.of(Modifier.STATIC, Modifier.FINAL))
                    && variable.getInitializer() != null
                    && parsed.endOf(variable.getModifiers()) >= 0; // the modifiers of an enum's constant have no text
            if (isConstant && !variable.getType().toString().equals("String")) {
                constants.add(new Declaration(variable.getName().toString(), span(variable.getType(), variable)));
            }
            return super.visitVariable(variable, null);
        }

        @Override
        public Void visitIdentifier(IdentifierTree identifier, Void unused) {
            linesByIdentifier.put(identifier.getName().toString(), parsed.lineAt(parsed.startOf(identifier)));
            return null;
        }

        private Span span(Tree first, Tree last) {
            return new Span(parsed.lineAt(parsed.startOf(first)), parsed.lineAt(parsed.endOf(last) - 1));
        }
    }
}
