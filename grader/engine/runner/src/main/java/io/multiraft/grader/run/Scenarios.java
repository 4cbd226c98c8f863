// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.common.base.Splitter;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.Trial;
import io.multiraft.grader.text.Text;
import java.io.File;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * The tests that students write for themselves, in the folder {@code scenarios}. They are compiled only when a command
 * names one, so that they cannot disturb a grading, and they have no points.
 */
public record Scenarios(Path home) {
    /** Name of the folder, and the target that selects all scenarios. */
    public static final String NAME = "scenarios";

    /** The package of all scenarios. */
    public static final String PACKAGE = "io.multiraft." + NAME;

    private static final Map<String, ClassLoader> LOADERS = new ConcurrentHashMap<>();

    /** The source files. */
    public SourceTree sources() {
        return new SourceTree(home.resolve(NAME).resolve("src/test/java"), PACKAGE);
    }

    /** Whether {@code target} may be the name or title of a scenario; compiles nothing. */
    public boolean mayContain(String target) {
        String word = target.toLowerCase(Locale.ROOT);
        return word.equals(NAME)
                || sources().texts().values().stream()
                        .anyMatch(text -> text.toLowerCase(Locale.ROOT).contains(word));
    }

    /**
     * Compiles the scenarios and returns them, sorted by name.
     *
     * @param takenNames the names of the graded tests
     * @throws IllegalArgumentException if a scenario is declared wrongly
     */
    List<TestCase> compile(Set<String> takenNames) {
        if (sources().files().isEmpty()) {
            throw new IllegalArgumentException(Text.format("run.no-scenarios"));
        }
        String classes =
                new LayerCompiler(home).compile(sources(), graderClassPath()).folder();
        Set<String> names = new HashSet<>(takenNames);
        return FileAccess.filesIn(Path.of(classes)).stream()
                .map(file -> FileAccess.relativePath(Path.of(classes), file))
                .filter(file -> file.endsWith(".class"))
                .map(file -> file.replaceFirst("\\.class$", "").replace('/', '.'))
                .map(name -> ReflectionSupport.tryToLoadClass(name, loaderOf(classes))
                        .getOrThrow(IllegalStateException::new))
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(method -> method.isAnnotationPresent(Graded.class))
                .sorted(Comparator.comparing(Method::getName))
                .map(method -> TestCase.ofScenario(requireValid(method, names), classes))
                .toList();
    }

    private static Method requireValid(Method method, Set<String> names) {
        Graded graded = method.getAnnotation(Graded.class);
        LabStep.named(graded.step());
        boolean isValid = method.getParameterCount() == 1
                && Trial.class.isAssignableFrom(method.getParameterTypes()[0])
                && method.getParameterTypes()[0] != Trial.class
                && method.getReturnType() == void.class
                && (method.getModifiers() & (Modifier.STATIC | Modifier.PRIVATE)) == 0
                && graded.runs() > 0;
        if (!isValid) {
            throw new IllegalArgumentException(Text.format("run.invalid-scenario", method.getName()));
        } else if (!names.add(method.getName())) {
            throw new IllegalArgumentException(Text.format("run.scenario-name-taken", method.getName()));
        }
        return method;
    }

    private static List<Path> graderClassPath() {
        return Splitter.on(File.pathSeparatorChar)
                .splitToStream(System.getProperty("java.class.path"))
                .map(Path::of)
                .filter(Files::exists)
                .toList();
    }

    /** The loader of the compiled scenarios in the folder {@code classes}; that of the grader if the name is empty. */
    static ClassLoader loaderOf(String classes) {
        ClassLoader grader = Scenarios.class.getClassLoader();
        return classes.isEmpty()
                ? grader
                : LOADERS.computeIfAbsent(
                        classes,
                        folder -> new URLClassLoader(
                                new URL[] {FileAccess.unchecked(new File(folder).toURI()::toURL)}, grader));
    }
}
