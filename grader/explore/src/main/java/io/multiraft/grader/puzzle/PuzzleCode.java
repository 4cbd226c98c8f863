// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.puzzle;

import io.multiraft.grader.explore.Start;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.ReferenceJar;
import io.multiraft.grader.mutants.BadPatchException;
import io.multiraft.grader.mutants.PatchFile;
import io.multiraft.grader.mutants.PatchedReference;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Provides the faulty and the correct system of puzzles. With the sources of the reference, it applies their patches.
 * In a students' repository, it takes the classes from the published reference.
 */
public final class PuzzleCode {
    private static final String IN_JAR = "puzzles/";

    private final Path home;
    private final LayerCompiler compiler;
    private final Map<String, List<CompiledPackage>> patched = new HashMap<>();

    public PuzzleCode(Path home) {
        this.home = home;
        this.compiler = new LayerCompiler(home);
    }

    /** The files with the reference that must be published before {@code puzzle} can be played. */
    public List<String> missingFiles(Puzzle puzzle) {
        return puzzle.setup().system().lab().layers().stream()
                .filter(layer -> !compiler.hasReference(layer))
                .map(layer -> ReferenceJar.FOLDER + "/" + ReferenceJar.fileName(layer.lab()))
                .distinct()
                .toList();
    }

    /** The start on the correct system, which skips the actions that only the faulty one allows. */
    public Start correct(Puzzle puzzle) {
        List<String> missing = missingFiles(puzzle);
        if (!missing.isEmpty()) {
            throw new IllegalArgumentException(Text.format("explore.not-published", puzzle.name(), Text.list(missing)));
        }
        CompiledLayers classes = compiler.compile(
                ImplementationChoice.all("reference"),
                puzzle.setup().system().lab().layers());
        return new Start(classes, puzzle.setup(), null, puzzle.harm(), true);
    }

    /** The start on the faulty system. */
    public Start faulty(Puzzle puzzle) {
        CompiledLayers classes = correct(puzzle).classes();
        for (CompiledPackage replacement : patchedPackages(puzzle)) {
            classes = classes.with(replacement);
        }
        return new Start(classes, puzzle.setup(), null, puzzle.harm(), false);
    }

    private List<CompiledPackage> patchedPackages(Puzzle puzzle) {
        Path jar = home.resolve(ReferenceJar.FOLDER).resolve(ReferenceJar.fileName(puzzle.lab()));
        return patched.computeIfAbsent(
                puzzle.name(), name -> Files.exists(jar) ? extract(puzzle, jar) : compile(puzzle));
    }

    private List<CompiledPackage> compile(Puzzle puzzle) {
        try (TemporaryFolder sources = new TemporaryFolder("lab-puzzle-")) {
            // like that of a variant, the patch needs no header
            PatchFile patch = PatchFile.read(puzzle.patch(), PatchFile.Kind.VARIANT);
            return new PatchedReference(home).compile(patch, puzzle.lab(), sources.path());
        } catch (BadPatchException e) {
            throw new IllegalArgumentException(Text.format("explore.bad-patch", puzzle.name(), e.getMessage()), e);
        }
    }

    private List<CompiledPackage> extract(Puzzle puzzle, Path jar) {
        List<CompiledPackage> packages = compiler.extract(jar, IN_JAR + puzzle.name());
        if (packages.isEmpty()) {
            throw new IllegalArgumentException(Text.format("explore.not-in-jar", puzzle.name(), jar.getFileName()));
        }
        return packages;
    }

    /**
     * The files that the published reference of {@code lab} needs for its puzzles, by their paths in the jar.
     *
     * @param onWarning is told of each puzzle that is left out, because its patch does not fit the reference
     */
    public SortedMap<String, byte[]> publishedFiles(String lab, Consumer<String> onWarning) {
        SortedMap<String, byte[]> files = new TreeMap<>();
        new Puzzles(home)
                .all().stream().filter(puzzle -> puzzle.lab().equals(lab)).forEach(puzzle -> {
                    try {
                        files.putAll(publishedFiles(puzzle));
                    } catch (IllegalArgumentException e) {
                        onWarning.accept(Text.format("usage.warning", e.getMessage()));
                    }
                });
        return files;
    }

    /** The classes of one faulty system, by their paths in the jar. */
    public SortedMap<String, byte[]> publishedFiles(Puzzle puzzle) {
        SortedMap<String, byte[]> files = new TreeMap<>();
        for (CompiledPackage each : patchedPackages(puzzle)) {
            String folder = IN_JAR + puzzle.name() + "/" + each.packageName() + "/";
            FileAccess.readAll(Path.of(each.folder())).forEach((name, content) -> files.put(folder + name, content));
        }
        return files;
    }
}
