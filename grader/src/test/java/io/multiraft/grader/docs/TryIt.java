// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import java.util.List;
import java.util.regex.Pattern;

/**
 * A "Try it" of a handout.
 *
 * @param commands the arguments of each {@code ./lab} command
 * @param outcome the paragraph that says what the student then sees
 */
public record TryIt(List<List<String>> commands, String outcome) {
    private static final Pattern SECTION =
            Pattern.compile("(?s)\\*\\*Try it\\.\\*\\*(.*?)\\*\\*What you now see\\.\\*\\*(.*?)(\n\n|\\z)");
    private static final Pattern COMMAND = Pattern.compile("\\./lab ((?:[^`\n\\\\]|\\\\\n)+)");

    /** All of them in the text of a handout. */
    public static List<TryIt> in(String handout) {
        return SECTION.matcher(handout)
                .results()
                .map(section -> new TryIt(
                        COMMAND.matcher(section.group(1))
                                .results()
                                .map(command -> List.of(command.group(1).strip().split("[\\s\\\\]+")))
                                .toList(),
                        section.group(2)))
                .toList();
    }
}
