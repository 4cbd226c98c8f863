// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.compat;

import com.sun.source.tree.CaseTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.ImportTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import io.multiraft.grader.compat.EarlierApi.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.TypeKind;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;

/**
 * Replaces the old names in a copy of sources that also use today's names. Stubs cannot serve such code, because Java
 * has no way to give one type two names. The compiler says which names are unknown, and in which type it has looked for
 * them, so a student's own names stay. Each line keeps its number.
 */
public final class SourceTranslation extends TreePathScanner<Void, Void> {
    /** The compiler sees a name in a chain of calls only after it knows the names before it. */
    private static final int MAX_ROUNDS = 12;

    private record Edit(Path file, int end, String oldName, String name) {}

    private final EarlierApi api;
    private final JavacTask task;
    private final Trees trees;
    private final SortedMap<Path, String> sources;
    private final List<Edit> edits = new ArrayList<>();

    private SourceTranslation(EarlierApi api, JavacTask task, SortedMap<Path, String> sources) {
        this.api = api;
        this.task = task;
        this.trees = Trees.instance(task);
        this.sources = sources;
    }

    /**
     * Returns the sources with today's names.
     *
     * @param compiler creates a task for sources, against today's given code; it must go on after errors
     */
    public static SortedMap<Path, String> translate(
            EarlierApi api, SortedMap<Path, String> original, Function<SortedMap<Path, String>, JavacTask> compiler)
            throws IOException {
        SortedMap<Path, String> sources = new TreeMap<>(original);
        boolean changed = !api.members.isEmpty();
        for (int round = 0; changed && round < MAX_ROUNDS; round++) {
            changed = new SourceTranslation(api, compiler.apply(sources), sources).replaceNames();
        }
        return sources;
    }

    private boolean replaceNames() throws IOException {
        Iterable<? extends CompilationUnitTree> units = task.parse();
        task.analyze();
        units.forEach(unit -> scan(unit, null));
        // An old name that has another meaning today may only look unknown, because of an error next to it.
        List<Edit> certain = edits.stream()
                .filter(edit -> !api.members.containsValue(edit.oldName()))
                .toList();
        (certain.isEmpty() ? edits : certain)
                .stream()
                        .distinct()
                        .sorted(Comparator.comparingInt(Edit::end).reversed())
                        .forEach(this::apply);
        return !edits.isEmpty();
    }

    private void apply(Edit edit) {
        String text = sources.get(edit.file());
        sources.put(
                edit.file(),
                text.substring(0, edit.end() - edit.oldName().length()) + edit.name() + text.substring(edit.end()));
    }

    @Override
    public Void visitIdentifier(IdentifierTree tree, Void unused) {
        String name = tree.getName().toString();
        if (isUnknown(name)) {
            renamedType(name)
                    .or(() -> isCaseLabel() ? renamedConstant(name) : Optional.empty())
                    .or(() -> renamedMember(typesInScope(), name))
                    .ifPresent(today -> addEdit(endOf(tree), name, today));
        }
        return null;
    }

    @Override
    public Void visitMemberSelect(MemberSelectTree tree, Void unused) {
        visitQualified(tree, tree.getExpression(), tree.getIdentifier().toString());
        return super.visitMemberSelect(tree, null);
    }

    @Override
    public Void visitMemberReference(MemberReferenceTree tree, Void unused) {
        visitQualified(tree, tree.getQualifierExpression(), tree.getName().toString());
        return super.visitMemberReference(tree, null);
    }

    private void visitQualified(Tree tree, Tree qualifier, String name) {
        // The compiler never says what a static import means.
        boolean isValidImport = parent() instanceof ImportTree
                && withSupertypes(typeOf(qualifier))
                        .flatMap(type -> type.getEnclosedElements().stream())
                        .anyMatch(member -> member.getSimpleName().contentEquals(name));
        // A method reference may find today's method of that name, which then does not fit.
        boolean isMisfit = tree instanceof MemberReferenceTree
                && api.members.containsValue(name)
                && Stream.of(tree, parent())
                        .map(this::typeOf)
                        .anyMatch(type -> type != null && type.getKind() == TypeKind.ERROR);
        if ((isUnknown(name) || isMisfit) && !isValidImport) {
            renamedType(name)
                    .or(() -> renamedMember(withSupertypes(typeOf(qualifier)), name))
                    .ifPresent(today -> addEdit(endOf(tree), name, today));
        }
    }

    @Override
    public Void visitMethod(MethodTree tree, Void unused) {
        String name = tree.getName().toString();
        if (trees.getElement(getCurrentPath()) instanceof ExecutableElement method) {
            TypeMirror owner = method.getEnclosingElement().asType();
            renamedMember(withSupertypes(owner), name)
                    .filter(today -> withSupertypes(owner).anyMatch(type -> declares(type, today, method)))
                    .filter(today -> !declares(method.getEnclosingElement(), today, method))
                    .ifPresent(today -> addEdit(
                            sources.get(file()).indexOf(name, endOf(tree.getReturnType())) + name.length(),
                            name,
                            today));
        }
        return super.visitMethod(tree, null);
    }

    private boolean declares(Element type, String name, ExecutableElement signature) {
        return ElementFilter.methodsIn(type.getEnclosedElements()).stream()
                .anyMatch(method -> method.getSimpleName().contentEquals(name)
                        && erasureOf(method).equals(erasureOf(signature)));
    }

    private String erasureOf(ExecutableElement method) {
        return task.getTypes().erasure(method.asType()).toString();
    }

    /** Since JDK 21, a tree for the label lies between a constant and its case. Java 17 has no name for its type. */
    private boolean isCaseLabel() {
        Tree name = getCurrentPath().getLeaf();
        for (Tree ancestor : getCurrentPath()) {
            if (ancestor instanceof CaseTree enclosing) {
                return enclosing.getExpressions().contains(name);
            }
        }
        return false;
    }

    private boolean isUnknown(String name) {
        Element element = trees.getElement(getCurrentPath());
        return element == null
                || !element.getSimpleName().contentEquals(name)
                || element.asType().getKind() == TypeKind.ERROR
                || element.asType().getKind() == TypeKind.PACKAGE; // what it takes an unknown qualifier for
    }

    private Optional<String> renamedType(String name) {
        return api.types.entrySet().stream()
                .filter(type -> simpleName(type.getKey()).equals(name))
                .map(type -> simpleName(type.getValue()))
                .filter(today -> !today.equals(name))
                .findFirst();
    }

    private static String simpleName(String type) {
        return type.substring(Math.max(type.lastIndexOf('/'), type.lastIndexOf('$')) + 1);
    }

    private Optional<String> renamedConstant(String name) {
        return api.members.keySet().stream()
                .filter(member -> member.name().equals(name))
                .map(api.members::get)
                .findFirst();
    }

    private Optional<String> renamedMember(Stream<TypeElement> owners, String name) {
        return owners.map(type ->
                        task.getElements().getBinaryName(type).toString().replace('.', '/'))
                .flatMap(type -> Stream.ofNullable(api.members.get(new Member(EarlierApi.ownerOf(type), name))))
                .findFirst();
    }

    /** The types whose members need no qualifier here. */
    private Stream<TypeElement> typesInScope() {
        List<TypeMirror> types = new ArrayList<>();
        for (TreePath path = getCurrentPath(); path != null; path = path.getParentPath()) {
            if (path.getLeaf() instanceof ClassTree) {
                types.add(trees.getTypeMirror(path));
            }
        }
        for (ImportTree line : getCurrentPath().getCompilationUnit().getImports()) {
            if (line.isStatic() && line.getQualifiedIdentifier() instanceof MemberSelectTree member) {
                types.add(typeOf(member.getExpression()));
            }
        }
        return types.stream().flatMap(this::withSupertypes);
    }

    private Stream<TypeElement> withSupertypes(TypeMirror type) {
        if (type == null || (type.getKind() != TypeKind.DECLARED && type.getKind() != TypeKind.TYPEVAR)) {
            return Stream.empty();
        }
        return Stream.concat(
                ElementFilter.typesIn(List.of(task.getTypes().asElement(type))).stream(),
                task.getTypes().directSupertypes(type).stream().flatMap(this::withSupertypes));
    }

    private void addEdit(int end, String oldName, String name) {
        if (sources.get(file()).startsWith(oldName, end - oldName.length())) { // not in code that the compiler adds
            edits.add(new Edit(file(), end, oldName, name));
        }
    }

    private TypeMirror typeOf(Tree tree) {
        return trees.getTypeMirror(new TreePath(getCurrentPath(), tree));
    }

    private int endOf(Tree tree) {
        return (int) trees.getSourcePositions().getEndPosition(getCurrentPath().getCompilationUnit(), tree);
    }

    private Tree parent() {
        return getCurrentPath().getParentPath().getLeaf();
    }

    private Path file() {
        return Path.of(getCurrentPath().getCompilationUnit().getSourceFile().getName());
    }
}
