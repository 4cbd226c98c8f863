// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import io.multiraft.grader.files.SizeLimit;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/** Runs the compiler of the JDK on the sources of one lab. */
final class Javac {
    /**
     * Limits the total size of the compiled classes. Even small sources could otherwise fill the disk, because each
     * class has its own copy of the constants that it uses.
     */
    private static final long MAX_CLASS_BYTES = 16 << 20;

    private Javac() {}

    /**
     * Writes the classes of {@code tree} into {@code target}. No annotation processor runs.
     *
     * @throws ImplementationException if the sources do not compile
     */
    static void compile(SourceTree tree, List<Path> classPath, Path target) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            throw new IllegalStateException(Text.format("load.no-compiler"));
        }
        DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
        try (StandardJavaFileManager files =
                compiler.getStandardFileManager(diagnostics, Locale.ROOT, StandardCharsets.UTF_8)) {
            List<String> options =
                    List.of("--release", "25", "-proc:none", "-parameters", "-g", "-Xlint:none", "-nowarn");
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
                    tree.texts().entrySet().stream().map(Javac::inMemory).toList());
            boolean compiled = task.call();
            if (limit.isExceeded()) {
                throw new ImplementationException(Text.of("load.classes-too-large", MAX_CLASS_BYTES >> 20));
            }
            if (!compiled) {
                throw new ImplementationException(
                        CompilerErrors.describe(tree, diagnostics.getDiagnostics(), output.toString()));
            }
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
