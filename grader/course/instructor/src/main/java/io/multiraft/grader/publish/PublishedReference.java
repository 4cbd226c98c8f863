// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import com.google.common.collect.Maps;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.Publication;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.ReferenceJar;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.puzzle.Puzzle;
import io.multiraft.grader.puzzle.PuzzleCode;
import io.multiraft.grader.puzzle.Puzzles;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.text.Text;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;

/** Creates the jars with which instructors publish the reference after the deadline of each assignment. */
public final class PublishedReference {
    private static final String PACKAGES = "io/multiraft/solutions/";
    private static final Pattern ENTRY =
            Pattern.compile("(" + PACKAGES + "lab\\d|puzzles)/(.*\\.class|" + ReferenceJar.WITHHELD + ")");

    private PublishedReference() {}

    /**
     * The jar of each of the {@code publications}, with the faulty systems of the puzzles that can be played from then on.
     *
     * @param home root of the repository, which must contain the reference
     * @param onWarning is called for each puzzle that is left out, because its patch does not fit the reference
     */
    public static Map<Publication, byte[]> jars(Path home, List<Publication> publications, Consumer<String> onWarning) {
        List<Puzzle> puzzles = new Puzzles(home).all();
        PuzzleCode code = new PuzzleCode(home);
        Map<String, Map<String, byte[]>> compiled = new HashMap<>();
        return Maps.toMap(publications, publication -> {
            List<String> steps = LabStep.namesOf(publication.steps());
            Map<String, byte[]> faultySystems = new HashMap<>();
            for (Puzzle puzzle : puzzles) {
                if (publication.steps().containsAll(puzzle.neededSteps())
                        && (publication.labs().contains(puzzle.lab()) || !compiled.containsKey(puzzle.name()))) {
                    try {
                        faultySystems.putAll(compiled.computeIfAbsent(
                                puzzle.name(), name -> code.publishedFiles(puzzle, step -> !steps.contains(step))));
                    } catch (IllegalArgumentException e) {
                        onWarning.accept(Text.format("usage.warning", publication.fileName() + ": " + e.getMessage()));
                    }
                }
            }
            return jar(home, publication, faultySystems);
        });
    }

    /** The jar contains neither local variable names nor line numbers. */
    static byte[] jar(Path home, Publication publication, Map<String, byte[]> faultySystems) {
        SortedMap<String, byte[]> files = new TreeMap<>(faultySystems);
        publication.labs().forEach(lab -> files.putAll(compile(home, lab, publication.withheldFrom(lab))));
        files.keySet().removeIf(name -> !name.endsWith(".class"));
        files.replaceAll((name, content) -> withoutDebugInformation(content));
        for (String lab : publication.labs()) {
            String withheld = String.join("\n", publication.withheldFrom(lab));
            files.put(PACKAGES + lab + "/" + ReferenceJar.WITHHELD, withheld.getBytes(StandardCharsets.UTF_8));
        }
        return new Jar(files).toBytes();
    }

    private static Map<String, byte[]> compile(Path home, String lab, List<String> withheld) {
        try (TemporaryFolder sources = new TemporaryFolder("lab-reference-")) {
            Skeleton.referenceFiles(home, lab)
                    .forEach(file -> FileAccess.write(
                            sources.path().resolve(file.path()),
                            Skeleton.sourceWithout(withheld::contains, file.path(), file.source())));
            SourceTree tree = SourceTree.of(sources.path(), "reference", Layer.firstOf(lab));
            return FileAccess.readAll(
                    Path.of(new LayerCompiler(home).compile(tree).folder()));
        }
    }

    /**
     * What a jar has.
     *
     * @param steps the steps that it was made to publish; none if it is not such a jar. A jar without a list of withheld steps stands for the
     *     required steps of its lab
     * @param surplus the other steps of such a jar, which has all the code of its package
     */
    record Contents(List<LabStep> steps, List<LabStep> surplus) {
        private static final Contents NONE = new Contents(List.of(), List.of());
    }

    static Contents contentsOf(byte[] file) {
        Jar jar;
        try {
            jar = Jar.of(file);
        } catch (UncheckedIOException e) {
            return Contents.NONE; // it is damaged
        }
        Set<String> names = jar.entries().keySet();
        if (!names.stream().allMatch(ENTRY.asMatchPredicate())) {
            return Contents.NONE;
        }
        List<LabStep> steps =
                LabStep.ALL.stream().filter(step -> publishes(jar, step)).toList();
        boolean listsWithheld = names.stream().anyMatch(name -> name.endsWith(ReferenceJar.WITHHELD));
        Predicate<LabStep> isSurplus = step ->
                !steps.contains(step) && steps.stream().map(LabStep::lab).anyMatch(step::changes);
        return new Contents(
                steps,
                listsWithheld
                        ? List.of()
                        : LabStep.ALL.stream().filter(isSurplus).toList());
    }

    private static boolean publishes(Jar jar, LabStep step) {
        String folder = PACKAGES + step.lab() + "/";
        byte[] withheld = jar.entries().get(folder + ReferenceJar.WITHHELD);
        if (withheld == null) {
            return jar.containsPrefix(folder) && (!step.optional() || step.isWarmUp());
        }
        return !new String(withheld, StandardCharsets.UTF_8).contains(step.name());
    }

    private static byte[] withoutDebugInformation(byte[] classFile) {
        ClassWriter stripped = new ClassWriter(0);
        new ClassReader(classFile).accept(stripped, ClassReader.SKIP_DEBUG);
        return stripped.toByteArray();
    }
}
