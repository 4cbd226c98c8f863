// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.puzzle;

import com.google.common.collect.Iterables;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.Publication;
import io.multiraft.grader.explore.Start;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.ReferenceJar;
import io.multiraft.grader.mutants.BadPatchException;
import io.multiraft.grader.mutants.PatchFile;
import io.multiraft.grader.mutants.PatchedReference;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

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
        List<LabStep> missing = new ArrayList<>(puzzle.neededSteps());
        for (Layer layer : puzzle.setup().system().lab().layers()) {
            if (compiler.hasReference(layer)) {
                List<String> withheld = compiler.withheldSteps(layer);
                missing.removeIf(step -> step.changes(layer.lab()) && !withheld.contains(step.name()));
            }
        }
        return missing.isEmpty()
                ? List.of()
                : Publication.filesWith(Course.of(home), missing).stream()
                        .map(file -> ReferenceJar.FOLDER + "/" + file)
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
        return patched.computeIfAbsent(
                puzzle.name(),
                name -> Skeleton.labs(home).isEmpty() ? extract(puzzle) : compile(puzzle, (file, source) -> source));
    }

    private List<CompiledPackage> compile(Puzzle puzzle, BinaryOperator<String> edit) {
        try (TemporaryFolder sources = new TemporaryFolder("lab-puzzle-")) {
            // like that of a variant, the patch needs no header
            PatchFile patch = PatchFile.read(puzzle.patch(), PatchFile.Kind.VARIANT);
            return new PatchedReference(home).compile(patch, puzzle.lab(), sources.path(), edit);
        } catch (BadPatchException e) {
            throw new IllegalArgumentException(Text.format("explore.bad-patch", puzzle.name(), e.getMessage()), e);
        }
    }

    private List<CompiledPackage> extract(Puzzle puzzle) {
        List<CompiledPackage> packages = compiler.extract(IN_JAR + puzzle.name());
        if (packages.isEmpty()) {
            throw new IllegalArgumentException(Text.format(
                    "explore.not-in-jar",
                    puzzle.name(),
                    Iterables.getLast(Publication.filesWith(Course.of(home), puzzle.neededSteps()))));
        }
        return packages;
    }

    /** The classes of one faulty system without the steps that are withheld, by their paths in a published jar. */
    public SortedMap<String, byte[]> publishedFiles(Puzzle puzzle, Predicate<String> isWithheld) {
        SortedMap<String, byte[]> files = new TreeMap<>();
        for (CompiledPackage each :
                compile(puzzle, (file, source) -> Skeleton.sourceWithout(isWithheld, file, source))) {
            String folder = IN_JAR + puzzle.name() + "/" + each.packageName() + "/";
            FileAccess.readAll(Path.of(each.folder())).forEach((name, content) -> files.put(folder + name, content));
        }
        return files;
    }
}
