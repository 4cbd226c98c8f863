// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.launcher;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The file beside the grader's jar that lists the classes for the class data sharing archive. These are the classes that
 * a training run and its child processes load.
 */
public final class ClassList {
    /** Students get the list of classes, too, so it must not name hidden tests. */
    private static final Pattern NOT_ARCHIVED = Pattern.compile("^#|^@cp| source: |/tests/hidden/|/solutions/");

    /** The exit codes after SIGHUP, SIGINT and SIGTERM. */
    private static final Set<Integer> KILLED = Set.of(129, 130, 143);

    private ClassList() {}

    /**
     * Writes the list for the package, in the repository that is the current folder.
     *
     * @param args the relative path of the jar
     */
    public static void main(String[] args) throws IOException {
        GraderBuild.endChildrenOnExit();
        write(Path.of(""), Path.of(args[0]));
    }

    static Path beside(Path jar) {
        return jar.resolveSibling("classes.txt");
    }

    /**
     * The list of {@code jar}. If the launcher has built the jar, the first call writes the list, which takes some
     * seconds. For any other jar, and in a folder that cannot be written, the file may be missing.
     */
    public static Path of(Path jar) {
        Path list = beside(jar);
        if (jar.endsWith(GraderBuild.JAR) && !Files.exists(list) && Files.isWritable(jar.getParent())) {
            try (FileChannel lock = GraderBuild.openLock(jar.resolveSibling("training.lock"))) {
                lock.lock();
                if (!Files.exists(list)) {
                    write(GraderBuild.homeOf(jar), GraderBuild.JAR);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return list;
    }

    private static void write(Path home, Path relativeJar) throws IOException {
        Path folder = home.resolve(".lab/training-" + relativeJar.getParent().getFileName());
        GraderBuild.delete(folder);
        train(Files.createDirectories(folder), relativeJar);
        Set<String> classes = new LinkedHashSet<>();
        for (File list : GraderBuild.entries(folder.toFile())
                .filter(File::isFile)
                .sorted()
                .toList()) {
            Files.readAllLines(list.toPath(), ISO_8859_1).stream()
                    .map(line -> line.replaceFirst(" id: \\d+", ""))
                    .filter(line -> !NOT_ARCHIVED.matcher(line).find())
                    .forEach(classes::add);
        }
        Path list = beside(home.resolve(relativeJar));
        Path draft = Files.write(list.resolveSibling("classes.new"), classes, ISO_8859_1);
        Files.move(draft, list, StandardCopyOption.ATOMIC_MOVE);
        try {
            GraderBuild.delete(folder);
        } catch (FileSystemException e) {
            // on Windows, a child process that is just ending still holds its file; the next run deletes it
        }
    }

    /** Whether a signal such as Ctrl-C has ended the process, so that another attempt can succeed. */
    static boolean wasKilled(Process ended) {
        return KILLED.contains(ended.exitValue());
    }

    /** The paths are relative, because {@code java.exe} may not understand the path of the repository. */
    private static void train(Path folder, Path relativeJar) throws IOException {
        ProcessBuilder training = new ProcessBuilder(
                        JavaOptions.executable(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Dlab.home=../..",
                        "-cp",
                        "../../" + relativeJar,
                        "io.multiraft.grader.cli.TrainingRun",
                        "cluster")
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolveSibling("training.log").toFile());
        training.environment().put("JAVA_TOOL_OPTIONS", "-XX:DumpLoadedClassList=%p.txt");
        Process process = training.start();
        process.getOutputStream().close();
        if (wasKilled(process.onExit().join())) {
            throw new InterruptedIOException("TrainingRun");
        }
    }
}
