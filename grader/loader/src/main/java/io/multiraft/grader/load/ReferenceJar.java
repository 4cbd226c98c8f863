// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The compiled reference of one lab. Instructors publish this file after the deadline of the lab, and students put it
 * into the folder {@code reference} of their repository.
 *
 * @param file the jar, which may be missing
 * @param packageName package of the reference of the lab
 */
public record ReferenceJar(Path file, String packageName) {
    private static final String CLASS_SUFFIX = ".class";

    /** Name of the folder for these jars in a student's repository. */
    public static final String FOLDER = "reference";

    /** Name of the jar for {@code lab}, for example {@code lab1-reference.jar}. */
    public static String fileName(String lab) {
        return lab + "-reference.jar";
    }

    /** The jar for {@code lab} in the student's repository {@code home}. */
    static ReferenceJar in(Path home, String lab) {
        return new ReferenceJar(home.resolve(FOLDER).resolve(fileName(lab)), SourceTree.REFERENCE_PACKAGES + lab);
    }

    /** Whether {@code path}, relative to a repository, is that of a published reference. */
    public static boolean isPathOfJar(String path) {
        return path.matches(FOLDER + "/" + fileName("lab\\d"));
    }

    boolean exists() {
        return Files.isRegularFile(file);
    }

    /** A hash of the content. */
    String hash() {
        return FileAccess.unchecked(() ->
                MoreFiles.asByteSource(file).hash(Hashing.sha256()).toString().substring(0, 16));
    }

    /**
     * Extracts the classes into {@code folder}.
     *
     * @throws ImplementationException if the jar contains no reference of this lab
     */
    void extract(Path folder) throws IOException {
        if (extractClasses(folder) == 0) {
            throw new ImplementationException(
                    ImplementationException.Kind.NOT_FOUND, Text.of("load.empty-reference", file, packageName));
        }
    }

    /** Extracts the classes into {@code folder}, and returns their number. */
    int extractClasses(Path folder) throws IOException {
        String prefix = packageName.replace('.', '/') + "/";
        int classes = 0;
        try (InputStream content = Files.newInputStream(file);
                ZipInputStream jar = new ZipInputStream(content)) {
            for (ZipEntry entry = jar.getNextEntry(); entry != null; entry = jar.getNextEntry()) {
                Path target = folder.resolve(entry.getName()).normalize();
                if (entry.getName().startsWith(prefix)
                        && entry.getName().endsWith(CLASS_SUFFIX)
                        && target.startsWith(folder)) {
                    Files.createDirectories(target.getParent());
                    Files.copy(jar, target, StandardCopyOption.REPLACE_EXISTING);
                    classes++;
                }
            }
        }
        return classes;
    }
}
