// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.submission;

import io.multiraft.grader.classroom.submission.RejectedSubmissionException.Reason;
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

/** Reads the source files of a submission: a folder, an archive, or a Git repository without a working tree. */
final class SubmissionReader {
    /** Stands for each byte of a path that cannot be decoded. */
    private static final String REPLACEMENT_CHARACTER = "\uFFFD";

    private SubmissionReader() {}

    /**
     * Reads the source files in {@code path}. If a folder contains none, reads a Git repository or a single archive in
     * it, because some learning platforms deliver submissions in this form.
     */
    static SourceFiles read(Path path) throws RejectedSubmissionException {
        SourceFiles sources = new SourceFiles();
        if (Files.isSymbolicLink(path)) {
            throw new RejectedSubmissionException(Reason.UNREADABLE, "the submission is a symbolic link");
        } else if (Files.isDirectory(path)) {
            readFolder(path, sources);
        } else if (Files.isRegularFile(path)) {
            ArchiveProcess.read(requireValidEncoding(path), sources);
        } else { // reading a named pipe would block forever
            throw new RejectedSubmissionException(Reason.UNREADABLE, "the submission is a special file");
        }
        if (sources.isEmpty()) {
            throw new RejectedSubmissionException(Reason.EMPTY, "the submission contains no Java files");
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
            throw new RejectedSubmissionException(
                    Reason.UNREADABLE,
                    "a file or folder of the submission cannot be opened: "
                            + Objects.requireNonNullElse(
                                    e.getReason(), e.getClass().getSimpleName()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (sources.isEmpty() && !content.repositories.isEmpty()) {
            GitRepository.readLastCommit(requireValidEncoding(content.repositories.get(0)), sources);
        } else if (sources.isEmpty() && content.archives.size() == 1) {
            ArchiveProcess.read(requireValidEncoding(content.archives.get(0)), sources);
        } else if (sources.isEmpty() && content.archives.size() > 1) {
            throw new RejectedSubmissionException(
                    Reason.UNREADABLE, "the submission consists of several archives; hand in only one");
        }
    }

    /**
     * Other processes receive a path as text. If the path contains bytes that are not valid text, they would open
     * another file than the one that was checked.
     */
    private static Path requireValidEncoding(Path path) throws RejectedSubmissionException {
        if (path.toString().contains(REPLACEMENT_CHARACTER)) {
            throw new RejectedSubmissionException(
                    Reason.UNREADABLE,
                    "the name of an archive or folder has an unknown encoding; use only ASCII characters in it");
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
                boolean archive = ArchiveReader.isArchive(file)
                        && !file.getFileName().toString().startsWith(".");
                (archive ? archives : files).add(file);
            }
            return FileVisitResult.CONTINUE;
        }
    }
}
