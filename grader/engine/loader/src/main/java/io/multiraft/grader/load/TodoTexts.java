// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import io.multiraft.grader.load.SourceMethods.UnwrittenMethod;
import io.multiraft.grader.text.Catalogue;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Translates what the skeleton says about an unwritten method. These words are in the students' files, in the language
 * of their repository. The area {@code todo} of the catalogue has them in all languages.
 */
public final class TodoTexts {
    private static final Pattern EXCEPTION = Pattern.compile("(TodoException\\(\"\\d[A-Z]\", \")([^\"]*)");
    private static final Pattern COMMENT = Pattern.compile("(// TODO \\d[A-Z]).*");

    private TodoTexts() {}

    /**
     * A file of the skeleton, in any language, with its to-do texts in {@code language}. An English TODO comment has no
     * words, because the comment of its method says what to write; in another language, it has that summary.
     */
    public static String translate(String fileName, String source, Language language) {
        List<String> lines = new ArrayList<>(List.of(source.split("\n", -1)));
        for (UnwrittenMethod method : new SourceMethods(Path.of(fileName), source).unwrittenMethods()) {
            String words = Matcher.quoteReplacement(of(method.instruction()).in(language));
            String line = EXCEPTION.matcher(lines.get(method.line() - 1)).replaceFirst("$1" + words);
            lines.set(
                    method.line() - 1,
                    COMMENT.matcher(line).replaceFirst(language == Language.ENGLISH ? "$1" : "$1 " + words));
        }
        return String.join("\n", lines);
    }

    /** The text with these words in some language; the words themselves if a student has written them. */
    public static Text of(String instruction) {
        return find(instruction).orElse(Text.verbatim(instruction));
    }

    /** Like {@link #of}, for the message of a {@code TodoException}, which begins with the step. */
    public static Text ofMessage(String message) {
        String[] parts = String.valueOf(message).split(": ", 2);
        return find(parts[parts.length - 1])
                .map(instruction -> Text.of("load.task-of-step", parts[0], instruction))
                .orElse(Text.verbatim(message));
    }

    /** The text with these words in some language. */
    static Optional<Text> find(String instruction) {
        return Catalogue.area("todo").keySet().stream()
                .filter(key -> Stream.of(Language.values())
                        .anyMatch(language -> Catalogue.pattern(key, language).equals(instruction)))
                .findFirst()
                .map(Text::of);
    }
}
