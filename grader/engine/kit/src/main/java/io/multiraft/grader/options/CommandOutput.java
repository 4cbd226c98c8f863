// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.options;

import java.io.PrintWriter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The output of the running command, for commands and for the mixins that do their work. */
public abstract class CommandOutput {
    @Spec
    protected CommandSpec spec;

    /** Standard output. */
    protected final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    /** Standard error. */
    protected final PrintWriter err() {
        return spec.commandLine().getErr();
    }

    /** Prints a line to standard output. */
    protected final void printLine(String line) {
        out().println(line);
    }

    /** Prints a line that is no part of the result to standard error. */
    public final void printNotice(String line) {
        err().println("lab: " + line);
    }
}
