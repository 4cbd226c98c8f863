// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.options;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A part of a list, so that several machines can share the work.
 *
 * @param number from 1 to {@code count}
 */
public record Part(int number, int count) {

    private static final Pattern FORM = Pattern.compile("(\\d{1,6})/(\\d{1,6})");

    public Part {
        if (number < 1 || number > count) {
            throw new IllegalArgumentException(
                    "there is no part " + number + " of " + count + "; the parts are numbered from 1");
        }
    }

    /** Reads a part in the form {@code 2/4}. */
    public static Part parse(String text) {
        Matcher matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("--part must have the form 2/4, which means the second of four parts");
        }
        return new Part(Integer.parseInt(matcher.group(1)), Integer.parseInt(matcher.group(2)));
    }

    /** The elements of {@code all} that belong to this part: every {@code count}-th one. */
    public <T> List<T> of(List<T> all) {
        return IntStream.range(0, all.size())
                .filter(index -> index % count == number - 1)
                .mapToObj(all::get)
                .toList();
    }
}
