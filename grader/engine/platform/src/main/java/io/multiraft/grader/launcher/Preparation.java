// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.launcher;

import io.multiraft.grader.launcher.JavaOptions.Workload;
import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * The work that is done once for each jar and JDK, and kept in the folder {@code .lab}: a CDS archive from which
 * Java starts faster (class data sharing), and the tested options. A file there is valid if it has exactly the
 * modification time of the jar. Commands also work if the folder cannot be written.
 *
 * <p>A jar that the launcher has built may be replaced after the next edit. So no command waits for its archive: {@link
 * BackgroundArchive} creates it once the jar has been used several times.
 */
public final class Preparation {
    /** The encoding of arguments and of the names of files. */
    static final Charset SYSTEM_ENCODING = Charset.forName(System.getProperty("sun.jnu.encoding"));

    /** The script {@code lab} reads lines. On Windows, one of the options contains a line break. */
    private static final String SEPARATOR = File.separatorChar == '\\' ? "\0" : "\n";

    private static final int COMMANDS_BEFORE_ARCHIVE = 3;

    private final Path jar;
    private final Path cache;
    private final Path archive;

    /** It is valid once the archive has been created, or has turned out to be impossible. */
    private final Path tried;

    /** Keeps the options for {@code jar} in the file {@code cache}, and the archive beside it. */
    Preparation(Path jar, Path cache) {
        this.jar = jar;
        this.cache = cache;
        String key = jar.toAbsolutePath() + System.getProperty("java.home") + Runtime.version();
        this.archive = cache.resolveSibling("classes-" + Integer.toHexString(key.hashCode()) + ".jsa");
        this.tried = archive.resolveSibling(archive.getFileName() + ".tried");
    }

    /**
     * Prints the options, one in each line. The script {@code lab} calls this if the file with the options is not valid.
     *
     * @param args the jar, that file, and the name of the workload
     */
    public static void main(String[] args) {
        try {
            List<String> options =
                    new Preparation(Path.of(args[0]), Path.of(args[1])).options(Workload.valueOf(args[2]));
            System.out.write(String.join("\n", options).getBytes(SYSTEM_ENCODING));
            System.out.flush();
        } catch (IOException e) {
            System.err.println("lab: " + e.getMessage());
            System.exit(ExitCode.INTERNAL_ERROR);
        }
    }

    /** The options of the JVM. */
    List<String> options(Workload workload) throws IOException {
        if (isValid(cache)) {
            return List.of(Files.readString(cache, SYSTEM_ENCODING).split(SEPARATOR, -1));
        }
        if (!isValid(tried)) {
            if (jar.endsWith(GraderBuild.JAR)) {
                if (countCommand() > COMMANDS_BEFORE_ARCHIVE) {
                    BackgroundArchive.start(jar, cache);
                }
                return JavaOptions.tested(workload, jar, List.of());
            }
            if (Files.exists(ClassList.beside(jar)) && store(tried, "")) {
                dump(temporaryFor(archive));
            }
        }
        List<String> options = JavaOptions.tested(workload, jar, archiveOptions());
        store(cache, String.join(SEPARATOR, options));
        return options;
    }

    private List<String> archiveOptions() {
        return Files.exists(archive) ? List.of("-XX:SharedArchiveFile=" + archive) : List.of();
    }

    /** Returns how many commands have used the jar, including this one. The file has one byte for each. */
    private long countCommand() throws IOException {
        Path commands = cache.resolveSibling("commands");
        int count = isValid(commands) ? (int) Files.size(commands) + 1 : 1;
        return store(commands, ".".repeat(count)) ? count : 0;
    }

    /** Creates the archive of a jar that the launcher has built. Only one process may do this at a time. */
    void createArchive() throws IOException {
        if (!isValid(tried)) {
            ClassList.of(jar);
            archive.toFile().delete();
            if (dump(archive.resolveSibling(archive.getFileName() + ".new"))) {
                store(tried, "");
            }
        }
    }

    /** Returns false if it was interrupted. */
    private boolean dump(Path temporary) throws IOException {
        Process java = new ProcessBuilder(
                        JavaOptions.executable(),
                        "-Xshare:dump",
                        "-XX:SharedClassListFile=" + ClassList.beside(jar),
                        "-XX:SharedArchiveFile=" + temporary,
                        "-cp",
                        jar.toString())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            if (java.onExit().join().exitValue() == 0) {
                temporary.toFile().setWritable(true); // Windows does not replace a file that is read-only
                Files.move(temporary, archive, StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (IOException e) {
            // on Windows, a running command holds the old archive; Java notices that it is outdated
        } finally {
            temporary.toFile().delete();
        }
        return !ClassList.wasKilled(java);
    }

    private boolean isValid(Path file) throws IOException {
        return Files.exists(file) && Files.getLastModifiedTime(file).equals(Files.getLastModifiedTime(jar));
    }

    /** Returns false if the file cannot be written. */
    private boolean store(Path file, String text) {
        Path temporary = temporaryFor(file);
        try {
            Files.createDirectories(file.getParent());
            Files.writeString(temporary, text, SYSTEM_ENCODING);
            Files.setLastModifiedTime(temporary, Files.getLastModifiedTime(jar));
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            return true;
        } catch (IOException e) {
            temporary.toFile().delete();
            return false;
        }
    }

    private static Path temporaryFor(Path file) {
        return file.resolveSibling(
                file.getFileName() + "." + ProcessHandle.current().pid());
    }
}
