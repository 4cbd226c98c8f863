// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.skeleton;

import com.google.common.collect.Maps;
import com.google.common.io.MoreFiles;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The reference of a release. Before the skeletons were frozen, each release had its own, so these archives also have
 * the skeletons and the handouts. Students never get an archive.
 *
 * @param files the text of each file, by its path in the repository
 */
public record ReleaseArchive(String version, Map<String, String> files) {
    /** Has a file {@code VERSION.zip} for each release. */
    private static final String FOLDER = "solutions/src/main/releases";

    /** The archives in the repository {@code home}, from the newest to the oldest. */
    public static List<ReleaseArchive> allIn(Path home) {
        return FileAccess.filesIn(home.resolve(FOLDER)).stream()
                .filter(file -> file.getFileName().toString().matches("(\\d+\\.)+zip"))
                .map(ReleaseArchive::read)
                .sorted(Comparator.comparing(archive -> Version.parse(archive.version), Comparator.reverseOrder()))
                .toList();
    }

    private static ReleaseArchive read(Path archive) {
        Map<String, String> files = new TreeMap<>();
        try (FileSystem zip = FileSystems.newFileSystem(archive)) {
            FileAccess.readAll(zip.getPath("/"))
                    .forEach((name, content) -> files.put(name, TextFile.read(name, content)));
        } catch (IOException e) {
            throw new IllegalArgumentException(Text.format("load.damaged-archive", archive), e);
        }
        return new ReleaseArchive(MoreFiles.getNameWithoutExtension(archive), files);
    }

    /** Those of the files that are below {@code folder}. */
    public Map<String, String> filesIn(String folder) {
        return Maps.filterKeys(files, name -> name.startsWith(folder + "/"));
    }
}
