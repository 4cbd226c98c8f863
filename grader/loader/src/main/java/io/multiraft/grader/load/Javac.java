// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import com.google.common.collect.Maps;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.sun.source.util.JavacTask;
import io.multiraft.grader.compat.EarlierApi;
import io.multiraft.grader.compat.EarlierGaps;
import io.multiraft.grader.compat.SourceTranslation;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.SizeLimit;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/** Runs the compiler of the JDK on the sources of one lab, against today's given code or that of an earlier release. */
final class Javac {
    /**
     * Limits the total size of the compiled classes. Even small sources could otherwise fill the disk, because each
     * class has its own copy of the constants that it uses.
     */
    private static final long MAX_CLASS_BYTES = 16 << 20;

    /** The error for a member points at the dot before its name. */
    private static final Pattern NAME = Pattern.compile("\\.?\\s*+\\w++");

    private record Attempt(boolean compiled, List<Diagnostic<? extends JavaFileObject>> diagnostics, String output) {
        long errorsExplainedBy(EarlierApi api) {
            return diagnostics.stream()
                    .filter(diagnostic -> diagnostic.getKind() == Diagnostic.Kind.ERROR)
                    .filter(error -> api.mayExplain(wordsOf(error)))
                    .count();
        }
    }

    /**
     * The key of an error, its message, and the name at which it points. Messages differ between compilers, and some do
     * not repeat the name.
     */
    private static String wordsOf(Diagnostic<? extends JavaFileObject> error) {
        String words = error.getCode() + " " + error.getMessage(Locale.ROOT);
        if (error.getSource() == null || error.getPosition() == Diagnostic.NOPOS) {
            return words;
        }
        CharSequence source = FileAccess.unchecked(() -> error.getSource().getCharContent(true));
        int position = (int) Math.min(error.getPosition(), source.length());
        Matcher name = NAME.matcher(source).region(position, source.length());
        return name.lookingAt() ? words + " " + name.group() : words;
    }

    private final SourceTree tree;
    private final SortedMap<Path, String> sources;
    private final Path target;

    Javac(SourceTree tree, Path target) {
        this(tree, new TreeMap<>(Maps.transformValues(tree.texts(), EarlierGaps::asStubs)), target);
    }

    private Javac(SourceTree tree, SortedMap<Path, String> sources, Path target) {
        this.tree = tree;
        this.sources = sources;
        this.target = target;
    }

    /**
     * Writes the classes into the target folder.
     *
     * @throws ImplementationException with the errors against the release that fits the code best
     */
    void compile(List<Path> classPath) throws IOException {
        Attempt today = attempt(classPath);
        Attempt best = bestOf(today, EarlierApi.all(), classPath);
        for (EarlierApi api : EarlierApi.all()) {
            if (!best.compiled() && today.errorsExplainedBy(api) > 0) {
                best = attemptWithTodaysNames(api, classPath).orElse(best);
            }
        }
        if (!best.compiled()) {
            throw new ImplementationException(CompilerErrors.describe(tree, best.diagnostics(), best.output()));
        }
    }

    private Attempt bestOf(Attempt today, List<EarlierApi> releases, List<Path> classPath) throws IOException {
        Attempt best = today;
        for (EarlierApi api : releases) {
            if (best.errorsExplainedBy(api) > 0) {
                Attempt earlier = attemptAgainst(api, classPath);
                if (earlier.compiled()) {
                    api.translate(target, tree.packageName());
                    return earlier;
                } else if (earlier.errorsExplainedBy(api) < best.errorsExplainedBy(api)) {
                    best = earlier;
                }
            }
        }
        return best;
    }

    /** Empty if the sources have no name of this release. */
    private Optional<Attempt> attemptWithTodaysNames(EarlierApi api, List<Path> classPath) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        SortedMap<Path, String> translated;
        try (StandardJavaFileManager files =
                compiler.getStandardFileManager(null, Locale.ROOT, StandardCharsets.UTF_8)) {
            files.setLocationFromPaths(StandardLocation.CLASS_PATH, classPath);
            translated = SourceTranslation.translate(api, sources, texts -> (JavacTask) compiler.getTask(
                    Writer.nullWriter(),
                    files,
                    diagnostic -> {},
                    List.of("--release", "17", "-proc:none", "--should-stop=ifError=FLOW"),
                    null,
                    texts.entrySet().stream().map(Javac::inMemory).toList()));
        } catch (IllegalStateException | StackOverflowError e) {
            return Optional.empty(); // the compiler cannot analyse this code, so its first errors are reported
        }
        if (translated.equals(sources)) {
            return Optional.empty();
        }
        MoreFiles.deleteDirectoryContents(target, RecursiveDeleteOption.ALLOW_INSECURE);
        Javac javac = new Javac(tree, translated, target);
        return Optional.of(javac.bestOf(
                javac.attempt(classPath),
                EarlierApi.all().stream().map(EarlierApi::withoutOldNames).toList(),
                classPath));
    }

    private Attempt attemptAgainst(EarlierApi api, List<Path> classPath) throws IOException {
        MoreFiles.deleteDirectoryContents(target, RecursiveDeleteOption.ALLOW_INSECURE);
        Path stubs = target.resolve("earlier-api"); // in a sandbox, no other folder is writable
        api.writeStubs(classPath, stubs);
        List<Path> withStubs = new ArrayList<>(classPath);
        withStubs.add(0, stubs);
        Attempt attempt = attempt(withStubs);
        MoreFiles.deleteRecursively(stubs, RecursiveDeleteOption.ALLOW_INSECURE);
        return attempt;
    }

    /** Compiles without annotation processors. */
    private Attempt attempt(List<Path> classPath) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            throw new IllegalStateException(Text.format("load.no-compiler"));
        }
        DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
        try (StandardJavaFileManager files =
                compiler.getStandardFileManager(diagnostics, Locale.ROOT, StandardCharsets.UTF_8)) {
            List<String> options =
                    List.of("--release", "17", "-proc:none", "-parameters", "-g", "-Xlint:none", "-nowarn");
            files.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(target));
            files.setLocationFromPaths(StandardLocation.CLASS_PATH, classPath);
            StringWriter output = new StringWriter();
            SizeLimit limit = new SizeLimit(MAX_CLASS_BYTES);
            JavaCompiler.CompilationTask task = compiler.getTask(
                    output,
                    new LimitedFileManager(files, limit),
                    diagnostics,
                    options,
                    null,
                    sources.entrySet().stream().map(Javac::inMemory).toList());
            boolean compiled = IdentityHashUses.compileAndStore(task, target);
            if (limit.isExceeded()) {
                throw new ImplementationException(Text.of("load.classes-too-large", MAX_CLASS_BYTES >> 20));
            }
            return new Attempt(compiled, diagnostics.getDiagnostics(), output.toString());
        }
    }

    static JavaFileObject inMemory(Map.Entry<Path, String> source) {
        return new SimpleJavaFileObject(source.getKey().toUri(), JavaFileObject.Kind.SOURCE) {
            @Override
            public String getName() {
                return source.getKey().toString();
            }

            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return source.getValue();
            }
        };
    }
}
