// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Maps;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.load.LayerCompiler;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/** Compiles the changed files of a package against its other classes, which is several times as fast as compiling all. */
public final class PartialCompiler implements AutoCloseable {
    private static final List<String> OPTIONS = List.of("-proc:none", "-parameters", "-g", "-nowarn");

    private final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    private final StandardJavaFileManager files = compiler.getStandardFileManager(null, Locale.ROOT, UTF_8);

    /** Writes the classes of {@code original} and then those of {@code units} into {@code target}; false after an error. */
    public synchronized boolean compile(CompiledPackage original, List<Path> units, Path target) throws IOException {
        FileAccess.writeAll(
                target,
                Maps.filterKeys(FileAccess.readAll(Path.of(original.folder())), name -> name.endsWith(".class")));
        List<Path> classPath = new ArrayList<>(LayerCompiler.frameworkClassPath());
        classPath.add(0, Path.of(original.folder()));
        files.setLocationFromPaths(StandardLocation.CLASS_PATH, classPath);
        files.setLocationFromPaths(StandardLocation.SOURCE_PATH, List.of());
        files.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(target));
        return compiler.getTask(
                        Writer.nullWriter(), files, null, OPTIONS, null, files.getJavaFileObjectsFromPaths(units))
                .call();
    }

    @Override
    public void close() {
        FileAccess.runUnchecked(files::close);
    }
}
