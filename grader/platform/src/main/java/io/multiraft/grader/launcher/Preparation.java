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
 * The work that is done once for each jar and JDK, and kept in the folder {@code .lab}: an archive of classes from which
 * Java starts faster (class data sharing), and the tested options. A file there is valid if it has exactly the
 * modification time of the jar. Commands also work if the folder cannot be written.
 */
public final class Preparation {
    /** The encoding of arguments and of the names of files. */
    static final Charset SYSTEM_ENCODING = Charset.forName(System.getProperty("sun.jnu.encoding"));

    /** The script {@code lab} reads lines. On Windows, one of the options contains a line break. */
    private static final String SEPARATOR = File.separatorChar == '\\' ? "\0" : "\n";

    private final Path jar;
    private final Path cache;

    /** Keeps the options for {@code jar} in the file {@code cache}, and the archive beside it. */
    Preparation(Path jar, Path cache) {
        this.jar = jar;
        this.cache = cache;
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
        List<String> options = JavaOptions.tested(workload, jar, archiveOptions());
        store(cache, String.join(SEPARATOR, options));
        return options;
    }

    private List<String> archiveOptions() throws IOException {
        String key = jar.toAbsolutePath() + System.getProperty("java.home") + Runtime.version();
        Path archive = cache.resolveSibling("classes-" + Integer.toHexString(key.hashCode()) + ".jsa");
        Path tried = archive.resolveSibling(archive.getFileName() + ".tried");
        Path classes = jar.resolveSibling("classes.txt");
        if (Files.exists(classes) && !isValid(tried) && store(tried, "")) {
            dump(classes, archive);
        }
        return Files.exists(archive) ? List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds*=off") : List.of();
    }

    private void dump(Path classes, Path archive) throws IOException {
        Path temporary = temporaryFor(archive);
        Process java = new ProcessBuilder(
                        JavaOptions.executable(),
                        "-Xshare:dump",
                        "-XX:SharedClassListFile=" + classes,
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
