// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.Points;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.mutants.TaskStages;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.skeleton.SkeletonFolder;
import io.multiraft.grader.submission.DownloadArchive;
import io.multiraft.grader.testing.Programs;
import io.multiraft.grader.testing.SampleFiles;
import io.multiraft.grader.text.Language;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plays commands in a copy of this repository. {@code src/test/resources/transcripts/README.md} explains the lines. */
final class Transcript {
    private static final Pattern WARNING = Pattern.compile("(?i)\\bwarning:|警告：");

    /** A {@code line} in the output of the command with this {@code number}. */
    private record Warning(int number, String command, String line) {}

    private final List<Warning> unexpectedWarnings = new ArrayList<>();
    private final Path clone;
    private final Path folder;
    private Path home;
    private Path file;
    private int commandCount;
    private String output = "";
    private String page = "";
    private String knownText = "";

    /** Several transcripts can use one {@code clone} in turns, and so share its compiled classes. */
    Transcript(Path clone, Path folder) throws IOException {
        this.clone = clone;
        this.folder = folder;
        home = clone;
        if (!Files.exists(clone)) {
            PackagedGrader.copyRepository(SampleFiles.HOME, clone);
        }
        Files.deleteIfExists(clone.resolve(Course.PATH));
        Files.deleteIfExists(clone.resolve(Points.PROPERTIES));
        Files.deleteIfExists(clone.resolve(".lab/progress.json"));
        FileAccess.deleteFolder(clone.resolve(".lab/failures"));
        FileAccess.deleteFolder(clone.resolve("grader/puzzles"));
        PackagedGrader.copy(SampleFiles.HOME.resolve("grader/puzzles"), clone.resolve("grader/puzzles"));
    }

    /** Returns the last output. */
    String play(String lines) throws IOException {
        for (String line : lines.lines().toList()) {
            playLine(line);
        }
        assertThat(unexpectedWarnings)
                .as("warnings that no line with + expects")
                .isEmpty();
        return output;
    }

    /** Returns {@code lines} with the whole output of each command below it, in place of the output that they had. */
    String playWithScreens(String lines) throws IOException {
        StringBuilder played = new StringBuilder();
        for (String line : lines.lines().filter(each -> !each.startsWith(">")).toList()) {
            playLine(line);
            played.append(line).append('\n');
            if (hasOutput(line)) {
                masked(output).lines().forEach(shown -> played.append(shown.isEmpty() ? ">\n" : "> " + shown + "\n"));
            }
        }
        return played.toString();
    }

    /** Hides what differs between two computers: temporary paths, commits and real times. Virtual times stay. */
    private String masked(String screen) {
        return screen.replace(folder.toUri().toString(), "file://~/")
                .replace(folder.toString(), "~")
                .replace(clone.toString(), "CLONE")
                .replaceAll("release \\S+ \\(commit \\w+\\)", "release VERSION (commit COMMIT)")
                .replaceAll("virtual time took [\\d.,]+ s", "virtual time took TIME")
                .replaceAll("\\([\\d,]+ events/s\\)", "(RATE events/s)")
                .replaceAll("\\(about [^)]+ left\\)", "(about TIME left)");
    }

    private static boolean hasOutput(String line) {
        return line.matches("(\\d\\$|show)( .*)?");
    }

    private void noteWarnings(List<String> arguments) {
        commandCount++;

        for (String line : output.replaceAll(" +", " ").lines().toList()) {
            if (WARNING.matcher(line).find()) {
                unexpectedWarnings.add(new Warning(commandCount, String.join(" ", arguments), line));
            }
        }
    }

    private void playLine(String line) throws IOException {
        if (line.isEmpty() || line.startsWith("#")) {
            return;
        }
        String[] verbAndRest = line.split(" ", 2);
        String rest = verbAndRest.length > 1 ? verbAndRest[1] : "";
        List<String> words = Stream.of(rest.split(" "))
                .filter(word -> !word.isEmpty())
                .map(word -> word.replace("~/", folder + "/"))
                .toList();
        play(verbAndRest[0], rest, words);
    }

    private void play(String verb, String rest, List<String> words) throws IOException {
        IntFunction<Path> path = index -> clone.resolve(words.get(index));
        switch (verb) {
            case "0$", "1$", "2$" -> {
                requireThatTheReaderKnows(rest);
                assertThat(run(words) + "$").as("%s%n%s", rest, output).isEqualTo(verb);
            }
            case "read" -> read(path.apply(0));
            case "tasks" ->
                new TaskStages(SampleFiles.HOME, LabStep.named(words.get(0)))
                        .write(Integer.parseInt(words.get(1)), home);
            case "+" -> {
                assertThat(output.replaceAll(" +", " ")).contains(rest);
                unexpectedWarnings.removeIf(warning ->
                        warning.number() == commandCount && warning.line().contains(rest));
            }
            case "missing" -> assertThat(path.apply(0)).doesNotExist();
            case "-" -> assertThat(output.replaceAll(" +", " ")).doesNotContain(rest);
            case "in" -> home = path.apply(0);
            case "write" -> {
                file = path.apply(0);
                FileAccess.write(file, "");
            }
            case "edit" -> file = path.apply(0);
            case "|" -> FileAccess.write(file, FileAccess.read(file) + rest + "\n");
            case "replace" -> {
                String[] texts = rest.replace("\\n", "\n").split(" => ", 2);
                assertThat(FileAccess.read(file)).contains(texts[0]);
                FileAccess.write(file, FileAccess.read(file).replace(texts[0], texts[1]));
            }
            case "copy" -> {
                Files.createDirectories(path.apply(1).getParent());
                PackagedGrader.copy(path.apply(0), path.apply(1));
            }
            case "delete" -> MoreFiles.deleteRecursively(path.apply(0), RecursiveDeleteOption.ALLOW_INSECURE);
            case "unpack" -> DownloadArchive.unpack(path.apply(0), path.apply(1));
            case "show" -> output = textOf(path.apply(0));
            case "solve" ->
                words.stream()
                        .skip(2)
                        .map(lab -> Skeleton.without(step -> !step.matches(words.get(1)), clone, lab))
                        .forEach(new SkeletonFolder(path.apply(0))::write);
            case "git" -> Programs.run(0, folder, ("git " + rest).split(" "));
            default -> throw new AssertionError(verb);
        }
    }

    /** Each page but the first must be linked from the one before. */
    private void read(Path next) {
        if (!page.isEmpty()) {
            assertThat(page)
                    .as("the links of the previous page")
                    .contains(next.getFileName().toString());
        }
        page = FileAccess.read(next);
        knownText += page;
    }

    /** A reader takes each command from a page or an earlier screen. The test adds only options that save time. */
    private void requireThatTheReaderKnows(String arguments) {
        if (!page.isEmpty()) {
            knownText += output;
            String command = ("./lab " + arguments.replaceAll(" --(jobs|schedules) \\d+", "")).strip();
            assertThat(knownText.contains(command))
                    .as("a page or a screen has %s", command)
                    .isTrue();
        }
    }

    private static String textOf(Path path) {
        List<Path> files = Files.isRegularFile(path) ? List.of(path) : FileAccess.filesIn(path);
        assertThat(files).as("the files to show in %s", path).isNotEmpty();
        return files.stream()
                .map(each -> SampleFiles.text(FileAccess.readBytes(each)))
                .collect(Collectors.joining());
    }

    private int run(List<String> arguments) {
        String before = System.setProperty("lab.home", home.toString());
        try {
            LabCommand command = LabCommand.run(arguments.stream()
                    .map(word -> word.equals(".") ? home.toString() : word)
                    .toArray(String[]::new));
            output = command.out() + command.err();
            noteWarnings(arguments);
            return command.exitCode();
        } finally {
            System.setProperty("lab.home", before);
            Language.ENGLISH.select();
        }
    }
}
