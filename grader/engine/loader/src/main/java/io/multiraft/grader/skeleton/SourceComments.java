// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.skeleton;

import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.text.Columns;
import io.multiraft.grader.text.Language;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Translates the comments of a formatted source file. A translation is found by a fingerprint of the English words, so
 * a comment that has changed stays English instead of getting an outdated translation.
 */
final class SourceComments {
    private static final int LINE_WIDTH = 120;

    /** Groups: the indentation; the text of a Javadoc comment; the start, words and end of a line or a banner. */
    private static final Pattern COMMENT =
            Pattern.compile("(?m)^( *)(?:/\\*\\*((?s:.*?))\\*/|(// (?!SPDX|TODO)(?:[-=]{4} )?)(.*?)( [-=]+)?)$");

    private static final Pattern PARAGRAPH_START = Pattern.compile(" (?=<p>|@(?:param|return|throws) )");
    private static final Pattern INLINE_TAG = Pattern.compile("\\{@[^}]*}");
    private static final char NO_BREAK_SPACE = '\u00a0';

    private SourceComments() {}

    /** The translations into {@code language}, by {@link #fingerprint}. */
    static Map<String, String> translations(Language language) {
        Properties entries = new Properties();
        if (language != Language.ENGLISH) {
            String text = FileAccess.resource(SourceComments.class, "comments" + language.suffix() + ".properties");
            FileAccess.runUnchecked(() -> entries.load(new StringReader(text)));
        }
        return Maps.fromProperties(entries);
    }

    /** The words of each comment that begins a line, except for the licence and the TODO comments. */
    static List<String> in(String source) {
        return COMMENT.matcher(source).results().map(SourceComments::words).toList();
    }

    static String fingerprint(String words) {
        return Hashing.sha256()
                .hashString(words, StandardCharsets.UTF_8)
                .toString()
                .substring(0, 8);
    }

    static String translate(String source, Map<String, String> translations) {
        return COMMENT.matcher(source).replaceAll(comment -> {
            String words = translations.get(fingerprint(words(comment)));
            return Matcher.quoteReplacement(words == null ? comment.group() : withWords(comment, words));
        });
    }

    private static String words(MatchResult comment) {
        return comment.group(2) == null
                ? comment.group(4)
                : comment.group(2)
                        .replaceAll("\n *\\*", " ")
                        .replaceAll("\\s+", " ")
                        .strip();
    }

    private static String withWords(MatchResult comment, String words) {
        if (comment.group(2) != null) {
            return javadoc(comment.group(1), words);
        }
        String line = comment.group(1) + comment.group(3) + words;
        return comment.group(5) == null
                ? line
                : line + " "
                        + comment.group(5).substring(1, 2).repeat(Math.max(1, LINE_WIDTH - 1 - Columns.width(line)));
    }

    private static String javadoc(String indent, String words) {
        List<String> paragraphs = PARAGRAPH_START.splitAsStream(words).toList();
        String oneLine = indent + "/** " + words + " */";
        if (paragraphs.size() == 1 && Columns.width(oneLine) <= LINE_WIDTH) {
            return oneLine;
        }
        String margin = indent + " * ";
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < paragraphs.size(); i++) {
            if (i > 0 && !paragraphs.get(i - 1).startsWith("@")) {
                lines.add("");
            }
            lines.addAll(wrapped(paragraphs.get(i), LINE_WIDTH - margin.length()));
        }
        return lines.stream()
                .map(line -> (margin + line).stripTrailing())
                .collect(Collectors.joining("\n", indent + "/**\n", "\n" + indent + " */"));
    }

    /** Keeps inline tags whole, and indents the further lines of a block tag. */
    private static List<String> wrapped(String paragraph, int width) {
        String hanging = paragraph.startsWith("@") ? "    " : "";
        String text = INLINE_TAG
                .matcher(paragraph)
                .replaceAll(tag -> Matcher.quoteReplacement(tag.group().replace(' ', NO_BREAK_SPACE)));
        return String.join("\n" + hanging, Columns.wrapped(text, width - hanging.length()))
                .replace(NO_BREAK_SPACE, ' ')
                .lines()
                .toList();
    }
}
