// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.generated;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.skeleton.Skeleton.ReferenceFile;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/**
 * Compiles mutations of one lab. A mutation changes no signature, so only its file is compiled again, which is several
 * times as fast as compiling the package.
 */
final class MutationCompiler implements AutoCloseable {
    private static final List<String> OPTIONS = List.of("-proc:none", "-parameters", "-g", "-nowarn");

    private final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    private final StandardJavaFileManager files = compiler.getStandardFileManager(null, Locale.ROOT, UTF_8);
    private final CompiledPackage original;
    private final Map<String, byte[]> originalClasses;
    private final List<ReferenceFile> sources;

    MutationCompiler(CompiledPackage original, List<ReferenceFile> sources) {
        this.original = original;
        this.originalClasses = FileAccess.readAll(Path.of(original.folder()));
        this.sources = sources;
        List<Path> classPath = new ArrayList<>(LayerCompiler.frameworkClassPath());
        classPath.add(0, Path.of(original.folder()));
        FileAccess.runUnchecked(() -> files.setLocationFromPaths(StandardLocation.CLASS_PATH, classPath));
    }

    /** Writes the mutated package into the empty {@code folder}; returns nothing if it does not compile. */
    synchronized Optional<CompiledPackage> compile(Mutation mutation, Path folder) throws IOException {
        List<Path> units = new ArrayList<>();
        for (ReferenceFile source : sources) {
            boolean isMutated = source.path().equals(mutation.file().path());
            // the compiler copies constants into the classes that use them
            if (isMutated || (isConstant(mutation) && source.source().contains(mutation.member()))) {
                Path unit = folder.resolve(Path.of(source.path()).getFileName());
                FileAccess.write(unit, isMutated ? mutation.mutatedSource() : source.source());
                units.add(unit);
            }
        }
        Path classes = folder.resolve("classes");
        FileAccess.writeAll(classes, originalClasses);
        files.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(classes));
        boolean compiled = compiler.getTask(
                        Writer.nullWriter(), files, null, OPTIONS, null, files.getJavaFileObjectsFromPaths(units))
                .call();
        return compiled
                ? Optional.of(new CompiledPackage(classes.toString(), original.packageName()))
                : Optional.empty();
    }

    private static boolean isConstant(Mutation mutation) {
        return mutation.member().matches(".*\\.[A-Z0-9_]+");
    }

    @Override
    public void close() {
        FileAccess.runUnchecked(files::close);
    }
}
