// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;

/**
 * The compiled reference of one lab in a jar. Instructors publish such a file after the deadline of an assignment, in the
 * folder {@code reference} of the students' repository. It may have several labs, and they may lack steps.
 *
 * @param file the jar
 * @param packageName package of the reference of the lab
 */
public record ReferenceJar(Path file, String packageName) {
    private static final String CLASS_SUFFIX = ".class";

    /** Name of the folder for these jars in a student's repository. */
    public static final String FOLDER = "reference";

    /** The file in the folder of a package that lists the steps which it lacks. A jar without it lacks no step. */
    public static final String WITHHELD = "withheld.txt";

    /** Name of the jar for {@code assignment}, for example {@code lab1-reference.jar}. */
    public static String fileName(String assignment) {
        return assignment + "-reference.jar";
    }

    /** The files in {@code folder} that are named like a published reference. */
    public static List<Path> filesIn(Path folder) {
        return (Files.isDirectory(folder) ? FileAccess.list(folder) : List.<Path>of())
                .stream()
                        .filter(file -> Files.isRegularFile(file)
                                && file.getFileName().toString().matches(fileName("[^.].*")))
                        .toList();
    }

    /** Of the jars in the student's repository {@code home}, the one with the most steps of {@code lab}. */
    static Optional<ReferenceJar> in(Path home, String lab) {
        return withPackage(home, SourceTree.REFERENCE_PACKAGES + lab)
                .min(Comparator.comparing(jar -> jar.withheld().size()));
    }

    static Stream<ReferenceJar> withPackage(Path home, String packageName) {
        return filesIn(LabHome.repositoryOf(home).resolve(FOLDER)).stream()
                .map(file -> new ReferenceJar(file, packageName))
                .filter(jar -> jar.read(
                        zip -> zip.stream().anyMatch(entry -> entry.getName().startsWith(jar.prefix()))));
    }

    /** The names of the steps that the package lacks. */
    List<String> withheld() {
        return read(zip -> {
            ZipEntry entry = zip.getEntry(prefix() + WITHHELD);
            if (entry == null) {
                return List.of();
            }
            byte[] list = FileAccess.unchecked(() -> zip.getInputStream(entry).readAllBytes());
            return new String(list, StandardCharsets.UTF_8).lines().toList();
        });
    }

    private <T> T read(Function<ZipFile, T> query) {
        try (ZipFile zip = new ZipFile(file.toFile())) {
            return query.apply(zip);
        } catch (IOException e) {
            throw new IllegalArgumentException(Text.format("load.damaged-reference", file), e);
        }
    }

    private String prefix() {
        return packageName.replace('.', '/') + "/";
    }

    /** A hash of the content. */
    String hash() {
        return FileAccess.unchecked(() ->
                MoreFiles.asByteSource(file).hash(Hashing.sha256()).toString().substring(0, 16));
    }

    /** Extracts the classes into {@code folder}. */
    void extract(Path folder) throws IOException {
        try (InputStream content = Files.newInputStream(file);
                ZipInputStream jar = new ZipInputStream(content)) {
            for (ZipEntry entry = jar.getNextEntry(); entry != null; entry = jar.getNextEntry()) {
                Path target = folder.resolve(entry.getName()).normalize();
                if (entry.getName().startsWith(prefix())
                        && (entry.getName().endsWith(CLASS_SUFFIX) || target.endsWith(WITHHELD))
                        && target.startsWith(folder)) {
                    Files.createDirectories(target.getParent());
                    Files.copy(jar, target, StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
    }
}
