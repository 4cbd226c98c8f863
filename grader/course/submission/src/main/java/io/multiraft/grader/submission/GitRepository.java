// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import com.google.common.hash.Hashing;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.launcher.RunningTime;
import io.multiraft.grader.text.Text;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs Git on a repository that a student has handed in.
 *
 * <p>The configuration of a repository can make Git start programs, and other files of the repository can refer to
 * somebody else's repository. Git therefore works on a temporary repository. It has its own configuration and a copy of
 * the branches, and uses the objects of the original.
 */
final class GitRepository {
    private static final List<String> REF_PATHS = List.of("HEAD", "packed-refs", "refs", "reftable", "shallow");
    private static final long MAX_REF_BYTES = 10_000_000;
    private static final int MAX_CONFIGURATION_BYTES = 100_000;
    private static final int MAX_OUTPUT_BYTES = 5_000_000;
    private static final Pattern ORIGIN = Pattern.compile("\\[remote \"origin\"][^\\[]*?\\burl *= *(.*)");
    private static final Pattern SHA_256 = Pattern.compile("(?i)objectformat\\s*=\\s*\"?sha256");

    /**
     * A size limit is not enough: a small repository can contain billions of empty folders, for which Git produces no
     * output.
     */
    static final Duration TIME_LIMIT = Duration.ofMinutes(1);

    /** Overrides {@code .gitattributes}, which can change or hide the committed files, and make Git start GnuPG. */
    private static final String ATTRIBUTES =
            "* -export-subst -export-ignore -ident -text -filter !working-tree-encoding\n";

    /** A few bytes of a pack can describe a file of many gigabytes, which Git would create in memory. */
    private static final String MAX_ALLOCATION = "256m";

    /**
     * Limits the sum of all allocations, in KiB, if the operating system supports it. In contrast to {@code ulimit -v},
     * it does not count the packs that Git maps into memory, so a repository may have a large history.
     */
    private static final String WITH_MEMORY_LIMIT = "ulimit -c 0; ulimit -d 500000; exec \"$@\"";

    private GitRepository() {}

    /** Whether {@code folder} contains the data of a Git repository, as {@code .git} does. */
    static boolean isRepository(Path folder) {
        // following a link would tell a student whether its target exists
        return Stream.of("HEAD", "objects", "refs")
                .allMatch(name -> Files.exists(folder.resolve(name), LinkOption.NOFOLLOW_LINKS));
    }

    /** Adds the source files in {@code commit} to {@code sources}. */
    static void readCommit(Path repository, String commit, SourceFiles sources, Duration timeLimit)
            throws RejectedSubmissionException {
        try (TemporaryFolder folder = new TemporaryFolder("lab-git-")) {
            // Git begins the archive of a commit with its own header. The archive of a tree would begin with a file
            // name, which a student could make look like the start of another, compressed archive.
            readArchive(
                    start(repository, folder.path(), timeLimit, "archive", "--format=tar", commit + "^{commit}"),
                    sources,
                    timeLimit);
        } catch (IOException | UncheckedIOException e) {
            throw new RejectedSubmissionException(Text.of("feedback.unreadable-commit"));
        }
    }

    /** What a command of Git prints. */
    static List<String> linesOf(Path repository, String... arguments) throws RejectedSubmissionException {
        try (TemporaryFolder folder = new TemporaryFolder("lab-git-")) {
            Process git = start(repository, folder.path(), TIME_LIMIT, arguments);
            try (InputStream lines = git.getInputStream()) {
                byte[] output = lines.readNBytes(MAX_OUTPUT_BYTES);
                if (output.length == MAX_OUTPUT_BYTES || git.onExit().join().exitValue() != 0) {
                    throw new IOException();
                }
                return new String(output, StandardCharsets.UTF_8).lines().toList();
            } finally {
                git.destroyForcibly();
            }
        } catch (IOException | UncheckedIOException e) {
            throw new RejectedSubmissionException(Text.of("feedback.unreadable-history"));
        }
    }

    private static void requireSelfContained(Path repository) throws IOException, RejectedSubmissionException {
        try (Stream<Path> files = Files.walk(repository)) {
            // hooks are often links, and Git never sees them
            if (files.filter(file -> !file.startsWith(repository.resolve("hooks")))
                            .anyMatch(GitRepository::isLinkOrSpecialFile)
                    || Files.exists(repository.resolve("objects/info/alternates"))) {
                throw new RejectedSubmissionException(Text.of("feedback.incomplete-repository"));
            }
        }
    }

    /** Reading a special file, such as a named pipe, can block forever. */
    private static boolean isLinkOrSpecialFile(Path path) {
        return Files.isSymbolicLink(path) || !(Files.isRegularFile(path) || Files.isDirectory(path));
    }

    private static void copyBranches(Path repository, Path target) throws IOException, RejectedSubmissionException {
        long bytes = 0;
        for (String name : REF_PATHS) {
            for (Path file : FileAccess.filesIn(repository.resolve(name))) {
                bytes += Math.min(Files.size(file), MAX_REF_BYTES + 1); // the size of a sparse file could overflow
                if (bytes > MAX_REF_BYTES) {
                    throw new RejectedSubmissionException(
                            Text.of("feedback.too-many-branches", MAX_REF_BYTES / 1_000_000));
                }
                Path copy = target.resolve(repository.relativize(file).toString());
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        }
        Files.createDirectories(target.resolve("refs")); // Git expects it even if it is empty
    }

    /** A hash of the address that {@code repository} was cloned from. The address itself may contain a password. */
    static String originOf(Path repository) {
        Matcher origin = ORIGIN.matcher(FileAccess.unchecked(() -> ownConfiguration(repository)));
        return Hashing.crc32()
                .hashString(origin.find() ? origin.group(1) : "", StandardCharsets.UTF_8)
                .toString();
    }

    private static String ownConfiguration(Path repository) throws IOException {
        Path file = repository.resolve("config");
        if (!Files.exists(file)) {
            return "";
        }
        try (InputStream stream = Files.newInputStream(file)) {
            return new String(stream.readNBytes(MAX_CONFIGURATION_BYTES), StandardCharsets.UTF_8);
        }
    }

    /** The configuration of a repository with the same format as {@code repository}. */
    private static String configuration(Path repository) throws IOException {
        String text = ownConfiguration(repository);
        // multiPackIndex is off, because such an index can name the packs of another repository
        return "[core]\nrepositoryformatversion = 1\nbare = true\nmultiPackIndex = false\n[extensions]\n"
                + (SHA_256.matcher(text).find() ? "objectformat = sha256\n" : "")
                + (Files.exists(repository.resolve("reftable")) ? "refstorage = reftable\n" : "");
    }

    /** Starts Git on a temporary repository in the empty folder {@code gitDir}. */
    private static Process start(Path repository, Path gitDir, Duration timeLimit, String... arguments)
            throws IOException, RejectedSubmissionException {
        requireSelfContained(repository);
        copyBranches(repository, gitDir);
        FileAccess.write(gitDir.resolve("config"), configuration(repository));
        FileAccess.write(gitDir.resolve("info/attributes"), ATTRIBUTES);
        Path objects = repository.resolve("objects");
        ProcessBuilder builder = Files.isExecutable(Path.of("/bin/sh"))
                ? new ProcessBuilder("/bin/sh", "-c", WITH_MEMORY_LIMIT, "sh")
                : new ProcessBuilder();
        builder.command().addAll(List.of("git", "--git-dir=" + gitDir.toAbsolutePath()));
        builder.command().addAll(List.of(arguments));
        builder.redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        builder.environment()
                .put("GIT_OBJECT_DIRECTORY", objects.toAbsolutePath().toString());
        builder.environment().put("GIT_CONFIG_GLOBAL", gitDir.resolve("config").toString());
        builder.environment().put("GIT_CONFIG_NOSYSTEM", "1");
        builder.environment().put("GIT_NO_REPLACE_OBJECTS", "1");
        builder.environment().put("GIT_ALLOC_LIMIT", MAX_ALLOCATION);
        Process git = builder.start();
        RunningTime.clock().killUnless(git::waitFor, timeLimit, git);
        return git;
    }

    private static void readArchive(Process git, SourceFiles sources, Duration timeLimit)
            throws IOException, RejectedSubmissionException {
        try (InputStream archive = new BufferedInputStream(git.getInputStream())) {
            archive.mark(1);
            if (archive.read() < 0) {
                throw new IOException(); // there is no commit
            }
            archive.reset();
            ArchiveReader.readTar(archive, sources, RunningTime.clock().nanos() + timeLimit.toNanos());
            archive.transferTo(OutputStream.nullOutputStream());
            if (git.onExit().join().exitValue() != 0) {
                throw new IOException(); // Git has failed or reached a limit, so files may be missing
            }
        } finally {
            git.destroyForcibly();
        }
    }
}
