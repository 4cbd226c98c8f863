// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import com.google.common.io.ByteStreams;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.launcher.RunningTime;
import io.multiraft.grader.text.Text;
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
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.compressors.CompressorException;
import org.apache.commons.compress.compressors.CompressorStreamFactory;

/**
 * Reads the source files in an archive, and in the archives within it, which count as folders. Only these inner
 * archives are written to the disk, and links are not followed. An archive that a student has created must be read through {@link ArchiveProcess}, which limits the memory.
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

    /** An archive in an archive has the depth 1. */
    private static final int MAX_DEPTH = 3;

    static final int MAX_INNER_ARCHIVES = 50;
    private static final long MAX_INNER_BYTES = 200_000_000;

    /** The first bytes, in ISO 8859-1, of formats that cannot be read. */
    private static final Map<String, String> OTHER_FORMATS =
            Map.of("Rar!", "rar", "7z\u00bc\u00af", "7z", "\u00fd7zXZ", "xz", "(\u00b5/\u00fd", "zstd", "%PDF", "PDF");

    private final SourceFiles sources;
    private final long deadlineNanos;
    private int entries;
    private int innerArchives;
    private long innerBytes;
    private long unpackedTarBytes;

    private ArchiveReader(SourceFiles sources, long deadlineNanos) {
        this.sources = sources;
        this.deadlineNanos = deadlineNanos;
    }

    /**
     * Adds the source files in {@code archive} to {@code sources}. The format is determined by the content of the
     * archive, not by its name.
     */
    static void read(Path archive, SourceFiles sources, Duration timeLimit) throws RejectedSubmissionException {
        new ArchiveReader(sources, RunningTime.clock().nanos() + timeLimit.toNanos())
                .read(archive, archive.getFileName().toString(), "", 0);
    }

    /** Adds the files of {@code archive} as the content of {@code folder}, which is empty or ends with a slash. */
    private void read(Path archive, String name, String folder, int depth) throws RejectedSubmissionException {
        try (InputStream file = new BufferedInputStream(Files.newInputStream(archive))) {
            Optional<String> format = unsupportedFormat(file);
            if (format.isPresent()) {
                throw new RejectedSubmissionException(Text.of("feedback.other-format", name, format.get()));
            } else if (startsWithZipMagic(file)) {
                readZip(archive, folder, depth);
            } else {
                readTar(file, Text.verbatim(name), folder, depth);
            }
        } catch (IOException | RuntimeException | StackOverflowError e) {
            // libraries throw many exceptions for archives that were damaged on purpose
            throw new RejectedSubmissionException(
                    String.valueOf(e.getMessage()).contains("encrypted")
                            ? Text.of("feedback.archive-encrypted", name)
                            : Text.of("feedback.archive-damaged", name, MAX_UNPACKED_BYTES / 1_000_000));
        }
    }

    /** The name of the format of {@code file}, if it is a well-known one that cannot be read. */
    static Optional<String> unsupportedFormat(InputStream file) throws IOException {
        file.mark(8);
        String start = new String(file.readNBytes(8), StandardCharsets.ISO_8859_1);
        file.reset();
        return OTHER_FORMATS.keySet().stream()
                .filter(start::startsWith)
                .findAny()
                .map(OTHER_FORMATS::get);
    }

    /** {@code size} is what the archive says, so it is only used to refuse early. */
    private void add(String path, long size, InputStream content, int depth)
            throws IOException, RejectedSubmissionException {
        if (!SourceFiles.isInnerArchive(path)) {
            sources.add(path, content);
        } else if (++innerArchives > MAX_INNER_ARCHIVES) {
            if (innerArchives == MAX_INNER_ARCHIVES + 1) {
                sources.addProblem(Text.of("feedback.too-many-inner-archives", MAX_INNER_ARCHIVES));
            }
        } else if (depth == MAX_DEPTH) {
            sources.addProblem(Text.of("feedback.archive-too-deep", path, MAX_DEPTH));
        } else if (size > MAX_INNER_BYTES - innerBytes || !readInner(path, content, depth + 1)) {
            sources.addProblem(Text.of("feedback.inner-archives-too-large", path, MAX_INNER_BYTES / 1_000_000));
        }
    }

    /** Returns false if the archive is too large. */
    private boolean readInner(String path, InputStream content, int depth) throws IOException {
        Path copy = Files.createTempFile("lab-archive-", ".tmp");
        try {
            try (OutputStream out = Files.newOutputStream(copy)) {
                innerBytes += ByteStreams.limit(content, Math.max(0, MAX_INNER_BYTES - innerBytes + 1))
                        .transferTo(out);
            }
            if (innerBytes <= MAX_INNER_BYTES) {
                read(copy, path, path + "/", depth);
            }
        } catch (RejectedSubmissionException e) {
            sources.addProblem(e.text());
        } finally {
            Files.deleteIfExists(copy);
        }
        return innerBytes <= MAX_INNER_BYTES;
    }

    static boolean startsWithZipMagic(InputStream file) throws IOException {
        file.mark(2);
        boolean zip = file.read() == 'P' && file.read() == 'K';
        file.reset();
        return zip;
    }

    /**
     * File names are first decoded as ISO 8859-1 unless the archive says that they are UTF-8, because this never fails.
     */
    private void readZip(Path archive, String folder, int depth) throws IOException, RejectedSubmissionException {
        try (ZipFile zip = new ZipFile(archive.toFile(), StandardCharsets.ISO_8859_1)) {
            for (Enumeration<? extends ZipEntry> all = zip.entries(); all.hasMoreElements(); ) {
                ZipEntry entry = all.nextElement();
                checkLimits(++entries, deadlineNanos);
                if (!entry.isDirectory()) {
                    try (InputStream content = zip.getInputStream(entry)) {
                        add(folder + decodedName(entry), entry.getSize(), content, depth);
                    }
                }
            }
        }
    }

    /** macOS writes UTF-8 without saying so. A name in an unknown encoding stays as it is, and so differs from all others. */
    private static String decodedName(ZipEntry entry) {
        String name = entry.getName();
        if (name.chars().anyMatch(c -> c > 0xff)) {
            return name;
        }
        TextFile decoded = TextFile.decode(name.getBytes(StandardCharsets.ISO_8859_1));
        return decoded.encoding().isPresent() ? decoded.text() : name;
    }

    /** Adds the source files in the tar archive {@code stream}, which may be compressed, to {@code sources}. */
    static void readTar(InputStream stream, SourceFiles sources, long deadlineNanos)
            throws IOException, RejectedSubmissionException {
        new ArchiveReader(sources, deadlineNanos).readTar(stream, Text.of("feedback.the-file"), "", 0);
    }

    private void readTar(InputStream stream, Text name, String folder, int depth)
            throws IOException, RejectedSubmissionException {
        LimitedInputStream limited = new LimitedInputStream(decompressed(stream));
        InputStream unpacked = new BufferedInputStream(limited);
        if (!isTar(unpacked)) {
            throw new RejectedSubmissionException(Text.of("feedback.no-archive", name));
        }
        TarArchiveInputStream tar = new TarArchiveInputStream(unpacked, "UTF-8"); // the caller closes the stream
        for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
            checkLimits(++entries, deadlineNanos);
            if (entry.isSparse()) { // its holes would bypass the limit on unpacked bytes
                throw new RejectedSubmissionException(Text.of("feedback.sparse-file", entry.getName()));
            }
            unpackedTarBytes += Math.min(entry.getSize(), MAX_UNPACKED_BYTES + 1);
            if (unpackedTarBytes > MAX_UNPACKED_BYTES) {
                throw new IOException(); // too large; the caller explains it
            }
            limited.allow(MAX_UNPACKED_BYTES);
            if (entry.isFile() && !entry.isLink() && !entry.isSymbolicLink()) {
                add(folder + entry.getName(), entry.getSize(), tar, depth);
            }
            tar.transferTo(OutputStream.nullOutputStream());
            limited.allow(MAX_HEADER_BYTES);
        }
    }

    static InputStream decompressed(InputStream stream) {
        try {
            String format = CompressorStreamFactory.detect(stream);
            return COMPRESSIONS.contains(format)
                    ? new CompressorStreamFactory(true).createCompressorInputStream(format, stream)
                    : stream;
        } catch (CompressorException e) {
            return stream; // it is not compressed, or in an unknown format
        }
    }

    static boolean isTar(InputStream stream) throws IOException {
        stream.mark(TAR_MAGIC_OFFSET + 5);
        byte[] start = stream.readNBytes(TAR_MAGIC_OFFSET + 5);
        stream.reset();
        return start.length == TAR_MAGIC_OFFSET + 5
                && new String(start, TAR_MAGIC_OFFSET, 5, StandardCharsets.US_ASCII).equals("ustar");
    }

    private static void checkLimits(int entries, long deadlineNanos) throws RejectedSubmissionException {
        if (entries > MAX_ENTRIES) {
            throw new RejectedSubmissionException(Text.of("feedback.too-many-entries", MAX_ENTRIES));
        }
        checkDeadline(deadlineNanos);
    }

    /** Rejects the archive if the {@link RunningTime} has passed {@code deadlineNanos}. */
    static void checkDeadline(long deadlineNanos) throws RejectedSubmissionException {
        if (RunningTime.clock().nanos() - deadlineNanos > 0) {
            throw new RejectedSubmissionException(Text.of("feedback.reading-too-slow"));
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
                throw new IOException(); // the caller explains it
            }
            return result;
        }
    }
}
