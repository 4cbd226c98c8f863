// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import picocli.CommandLine;

/** The parser of {@code ./lab}, for tests in other packages. */
public final class AllCommands {
    private AllCommands() {}

    public static CommandLine parser() {
        return Lab.commandLine();
    }
}
