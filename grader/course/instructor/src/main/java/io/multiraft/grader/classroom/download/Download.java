// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.submission.DownloadArchive;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The files that a class has handed in: a folder, or an archive that is unpacked until this object is closed. */
public final class Download implements AutoCloseable {
    private final List<TemporaryFolder> unpacked = new ArrayList<>();
    private final Path root;
    private final boolean isArchive;

    /**
     * Opens a folder or an archive.
     *
     * @throws IllegalArgumentException if it does not exist or cannot be unpacked
     */
    public Download(Path path) {
        isArchive = Files.isRegularFile(path);
        if (!isArchive && !Files.isDirectory(path)) {
            throw new IllegalArgumentException("there is no folder or archive " + path);
        }
        root = isArchive ? unpack(path) : path;
    }

    /** The name of the folder or archive in {@link Origin#download}, for messages. */
    public static String shortName(String download) {
        return download.substring(download.lastIndexOf('/') + 1);
    }

    /** The folder with the files. */
    Path root() {
        return root;
    }

    /** The same, but without the folder in which an archive has wrapped all submissions. */
    Path withoutWrapper() {
        List<Path> content = contentOf(root);
        boolean isWrapped =
                isArchive && content.size() == 1 && Files.isDirectory(content.get(0)) && !isProject(content.get(0));
        return isWrapped ? content.get(0) : root;
    }

    /** Unpacks an archive with submissions, and returns its folder. */
    Path unpack(Path archive) {
        TemporaryFolder folder = new TemporaryFolder("lab-download-");
        try {
            DownloadArchive.unpack(archive, folder.path());
        } catch (RuntimeException e) {
            folder.close();
            throw e;
        }
        unpacked.add(folder);
        return folder.path();
    }

    /** The files and folders in {@code folder}, without those that operating systems create. */
    static List<Path> contentOf(Path folder) {
        return FileAccess.list(folder).stream()
                .filter(path -> !path.getFileName().toString().matches("(?is)\\..*|__MACOSX|Thumbs\\.db|desktop\\.ini"))
                .toList();
    }

    /** Whether {@code folder} has the structure of one student's project, so that its files are not submissions. */
    static boolean isProject(Path folder) {
        return Stream.concat(
                        Stream.of("pom.xml", "src", "HEAD", "io/multiraft"),
                        Stream.of(Layer.values()).map(layer -> layer.module() + "/src"))
                .anyMatch(name -> Files.exists(folder.resolve(name), LinkOption.NOFOLLOW_LINKS));
    }

    @Override
    public void close() {
        unpacked.forEach(TemporaryFolder::close);
    }
}
