// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.text;

/** Formats numbers of things for messages: {@code 1 entry}, {@code 2 entries}. */
public final class Quantity {
    private Quantity() {}

    /** Formats {@code count} with the singular or plural of {@code noun}, which is given in the singular. */
    public static String of(long count, String noun) {
        if (count == 1) {
            return "1 " + noun;
        }
        return count + " " + (noun.matches(".*[^aeiou]y") ? noun.substring(0, noun.length() - 1) + "ies" : noun + "s");
    }
}
