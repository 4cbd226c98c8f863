// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.submission;

import io.multiraft.grader.classroom.submission.RejectedSubmissionException.Reason;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Enumeration;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.compressors.CompressorException;
import org.apache.commons.compress.compressors.CompressorStreamFactory;

/**
 * Reads the source files in an archive. Nothing is unpacked to the disk, and links are not followed. An archive that a
 * student has created must be read through {@link ArchiveProcess}, which limits the memory.
 */
final class ArchiveReader {
    private static final int MAX_ENTRIES = 200_000;
    private static final long MAX_UNPACKED_BYTES = 1_000_000_000;
    private static final int TAR_MAGIC_OFFSET = 257;

    /** The library knows many more formats. They are rarely used, and some have no limit on their memory. */
    private static final Set<String> COMPRESSIONS = Set.of(CompressorStreamFactory.GZIP, CompressorStreamFactory.BZIP2);

    /** Limit for the headers of a tar entry, including its name, because they are kept in memory. */
    private static final long MAX_HEADER_BYTES = 1_000_000;

    /** Entries can share their data or headers, so without a limit, reading even a small archive could take hours. */
    static final Duration TIME_LIMIT = Duration.ofMinutes(1);

    private ArchiveReader() {}

    /** Whether {@code file} is named like an archive, even if its format is not supported. */
    static boolean isArchive(Path file) {
        return file.getFileName().toString().matches("(?i).+\\.(zip|jar|tar|tgz|tbz2?|txz|gz|bz2|xz|zst|7z|rar)");
    }

    /**
     * Adds the source files in {@code archive} to {@code sources}. The format is determined by the content of the
     * archive, not by its name.
     */
    static void read(Path archive, SourceFiles sources) throws RejectedSubmissionException {
        read(archive, sources, TIME_LIMIT);
    }

    /** Does the same with another time limit. */
    static void read(Path archive, SourceFiles sources, Duration timeLimit) throws RejectedSubmissionException {
        long deadlineNanos = System.nanoTime() + timeLimit.toNanos();
        try (InputStream file = new BufferedInputStream(Files.newInputStream(archive))) {
            if (startsWithZipMagic(file)) {
                readZip(archive, sources, deadlineNanos);
            } else {
                readTar(file, sources, deadlineNanos);
            }
        } catch (IOException | RuntimeException | StackOverflowError e) {
            // libraries throw many exceptions for archives that were damaged on purpose
            throw new RejectedSubmissionException(
                    Reason.UNREADABLE,
                    "the archive " + archive.getFileName() + " is damaged, or it unpacks to more than "
                            + MAX_UNPACKED_BYTES / 1_000_000 + " MB");
        }
    }

    private static boolean startsWithZipMagic(InputStream file) throws IOException {
        file.mark(2);
        boolean zip = file.read() == 'P' && file.read() == 'K';
        file.reset();
        return zip;
    }

    /**
     * File names are decoded as ISO 8859-1 unless the archive says that they are UTF-8: this never fails, and names of
     * Java files are usually ASCII.
     */
    private static void readZip(Path archive, SourceFiles sources, long deadlineNanos)
            throws IOException, RejectedSubmissionException {
        try (ZipFile zip = new ZipFile(archive.toFile(), StandardCharsets.ISO_8859_1)) {
            int entries = 0;
            for (Enumeration<? extends ZipEntry> all = zip.entries(); all.hasMoreElements(); ) {
                ZipEntry entry = all.nextElement();
                checkLimits(++entries, deadlineNanos);
                if (!entry.isDirectory()) {
                    try (InputStream content = zip.getInputStream(entry)) {
                        sources.add(entry.getName(), content);
                    }
                }
            }
        }
    }

    /** Adds the source files in the tar archive {@code stream}, which may be compressed, to {@code sources}. */
    static void readTar(InputStream stream, SourceFiles sources, long deadlineNanos)
            throws IOException, RejectedSubmissionException {
        LimitedInputStream limited = new LimitedInputStream(decompressed(stream));
        InputStream unpacked = new BufferedInputStream(limited);
        if (!isTar(unpacked)) {
            throw new RejectedSubmissionException(
                    Reason.UNREADABLE, "the file is no archive of a supported format; use zip, tar or tar.gz");
        }
        TarArchiveInputStream tar = new TarArchiveInputStream(unpacked, "UTF-8"); // the caller closes the stream
        int entries = 0;
        for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
            checkLimits(++entries, deadlineNanos);
            if (entry.isSparse()) { // its holes would bypass the limit on unpacked bytes
                throw new RejectedSubmissionException(
                        Reason.UNREADABLE, "the archive contains the sparse file " + entry.getName());
            }
            limited.allow(MAX_UNPACKED_BYTES);
            if (entry.isFile() && !entry.isLink() && !entry.isSymbolicLink()) {
                sources.add(entry.getName(), tar);
            }
            tar.transferTo(OutputStream.nullOutputStream());
            limited.allow(MAX_HEADER_BYTES);
        }
    }

    private static InputStream decompressed(InputStream stream) {
        try {
            String format = CompressorStreamFactory.detect(stream);
            return COMPRESSIONS.contains(format)
                    ? new CompressorStreamFactory(true).createCompressorInputStream(format, stream)
                    : stream;
        } catch (CompressorException e) {
            return stream; // it is not compressed, or in an unknown format
        }
    }

    private static boolean isTar(InputStream stream) throws IOException {
        stream.mark(TAR_MAGIC_OFFSET + 5);
        byte[] start = stream.readNBytes(TAR_MAGIC_OFFSET + 5);
        stream.reset();
        return start.length == TAR_MAGIC_OFFSET + 5
                && new String(start, TAR_MAGIC_OFFSET, 5, StandardCharsets.US_ASCII).equals("ustar");
    }

    private static void checkLimits(int entries, long deadlineNanos) throws RejectedSubmissionException {
        if (entries > MAX_ENTRIES) {
            throw new RejectedSubmissionException(
                    Reason.UNREADABLE, "the archive contains more than " + MAX_ENTRIES + " files and folders");
        }
        checkDeadline(deadlineNanos);
    }

    /** Rejects the archive if {@code deadlineNanos} has passed. */
    static void checkDeadline(long deadlineNanos) throws RejectedSubmissionException {
        if (System.nanoTime() - deadlineNanos > 0) {
            throw new RejectedSubmissionException(Reason.UNREADABLE, "reading the archive takes too long");
        }
    }

    /** A stream that fails after {@link #MAX_UNPACKED_BYTES}, because small archives can contain very large files. */
    private static final class LimitedInputStream extends FilterInputStream {
        private long position;
        private long limit = MAX_HEADER_BYTES;

        LimitedInputStream(InputStream in) {
            super(in);
        }

        /** Allows at most this many bytes from now on. */
        void allow(long bytes) {
            limit = Math.min(position + bytes, MAX_UNPACKED_BYTES);
        }

        @Override
        public int read() throws IOException {
            return counted(super.read(), 1);
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            int read = super.read(buffer, offset, length);
            return counted(read, read);
        }

        private int counted(int result, int bytes) throws IOException {
            position += Math.max(0, bytes);
            if (position > limit) {
                throw new IOException("more than " + limit + " bytes");
            }
            return result;
        }
    }
}
