// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Reads the source files of a submission: a folder, an archive, or a Git repository without a working tree. */
final class SubmissionReader {
    /** Stands for each byte of a path that cannot be decoded. */
    private static final String REPLACEMENT_CHARACTER = "\uFFFD";

    private SubmissionReader() {}

    /**
     * Reads the source files in {@code path}. Archives in a folder count as subfolders. If a folder contains no
     * source files, reads a Git repository in it.
     */
    static SourceFiles read(Path path) throws RejectedSubmissionException {
        SourceFiles sources = new SourceFiles();
        if (Files.isSymbolicLink(path)) {
            throw new RejectedSubmissionException(Text.of("feedback.symbolic-link"));
        } else if (Files.isDirectory(path)) {
            readFolder(path, sources);
        } else if (Files.isRegularFile(path)) {
            ArchiveProcess.read(requireValidEncoding(path), "", sources);
        } else { // reading a named pipe would block forever
            throw new RejectedSubmissionException(Text.of("feedback.special-file"));
        }
        if (sources.isEmpty() && !sources.problems().isEmpty()) {
            throw new RejectedSubmissionException(sources.problems().get(0));
        } else if (sources.contents().isEmpty()) {
            throw RejectedSubmissionException.empty();
        }
        return sources;
    }

    private static void readFolder(Path folder, SourceFiles sources) throws RejectedSubmissionException {
        FolderContent content = new FolderContent();
        try {
            Files.walkFileTree(folder, content);
            for (Path file : content.files) {
                try (InputStream stream = Files.newInputStream(file)) {
                    sources.add(folder.relativize(file).toString(), stream);
                }
            }
        } catch (FileSystemException e) {
            // for example, a path is too long for the operating system; e.getMessage() contains paths of this machine
            throw new RejectedSubmissionException(Text.of(
                    "feedback.cannot-open",
                    Objects.requireNonNullElse(e.getReason(), e.getClass().getSimpleName())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (sources.isEmpty() && !content.repositories.isEmpty()) {
            GitRepository.readCommit(
                    requireValidEncoding(content.repositories.get(0)), "HEAD", sources, GitRepository.TIME_LIMIT);
        } else {
            readArchives(folder, content.archives, sources);
        }
    }

    /** The first Git repository in {@code path}; empty if this is no folder, or has none. */
    static Optional<Path> repositoryIn(Path path) throws RejectedSubmissionException {
        FolderContent content = new FolderContent();
        try {
            Files.walkFileTree(path, content);
        } catch (IOException e) {
            throw new RejectedSubmissionException(Text.of("feedback.unreadable-history"));
        }
        return content.repositories.isEmpty()
                ? Optional.empty()
                : Optional.of(requireValidEncoding(content.repositories.get(0)));
    }

    /** A jar is opened only if it is all there is. */
    private static void readArchives(Path folder, List<Path> all, SourceFiles sources) {
        List<Path> archives = all.stream()
                .filter(archive -> (sources.isEmpty() && all.size() == 1)
                        || SourceFiles.isInnerArchive(FileAccess.relativePath(folder, archive)))
                .sorted()
                .toList();
        if (archives.size() > ArchiveReader.MAX_INNER_ARCHIVES) {
            sources.addProblem(Text.of("feedback.too-many-archives-in-folder", ArchiveReader.MAX_INNER_ARCHIVES));
            return;
        }
        for (Path archive : archives) {
            try {
                ArchiveProcess.read(
                        requireValidEncoding(archive), FileAccess.relativePath(folder, archive) + "/", sources);
            } catch (RejectedSubmissionException e) {
                sources.addProblem(e.text());
            }
        }
    }

    /**
     * Other processes receive a path as text. If the path contains bytes that are not valid text, they would open
     * another file than the one that was checked.
     */
    private static Path requireValidEncoding(Path path) throws RejectedSubmissionException {
        if (path.toString().contains(REPLACEMENT_CHARACTER)) {
            throw new RejectedSubmissionException(Text.of("feedback.unknown-encoding-of-name"));
        }
        return path;
    }

    /** Finds the files in a folder. It does not follow symbolic links. */
    private static final class FolderContent extends SimpleFileVisitor<Path> {
        private final List<Path> files = new ArrayList<>();
        private final List<Path> archives = new ArrayList<>();
        private final List<Path> repositories = new ArrayList<>();

        @Override
        public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            if (GitRepository.isRepository(folder)) {
                repositories.add(folder);
                return FileVisitResult.SKIP_SUBTREE;
            }
            return folder.getFileName().toString().equals("__MACOSX")
                    ? FileVisitResult.SKIP_SUBTREE
                    : FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (attributes.isRegularFile()) {
                boolean archive = Submission.isArchive(file.getFileName().toString())
                        && !file.getFileName().toString().startsWith(".");
                (archive ? archives : files).add(file);
            }
            return FileVisitResult.CONTINUE;
        }
    }
}
