// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import java.nio.file.Path;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Adapts a page of the documentation for students. The lines from {@code <!-- not for students
 * -->} to {@code <!-- end -->} are removed.
 */
final class StudentText {
    private static final Pattern OMITTED =
            Pattern.compile("(?ms)^ *<!-- not for students -->\n.*?^ *<!-- end -->\n\n?");

    private static final Pattern LINK = Pattern.compile("\\[([^\\]\n]*)\\]\\(([^)#\\s]+)(#[^)\\s]*)?\\)");

    private StudentText() {}

    /** Removes the parts that are not for students. */
    static String withoutOmittedParts(String text) {
        return OMITTED.matcher(text).replaceAll("");
    }

    /**
     * Replaces each link to a missing file or folder by the text of the link.
     *
     * @param page path of the page in the repository
     * @param exists whether the repository contains a file or folder with this path
     */
    static String withoutDeadLinks(String page, String text, Predicate<String> exists) {
        return LINK.matcher(text).replaceAll(link -> {
            boolean dead = !link.group(2).contains("://") && !exists.test(target(page, link.group(2)));
            return Matcher.quoteReplacement(dead ? link.group(1) : link.group());
        });
    }

    /** The paths in the repository of the files and pictures to which {@code text} links. */
    static Stream<String> linkedFiles(String page, String text) {
        return LINK.matcher(text)
                .results()
                .map(link -> link.group(2))
                .filter(link -> !link.contains("://"))
                .map(link -> target(page, link));
    }

    private static String target(String page, String link) {
        return Path.of("/" + page)
                .resolveSibling(link)
                .normalize()
                .toString()
                .substring(1)
                .replace('\\', '/');
    }
}
