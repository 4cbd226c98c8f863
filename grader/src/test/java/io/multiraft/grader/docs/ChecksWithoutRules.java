// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ConditionalExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LambdaExpressionTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.ReturnTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreeScanner;
import io.multiraft.grader.text.Catalogue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;

/**
 * Finds the checks in source files whose message may name no rule. It follows the message backwards from each place that
 * creates a failure: through variables, both branches of a condition, results of methods, and parameters. It resolves
 * only names, not types, which would take much longer.
 */
final class ChecksWithoutRules {
    private static final Set<String> FAILURES = Set.of("Violation", "BudgetExceeded", "FailedOutsideRun");
    private static final Pattern MESSAGE_PARAMETER = Pattern.compile(".*\\bText\\b.*|String (key|finding)");

    /** Ordered from worst to best. */
    private enum Naming {
        NO_RULE,
        LEFT_TO_CALLER,
        RULE
    }

    /** A method, or the fields of a file if {@code method} is null. */
    private record Scope(String file, MethodTree method) {
        String name() {
            return method == null ? file : file + "." + method.getName();
        }

        boolean returns(String type) {
            return method != null && String.valueOf(method.getReturnType()).contains(type);
        }
    }

    private record Call(Scope scope, boolean isQualified, List<? extends Tree> arguments) {
        static Call of(MethodInvocationTree call, Scope scope) {
            return new Call(scope, call.getMethodSelect() instanceof MemberSelectTree, call.getArguments());
        }
    }

    private final ListMultimap<String, Call> calls = ArrayListMultimap.create();
    private final ListMultimap<String, Scope> methods = ArrayListMultimap.create();
    private final ListMultimap<Scope, VariableTree> variables = ArrayListMultimap.create();
    private final Set<Scope> checkedMethods = new HashSet<>();
    private final Map<Scope, Naming> methodResults = new HashMap<>();
    private final Set<Tree> beingEvaluated = new HashSet<>();
    private final Set<String> seenKeys = new TreeSet<>();
    private final SortedSet<String> found = new TreeSet<>();

    private final Predicate<String> isSkipped;

    private ChecksWithoutRules(Predicate<String> isSkipped) {
        this.isSkipped = isSkipped;
    }

    /** Describes each such check as {@code File.method [keys of its messages]}; {@code isSkipped} gets its first word. */
    static SortedSet<String> in(List<Path> files, Predicate<String> isSkipped) throws IOException {
        ChecksWithoutRules search = new ChecksWithoutRules(isSkipped);
        GraderSources.parse(files, search::index);
        FAILURES.forEach(type -> search.calls.get(type).forEach(search::check));
        return search.found;
    }

    private void index(CompilationUnitTree unit) {
        String file = unit.getSourceFile().toUri().getPath().replaceAll(".*/|\\.java", "");
        new TreeScanner<Void, Scope>() {
            @Override
            public Void scan(Tree tree, Scope scope) {
                if (tree instanceof MethodTree method) {
                    methods.put(method.getName().toString(), new Scope(file, method));
                    return super.scan(tree, new Scope(file, method));
                } else if (tree instanceof VariableTree variable && variable.getInitializer() != null) {
                    variables.put(scope, variable);
                } else if (tree instanceof MethodInvocationTree call) {
                    calls.put(nameOf(call.getMethodSelect()), Call.of(call, scope));
                } else if (tree instanceof NewClassTree creation) {
                    calls.put(nameOf(creation.getIdentifier()), new Call(scope, true, creation.getArguments()));
                }
                return super.scan(tree, scope);
            }
        }.scan(unit, new Scope(file, null));
    }

    private static String nameOf(Tree tree) {
        return (tree instanceof MemberSelectTree member ? member.getIdentifier() : tree).toString();
    }

    private void check(Call call) {
        if (isSkipped.test(call.scope().name())
                || call.arguments().stream()
                        .anyMatch(argument -> nameOf(argument).equals("CRASH"))) {
            return;
        }
        seenKeys.clear();
        Scope scope = call.scope();
        Naming naming = best(call.arguments().stream().map(argument -> evaluate(argument, scope)));
        if (naming == Naming.NO_RULE) {
            found.add(scope.name() + " " + seenKeys);
        } else if (naming == Naming.LEFT_TO_CALLER && checkedMethods.add(scope)) {
            String name = scope.method().getName().toString();
            calls.get(name).stream()
                    .filter(caller -> targetsOf(name, caller).contains(scope))
                    .forEach(this::check);
        }
    }

    private List<Scope> targetsOf(String name, Call call) {
        List<Scope> visible = methods.get(name).stream()
                .filter(target -> target.method().getParameters().size()
                        == call.arguments().size())
                .filter(target -> target.file().equals(call.scope().file())
                        || !target.method().getModifiers().getFlags().contains(Modifier.PRIVATE))
                .toList();
        List<Scope> inFile = visible.stream()
                .filter(target -> target.file().equals(call.scope().file()))
                .toList();
        return call.isQualified() || inFile.isEmpty() ? visible : inFile;
    }

    private Naming evaluate(Tree tree, Scope scope) {
        if (!beingEvaluated.add(tree)) {
            return Naming.NO_RULE;
        }
        Naming naming = Naming.NO_RULE;
        if (tree instanceof LiteralTree literal) {
            naming = ofKey(String.valueOf(literal.getValue()));
        } else if (tree instanceof ConditionalExpressionTree choice) {
            naming = worst(Stream.of(choice.getTrueExpression(), choice.getFalseExpression())
                    .map(branch -> evaluate(branch, scope)));
        } else if (tree instanceof LambdaExpressionTree lambda) {
            naming = lambda.getBodyKind() == LambdaExpressionTree.BodyKind.EXPRESSION
                    ? evaluate(lambda.getBody(), scope)
                    : ofResults(lambda.getBody(), scope);
        } else if (tree instanceof IdentifierTree) {
            naming = ofVariable(tree.toString(), scope);
        } else if (tree instanceof MemberSelectTree member) {
            naming = evaluate(member.getExpression(), scope);
        } else if (tree instanceof NewClassTree creation) {
            naming = best(creation.getArguments().stream().map(argument -> evaluate(argument, scope)));
        } else if (tree instanceof MethodInvocationTree call) {
            naming = ofCall(call, scope);
        }
        beingEvaluated.remove(tree);
        return naming;
    }

    private Naming ofKey(String key) {
        Catalogue.Entry entry =
                key.matches("[\\w-]+\\..+") ? Catalogue.find(key).orElse(null) : null;
        if (entry != null && !entry.rules().isEmpty()) {
            return Naming.RULE;
        } else if (entry != null && !key.startsWith("text.")) {
            seenKeys.add(key);
        }
        return Naming.NO_RULE;
    }

    private Naming ofVariable(String name, Scope scope) {
        if (scope.method() != null
                && scope.method().getParameters().stream()
                        .anyMatch(parameter -> parameter.getName().contentEquals(name)
                                && MESSAGE_PARAMETER
                                        .matcher(parameter.toString())
                                        .matches())) {
            return Naming.LEFT_TO_CALLER;
        }
        return worst(Stream.of(scope, new Scope(scope.file(), null))
                .flatMap(each -> variables.get(each).stream())
                .filter(variable -> variable.getName().contentEquals(name))
                .map(variable -> evaluate(variable.getInitializer(), scope)));
    }

    private Naming ofCall(MethodInvocationTree call, Scope scope) {
        if (call.toString().equals("Optional.empty()") && scope.returns("Optional<Text>")) {
            return Naming.RULE; // the method has found nothing wrong
        }
        Naming ofResult = worst(targetsOf(nameOf(call.getMethodSelect()), Call.of(call, scope)).stream()
                .filter(target -> target.returns("Text"))
                .map(this::ofMethod));
        return ofResult == Naming.RULE
                ? ofResult
                : best(Stream.concat(Stream.of(call.getMethodSelect()), call.getArguments().stream())
                        .map(part -> evaluate(part, scope)));
    }

    private Naming ofMethod(Scope target) {
        if (methodResults.putIfAbsent(target, Naming.NO_RULE) == null) {
            methodResults.put(target, ofResults(target.method().getBody(), target));
        }
        return methodResults.get(target);
    }

    private Naming ofResults(Tree body, Scope scope) {
        List<Tree> results = new ArrayList<>();
        new TreeScanner<Void, Void>() {
            @Override
            public Void visitReturn(ReturnTree statement, Void unused) {
                results.add(statement.getExpression());
                return null;
            }
        }.scan(body, null);
        return worst(results.stream().map(result -> evaluate(result, scope)));
    }

    private static Naming best(Stream<Naming> parts) {
        return parts.max(Naming::compareTo).orElse(Naming.NO_RULE);
    }

    private static Naming worst(Stream<Naming> alternatives) {
        return alternatives.min(Naming::compareTo).orElse(Naming.NO_RULE);
    }
}
