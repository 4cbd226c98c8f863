// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt.search;

import static io.multiraft.grader.mutants.generated.Operators.text;

import com.github.javaparser.ast.Node;
import com.github.javaparser.ast.expr.Expression;
import com.github.javaparser.ast.expr.MethodCallExpr;
import com.github.javaparser.ast.expr.MethodReferenceExpr;
import com.github.javaparser.ast.stmt.ReturnStmt;
import com.github.javaparser.ast.stmt.Statement;
import com.github.javaparser.ast.stmt.ThrowStmt;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.hunt.search.SourceFile.Edit;
import io.multiraft.grader.mutants.generated.Operators;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tells from the skeleton which code a student has written for which step. A method that the skeleton lacks belongs
 * to the earliest step that calls it.
 */
final class StepCode {
    private static final Pattern MARKER = Pattern.compile("(?:TodoException\\(\\s*\"|// TODO )(\\d[A-Z])");

    private final LabStep step;
    private final Set<String> namedByHints;
    private final List<SourceFile> files;
    private final Set<String> givenChanges = new HashSet<>();
    private final ListMultimap<String, Node> skeletonMethods = ArrayListMultimap.create();
    private final ListMultimap<String, Node> methods = ArrayListMultimap.create();
    private final Map<String, String> stepByMethod = new HashMap<>();

    StepCode(LabStep step, Map<String, byte[]> code, Map<String, String> skeleton) {
        this.step = step;
        namedByHints = Hints.rulesByMethod(step).keySet();
        files = parse(code);
        files.forEach(file -> methods.putAll(file.methods()));
        for (SourceFile given : parse(Maps.transformValues(skeleton, text -> text.getBytes(StandardCharsets.UTF_8)))) {
            given.changes().forEach(change -> givenChanges.add(change.id()));
            skeletonMethods.putAll(given.methods());
        }
        skeletonMethods.forEach((name, method) ->
                MARKER.matcher(text(method)).results().forEach(marker -> assign(name, marker.group(1))));
    }

    private List<SourceFile> parse(Map<String, byte[]> code) {
        return code.entrySet().stream()
                .filter(file -> step.changes(labOf(file.getKey())))
                .map(file -> new SourceFile(file.getKey(), file.getValue()))
                .toList();
    }

    /** The paths of the files that the parser refuses. */
    List<String> unparsedFiles() {
        return files.stream()
                .filter(file -> !file.isParsed())
                .map(SourceFile::path)
                .toList();
    }

    static String labOf(String path) {
        return path.substring(0, path.indexOf('-'));
    }

    private void assign(String method, String marked) {
        if (!stepByMethod.containsKey(method) || marked.compareTo(stepByMethod.get(method)) < 0) {
            stepByMethod.put(method, marked);
            methods.get(method).stream()
                    .flatMap(this::calledIn)
                    .filter(called -> !skeletonMethods.containsKey(called))
                    .forEach(called -> assign(called, marked));
        }
    }

    /** Types are not resolved, so a call stands for all methods with its name. */
    private Stream<String> calledIn(Node node) {
        Set<String> names = new HashSet<>();
        for (MethodCallExpr call : node.findAll(MethodCallExpr.class)) {
            if (!isOfCollection(call)) {
                names.add(call.getNameAsString());
            }
        }
        for (MethodReferenceExpr reference : node.findAll(MethodReferenceExpr.class)) {
            names.add(reference.getIdentifier());
        }
        return methods.keySet().stream().filter(method -> names.contains(method.substring(method.indexOf('.') + 1)));
    }

    /** Whether a collection has such a method, and the receiver is not named after a class of the student. */
    private boolean isOfCollection(MethodCallExpr call) {
        String end = (call.getScope().map(Operators::text).orElse("") + "." + call.getName()).toLowerCase(Locale.ROOT);
        return end.matches("(?s).*\\.(add|get|put|remove|clear|size|contains)")
                && methods.keySet().stream()
                        .noneMatch(method -> method.toLowerCase(Locale.ROOT).endsWith(end));
    }

    /** All changes, except those of given code and of the methods of later steps. */
    List<Edit> changes() {
        List<Edit> changes = new ArrayList<>();
        for (SourceFile file : files) {
            changes.addAll(file.changes());
            changes.addAll(restoredStubs(file));
        }
        changes.removeIf(change ->
                givenChanges.contains(change.id()) || isLater(change.method()) || callsOnlyLaterSteps(change.node()));
        return changes;
    }

    private boolean isLater(String method) {
        return stepByMethod.getOrDefault(method, "").compareTo(step.name()) > 0;
    }

    private boolean callsOnlyLaterSteps(Node node) {
        List<String> called = calledIn(node).toList();
        return !called.isEmpty() && called.stream().allMatch(this::isLater);
    }

    /** A method returns what its stub did, as if the student had forgotten to write it. A constant would be too obvious. */
    private List<Edit> restoredStubs(SourceFile file) {
        List<Edit> changes = new ArrayList<>();
        for (Map.Entry<String, Node> method : file.methods().entries()) {
            Optional<Expression> own = onlyResult(method.getValue());
            for (Node given : skeletonMethods.get(method.getKey())) {
                Optional<Expression> stub = onlyResult(given);
                if (own.isPresent() && stub.isPresent() && stub.get().isBinaryExpr() && !own.equals(stub)) {
                    file.change(method.getKey(), own.get(), text(stub.get())).ifPresent(changes::add);
                }
            }
        }
        return changes;
    }

    private static Optional<Expression> onlyResult(Node method) {
        List<ReturnStmt> results = method.findAll(ReturnStmt.class);
        return results.size() == 1 ? results.get(0).getExpression() : Optional.empty();
    }

    /** What a statement is there for, as far as its code tells. */
    enum Purpose {
        STORES,
        THROWS,
        UNCLEAR
    }

    /** The purpose of the changed statement, together with the student's methods that it calls. */
    Purpose purposeOf(Edit change) {
        Node statement = change.node();
        while (!(statement instanceof Statement) && statement.hasParentNode()) {
            statement = statement.getParentNode().orElseThrow();
        }
        List<Node> code = new ArrayList<>(List.of(statement));
        for (String called : calledIn(statement).toList()) {
            code.addAll(methods.get(called));
        }
        boolean stores = code.stream().anyMatch(node -> text(node).contains(".put("));
        boolean throwsException =
                code.stream().anyMatch(node -> node.findFirst(ThrowStmt.class).isPresent());
        if (stores == throwsException) {
            return Purpose.UNCLEAR;
        }
        return stores ? Purpose.STORES : Purpose.THROWS;
    }

    /** Whether the skeleton shows that the changed method belongs to the step. */
    boolean isInMethodOfStep(Edit change) {
        return step.name().equals(stepByMethod.get(change.method()));
    }

    /** Whether the change is in a method that the skeleton or a hint names for the step, or in a call of the former. */
    boolean isLikelyOfStep(Edit change) {
        return isInMethodOfStep(change)
                || namedByHints.contains(change.method())
                || calledIn(change.node()).map(stepByMethod::get).anyMatch(step.name()::equals);
    }
}
