// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import java.util.regex.Pattern;

/** Prepares texts that may come from code under test for reports and traces. */
public final class UntrustedText {
    private static final int MAX_LENGTH = 4_000;
    private static final Pattern NOT_PRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

    private UntrustedText() {}

    /** {@code text} as one line of limited length, which can neither forge other lines nor control a terminal. */
    public static String printable(String text) {
        String start = text.length() <= MAX_LENGTH ? text : text.substring(0, MAX_LENGTH) + " …";
        return isPrintableAscii(start) ? start : NOT_PRINTABLE.matcher(start).replaceAll(" ");
    }

    /** Nearly all lines of a trace are, and this test is much faster than the pattern. */
    private static boolean isPrintableAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
                return false;
            }
        }
        return true;
    }
}
