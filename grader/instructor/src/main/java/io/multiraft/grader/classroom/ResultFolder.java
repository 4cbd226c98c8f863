// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The folder with the results of a class:
 *
 * <pre>
 * roster.json                 the {@link Roster}, if there is one
 * class.toml                  the instructor's rules, if there are any
 * lab1/state.json             the {@link LabState}
 * lab1/class.json             the names and files of all submissions, also of those without a result
 * lab1/results/NAME.json      a {@link SubmissionResult}
 * lab1/sources/NAME/          the code that was graded, as a repository
 * lab1/replaced/NAME/1.json   a result that a later one has replaced; the folder 1 beside it has its code
 * </pre>
 *
 * <p>Several processes may write to the folder at the same time, also on different machines. Each JSON file is replaced
 * atomically.
 *
 * @param root the folder itself, which does not have to exist
 */
public record ResultFolder(Path root) {
    /** The name of the file with the instructor's rules. */
    public static final String RULES = "class.toml";

    private static final String JSON = ".json";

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

    /** The file with the instructor's rules, which may not exist. */
    public Path rulesFile() {
        return root.resolve(RULES);
    }

    /** The class list; empty if the submissions are known by the names of their files. */
    public Optional<Roster> roster() {
        return read(root.resolve("roster.json"), Roster.class);
    }

    /** Stores the class list, and keeps the one that it replaces. */
    public void writeRoster(Roster roster) {
        Optional<Roster> earlier = roster();
        if (!earlier.equals(Optional.of(roster))) {
            Path folder = root.resolve("replaced-rosters");
            earlier.ifPresent(old -> Json.writeDurably(folder.resolve(nextNumber(folder) + JSON), old));
            Json.writeDurably(root.resolve("roster.json"), roster);
        }
    }

    /**
     * What is known about {@code lab}; empty if it has not been graded. The first releases stored no options, so these
     * are then the ones that most results have.
     */
    public Optional<LabState> state(String lab) {
        return read(root.resolve(lab).resolve("state.json"), LabState.class)
                .or(() -> results(lab).stream()
                        .map(result -> result.earlier().isEmpty()
                                ? result
                                : result.earlier().get(result.earlier().size() - 1))
                        .filter(result -> result.settings() != null)
                        .map(result -> LabOptions.defaults(lab).with(result.settings()))
                        .collect(Collectors.groupingBy(Function.identity(), LinkedHashMap::new, Collectors.counting()))
                        .entrySet()
                        .stream()
                        .max(Map.Entry.comparingByValue())
                        .map(options -> LabState.of(options.getKey())));
    }

    /** The stored options of {@code lab}. A lab that has not been graded gets the seed of the last one that has. */
    public LabOptions options(String lab) {
        return state(lab)
                .map(LabState::options)
                .or(() -> gradedLabs().stream()
                        .flatMap(other -> state(other).stream())
                        .reduce((first, second) -> second)
                        .map(other -> other.options().inheritedBy(lab)))
                .orElseGet(() -> LabOptions.defaults(lab));
    }

    /** Stores {@code state}. It contains the seed, so Git is told to ignore the folder of the lab, and the roster. */
    public void writeState(String lab, LabState state) {
        Path ignored = root.resolve(".gitignore");
        if (!Files.exists(ignored)) {
            FileAccess.write(ignored, """
                    # the secret seed, and the names and grades of students
                    /.gitignore
                    /lab[0-9]/
                    /roster.json
                    /replaced-rosters/
                    /class.toml
                    /exports/
                    /feedback/
                    """);
        }
        Json.writeDurably(root.resolve(lab).resolve("state.json"), state);
    }

    /** The names of all tests that were hidden when results of this folder were created. */
    public Set<String> hiddenTests() {
        return labs().stream()
                .flatMap(lab -> read(root.resolve(lab).resolve("state.json"), LabState.class).stream())
                .flatMap(state -> state.hiddenTests().stream())
                .collect(Collectors.toSet());
    }

    /**
     * The labs with results, for example {@code lab1}.
     *
     * @throws IllegalArgumentException if there are none
     */
    public List<String> labs() {
        List<String> labs = gradedLabs();
        if (labs.isEmpty()) {
            throw new IllegalArgumentException("there are no results in the folder " + root
                    + "; create them with ./lab class grade, or name the folder with --results");
        }
        return labs;
    }

    private List<String> gradedLabs() {
        if (!Files.isDirectory(root)) {
            return List.of();
        }
        return FileAccess.list(root).stream()
                .map(path -> path.getFileName().toString())
                .filter(name -> Files.exists(classFile(name)))
                .sorted()
                .toList();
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
        return read(classFile(lab), ClassList.class).orElse(new ClassList(List.of(), Map.of()));
    }

    /** Adds submissions to the class of {@code lab}. Their {@code files} replace those that are stored. */
    public void addSubmissions(String lab, Collection<String> names, Map<String, String> files) {
        ClassList earlier = classList(lab);
        Set<String> allNames = new TreeSet<>(earlier.submissions());
        allNames.addAll(names);
        Map<String, String> allFiles = new TreeMap<>(earlier.files());
        allFiles.putAll(files);
        Json.writeDurably(classFile(lab), new ClassList(List.copyOf(allNames), allFiles));
    }

    /** Takes submissions out of the class of {@code lab}. Their results stay in the folder. */
    public void removeSubmissions(String lab, Set<String> names) {
        if (!names.isEmpty()) {
            ClassList earlier = classList(lab);
            List<String> others = earlier.submissions().stream()
                    .filter(name -> !names.contains(name))
                    .toList();
            Json.writeDurably(classFile(lab), new ClassList(others, earlier.files()));
        }
    }

    private Path classFile(String lab) {
        return root.resolve(lab).resolve("class.json");
    }

    /** The result of {@code submission}; empty if there is none yet. */
    public Optional<SubmissionResult> result(String lab, String submission) {
        return read(resultFile(lab, submission), SubmissionResult.class);
    }

    private static <T> Optional<T> read(Path file, Class<T> type) {
        try {
            return Files.exists(file) ? Optional.of(Json.read(file, type)) : Optional.empty();
        } catch (UncheckedIOException e) {
            throw new IllegalArgumentException(
                    file + " is damaged, or a newer version of the labs has written it; restore it from a copy", e);
        }
    }

    /** All results of {@code lab}, in the order of the submissions. */
    public List<SubmissionResult> results(String lab) {
        return submissionNames(lab).stream()
                .flatMap(name -> result(lab, name).stream())
                .toList();
    }

    /** Stores {@code result}, which must contain all that an older one says. */
    void write(SubmissionResult result) {
        Json.writeDurably(resultFile(result.lab(), result.submission()), result);
    }

    private Path resultFile(String lab, String submission) {
        return root.resolve(lab).resolve("results").resolve(submission + JSON);
    }

    /** The folder with the code of all submissions for {@code lab}, each in a folder with its name. */
    public Path sources(String lab) {
        return root.resolve(lab).resolve("sources");
    }

    /** The folder for the diagrams of failures in {@code lab}. */
    public Path diagrams(String lab) {
        return root.resolve(lab).resolve("diagrams");
    }

    /** Stores {@code result} and the {@code code} that it belongs to. The older result and its code are kept. */
    void replace(SubmissionResult result, Map<String, byte[]> code) {
        String lab = result.lab();
        Path sources = sources(lab).resolve(result.submission());
        Optional<SubmissionResult> earlier = result(lab, result.submission());
        if (earlier.isPresent()) {
            Path folder = replacedFolder(lab, result.submission());
            int number = nextNumber(folder);
            copyFolder(sources, folder.resolve(Integer.toString(number)));
            Json.writeDurably(folder.resolve(number + JSON), earlier.get());
        }
        FileAccess.deleteFolder(sources);
        FileAccess.writeAll(sources, code);
        write(result);
    }

    /** The results of {@code submission} that later ones have replaced, the oldest first. */
    public List<SubmissionResult> replaced(String lab, String submission) {
        Path folder = replacedFolder(lab, submission);
        return IntStream.range(1, nextNumber(folder))
                .mapToObj(number -> read(folder.resolve(number + JSON), SubmissionResult.class)
                        .orElseThrow())
                .toList();
    }

    private Path replacedFolder(String lab, String submission) {
        return root.resolve(lab).resolve("replaced").resolve(submission);
    }

    private static int nextNumber(Path folder) {
        int number = 1;
        while (Files.exists(folder.resolve(number + JSON))) {
            number++;
        }
        return number;
    }

    /** Copies {@code result} from {@code source}, with its code and the results that it has replaced. */
    void copy(ResultFolder source, SubmissionResult result) {
        String lab = result.lab();
        String name = result.submission();
        copySources(source, lab, name, name);
        if (!Files.exists(replacedFolder(lab, name))) {
            copyFolder(source.replacedFolder(lab, name), replacedFolder(lab, name));
        }
        write(result);
    }

    /** Replaces the code of the submission {@code to} by that of {@code from} in {@code source}. */
    void copySources(ResultFolder source, String lab, String from, String to) {
        copyFolder(source.sources(lab).resolve(from), sources(lab).resolve(to));
    }

    private static void copyFolder(Path source, Path target) {
        Map<String, byte[]> files = FileAccess.readAll(source);
        FileAccess.deleteFolder(target);
        FileAccess.writeAll(target, files);
    }
}
