// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import io.multiraft.grader.console.Console;
import io.multiraft.grader.sim.UntrustedText;

/** The words of a command that is printed for the user to paste. */
public final class ShellWords {
    private ShellWords() {}

    /**
     * The name of a folder as one argument for a shell. The name needs quoting because a student may have chosen it.
     */
    public static String quoted(String folder) {
        if (folder.matches("[\\p{L}\\p{N}_./-]+")) {
            return folder;
        } else if (Console.IS_WINDOWS) { // cmd.exe knows only double quotes, in which both shells expand variables
            return '"' + UntrustedText.printable(folder).replaceAll("[%$`\"“”„]", "?") + '"';
        }
        return "'" + UntrustedText.printable(folder).replace("'", "'\\''") + "'";
    }
}
