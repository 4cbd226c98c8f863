// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.generated;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.mutants.PartialCompiler;
import io.multiraft.grader.skeleton.Skeleton.ReferenceFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Compiles mutations of one lab. A mutation changes no signature, so only its file is compiled again.
 */
final class MutationCompiler implements AutoCloseable {
    private final PartialCompiler compiler = new PartialCompiler();
    private final CompiledPackage original;
    private final List<ReferenceFile> sources;

    MutationCompiler(CompiledPackage original, List<ReferenceFile> sources) {
        this.original = original;
        this.sources = sources;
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
        return compiler.compile(original, units, classes)
                ? Optional.of(new CompiledPackage(classes.toString(), original.packageName()))
                : Optional.empty();
    }

    private static boolean isConstant(Mutation mutation) {
        return mutation.member().matches(".*\\.[A-Z0-9_]+");
    }

    @Override
    public void close() {
        compiler.close();
    }
}
