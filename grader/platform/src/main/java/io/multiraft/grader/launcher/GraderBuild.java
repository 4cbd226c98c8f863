// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.launcher;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Builds the grader with Maven, in the repository that is the current folder. There is no jar yet, so the launchers run
 * this file as source code: it must not use any other class of the project, and only characters of ASCII.
 */
public final class GraderBuild {
    static final Path JAR = Path.of("grader/target/lab/grader.jar");

    /** Its modification time is the start of the build that made the jar. */
    private static final Path STAMP = JAR.resolveSibling("complete");

    private static final Path STATE = Path.of(".lab");
    private static final Path LOG = STATE.resolve("build.log");

    /** The students' packages are not part of the grader: editing them never starts a build. */
    private static final Pattern NOT_SOURCES =
            Pattern.compile(".*/(target|src/test|src/bench|src/main/java/io/multiraft/lab[0-9]|[.#][^/]*|[^/]*~)");

    /** Students get the list of classes, too, so it must not name hidden tests. */
    private static final Pattern NOT_ARCHIVED = Pattern.compile("^#|^@cp| source: |/tests/hidden/|/solutions/");

    private static final int MAX_ERROR_LINES = 20;
    private static final int CANNOT_BUILD = 3;

    private GraderBuild() {}

    /**
     * Builds the grader unless it is up to date. One process builds at a time.
     *
     * @param args nothing, or the relative path of a finished jar, for which only {@code classes.txt} is written
     */
    public static void main(String[] args) throws InterruptedException {
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroy)));
        try (FileChannel lock = FileChannel.open(
                Files.createDirectories(STATE).resolve("building"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE)) {
            if (lock.tryLock() == null) {
                say("waiting for another command, which is building the grader ...");
                lock.lock();
            }
            if (args.length > 0) {
                listClasses(Path.of(args[0]));
            } else if (!isFresh(Path.of(""))) {
                build();
            }
        } catch (FileSystemException e) {
            say("cannot build the grader, because " + Path.of(e.getFile()).toAbsolutePath()
                    + " cannot be written: end other commands of the labs, and check the permissions of the folder");
            System.exit(CANNOT_BUILD);
        } catch (IOException e) {
            say(e.getMessage());
            System.exit(CANNOT_BUILD);
        }
    }

    /** Whether the jar in {@code home} is newer than its sources. The script {@code lab} has a faster copy of this rule. */
    static boolean isFresh(Path home) {
        File root = home.toAbsolutePath().toFile();
        long built = home.resolve(STAMP).toFile().lastModified();
        return Files.exists(home.resolve(JAR))
                && built > 0
                && entries(root)
                        .filter(entry -> entry.getName().matches("pom\\.xml|grader|lab[0-9]-.*"))
                        .noneMatch(entry -> hasNewerSource(entry, "/" + entry.getName(), built));
    }

    private static boolean hasNewerSource(File file, String path, long built) {
        if (NOT_SOURCES.matcher(path).matches()) {
            return false;
        } else if (file.isDirectory()) {
            return entries(file).anyMatch(entry -> hasNewerSource(entry, path + "/" + entry.getName(), built));
        }
        return (path.endsWith("/pom.xml") || path.contains("/src/main/")) && file.lastModified() > built;
    }

    private static Stream<File> entries(File folder) {
        return Stream.ofNullable(folder.listFiles()).flatMap(Stream::of);
    }

    private static void build() throws IOException, InterruptedException {
        String maven = findMaven()
                .orElseThrow(() -> new IOException("needs Maven 3.8.7 or newer to build the grader (found none):"
                        + " install it or put mvn on the PATH"));
        say("building the grader, because it is missing or its sources have changed; this takes a minute or two ...");
        for (Path old : List.of(JAR, STAMP, JAR.resolveSibling("lib"))) {
            delete(old);
        }
        FileTime start = Files.getLastModifiedTime(Files.writeString(LOG, "")); // by the clock of the file system
        ProcessBuilder builder =
                new ProcessBuilder(maven, "-B", "-Plauncher,-tested,-has-tests", "-pl", "grader", "-am", "package");
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment()
                .put(
                        "MAVEN_OPTS",
                        System.getenv().getOrDefault("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"));
        builder.environment().put("JAVA_TOOL_OPTIONS", inheritedProperties());
        if (run(builder) != 0 || !Files.exists(JAR)) {
            printErrors();
            throw new IOException(
                    "building the grader failed; the whole output of Maven is in " + LOG.toAbsolutePath());
        }
        listClasses(JAR);
        Files.setLastModifiedTime(Files.writeString(STAMP, ""), start);
    }

    /** Maven may need the user's system properties, for example to find a proxy. */
    private static String inheritedProperties() {
        return String.join(
                " ",
                Pattern.compile("(?:[^\\s\"']++|\"[^\"]*+\"|'[^']*+')++")
                        .matcher(System.getenv().getOrDefault("LAB_INHERITED_OPTIONS", ""))
                        .results()
                        .map(word -> word.group())
                        .filter(word -> word.startsWith("-D"))
                        .toList());
    }

    private static Optional<String> findMaven() {
        String name = File.separatorChar == '\\' ? "mvn.cmd" : "mvn";
        return Pattern.compile(File.pathSeparator)
                .splitAsStream(Optional.ofNullable(System.getenv("PATH")).orElse(""))
                .map(folder -> new File(folder.replace("\"", ""), name))
                .filter(file -> file.isFile() && file.canExecute())
                .map(File::getAbsolutePath)
                .findFirst();
    }

    private static void printErrors() throws IOException {
        List<String> lines = new String(Files.readAllBytes(LOG), UTF_8).lines().toList();
        List<String> errors = lines.stream()
                .filter(line -> line.startsWith("[ERROR] "))
                .takeWhile(line -> !line.startsWith("[ERROR] -> [Help"))
                .limit(MAX_ERROR_LINES)
                .toList();
        (errors.isEmpty() ? lines.subList(Math.max(0, lines.size() - MAX_ERROR_LINES), lines.size()) : errors)
                .forEach(System.err::println);
    }

    /** Lists the classes that a training run and its child processes load, for the class data sharing archive. */
    private static void listClasses(Path jar) throws IOException, InterruptedException {
        Path folder = STATE.resolve("training");
        delete(folder);
        ProcessBuilder training = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Dlab.home=../..",
                        "-cp",
                        "../../" + jar,
                        "io.multiraft.grader.cli.TrainingRun",
                        "cluster")
                .directory(Files.createDirectories(folder).toFile());
        training.environment().put("JAVA_TOOL_OPTIONS", "-XX:DumpLoadedClassList=%p.txt");
        run(training);
        Set<String> classes = new LinkedHashSet<>();
        for (File list : entries(folder.toFile()).filter(File::isFile).sorted().toList()) {
            Files.readAllLines(list.toPath(), ISO_8859_1).stream()
                    .map(line -> line.replaceFirst(" id: \\d+", ""))
                    .filter(line -> !NOT_ARCHIVED.matcher(line).find())
                    .forEach(classes::add);
        }
        Files.write(jar.resolveSibling("classes.txt"), classes, ISO_8859_1);
        try {
            delete(folder);
        } catch (FileSystemException e) {
            // on Windows, a child process that is just ending still holds its file; the next build deletes it
        }
    }

    private static int run(ProcessBuilder builder) throws IOException, InterruptedException {
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(LOG.toFile()))
                .start();
        process.getOutputStream().close();
        return process.waitFor();
    }

    private static void delete(Path path) throws IOException {
        if (Files.exists(path)) {
            try (Stream<Path> paths = Files.walk(path)) {
                for (Path each : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(each);
                }
            }
        }
    }

    private static void say(String line) {
        System.err.println("lab: " + line);
    }
}
