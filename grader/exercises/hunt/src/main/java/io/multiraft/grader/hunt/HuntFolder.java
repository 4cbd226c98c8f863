// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.files.SolutionFiles;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.maven.StudentProject;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.run.HuntLayers;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * A copy of a student's packages with a planted bug. Its launchers start the grader of the repository around it, so
 * that the usual commands work on the copy. It never contains the key.
 */
public record HuntFolder(Path path) {
    private static final Pattern STUDENT_FILE = Pattern.compile(".*/io/multiraft/lab\\d/.*");
    /** The hunt in whose folder this command was started. */
    public static Optional<HuntFolder> current() {
        Path home = LabHome.path();
        return LabHome.isHunt(home) ? Optional.of(new HuntFolder(home)) : Optional.empty();
    }

    /** The source files that a student has written in {@code repository}, by their paths. */
    public static SortedMap<String, byte[]> codeIn(Path repository) {
        SortedMap<String, byte[]> code = new TreeMap<>();
        for (Layer layer : Layer.values()) {
            for (Path file : SourceTree.ofStudent(repository, layer).files()) {
                code.put(FileAccess.relativePath(repository, file), FileAccess.readBytes(file));
            }
        }
        return code;
    }

    /** The step that the bug breaks. */
    public LabStep step() {
        return LabStep.named(TextFile.read(path.resolve(LabHome.HUNT_FILE)).strip());
    }

    /** Empty if the hunt has none stored. */
    public Optional<Baseline> baseline() {
        Path file = path.resolve(HuntLayers.FILE);
        return Files.exists(file) ? Optional.of(Json.read(file, Baseline.class)) : Optional.empty();
    }

    /** Changes what a repair must pass. The code stays as it is. */
    public void writeBaseline(Baseline baseline) {
        Json.writeDurably(path.resolve(HuntLayers.FILE), baseline);
    }

    /** Whether this grader has shown that the original code ends the hunt. */
    public boolean fitsThisGrader() {
        return baseline().filter(Baseline::fitsThisGrader).isPresent();
    }

    /** Whether the student has restored the original code. */
    public boolean hasOriginalCode() {
        return baseline()
                .filter(baseline -> baseline.wasMeasuredOn(codeIn(path)))
                .isPresent();
    }

    /** The tests that a repair must pass. Without a stored baseline, these are the tests of the step that have points. */
    public List<TestCase> tests(TestCatalogue catalogue) {
        Optional<Baseline> baseline = baseline();
        if (baseline.isPresent()) {
            return baseline.get().among(catalogue.all());
        }
        boolean hasPoints = catalogue.pointsOf(step()) > 0;
        return catalogue.select(List.of(step().name())).stream()
                .filter(test -> test.points() > 0 || !hasPoints)
                .toList();
    }

    /** Those of the {@link #tests} that belong to the step. */
    public List<TestCase> testsOfStep(TestCatalogue catalogue) {
        String step = step().name();
        return tests(catalogue).stream()
                .filter(test -> test.step().equals(step))
                .toList();
    }

    /** Those of the {@link #tests} that the present code has not passed yet. */
    public List<TestCase> openTests() {
        ProgressFile progress = new ProgressFile(path);
        return tests(new TestCatalogue()).stream()
                .filter(test -> !progress.hasCompleted(LabStep.named(test.step()), List.of(test)))
                .toList();
    }

    /** Whether the last gradings show that all {@link #tests} pass again. */
    public boolean isSolved() {
        return openTests().isEmpty();
    }

    /** Lets an IDE and Maven compile the copy: adds the given code of the grader's repository, and the POMs. */
    public void updateProject() {
        Path repository = LabHome.repositoryOf(LabHome.path());
        List<String> modules = StudentProject.allModules().reversed().stream()
                .dropWhile(module -> !Files.isDirectory(path.resolve(module)))
                .toList()
                .reversed();
        SortedMap<String, byte[]> files = StudentProject.onlyLabs(modules);
        for (String module : modules) {
            for (Path file : FileAccess.filesIn(repository.resolve(module).resolve("src/main"))) {
                String name = FileAccess.relativePath(repository, file);
                if (!STUDENT_FILE.matcher(name).matches() && !SolutionFiles.isLeftover(name)) {
                    files.putIfAbsent(name, FileAccess.readBytes(file));
                }
            }
        }
        files.forEach((name, content) -> {
            Path file = path.resolve(name);
            if (!Files.exists(file) || !Arrays.equals(content, FileAccess.readBytes(file))) {
                FileAccess.write(file, content);
            }
        });
    }

    /** Replaces the folder by {@code code} with {@code bug}. All files get the same time, so that none stands out. */
    public void write(SortedMap<String, byte[]> code, PlantedBug bug) {
        FileAccess.deleteFolder(path);
        SortedMap<String, byte[]> files = new TreeMap<>(code);
        files.put(bug.file(), Base64.getDecoder().decode(bug.content()));
        FileAccess.writeAll(path, files);
        FileAccess.write(path.resolve("README.md"), Text.format("hunt.readme", bug.step(), Text.of("hunt.commands")));
        FileAccess.write(path.resolve("lab"), FileAccess.resource(HuntFolder.class, "lab.sh"));
        path.resolve("lab").toFile().setExecutable(true, false);
        FileAccess.write(
                path.resolve("lab.cmd"),
                FileAccess.resource(HuntFolder.class, "lab.cmd").replaceAll("\\R", "\r\n"));
        FileAccess.write(path.resolve(".gitignore"), "*\n");
        if (bug.baseline() != null) {
            writeBaseline(bug.baseline());
        }
        FileAccess.write(
                path.resolve(LabHome.HUNT_FILE), bug.step() + "\n"); // last, because it marks a complete folder
        long now = System.currentTimeMillis();
        FileAccess.filesIn(path).forEach(file -> file.toFile().setLastModified(now));
    }
}
