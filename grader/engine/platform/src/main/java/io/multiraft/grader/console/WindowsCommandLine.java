// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.console;

import java.util.ArrayList;
import java.util.List;

/** Windows gives a program its arguments as one text. This class splits it by the rules of Microsoft's C library. */
public final class WindowsCommandLine {
    private WindowsCommandLine() {}

    /** The arguments in {@code line}. Unlike {@code java.exe}, this does not replace wildcards by names of files. */
    public static List<String> split(String line) {
        List<String> arguments = new ArrayList<>();
        StringBuilder argument = new StringBuilder();
        boolean hasBegun = false;
        boolean isQuoted = false;
        int backslashes = 0;
        int next = 0;
        while (next < line.length()) {
            char character = line.charAt(next++);
            if (character == '"') {
                argument.setLength(argument.length() - (backslashes + 1) / 2); // before a quote, they are escapes
                if (backslashes % 2 == 1) {
                    argument.append('"');
                } else if (isQuoted && line.startsWith("\"", next)) {
                    argument.append(line.charAt(next++));
                } else {
                    isQuoted = !isQuoted;
                }
                hasBegun = true;
            } else if (isQuoted || (character != ' ' && character != '\t')) {
                argument.append(character);
                hasBegun = true;
            } else if (hasBegun) {
                arguments.add(argument.toString());
                argument.setLength(0);
                hasBegun = false;
            }
            backslashes = character == '\\' ? backslashes + 1 : 0;
        }
        if (hasBegun) {
            arguments.add(argument.toString());
        }
        return arguments;
    }
}
