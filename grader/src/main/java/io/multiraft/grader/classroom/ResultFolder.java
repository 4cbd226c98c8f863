// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.multiraft.grader.classroom.submission.StudentCode;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.run.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The folder with the results of a class:
 *
 * <pre>
 * lab1/class.json             the names and files of all submissions, also of those without a result
 * lab1/results/NAME.json      a {@link SubmissionResult}
 * lab1/sources/NAME/          the code that was graded, as a repository
 * </pre>
 *
 * <p>Several processes may write to the folder at the same time, also on different machines. Each JSON file is replaced
 * atomically.
 */
public final class ResultFolder {
    private static final String JSON = ".json";

    private final Path root;

    /**
     * The submissions for a lab.
     *
     * @param submissions names in the order of the reports
     * @param files the name of the folder or archive of each submission, by the name of the submission
     */
    public record ClassList(List<String> submissions, Map<String, String> files) {
        public ClassList {
            files = files == null ? new TreeMap<>() : new TreeMap<>(files);
            // an instructor removes a submission by deleting it from the list
            files.keySet().retainAll(submissions);
        }
    }

    /** Uses the folder {@code root}, which does not have to exist. */
    public ResultFolder(Path root) {
        this.root = root;
    }

    /** The folder itself. */
    public Path root() {
        return root;
    }

    /**
     * The labs with results, for example {@code lab1}.
     *
     * @throws IllegalArgumentException if there are none
     */
    public List<String> labs() {
        List<String> labs = namesIn(root).stream()
                .filter(name -> Files.exists(classFile(name)))
                .toList();
        if (labs.isEmpty()) {
            throw new IllegalArgumentException("there are no results in the folder " + root
                    + "; create them with ./lab class grade, or name the folder with --results");
        }
        return labs;
    }

    /** The names of all submissions for {@code lab}, including those without a result. */
    public List<String> submissionNames(String lab) {
        return classList(lab).submissions();
    }

    /** The name of the folder or archive of each submission for {@code lab}, by the name of the submission. */
    public Map<String, String> submissionFiles(String lab) {
        return classList(lab).files();
    }

    private ClassList classList(String lab) {
        return Files.exists(classFile(lab))
                ? Json.read(classFile(lab), ClassList.class)
                : new ClassList(List.of(), Map.of());
    }

    /** Adds submissions to the class of {@code lab}. Their {@code files} replace those that are stored. */
    void addSubmissions(String lab, Collection<String> names, Map<String, String> files) {
        ClassList earlier = classList(lab);
        Set<String> allNames = new TreeSet<>(earlier.submissions());
        allNames.addAll(names);
        Map<String, String> allFiles = new TreeMap<>(earlier.files());
        allFiles.putAll(files);
        writeAtomically(classFile(lab), new ClassList(List.copyOf(allNames), allFiles));
    }

    private Path classFile(String lab) {
        return root.resolve(lab).resolve("class.json");
    }

    /** The result of {@code submission}; empty if there is none yet. */
    public Optional<SubmissionResult> result(String lab, String submission) {
        Path file = resultFile(lab, submission);
        return Files.exists(file) ? Optional.of(Json.read(file, SubmissionResult.class)) : Optional.empty();
    }

    /** All results of {@code lab}, in the order of the submissions. */
    public List<SubmissionResult> results(String lab) {
        return submissionNames(lab).stream()
                .flatMap(name -> result(lab, name).stream())
                .toList();
    }

    /** Stores {@code result}, and replaces an older one. */
    void write(SubmissionResult result) {
        writeAtomically(resultFile(result.lab(), result.submission()), result);
    }

    private Path resultFile(String lab, String submission) {
        return root.resolve(lab).resolve("results").resolve(submission + JSON);
    }

    /** The folder with the code of all submissions for {@code lab}, each in a folder with its name. */
    public Path sources(String lab) {
        return root.resolve(lab).resolve("sources");
    }

    /** Stores the code of {@code submission}, and replaces older code. */
    void writeSources(String lab, String submission, StudentCode code) throws IOException {
        Path folder = sources(lab).resolve(submission);
        if (Files.exists(folder)) {
            MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
        }
        FileAccess.writeAll(folder, code.files());
    }

    private static List<String> namesIn(Path folder) {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> content = Files.list(folder)) {
            return content.map(path -> path.getFileName().toString()).sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void writeAtomically(Path file, Object value) {
        try {
            Files.createDirectories(file.getParent());
            Path temporary = file.resolveSibling("." + UUID.randomUUID() + ".tmp");
            try {
                Json.write(temporary, value);
                Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            } finally {
                Files.deleteIfExists(temporary);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
