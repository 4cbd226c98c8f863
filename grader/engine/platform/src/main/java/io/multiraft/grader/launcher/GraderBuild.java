// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the grader with Maven, in the repository that is the current folder. There is no jar yet, so the launchers run
 * this file as source code: it must not use any other class of the project, and only characters of ASCII.
 */
public final class GraderBuild {
    static final Path JAR = Path.of("grader/target/lab/grader.jar");

    /** Its modification time is the start of the build that made the jar. */
    static final Path STAMP = JAR.resolveSibling("complete");

    /** The sources that Maven has last seen. It is missing after a build that was interrupted. */
    private static final Path SEEN = JAR.resolveSibling("sources.txt");

    private static final Path STATE = Path.of(".lab");

    /** Locked by the process that creates the CDS archive. That process ends when the stamp disappears. */
    static final Path ARCHIVING = STATE.resolve("archiving");

    private static final Path LOG = STATE.resolve("build.log");

    /** The students' packages are not part of the grader: editing them never starts a build. */
    private static final Pattern NOT_SOURCES = Pattern.compile(
            "/docs/site|.*/(target|src/test|src/bench|src/main/java/io/multiraft/lab[0-9]|[.#][^/]*|[^/]*~)");

    /** This module contains the pages that state rules. */
    private static final String KIT = "grader/engine/kit";

    /** Each line is a pattern for the names of such pages. */
    static final String HANDOUTS = KIT + "/src/main/handouts.txt";

    private static final int MAX_ERROR_LINES = 20;
    private static final int CANNOT_BUILD = 3;

    private GraderBuild() {}

    /** A file from which the grader is built; its path is relative to the repository and begins with a slash. */
    private record Source(long modifiedMillis, String path) {
        static Source parse(String line) {
            String[] fields = line.split(" ", 2);
            return new Source(Long.parseLong(fields[0]), fields[1]);
        }

        String line() {
            return modifiedMillis + " " + path;
        }

        /** The folder to which its module is built. */
        Path output() {
            String module = path.startsWith("/docs/") ? "/" + KIT : path.replaceFirst("/src/main/.*|/pom\\.xml$", "");
            return Path.of("." + module, "target/lab");
        }
    }

    /** Builds the grader unless it is up to date. One process builds at a time. */
    public static void main(String[] args) throws InterruptedException {
        endChildrenOnExit();
        try (FileChannel lock = openLock(STATE.resolve("building"))) {
            if (lock.tryLock() == null) {
                say("waiting for another command, which is building the grader ...");
                lock.lock();
            }
            if (!isFresh(Path.of(""))) {
                update();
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

    /** The repository in which {@code jar} was built; its path ends with {@link #JAR}. */
    static Path homeOf(Path jar) {
        return jar.toAbsolutePath().resolve("../".repeat(JAR.getNameCount())).normalize();
    }

    static void endChildrenOnExit() {
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroy)));
    }

    static FileChannel openLock(Path file) throws IOException {
        Files.createDirectories(file.getParent());
        return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }

    /**
     * Whether the jar in {@code home} is newer than its sources and their folders. A folder changes when a file is
     * removed from it. The script {@code lab} has a faster copy of this rule.
     */
    static boolean isFresh(Path home) throws IOException {
        long built = home.resolve(STAMP).toFile().lastModified();
        return Files.exists(home.resolve(JAR))
                && built > 0
                && sourcesAndFolders(home).noneMatch(source -> source.modifiedMillis() > built);
    }

    private static Stream<Source> sourcesAndFolders(Path home) throws IOException {
        PathMatcher handouts = home.getFileSystem()
                .getPathMatcher("glob:{" + String.join(",", Files.readAllLines(home.resolve(HANDOUTS))) + "}");
        return entries(home.toAbsolutePath().toFile())
                .filter(entry -> entry.getName().matches("pom\\.xml|grader|docs|lab[0-9]-.*"))
                .flatMap(entry -> walk(entry, "/" + entry.getName()))
                .filter(source -> source.path().matches(".*/(pom\\.xml|src/main|src/main/.*)")
                        || (source.path().matches("/docs/(zh/)?[\\w.-]+")
                                && handouts.matches(Path.of(source.path()).getFileName())));
    }

    private static Stream<Source> walk(File file, String path) {
        if (NOT_SOURCES.matcher(path).matches()) {
            return Stream.empty();
        }
        return Stream.concat(
                Stream.of(new Source(file.lastModified(), path)),
                entries(file).flatMap(entry -> walk(entry, path + "/" + entry.getName())));
    }

    static Stream<File> entries(File folder) {
        return Stream.ofNullable(folder.listFiles()).flatMap(Stream::of);
    }

    /** A folder also changes when an editor puts a temporary file there. Then only the stamp is renewed. */
    private static void update() throws IOException, InterruptedException {
        // by the clock of the file system
        FileTime start = Files.getLastModifiedTime(Files.writeString(STATE.resolve("build-start"), "\n"));
        Set<Source> sources = sourcesAndFolders(Path.of(""))
                .filter(source -> new File("." + source.path()).isFile())
                .collect(Collectors.toSet());
        Set<Source> seen = readSeenSources();
        if (!sources.equals(seen) || !Files.exists(JAR) || !Files.exists(STAMP)) {
            build(sources, seen);
        }
        Files.setLastModifiedTime(Files.writeString(STAMP, ""), start);
    }

    private static Set<Source> readSeenSources() {
        try {
            return Files.readAllLines(SEEN).stream().map(Source::parse).collect(Collectors.toSet());
        } catch (IOException | RuntimeException e) {
            return Set.of(); // without a complete list, everything is built again
        }
    }

    private static void build(Set<Source> sources, Set<Source> seen) throws IOException, InterruptedException {
        String maven = findMaven()
                .orElseThrow(() -> new IOException("needs Maven 3.10 or newer to build the grader (found none):"
                        + " install it or put mvn on the PATH"));
        say(
                seen.isEmpty()
                        ? "building the grader; this takes about a minute ..."
                        : "building the grader again, because its sources have changed ...");
        delete(STAMP);
        try (FileChannel lock = openLock(ARCHIVING)) {
            lock.lock();
        }
        for (Path old : List.of(SEEN, JAR, JAR.resolveSibling("lib"), JAR.resolveSibling("classes.txt"))) {
            delete(old);
        }
        for (Path old : outdatedOutputs(sources, seen)) {
            delete(old);
        }

        int exitCode = runMaven(maven);
        String log = new String(Files.readAllBytes(LOG), UTF_8);
        boolean wasInterrupted = exitCode != 0 && !log.contains("BUILD FAILURE");
        if (!wasInterrupted) {
            Files.createDirectories(SEEN.getParent());
            Files.write(SEEN, sources.stream().map(Source::line).toList());
        }
        if (exitCode != 0 || !Files.exists(JAR)) {
            printErrors(log.lines().toList());
            throw new IOException(
                    "building the grader failed; the whole output of Maven is in " + LOG.toAbsolutePath());
        }
    }

    /**
     * The output folders of the modules that have changed. Maven compiles these and the modules above them. On its own,
     * it would keep a removed resource, overlook a file that was replaced by an older one, and trust half-written files.
     */
    private static List<Path> outdatedOutputs(Set<Source> sources, Set<Source> seen) {
        List<Source> changed = Stream.concat(sources.stream(), seen.stream())
                .filter(source -> sources.contains(source) != seen.contains(source))
                .toList();
        boolean affectsAll = changed.stream().anyMatch(source -> source.path().equals("/pom.xml"));
        return (affectsAll ? sources : changed)
                .stream().map(Source::output).distinct().toList();
    }

    private static int runMaven(String maven) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(maven, "-B", "-Plauncher,-tested,-has-tests", "-pl", "grader", "-am", "package");
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment()
                .put(
                        "MAVEN_OPTS",
                        System.getenv().getOrDefault("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"));
        builder.environment().put("JAVA_TOOL_OPTIONS", inheritedProperties());
        Process process =
                builder.redirectErrorStream(true).redirectOutput(LOG.toFile()).start();
        process.getOutputStream().close();
        return process.waitFor();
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

    private static void printErrors(List<String> lines) {
        List<String> errors = lines.stream()
                .filter(line -> line.startsWith("[ERROR] "))
                .takeWhile(line -> !line.startsWith("[ERROR] -> [Help"))
                .limit(MAX_ERROR_LINES)
                .toList();
        (errors.isEmpty() ? lines.subList(Math.max(0, lines.size() - MAX_ERROR_LINES), lines.size()) : errors)
                .forEach(System.err::println);
    }

    static void delete(Path path) throws IOException {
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
