// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.google.common.collect.Maps;
import io.multiraft.grader.classroom.download.Repositories;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.PrivateFiles;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.report.ShellWords;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The folder with the results of a class:
 *
 * <pre>
 * roster.json        today's {@link Roster}, if there is one; replaced-rosters has the earlier ones
 * class.toml         the instructor's rules, if there are any
 * assignments.json   the names in the course file, if there is one; each gets a folder like lab1
 * inputs.json        the rosters, downloads and secrets that commands have read, and that none may overwrite
 * repositories.json  the {@link Repositories}, if students hand in with Git
 * lab1/facts.json     the {@link AssignmentFacts}
 * lab1/class.json    the names of all submissions; an instructor removes one by deleting it there
 * lab1/code, graded, scorings, releases
 *                    the {@link CodeAndResults}
 * lab1/returned      the grades that commands have written to files, and the cells of the last gradebook
 * lab1/hunt          the {@link Meetings} and their marks
 * lab1/diagrams      the {@link FailureDiagrams}
 * lab1/results, sources, replaced, copied
 *                    the {@link WorkingCopies}
 * </pre>
 *
 * <p>Only its owner can read the folder. Several processes may use the folder at the same time, also on different machines.
 *
 * @param root the folder itself, which does not have to exist
 */
public record ResultFolder(Path root) {
    /** The name of the file with the instructor's rules. */
    public static final String RULES = "class.toml";

    private static final String ORDER = "assignments.json";
    private static final String INPUTS = "inputs.json";
    private static final String REPOSITORIES = "repositories.json";
    private static final String REPLACED_ROSTERS = "replaced-rosters";

    /** The submissions for a lab, and the name of the folder or archive of each. */
    record ClassList(List<String> submissions, Map<String, String> files) {
        ClassList {
            submissions = List.copyOf(submissions); // refuses a damaged file
            files = files == null ? new TreeMap<>() : new TreeMap<>(files);
        }
    }

    /** The file with the instructor's rules, which may not exist. */
    public Path rulesFile() {
        return root.resolve(RULES);
    }

    /** The files in which people and scripts find the result and the code of each student. */
    public WorkingCopies copies(String lab) {
        return new WorkingCopies(root.resolve(lab));
    }

    /** What identifies the folder or archive {@code download}, also after the course has moved to another place. */
    public String nameOf(Path download) {
        Path path = download.toAbsolutePath().normalize();
        return path.startsWith(course()) && !path.equals(course())
                ? FileAccess.relativePath(course(), path)
                : path.toString().replace('\\', '/');
    }

    private Path course() {
        return root.toAbsolutePath().resolve("..").normalize();
    }

    /** The command {@code ./lab class} with these {@code words}, for this folder. */
    public String command(String words) {
        return "./lab class " + words
                + (root.equals(Path.of(LabHome.CLASS_RESULTS))
                        ? ""
                        : " --results " + ShellWords.quoted(root.toString()));
    }

    /** Reads the facts, also from the {@link OldLayout}, without changing the folder. */
    public Semester read() {
        SortedMap<String, GradedAssignment> labs = new TreeMap<>(Maps.toMap(labs(), this::read));
        Repositories repositories = JsonFiles.read(root.resolve(REPOSITORIES), Repositories.class)
                .orElseGet(() -> Imports.repositoriesOf(labs.values()));
        return new Semester(roster(), labs, namesIn(ORDER), repositories);
    }

    /**
     * Like {@link #read()}.
     *
     * @throws IllegalArgumentException if no lab has been graded
     */
    public Semester readGraded() {
        if (labs().isEmpty()) {
            throw new IllegalArgumentException("there are no results in the folder " + root
                    + "; create them with ./lab class grade, or name the folder with --results");
        }
        keepPrivate();
        return read();
    }

    private GradedAssignment read(String lab) {
        Set<String> listed = Set.copyOf(classList(lab).submissions());
        return JsonFiles.read(factsFile(lab), AssignmentFacts.class)
                .map(facts -> new GradedAssignment(
                        lab, facts, new CodeAndResults(root.resolve(lab)), List.of(), name -> !listed.contains(name)))
                .orElseGet(() -> new OldLayout(this, lab).read());
    }

    /** The lab in {@code semester}; or a new one, with the secret of the last lab that has been graded, or else with a new secret. */
    public GradedAssignment labOrNew(Semester semester, String lab, long schedules) {
        if (semester.labs().containsKey(lab)) {
            return semester.lab(lab);
        }
        LabOptions options =
                semester.lastOptions().orElse(LabOptions.defaults(schedules)).inheritedWith(schedules);
        return new GradedAssignment(
                lab, AssignmentFacts.of(options), new CodeAndResults(root.resolve(lab)), List.of(), name -> false);
    }

    /** Runs {@code update} while no other process changes the folder. The {@link OldLayout} is migrated. */
    public <T> T update(Supplier<T> update) {
        FileAccess.runUnchecked(() -> Files.createDirectories(root));
        keepPrivate();
        hideFromGit();
        synchronized (ResultFolder.class) { // a file lock belongs to the whole process
            return FileAccess.unchecked(() -> {
                try (FileChannel lock =
                        FileChannel.open(root.resolve(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                    acquire(lock);
                    labs().stream()
                            .filter(lab -> !Files.exists(factsFile(lab)))
                            .forEach(lab -> write(new OldLayout(this, lab).migrate()));
                    T result = update.get();
                    keepPrivate();
                    return result;
                }
            });
        }
    }

    /** The same for a {@code change} without a result. */
    public void change(Runnable change) {
        update(() -> {
            change.run();
            return root;
        });
    }

    private static void acquire(FileChannel lock) {
        try {
            lock.lock(); // closing the channel releases it
        } catch (IOException e) {
            // Some network file systems have no locks. The parts of one command still write the same facts.
        }
    }

    /** Once there are results, the owner may share them with a group. A folder such as {@code /tmp} is not ours to close. */
    private void keepPrivate() {
        Set<PosixFilePermission> permissions = PrivateFiles.permissionsOf(root);
        if (permissions.contains(PosixFilePermission.OTHERS_WRITE) && hasForeignFiles()) {
            ownFiles().forEach(PrivateFiles::restrict);
        } else if (labs().isEmpty() || permissions.contains(PosixFilePermission.OTHERS_EXECUTE)) {
            PrivateFiles.restrict(root);
        }
    }

    private boolean hasForeignFiles() {
        List<Path> own = ownFiles();
        return FileAccess.list(root).stream()
                .anyMatch(file ->
                        !own.contains(file) && !file.getFileName().toString().startsWith("."));
    }

    /** The files and folders from which grades are computed. Some may not exist. */
    public List<Path> ownFiles() {
        return Stream.concat(
                        Stream.of(RULES, ORDER, INPUTS, REPOSITORIES, "roster.json", REPLACED_ROSTERS), labs().stream())
                .map(root::resolve)
                .toList();
    }

    /** The files and folders outside of this one that gradings have read. */
    public List<Path> inputs() {
        return namesIn(INPUTS).stream().map(course()::resolve).toList();
    }

    private List<String> namesIn(String file) {
        return JsonFiles.read(root.resolve(file), String[].class)
                .map(Arrays::asList)
                .orElse(List.of());
    }

    /** Adds to the {@link #inputs}. */
    public void addInputs(List<Path> files) {
        Set<String> names = new TreeSet<>(namesIn(INPUTS));
        files.stream()
                .filter(file -> Files.isRegularFile(file) || Files.isDirectory(file))
                .map(this::nameOf)
                .forEach(names::add);
        JsonFiles.write(root.resolve(INPUTS), names);
    }

    /** Creates the folder of {@code lab}, and hides it from Git. */
    public void createFolderOf(String lab) {
        FileAccess.runUnchecked(() -> Files.createDirectories(root.resolve(lab)));
        if (LabDescription.find(lab).isEmpty()) {
            FileAccess.write(root.resolve(lab).resolve(".gitignore"), "*\n");
        }
    }

    private void hideFromGit() {
        Path ignored = root.resolve(".gitignore");
        if (!Files.exists(ignored)) {
            FileAccess.write(ignored, """
                    # the secret seed, and the names and grades of students
                    /.gitignore
                    /.lock
                    /lab[0-9]/
                    /roster.json
                    /assignments.json
                    /inputs.json
                    /replaced-rosters/
                    /class.toml
                    /exports/
                    /feedback/
                    """);
        }
    }

    /** Stores the facts of {@code lab}. The names come first, because a name that is missing counts as removed. */
    public void write(GradedAssignment lab) {
        createFolderOf(lab.name());
        if (!Files.exists(classFile(lab.name()))) { // names without facts would look like the OldLayout
            JsonFiles.write(factsFile(lab.name()), lab.facts());
        }
        JsonFiles.write(classFile(lab.name()), new ClassList(List.copyOf(lab.submissions()), lab.files()));
        JsonFiles.write(factsFile(lab.name()), lab.facts());
    }

    /** Stores today's class list, and keeps the one that it replaces. */
    public void writeRoster(Roster roster) {
        Optional<Roster> earlier = roster();
        if (!earlier.equals(Optional.of(roster))) {
            Path replaced = root.resolve(REPLACED_ROSTERS);
            earlier.ifPresent(old -> JsonFiles.write(replaced.resolve(JsonFiles.nextNumber(replaced) + ".json"), old));
            JsonFiles.write(root.resolve("roster.json"), roster);
        }
    }

    /** Stores the order of the assignments, so that no grade depends on a course file outside this folder. */
    public void writeOrder(Semester semester) {
        if (!semester.order().isEmpty()) {
            JsonFiles.write(root.resolve(ORDER), semester.order());
        }
    }

    /** Stores the repositories. Call this before {@link #write}, whose facts no longer have the histories of release 3.0.0. */
    public void writeRepositories(Semester semester) {
        if (semester.repositories().all().isEmpty()) {
            return;
        }
        Path ignored = root.resolve(".gitignore");
        if (!FileAccess.read(ignored).contains(REPOSITORIES)) {
            JsonFiles.writeText(ignored, FileAccess.read(ignored).stripTrailing() + "\n/" + REPOSITORIES + "\n");
        }
        JsonFiles.write(root.resolve(REPOSITORIES), semester.repositories());
    }

    /** The assignments that rules may name besides the labs: those of {@code course}, and all that this folder knows. */
    public List<String> assignmentNames(Course course) {
        List<String> order = namesIn(ORDER);
        return Stream.of(course.namesInFile(), order, order.isEmpty() ? List.<String>of() : labs())
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    Optional<Roster> roster() {
        return JsonFiles.read(root.resolve("roster.json"), Roster.class);
    }

    List<Roster> replacedRosters() {
        return JsonFiles.numbered(root.resolve(REPLACED_ROSTERS), Roster.class);
    }

    List<String> labs() {
        if (!Files.isDirectory(root)) {
            return List.of();
        }
        return FileAccess.list(root).stream()
                .map(folder -> folder.getFileName().toString())
                .filter(lab -> Files.exists(classFile(lab))
                        && (LabDescription.find(lab).isPresent() || Files.exists(factsFile(lab))))
                .toList();
    }

    ClassList classList(String lab) {
        return JsonFiles.read(classFile(lab), ClassList.class).orElseThrow();
    }

    private Path classFile(String lab) {
        return root.resolve(lab).resolve("class.json");
    }

    private Path factsFile(String lab) {
        return root.resolve(lab).resolve("facts.json");
    }
}
