// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.launcher;

/** The exit codes of all commands. Scripts rely on them. */
public final class ExitCode {
    /** The command was successful. */
    public static final int OK = 0;
    /** The command was not successful: for example, points were lost, or the code does not compile. */
    public static final int FAILURE = 1;
    /** The command could not start: for example, an argument is invalid, or a port is in use. */
    public static final int CANNOT_START = 2;
    /** The command itself failed because of a bug or a problem of the machine. */
    public static final int INTERNAL_ERROR = 3;

    private ExitCode() {}
}
