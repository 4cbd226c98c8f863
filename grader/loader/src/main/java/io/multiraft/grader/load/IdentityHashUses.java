// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.EnhancedForLoopTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TaskEvent;
import com.sun.source.util.TaskListener;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import io.multiraft.grader.files.FileAccess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeKind;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;
import javax.tools.JavaCompiler;

/**
 * Finds the places where code may depend on identity hash codes: it computes one, or it creates a hash table with such
 * keys and iterates over a table with these keys. The types of keys are known only to the compiler, so the places are
 * stored beside the classes. A place is no mistake in itself, but a reason to run the code twice.
 */
public final class IdentityHashUses extends TreePathScanner<Void, Void> implements TaskListener {
    private static final String FILE = "identity-hashes.txt";
    private static final int MAX_PLACES = 5;
    private static final int MAX_DEPTH = 3;
    private static final Pattern TABLE = Pattern.compile("java\\.util\\..*(Set|Map|Hashtable|KeySetView|Collection)");
    private static final Set<String> HASH_TABLES = Set.of("HashSet", "HashMap", "Hashtable", "ConcurrentHashMap");
    private static final Set<String> FACTORIES =
            Set.of("of", "ofEntries", "copyOf", "collect", "newKeySet", "newHashMap", "newHashSet");
    private static final Set<String> ITERATIONS = Set.of(
            "iterator",
            "forEach",
            "stream",
            "keySet",
            "values",
            "entrySet",
            "toArray",
            "removeIf",
            "replaceAll",
            "toString");

    /** {@code keyType} is null if the place computes a hash code itself. */
    private record Use(String place, String keyType) {}

    private final Trees trees;
    private final List<Use> uses = new ArrayList<>();
    private final Set<String> iteratedKeyTypes = new HashSet<>();

    private IdentityHashUses(JavacTask task) {
        trees = Trees.instance(task);
    }

    /** Runs the compiler, and stores the places in {@code target}. Returns whether the sources compile. */
    static boolean compileAndStore(JavaCompiler.CompilationTask task, Path target) throws IOException {
        IdentityHashUses scanner = new IdentityHashUses((JavacTask) task);
        ((JavacTask) task).addTaskListener(scanner);
        boolean compiled = task.call();
        List<String> places = scanner.uses.stream()
                .filter(use -> use.keyType() == null || scanner.iteratedKeyTypes.contains(use.keyType()))
                .map(Use::place)
                .distinct()
                .limit(MAX_PLACES)
                .toList();
        if (compiled && !places.isEmpty()) {
            Files.write(target.resolve(FILE), places);
        }
        return compiled;
    }

    /** The first places in each package, in the form {@code File.java:LINE}. */
    public static List<String> in(CompiledLayers classes) {
        return classes.layers().values().stream()
                .distinct()
                .map(layer -> Path.of(layer.folder(), FILE))
                .filter(Files::exists)
                .flatMap(file -> FileAccess.read(file).lines())
                .toList();
    }

    @Override
    public void finished(TaskEvent event) {
        if (event.getKind() == TaskEvent.Kind.ANALYZE) {
            Optional.ofNullable(event.getTypeElement()).map(trees::getPath).ifPresent(type -> scan(type, null));
        }
    }

    @Override
    public Void visitNewClass(NewClassTree creation, Void unused) {
        String name = typeOf(creation.getIdentifier()) instanceof DeclaredType type
                ? type.asElement().getSimpleName().toString()
                : "";
        keyOf(creation.getIdentifier())
                .filter(key -> name.equals("IdentityHashMap") || (HASH_TABLES.contains(name) && hashesIdentity(key, 0)))
                .ifPresent(key -> add(creation, key.toString()));
        creation.getArguments().forEach(this::addIteration);
        return super.visitNewClass(creation, null);
    }

    @Override
    public Void visitMethodInvocation(MethodInvocationTree call, Void unused) {
        if (call.getMethodSelect() instanceof MemberSelectTree method) {
            String name = method.getIdentifier().toString();
            if (ITERATIONS.contains(name)) {
                addIteration(method.getExpression());
            } else if (FACTORIES.contains(name)
                    && !String.valueOf(typeOf(call)).matches("java\\.util\\.(Enum|Linked|Tree).*")) {
                keyOf(call).filter(key -> hashesIdentity(key, 0)).ifPresent(key -> add(call, key.toString()));
            } else if (name.equals("hashCode") || name.equals("hash")) {
                List<? extends ExpressionTree> hashed =
                        call.getArguments().isEmpty() ? List.of(method.getExpression()) : call.getArguments();
                if (hashed.stream()
                        .map(this::typeOf)
                        .anyMatch(type -> type instanceof DeclaredType && hashesIdentity(type, 0))) {
                    add(call, null);
                }
            }
        }
        call.getArguments().forEach(this::addIteration);
        return super.visitMethodInvocation(call, null);
    }

    @Override
    public Void visitEnhancedForLoop(EnhancedForLoopTree loop, Void unused) {
        addIteration(loop.getExpression());
        return super.visitEnhancedForLoop(loop, null);
    }

    private void addIteration(Tree table) {
        keyOf(table).ifPresent(key -> iteratedKeyTypes.add(key.toString()));
    }

    private void add(Tree tree, String keyType) {
        CompilationUnitTree unit = getCurrentPath().getCompilationUnit();
        long line = unit.getLineMap().getLineNumber(trees.getSourcePositions().getStartPosition(unit, tree));
        uses.add(new Use(new File(unit.getSourceFile().getName()).getName() + ":" + line, keyType));
    }

    private TypeMirror typeOf(Tree tree) {
        return trees.getTypeMirror(new TreePath(getCurrentPath(), tree));
    }

    /** The type of the keys, if {@code tree} may be a set or a map. */
    private Optional<? extends TypeMirror> keyOf(Tree tree) {
        return typeOf(tree) instanceof DeclaredType type
                        && TABLE.matcher(type.asElement().toString()).matches()
                ? type.getTypeArguments().stream().findFirst()
                : Optional.empty();
    }

    private static boolean hashesIdentity(TypeMirror type, int depth) {
        if (depth > MAX_DEPTH
                || !(type instanceof DeclaredType declared && declared.asElement() instanceof TypeElement element)) {
            return type.getKind() == TypeKind.ARRAY;
        }
        if (element.getKind() == ElementKind.RECORD) {
            return element.getRecordComponents().stream().anyMatch(part -> hashesIdentity(part.asType(), depth + 1));
        }
        return element.getKind() == ElementKind.ENUM
                || !overridesHashCode(element)
                || declared.getTypeArguments().stream().anyMatch(argument -> hashesIdentity(argument, depth + 1));
    }

    private static boolean overridesHashCode(TypeElement type) {
        return !type.getQualifiedName().contentEquals(Object.class.getName())
                && (ElementFilter.methodsIn(type.getEnclosedElements()).stream()
                                .anyMatch(method -> method.getSimpleName().contentEquals("hashCode"))
                        || (type.getSuperclass().getKind() == TypeKind.DECLARED
                                && overridesHashCode((TypeElement) ((DeclaredType) type.getSuperclass()).asElement())));
    }
}
