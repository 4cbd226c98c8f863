// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.github.javaparser.ast.Node;
import com.github.javaparser.ast.body.BodyDeclaration;
import com.github.javaparser.ast.body.Parameter;
import com.github.javaparser.ast.body.VariableDeclarator;
import com.github.javaparser.ast.expr.SimpleName;
import com.github.javaparser.ast.expr.TypePatternExpr;
import com.github.javaparser.ast.type.TypeParameter;
import com.google.common.base.CaseFormat;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The declarations that a refactoring has removed and added. They distinguish a rename from code that now uses another
 * constant, variable or method.
 */
final class ChangedDeclarations {
    private final Set<String> removed = new HashSet<>();
    private final Set<String> added = new HashSet<>();

    /** Records the change of a {@code .java} or {@code .proto} file. */
    void add(String file, String before, String after) {
        Multiset<String> oldNames = declaredIn(file, before);
        Multiset<String> newNames = declaredIn(file, after);
        removed.addAll(Multisets.difference(oldNames, newNames));
        added.addAll(Multisets.difference(newNames, oldNames));
    }

    boolean isRemoved(String name) {
        return removed.contains(name);
    }

    /** Whether a use of {@code oldName} that has become {@code newName} follows its declaration. */
    boolean isRename(String oldName, String newName) {
        return removed.contains(oldName) && added.contains(newName);
    }

    private static Multiset<String> declaredIn(String file, String source) {
        Stream<String> names = file.endsWith(".proto")
                ? SourceText.of(source).code().stream().flatMap(ChangedDeclarations::generatedNames)
                : declaredInJava(source).map(SimpleName::asString);
        return HashMultiset.create(names.toList());
    }

    private static Stream<SimpleName> declaredInJava(String source) {
        return JavaSyntax.parse(source).getResult().stream()
                .flatMap(unit -> unit.findAll(SimpleName.class).stream())
                .filter(name -> isDeclaration(name.getParentNode().orElseThrow()));
    }

    private static boolean isDeclaration(Node node) {
        return node instanceof BodyDeclaration
                || node instanceof VariableDeclarator
                || node instanceof Parameter
                || node instanceof TypePatternExpr
                || node instanceof TypeParameter;
    }

    /** The Java names that protoc can derive from the name of a message, field, service or RPC. */
    private static Stream<String> generatedNames(String name) {
        String camel = Character.isLowerCase(name.charAt(0))
                ? CaseFormat.LOWER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, name)
                : name;
        return Stream.concat(
                Stream.of(name, name + "Grpc", name.toUpperCase(Locale.ROOT)),
                Stream.of("get*", "set*", "has*", "clear*", "add*", "addAll*", "get*List", "get*Count", "get*Method")
                        .map(pattern -> pattern.replace("*", camel)));
    }
}
