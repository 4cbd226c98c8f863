// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.launcher;

import java.nio.file.Path;

/** The repository to which the command {@code ./lab} belongs. */
public final class LabHome {
    private LabHome() {}

    /** Root folder of the repository. */
    public static Path path() {
        return Path.of(System.getProperty("lab.home", ".")).toAbsolutePath().normalize();
    }
}
