// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.launcher.ExitCode;

/**
 * The main class of the grader's jar. It needs no library, so it can report that one is missing. Java itself would then
 * end with the exit code that means lost points.
 */
public final class Main {
    private Main() {}

    /** Entry point. */
    public static void main(String[] args) {
        try {
            Lab.main(args);
        } catch (LinkageError e) {
            System.err.println(
                    e instanceof ExceptionInInitializerError
                            ? "lab: internal error: " + e.getCause()
                            : "lab: a file of the grader is missing or damaged (" + e + "): get the repository again");
            System.exit(ExitCode.INTERNAL_ERROR);
        }
    }
}
