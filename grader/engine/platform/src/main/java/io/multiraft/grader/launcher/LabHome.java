// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.launcher;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;

/** The repository to which the command {@code ./lab} belongs. */
public final class LabHome {
    /** Marks the folder of a bug hunt, and names its step. */
    public static final String HUNT_FILE = "hunt-step.txt";

    /** The folder in which the commands of a class keep their results, unless the user names another one. */
    public static final String CLASS_RESULTS = "results";

    private LabHome() {}

    /** Root folder of the repository; or the folder of a bug hunt, if its launcher has started the command. */
    public static Path path() {
        return Path.of(Objects.requireNonNullElse(System.getenv("LAB_HUNT"), System.getProperty("lab.home", ".")))
                .toAbsolutePath()
                .normalize();
    }

    /** Whether {@code home} is the folder of a bug hunt, which has only a student's code and its progress. */
    public static boolean isHunt(Path home) {
        return Files.exists(home.resolve(HUNT_FILE));
    }

    /** Where the course and the reference of {@code home} are. For a bug hunt, this is the repository around it. */
    public static Path repositoryOf(Path home) {
        return Stream.iterate(home, folder -> folder != null && isHunt(home), Path::getParent)
                .filter(folder -> Files.isDirectory(folder.resolve("grader")) && Files.exists(folder.resolve("lab")))
                .findFirst()
                .orElse(home);
    }
}
