// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.SolutionFiles;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.text.Text;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The source files of one lab of one implementation; they may contain several {@link Layer}s.
 *
 * @param root source folder, which contains the folders of the packages
 * @param packageName package of the lab, for example {@code io.multiraft.lab1}
 */
public record SourceTree(Path root, String packageName) {
    /** Maximum total size of the source files of one lab. */
    public static final long MAX_BYTES = 4 << 20;

    /** Name of the file with the warm-up in the package of lab 1. Students may delete it. */
    public static final String WARM_UP_FILE = "WarmUpNode.java";

    static final String REFERENCE_PACKAGES = "io.multiraft.solutions.";
    private static final Pattern CONTROL_CHARACTER = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    /**
     * Returns the sources of {@code layer} in {@code implementation}.
     *
     * @param home root of this repository
     * @throws ImplementationException if there are no sources
     */
    public static SourceTree of(Path home, String implementation, Layer layer) {
        SourceTree tree = switch (implementation) {
            case "mine" -> ofStudent(home, layer);
            case "reference" -> ofReference(home, layer);
            default -> ofStudent(Path.of(implementation).toAbsolutePath().normalize(), layer);
        };
        if (tree.files().isEmpty()) {
            throw new ImplementationException(
                    ImplementationException.Kind.NOT_FOUND,
                    switch (implementation) {
                        case "mine" -> emptyPackage(layer.lab());
                        case "reference" -> noReference(home, layer.lab());
                        default -> Text.of("load.no-sources", layer.label(), tree.folder());
                    });
        }
        return tree;
    }

    /** Says that the learner's package of {@code lab} has no sources, and what it needs. */
    public static Text emptyPackage(String lab) {
        List<String> factories = Stream.of(Layer.values())
                .filter(layer -> layer.belongsTo(lab))
                .flatMap(layer -> layer.factories().stream())
                .map(Class::getSimpleName)
                .toList();
        return Text.of("skeleton.empty-package", "io.multiraft." + lab, Text.list(factories), lab);
    }

    /** With a course file, the jars are not named after the labs. */
    private static Text noReference(Path home, String lab) {
        return Files.exists(home.resolve("grader/course.toml"))
                ? Text.of("load.no-reference-in-course", lab, ReferenceJar.FOLDER)
                : Text.of("load.no-reference", lab, ReferenceJar.fileName(lab), ReferenceJar.FOLDER);
    }

    static SourceTree ofReference(Path home, Layer layer) {
        return new SourceTree(
                LabHome.repositoryOf(home).resolve("solutions/src/main/java"), REFERENCE_PACKAGES + layer.lab());
    }

    /** The package of {@code layer} in a student's repository. It may have no files. */
    public static SourceTree ofStudent(Path repository, Layer layer) {
        return new SourceTree(
                repository.resolve(layer.module()).resolve("src/main/java"), "io.multiraft." + layer.lab());
    }

    /** Folder of the package {@link #packageName}. */
    public Path folder() {
        return root.resolve(packageName.replace('.', '/'));
    }

    /** Root folder of the repository that contains the sources. */
    public Path repository() {
        return root.resolve("../../../..").normalize();
    }

    /**
     * All source files that {@link SolutionFiles belong to the solution}, sorted by path.
     *
     * @throws ImplementationException if there is a symbolic link, which could lead to code or files of other people,
     *     if a name contains a control character, or if the files are too large
     */
    public List<Path> files() {
        if (!Files.isDirectory(folder())) {
            return List.of();
        }
        for (Path path = folder().normalize(); path != null && !path.equals(repository()); path = path.getParent()) {
            requireNoLink(path);
        }
        Map<String, Path> candidates = new HashMap<>();
        addCandidates(folder(), candidates);
        List<Path> files = SolutionFiles.select(candidates.keySet()).stream()
                .map(candidates::get)
                .toList();
        files.forEach(this::requireNoLink);
        files.forEach(this::requirePrintableName);
        requireSmall(files);
        return files;
    }

    /** Does not look at leftovers at all: an editor may delete its temporary file at any moment. */
    private void addCandidates(Path parent, Map<String, Path> candidates) {
        for (Path entry : FileAccess.unchecked(() -> MoreFiles.listFiles(parent))) {
            if (SolutionFiles.isLeftover(entry.getFileName().toString())) {
                continue;
            }
            if (Files.isDirectory(entry)) {
                requireNoLink(entry);
                addCandidates(entry, candidates);
            } else if (Files.isRegularFile(entry) || Files.isSymbolicLink(entry)) {
                candidates.put(FileAccess.relativePath(folder(), entry), entry);
            }
        }
    }

    /**
     * The text of each of the {@link #files}. Comments may be in any encoding.
     *
     * @throws ImplementationException if a file is not text
     */
    public SortedMap<Path, String> texts() {
        SortedMap<Path, String> texts = new TreeMap<>();
        for (Path file : files()) {
            TextFile content = TextFile.decode(FileAccess.readBytes(file));
            if (content.isBinary()) {
                throw new ImplementationException(Text.of("load.not-text", printable(file)));
            }
            texts.put(file, content.text());
        }
        return texts;
    }

    private void requireSmall(List<Path> files) {
        long bytes = files.stream()
                .mapToLong(file -> FileAccess.unchecked(() -> Files.size(file)))
                .sum();
        if (bytes > MAX_BYTES) {
            throw new ImplementationException(
                    Text.of("load.sources-too-large", repository().relativize(folder()), bytes >> 20, MAX_BYTES >> 20));
        }
    }

    /** A line break in a name could forge lines of a report. */
    private void requirePrintableName(Path file) {
        if (CONTROL_CHARACTER.matcher(folder().relativize(file).toString()).find()) {
            throw new ImplementationException(Text.of("load.control-character", printable(file)));
        }
    }

    private String printable(Path path) {
        return CONTROL_CHARACTER
                .matcher(repository().relativize(path).toString())
                .replaceAll("?");
    }

    private void requireNoLink(Path path) {
        if (Files.isSymbolicLink(path)) {
            throw new ImplementationException(Text.of("load.symbolic-link", printable(path)));
        }
    }

    /**
     * A hash of the names and contents of all source files. It is long enough that finding a collision is infeasible.
     */
    public String hash() {
        Hasher hasher = Hashing.sha256().newHasher();
        for (Path file : files()) {
            byte[] content = FileAccess.readBytes(file);
            hasher.putString(FileAccess.relativePath(root, file) + "\n" + content.length + "\n", StandardCharsets.UTF_8)
                    .putBytes(content);
        }
        return hasher.hash().toString();
    }
}
