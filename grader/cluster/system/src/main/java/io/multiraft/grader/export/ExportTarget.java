// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.export;

import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.listing.IncompleteException;
import io.multiraft.grader.text.Text;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;

/** Where the lines of an export go. */
public sealed interface ExportTarget extends Closeable {

    /** Opens {@code name}; {@code -} is standard output. */
    static ExportTarget open(Path name) throws IOException {
        if (name.toString().equals("-") || name.equals(Path.of("/dev/stdout"))) {
            return new Pipe(System.out, false);
        }
        Path file = followLinks(name);
        if (isDescriptor(file)) {
            return openDescriptor(file);
        } else if (Files.isDirectory(file)) {
            throw new CannotRunException(Text.format("files.is-folder", file));
        } else if (!Files.isDirectory(file.toAbsolutePath().getParent())) {
            throw new CannotRunException(Text.format("export.no-folder", file));
        } else if (!Files.exists(file)) {
            return AtomicFile.create(file);
        } else if (!Files.isWritable(file)) {
            throw new AccessDeniedException(file.toString());
        }
        return Files.isRegularFile(file)
                ? AtomicFile.create(file.toRealPath())
                : new Pipe(new PrintStream(Files.newOutputStream(file), false, StandardCharsets.UTF_8), true);
    }

    /** Stops at a descriptor, because the file to which that leads must not be replaced. */
    private static Path followLinks(Path name) throws IOException {
        Path file = name;
        int maxLinks = 40; // as in Linux
        for (int links = 0; Files.isSymbolicLink(file) && !isDescriptor(file); links++) {
            if (links == maxLinks) {
                return file.toRealPath(); // a cycle ends with the error of the operating system
            }
            file = file.resolveSibling(Files.readSymbolicLink(file));
        }
        return file;
    }

    private static boolean isDescriptor(Path file) throws IOException {
        Path folder = file.toAbsolutePath().getParent();
        return folder != null
                && Files.isDirectory(folder)
                && folder.toRealPath().toString().matches("/dev/fd|/proc/.+/fd");
    }

    /** Keeps what the descriptor's file has. Linux shows in the permissions of the link whether it is open for writing. */
    private static ExportTarget openDescriptor(Path descriptor) throws IOException {
        if (!Files.exists(descriptor)
                || !Files.getPosixFilePermissions(descriptor, LinkOption.NOFOLLOW_LINKS)
                        .contains(PosixFilePermission.OWNER_WRITE)) {
            throw new IOException(Text.format("export.descriptor-not-open"));
        } else if (Files.isSameFile(descriptor, Path.of("/dev/fd/1"))) {
            return new Pipe(System.out, false);
        } else if (Files.isSameFile(descriptor, Path.of("/dev/fd/2"))) {
            return new Pipe(System.err, false);
        }
        return new Pipe(
                new PrintStream(
                        Files.newOutputStream(descriptor, StandardOpenOption.APPEND), false, StandardCharsets.UTF_8),
                true);
    }

    /** Adds whole lines. */
    void write(byte[] lines) throws IOException;

    /** Ends the export. Returns the file that has the lines, if there is one. */
    Optional<Path> finish(boolean isComplete) throws IOException;

    /** A stream, whose reader sees each line at once. */
    record Pipe(PrintStream out, boolean ownsStream) implements ExportTarget {
        @Override
        public void write(byte[] lines) {
            out.write(lines, 0, lines.length);
            if (out.checkError()) {
                throw new IncompleteException(Text.format("export.output-closed"));
            }
        }

        @Override
        public Optional<Path> finish(boolean isComplete) {
            return Optional.empty();
        }

        @Override
        public void close() {
            if (ownsStream) {
                out.close();
            }
        }
    }

    /**
     * A file that gets its name only when it is complete and synced, so that a failure keeps an earlier export. So does an
     * export without keys: the earlier one may be all that is left of them.
     */
    record AtomicFile(Path file, Path temporary, FileChannel channel) implements ExportTarget {
        private static AtomicFile create(Path file) throws IOException {
            // only its owner can read a temporary file
            Path temporary = Files.createTempFile(file.toAbsolutePath().getParent(), file.getFileName() + ".", ".tmp");
            temporary.toFile().deleteOnExit();
            return new AtomicFile(file, temporary, FileChannel.open(temporary, StandardOpenOption.WRITE));
        }

        @Override
        public void write(byte[] lines) throws IOException {
            Channels.newOutputStream(channel).write(lines);
        }

        @Override
        public Optional<Path> finish(boolean isComplete) throws IOException {
            Path name = isComplete ? file : Path.of(file + ".incomplete");
            if (channel.size() == 0 && Files.exists(name) && Files.size(name) > 0) {
                throw new IncompleteException(Text.format("export.would-empty-file", name));
            }
            channel.force(true);
            channel.close();
            FileAccess.move(temporary, name);
            return Optional.of(name);
        }

        @Override
        public void close() throws IOException {
            channel.close();
            Files.deleteIfExists(temporary);
        }
    }
}
