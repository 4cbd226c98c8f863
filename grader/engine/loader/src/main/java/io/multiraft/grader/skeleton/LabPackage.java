// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.skeleton;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.text.Language;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a learner's package of one lab contains: which files are edited, and what the others were generated with. */
public final class LabPackage {
    private static final Pattern GAP = Pattern.compile("(?m)^ *(?:throw new TodoException\\(\"|// TODO )(\\d[A-Z])");
    private static final Pattern CHINESE = Pattern.compile("\\p{IsHan}");

    private final Path home;
    private final Path root;
    private final String lab;
    private final Skeleton plain;

    /** The text of each file of the skeleton that exists, by its path in the module. */
    private final SortedMap<String, String> generated = new TreeMap<>();

    private final SortedMap<String, String> edited = new TreeMap<>();

    /** Reads the package of {@code lab} in the folder {@code root}. The repository {@code home} has the skeleton. */
    public LabPackage(Path home, Path root, String lab) {
        this.home = home;
        this.root = root;
        this.lab = lab;
        this.plain = Skeleton.of(home, lab);
        List<String> modified = new SkeletonFolder(root).modifiedFiles(plain);
        for (String name : plain.files().keySet()) {
            Path file = root.resolve(pathOf(name));
            if (Files.exists(file)) {
                String text = TextFile.decode(FileAccess.readBytes(file)).text();
                (modified.contains(pathOf(name)) ? edited : generated).put(name, text);
            }
        }
        recognise("");
        if (Skeleton.labs(home).contains(lab)) {
            stepsWithGaps(plain.files().values()).forEach(this::recognise);
        }
    }

    private Skeleton upTo(String step) {
        return step.isEmpty() ? plain : Skeleton.upTo(step, home, lab);
    }

    /** A file is not edited if it is the reference up to {@code step}, in any language. */
    private void recognise(String step) {
        if (edited.isEmpty()) {
            return;
        }
        Map<String, String> candidates = new TreeMap<>(upTo(step).files());
        candidates.keySet().retainAll(edited.keySet());
        for (Language language : Language.values()) {
            new Skeleton(plain.module(), candidates).in(language).files().forEach((name, text) -> {
                if (edited.remove(name, text)) {
                    generated.put(name, text);
                }
            });
        }
    }

    private String pathOf(String name) {
        return Path.of(plain.module(), name).toString();
    }

    private static SortedSet<String> stepsWithGaps(Collection<String> sources) {
        return sources.stream()
                .flatMap(source -> GAP.matcher(source).results())
                .map(gap -> gap.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    public String lab() {
        return lab;
    }

    /** The folder of the package, relative to the root. */
    public Path folder() {
        return Path.of(pathOf("src/main/java/io/multiraft/" + lab));
    }

    /** The steps for which each edited file has gaps, by its path relative to the root. */
    public SortedMap<String, SortedSet<String>> editedFiles() {
        SortedMap<String, SortedSet<String>> gaps = new TreeMap<>();
        edited.forEach((name, text) -> gaps.put(pathOf(name), stepsWithGaps(List.of(text))));
        return gaps;
    }

    /** The step up to which the unedited files have the code of the reference; an empty text if they have none. */
    public String lastFilledStep() {
        SortedSet<String> open = stepsWithGaps(generated.values());
        return stepsWithGaps(generated.keySet().stream().map(plain.files()::get).toList()).stream()
                .takeWhile(step -> !open.contains(step))
                .reduce("", (earlier, later) -> later);
    }

    /** The language of the comments in the unedited files; empty if there are no such files. */
    public Optional<Language> language() {
        if (generated.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                generated.values().stream().anyMatch(CHINESE.asPredicate()) ? Language.CHINESE : Language.ENGLISH);
    }

    /**
     * Whether the package has classes of its own in place of the skeleton's, as after the empty start. Files of the
     * skeleton would not fit in.
     */
    public boolean hasOwnDesign() {
        List<String> design = plain.files().keySet().stream()
                .filter(name -> !Start.isInBoth(name))
                .toList();
        return Collections.disjoint(design, generated.keySet())
                && !edited.keySet().containsAll(design)
                && presentFiles().stream()
                        .anyMatch(
                                name -> name.endsWith(".java") && !plain.files().containsKey(name));
    }

    /** The paths in the module of all files of the package. */
    private List<String> presentFiles() {
        return FileAccess.filesIn(root.resolve(folder())).stream()
                .map(file -> FileAccess.relativePath(root.resolve(plain.module()), file))
                .toList();
    }

    /**
     * Replaces the package by the empty start, except for an edited warm-up. If that would lose anything that the
     * learner has written, it first {@linkplain #moveAside saves} the package, and returns where.
     */
    public Optional<Path> writeEmptyStart(Language language) {
        Skeleton empty = Start.emptied(plain, lab);
        Path module = root.resolve(plain.module());
        Map<String, byte[]> kept = new TreeMap<>();
        edited.keySet().stream()
                .filter(Start::isInBoth)
                .forEach(name -> kept.put(name, FileAccess.readBytes(module.resolve(name))));
        Optional<Path> saved = Optional.empty();
        List<String> present = presentFiles();
        if (present.stream().allMatch(name -> kept.containsKey(name) || isGenerated(name, empty))) {
            present.stream()
                    .filter(name -> !empty.files().containsKey(name))
                    .forEach(name -> FileAccess.runUnchecked(() -> Files.delete(module.resolve(name))));
        } else {
            saved = moveAside();
        }
        empty.in(language)
                .files()
                .forEach((name, text) -> FileAccess.write(
                        module.resolve(name), kept.getOrDefault(name, text.getBytes(StandardCharsets.UTF_8))));
        return saved;
    }

    /** Whether a command has written the file as it is, for the skeleton or for the {@code empty} start. */
    private boolean isGenerated(String name, Skeleton empty) {
        if (generated.containsKey(name) || !empty.files().containsKey(name)) {
            return generated.containsKey(name);
        }
        String text = TextFile.decode(FileAccess.readBytes(root.resolve(pathOf(name))))
                .text();
        return Stream.of(Language.values())
                .anyMatch(language -> empty.in(language).files().get(name).equals(text));
    }

    /** Whether the root is a clone of this project, into which Git will merge later releases. */
    public boolean isInClone() {
        return !Skeleton.labs(root).isEmpty();
    }

    /**
     * Moves the whole package, including files that the learner has added, into a new folder below {@code .lab/saved}.
     * Returns where it is now, relative to the root; empty if there was no package.
     */
    public Optional<Path> moveAside() {
        if (!Files.exists(root.resolve(folder()))) {
            return Optional.empty();
        }
        int number = 1;
        while (Files.exists(root.resolve(savedFolder(number)))) {
            number++;
        }
        Path saved = savedFolder(number);
        FileAccess.runUnchecked(() -> {
            Files.createDirectories(root.resolve(saved).getParent());
            Files.move(root.resolve(folder()), root.resolve(saved));
        });
        edited.clear();
        return Optional.of(saved);
    }

    private Path savedFolder(int number) {
        return Path.of(".lab", "saved", lab + "-" + number);
    }

    /** Writes the reference up to {@code lastStep} into the unedited files, and returns their number. */
    public int write(String lastStep, Language language) {
        Skeleton stage = upTo(lastStep).in(language);
        // In a clone, Git tracks the hashes. If a learner's choices changed them, each update would conflict there.
        new SkeletonFolder(root).write(stage, editedFiles().keySet(), isInClone() ? plain : stage);
        return stage.files().size() - edited.size();
    }
}
