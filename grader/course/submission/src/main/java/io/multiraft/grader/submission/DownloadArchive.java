// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import com.google.common.io.ByteStreams;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.sim.UntrustedText;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipFile;

/** An archive with the submissions of many students, as a learning platform creates it. */
public final class DownloadArchive {
    private static final long MIN_SIZE_LIMIT = 1_000_000_000;
    private static final int MAX_COMPRESSION_RATIO = 20;
    private static final int MAX_ENTRIES = 1_000_000;

    private final Path archive;
    private final Path target;
    private final long maxBytes;
    private long bytes;
    private int entries;

    private DownloadArchive(Path archive, Path target) throws IOException {
        this.archive = archive;
        this.target = target;
        this.maxBytes = Math.max(MIN_SIZE_LIMIT, MAX_COMPRESSION_RATIO * Files.size(archive));
    }

    /**
     * Unpacks {@code archive} into the empty folder {@code target}. Each file is kept, if necessary under another name.
     * A link becomes an ordinary file.
     *
     * @throws IllegalArgumentException if the archive cannot be read or is too large
     */
    public static void unpack(Path archive, Path target) {
        try (InputStream file = new BufferedInputStream(Files.newInputStream(archive))) {
            String format = ArchiveReader.unsupportedFormat(file).orElse("");
            InputStream tar = new BufferedInputStream(ArchiveReader.decompressed(file));
            if (ArchiveReader.startsWithZipMagic(tar)) {
                new DownloadArchive(archive, target).unpackZip();
            } else if (ArchiveReader.isTar(tar)) {
                new DownloadArchive(archive, target).unpackTar(new TarArchiveInputStream(tar, "UTF-8"));
            } else {
                throw new IllegalArgumentException(archive + " is " + (format.isEmpty() ? "" : format + ", and ")
                        + "not an archive in a supported format (zip, tar, tar.gz); unpack it, and name the folder");
            }
        } catch (IOException | InvalidPathException e) {
            throw new IllegalArgumentException(
                    "the archive " + archive + " cannot be unpacked ("
                            + UntrustedText.printable(String.valueOf(e.getMessage()))
                            + "); download it again, or unpack it and name the folder",
                    e);
        }
    }

    /** The paths in {@code archive}, without reading any content; none if it is no zip file or is damaged. */
    public static List<String> pathsInZip(Path archive) {
        try (ZipFile zip = ZipFile.builder().setPath(archive).get()) {
            List<ZipArchiveEntry> all = Collections.list(zip.getEntries());
            Charset encoding = encodingOfNames(all).orElse(StandardCharsets.ISO_8859_1);
            return all.stream().map(entry -> name(entry, encoding)).toList();
        } catch (IOException | RuntimeException e) {
            return List.of();
        }
    }

    private void unpackZip() throws IOException {
        try (ZipFile zip = ZipFile.builder().setPath(archive).get()) {
            List<ZipArchiveEntry> all = Collections.list(zip.getEntries());
            checkLimits(
                    all.stream()
                            .mapToLong(entry -> Math.min(entry.getSize(), maxBytes + 1))
                            .sum(),
                    all.size());
            Charset encoding = encodingOfNames(all)
                    .orElseThrow(() -> new IllegalArgumentException("the names in the archive " + archive
                            + " are not in UTF-8; name their encoding in the environment variable " + TextFile.VARIABLE
                            + ", for example " + TextFile.VARIABLE + "=GBK, or unpack it and name the folder"));
            for (ZipArchiveEntry entry : all) {
                try (InputStream content = zip.getInputStream(entry)) {
                    write(name(entry, encoding), content, entry.getTime());
                }
            }
        }
    }

    /** Windows writes names in its local encoding. A single name could also be valid UTF-8 by chance. */
    private static Optional<Charset> encodingOfNames(List<ZipArchiveEntry> entries) {
        ByteArrayOutputStream names = new ByteArrayOutputStream();
        for (ZipArchiveEntry entry : entries) {
            if (entry.getNameSource() == ZipArchiveEntry.NameSource.NAME) {
                names.writeBytes(entry.getRawName());
                names.write('\n');
            }
        }
        return TextFile.decode(names.toByteArray()).encoding();
    }

    private static String name(ZipArchiveEntry entry, Charset encoding) {
        String name = entry.getNameSource() == ZipArchiveEntry.NameSource.NAME
                ? new String(entry.getRawName(), encoding)
                : entry.getName();
        return name.replace('\\', '/');
    }

    private void unpackTar(TarArchiveInputStream tar) throws IOException {
        for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
            checkLimits(bytes + Math.min(entry.getRealSize(), maxBytes + 1), entries);
            write(
                    entry.getName() + (entry.isDirectory() ? "/" : ""),
                    tar,
                    entry.getModTime().toInstant().toEpochMilli());
        }
    }

    private void write(String name, InputStream content, long modifiedMillis) throws IOException {
        List<String> segments = Stream.of(name.split("/"))
                .filter(segment -> !segment.isEmpty() && !segment.equals("."))
                .map(segment -> segment.equals("..") ? "__" : FileNames.portable(segment))
                .toList();
        int folders = name.endsWith("/") ? segments.size() : segments.size() - 1;
        Path path = target;
        for (int i = 0; i < folders; i++) {
            String folder = segments.get(i);
            while (Files.isRegularFile(path.resolve(folder))) {
                folder += "_";
            }
            path = path.resolve(folder);
        }
        Files.createDirectories(path);
        if (folders >= 0 && folders < segments.size()) {
            Path file = path.resolve(segments.get(folders));
            for (int copy = 2; Files.exists(file); copy++) {
                file = path.resolve(segments.get(folders).replaceFirst("(\\.tar)?(\\.\\w+)?$", " (" + copy + ")$0"));
            }
            bytes += Files.copy(ByteStreams.limit(content, maxBytes - bytes + 1), file);
            Files.setLastModifiedTime(file, FileTime.fromMillis(Math.max(0, modifiedMillis)));
        }
        checkLimits(bytes, ++entries);
    }

    private void checkLimits(long totalBytes, int totalEntries) {
        if (totalBytes > maxBytes || totalEntries > MAX_ENTRIES) {
            throw new IllegalArgumentException(
                    "the archive " + archive + " unpacks to more than " + maxBytes / 1_000_000 + " MB or " + MAX_ENTRIES
                            + " files; if you expect this, unpack it and name the folder");
        }
    }
}
