// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.skeleton;

import com.google.common.io.MoreFiles;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.load.TodoTexts;
import io.multiraft.grader.text.Language;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The source files of one lab without the code of some or all steps.
 *
 * @param module folder of the lab's module, for example {@code lab1-raft}
 * @param files content of each file by its path relative to the module
 */
public record Skeleton(String module, Map<String, String> files) {
    /** Where a repository without the reference has {@link #allFiles}. */
    public static final String PUBLISHED = "grader/skeleton.json";

    private static final String SOLUTIONS = "solutions/src/main/java";
    private static final String SOLUTIONS_PACKAGE = "io.multiraft.solutions.";

    /** Refuses the content of a damaged file. */
    public Skeleton {
        Objects.requireNonNull(module, "module");
        Objects.requireNonNull(files, "files");
    }

    /**
     * The labs, for example {@code lab1}, for which the repository contains a reference solution.
     *
     * @param home root of the repository
     */
    public static List<String> labs(Path home) {
        Path folder = home.resolve(SOLUTIONS).resolve(SOLUTIONS_PACKAGE.replace('.', '/'));
        return folderNamesIn(folder)
                .filter(name -> name.startsWith("lab"))
                .sorted()
                .toList();
    }

    /**
     * The reference solution of {@code lab} with the code of all steps removed.
     *
     * @param home root of the repository, which must contain the reference or the {@link #PUBLISHED} skeletons
     */
    public static Skeleton of(Path home, String lab) {
        return published(home)
                .filter(each -> each.module.startsWith(lab + "-"))
                .findFirst()
                .orElseGet(() -> upTo("", home, lab));
    }

    /** The labs whose skeletons the repository {@code home} can write. */
    public static List<String> availableLabs(Path home) {
        return Stream.concat(labs(home).stream(), published(home).map(each -> each.module.replaceAll("-.*", "")))
                .distinct()
                .toList();
    }

    private static Stream<Skeleton> published(Path home) {
        Path file = home.resolve(PUBLISHED);
        return Files.exists(file) ? Stream.of(Json.read(file, Skeleton[].class)) : Stream.empty();
    }

    /** The text of each file with which the students of the repository {@code home} have started, by its path. */
    public static SortedMap<String, String> allFiles(Path home) {
        Stream<Skeleton> skeletons = Files.exists(home.resolve(PUBLISHED))
                ? published(home)
                : labs(home).stream().map(lab -> of(home, lab));
        SortedMap<String, String> all = new TreeMap<>();
        skeletons.forEach(each -> each.files.forEach((name, text) -> all.put(each.module + "/" + name, text)));
        return all;
    }

    /** The reference solution of {@code lab} without the steps after {@code lastStep}, for example {@code 1B}. */
    public static Skeleton upTo(String lastStep, Path home, String lab) {
        return without(step -> step.compareTo(lastStep) > 0, home, lab);
    }

    /** The reference solution of {@code lab} without the steps for which {@code isOmitted} is true. */
    public static Skeleton without(Predicate<String> isOmitted, Path home, String lab) {
        SourceTree reference = new SourceTree(home.resolve(SOLUTIONS), SOLUTIONS_PACKAGE + lab);
        String packageName = "io.multiraft." + lab;
        Map<String, String> files = new TreeMap<>();
        for (Path file : reference.files()) {
            String name = reference.folder().relativize(file).toString().replace('\\', '/');
            String text = name.endsWith("package-info.java")
                    ? packageInfo(lab, packageName)
                    : skeletonText(reference, file, isOmitted, packageName);
            files.put("src/main/java/" + packageName.replace('.', '/') + "/" + name, text);
        }
        return new Skeleton(moduleOf(home, lab), files);
    }

    /** This skeleton with its comments and to-do texts in {@code language}. Those of finished steps stay English. */
    public Skeleton in(Language language) {
        Map<String, String> comments = SourceComments.translations(language);
        Map<String, String> translated = new TreeMap<>();
        files.forEach((name, text) ->
                translated.put(name, SourceComments.translate(TodoTexts.translate(name, text, language), comments)));
        return new Skeleton(module, translated);
    }

    /** The lines of a file of the skeleton without comments and to-do texts. They are the same in all languages. */
    public static List<String> codeOf(String source) {
        return source.lines()
                .map(String::strip)
                .filter(line -> !line.startsWith("//") && !line.startsWith("/**") && !line.startsWith("*"))
                .map(line -> line.startsWith("throw new TodoException(") ? line.split(",", 2)[0] : line)
                .toList();
    }

    /**
     * A source file of the reference solution.
     *
     * @param path path relative to the root of the repository
     * @param studentLineNumbers numbers of the lines that students write themselves in some step; the first line is 1
     */
    public record ReferenceFile(String path, String source, BitSet studentLineNumbers) {}

    /** The source files of the reference solution of {@code lab}. */
    public static List<ReferenceFile> referenceFiles(Path home, String lab) {
        SourceTree reference = new SourceTree(home.resolve(SOLUTIONS), SOLUTIONS_PACKAGE + lab);
        return reference.files().stream().map(file -> referenceFile(home, file)).toList();
    }

    private static ReferenceFile referenceFile(Path home, Path file) {
        String source = TextFile.read(file);
        return new ReferenceFile(FileAccess.relativePath(home, file), source, StepRegions.studentLineNumbers(source));
    }

    /** The name of the folder with the module of {@code lab}, for example {@code lab1-raft}. */
    public static String moduleOf(Path home, String lab) {
        return folderNamesIn(home)
                .filter(name -> name.startsWith(lab + "-"))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(home + " contains no folder " + lab + "-..."));
    }

    private static Stream<String> folderNamesIn(Path folder) {
        if (!Files.isDirectory(folder)) {
            return Stream.empty();
        }
        return FileAccess.unchecked(() -> MoreFiles.listFiles(folder)).stream()
                .filter(Files::isDirectory)
                .map(path -> path.getFileName().toString());
    }

    private static String skeletonText(
            SourceTree reference, Path file, Predicate<String> isOmitted, String packageName) {
        String name = reference.root().relativize(file).toString();
        String source = TextFile.read(file).replace(reference.packageName(), packageName);
        return sourceWithout(isOmitted, name, source);
    }

    /** The {@code source} of the reference's file {@code name} without the steps for which {@code isOmitted} is true. */
    public static String sourceWithout(Predicate<String> isOmitted, String name, String source) {
        // the comment of a package explains the markers
        return name.endsWith("package-info.java")
                ? source
                : SourceCleanup.cleanUp(StepRegions.strip(name, source, isOmitted));
    }

    private static String packageInfo(String lab, String packageName) {
        return "// SPDX-License-Identifier: Apache-2.0\n/** Your code of " + lab.replace("lab", "lab ")
                + ". The README of this module explains what to write. */\npackage " + packageName + ";\n";
    }
}
