// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.github.difflib.unifieddiff.UnifiedDiffFile;
import com.google.common.io.MoreFiles;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.SourceTree;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Applies patches to copies of the reference, and of the given code that it uses, and compiles them. Given code is the
 * code that students get and do not write.
 */
public final class PatchedReference {
    private static final String JAVA_FOLDER = "src/main/java";
    private static final String SOURCES = "solutions/" + JAVA_FOLDER;

    private final Path home;
    private final LayerCompiler compiler;

    /** By their content; many patches change the same file. */
    private final Map<String, SourceText> originals = new ConcurrentHashMap<>();

    /** Uses the reference of the repository {@code home}. */
    public PatchedReference(Path home) {
        this.home = home;
        this.compiler = new LayerCompiler(home);
    }

    /**
     * Compiles the packages that {@code patch} changes. If the patch changes given code, each package that uses this
     * code gets its own patched copy. Synchronized, because equal patches would use the same cache folder.
     *
     * @param lab lab of the patch; the patch may change code of this lab and of earlier ones
     * @param folder empty folder for the patched sources
     */
    public synchronized List<CompiledPackage> compile(PatchFile patch, String lab, Path folder)
            throws BadPatchException {
        return compile(patch, lab, folder, (name, source) -> source);
    }

    /** The same, where {@code edit} gets the name and the patched text of each file of the reference, and changes the text. */
    public synchronized List<CompiledPackage> compile(
            PatchFile patch, String lab, Path folder, BinaryOperator<String> edit) throws BadPatchException {
        Map<Path, String> changed = changedFiles(patch, lab);
        Map<String, String> givenCode = givenCode(changed);
        List<CompiledPackage> classes = new ArrayList<>();
        for (SourceTree original : originals(lab)) {
            Map<String, String> sources = sources(original, changed);
            boolean usesGivenCode = sources.values().stream().anyMatch(text -> imports(text, givenCode.keySet()));
            if (usesGivenCode || changed.keySet().stream().anyMatch(file -> file.startsWith(original.folder()))) {
                sources.replaceAll(edit);
                sources.putAll(usesGivenCode ? givenCode : Map.of());
                classes.add(new CompiledPackage(
                        compile(sources, folder.resolve(original.packageName())), original.packageName()));
            }
        }
        if (classes.isEmpty()) {
            throw new BadPatchException("changes only given code that the reference does not use");
        }
        return classes;
    }

    /** Compiles {@code sources}; returns the folder with the classes. */
    private String compile(Map<String, String> sources, Path folder) throws BadPatchException {
        Path root = folder.resolve(SOURCES);
        FileAccess.deleteFolder(root); // another patch may have left files there
        try {
            sources.forEach((file, text) -> FileAccess.write(root.resolve(file), text));
            return compiler.compile(new SourceTree(root, "io.multiraft")).folder();
        } catch (ImplementationException e) {
            throw new BadPatchException("does not compile: " + e.getMessage().replace(folder + "/", ""));
        }
    }

    private List<SourceTree> originals(String lab) {
        return LabDescription.named(lab).layers().stream()
                .map(layer -> SourceTree.of(home, "reference", layer))
                .distinct()
                .toList();
    }

    /** The patched sources of a package, by their paths relative to the source folder. */
    private static Map<String, String> sources(SourceTree original, Map<Path, String> changed) {
        Map<Path, String> files = new HashMap<>();
        original.files().forEach(file -> files.put(file, TextFile.read(file)));
        changed.forEach((file, text) -> {
            if (file.startsWith(original.folder())) {
                files.put(file, text);
            }
        });
        Map<String, String> sources = new HashMap<>();
        files.forEach((file, text) -> {
            if (!text.isEmpty()) {
                sources.put(original.root().relativize(file).toString(), text);
            }
        });
        return sources;
    }

    /**
     * The given code that {@code changed} replaces, as a map from paths relative to the source folder to file contents.
     * Besides the changed files, the map contains all files of the same package that use them, because those users
     * would otherwise refer to the original classes.
     */
    private Map<String, String> givenCode(Map<Path, String> changed) {
        Map<Path, String> files = new HashMap<>(changed);
        files.keySet().removeIf(file -> file.startsWith(home.resolve(SOURCES)));
        Deque<Path> unvisited = new ArrayDeque<>(files.keySet());
        while (!unvisited.isEmpty()) {
            Path used = unvisited.remove();
            Pattern use = Pattern.compile("\\b" + MoreFiles.getNameWithoutExtension(used) + "\\b");
            for (Path file : javaFiles(used.getParent())) {
                if (files.containsKey(file)) {
                    continue;
                }
                String text = TextFile.read(file);
                if (use.matcher(text).find()) {
                    files.put(file, text);
                    unvisited.add(file);
                }
            }
        }
        Map<String, String> sources = new HashMap<>();
        files.forEach((file, text) -> {
            Path module = home.resolve(home.relativize(file).getName(0));
            sources.put(module.resolve(JAVA_FOLDER).relativize(file).toString(), text);
        });
        return sources;
    }

    private static boolean imports(String source, Set<String> files) {
        return files.stream()
                .map(file -> file.replace(".java", "").replace(File.separatorChar, '.'))
                .anyMatch(type -> source.contains("import " + type + ";") || source.contains("import " + type + "."));
    }

    private static List<Path> javaFiles(Path folder) {
        return FileAccess.list(folder).stream()
                .filter(file -> file.toString().endsWith(".java") && !file.endsWith("package-info.java"))
                .toList();
    }

    /** The new content of each file that {@code patch} changes; empty if the file is deleted. */
    public Map<Path, String> changedFiles(PatchFile patch, String lab) throws BadPatchException {
        Map<Path, String> changed = new HashMap<>();
        for (UnifiedDiffFile diff : patch.changes()) {
            FileChange change = FileChange.of(diff);
            Path file = fileOf(change.name(), lab);
            boolean isNewFile = change.isNewFile();
            if (isNewFile == Files.exists(file)) {
                throw new BadPatchException(
                        "changes " + change.name() + ", which " + (isNewFile ? "exists already" : "does not exist"));
            }
            String before = isNewFile ? "" : TextFile.read(file);
            SourceText original = originals.computeIfAbsent(before, SourceText::of);
            String after = change.applyTo(original).text();
            if (after.equals(before)) {
                throw new BadPatchException("changes nothing in " + change.name());
            }
            if (changed.put(file, after) != null) {
                throw new BadPatchException("changes " + change.name() + " twice");
            }
        }
        return changed;
    }

    private Path fileOf(String name, String lab) throws BadPatchException {
        Path file = home.resolve(name).normalize();
        if (!file.startsWith(home.resolve(SOURCES))
                && Stream.of(Layer.values()).noneMatch(layer -> isGiven(file, layer))) {
            throw new BadPatchException("changes " + name + ", which is outside the reference and the given code");
        }
        if (originals(lab).stream().noneMatch(original -> file.startsWith(original.folder()))
                && LabDescription.named(lab).layers().stream().noneMatch(layer -> isGiven(file, layer))) {
            throw new BadPatchException("changes " + name + ", which is not part of this lab or an earlier one");
        }
        return file;
    }

    /** Whether {@code file} is in the module of {@code layer}, but not in the package that students write. */
    private boolean isGiven(Path file, Layer layer) {
        Path sources = home.resolve(layer.module()).resolve(JAVA_FOLDER);
        return file.startsWith(sources)
                && !file.startsWith(sources.resolve("io/multiraft").resolve(layer.lab()));
    }
}
