// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.compat;

import java.util.regex.Pattern;

/**
 * Three gaps threw a {@code TodoException} up to release 1.4.0. Since then they are empty stubs, which the handout
 * lets students call before they write them. A learner who has pulled that handout may still have the earlier gaps.
 */
public final class EarlierGaps {
    private static final Pattern UNTOUCHED_GAP = Pattern.compile(
            "(void\\s(?:waitForEntry|entryApplied|write(?=\\(Chunk\\s))\\([^()]*+\\)\\s*+\\{\\s*+)throw\\snew\\sTodoException\\(\"(?:2A|4B)\",\\s\"[^\"\\n]*+\"\\);");

    private EarlierGaps() {}

    /** The {@code source} to compile. Each gap keeps a statement on its line, so that it is still listed as unwritten. */
    public static String asStubs(String source) {
        return UNTOUCHED_GAP.matcher(source).replaceAll("$1return;");
    }
}
