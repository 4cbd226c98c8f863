// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.launcher.JavaCommand;
import io.multiraft.grader.launcher.LabHome;
import java.util.List;

/** Composes the command line with which {@code ./lab} starts itself in other processes. */
final class LabLauncher {

    private LabLauncher() {}

    /**
     * The command line that starts {@code ./lab}; the caller appends the arguments. It uses the JVM and class path of
     * this process, and JVM options for a fast start.
     */
    static List<String> command() {
        return JavaCommand.of(
                List.of("-XX:TieredStopAtLevel=1", "-Xmx256m", "-Dlab.home=" + LabHome.path()), Lab.class.getName());
    }
}
