// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import com.google.common.base.CharMatcher;
import com.google.common.base.Strings;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits Java source code into tokens. */
public final class JavaTokens {
    /**
     * Comments and literals match even if they are not closed. Otherwise, the repeated search for their end would take
     * quadratic time. Names and punctuation come first, because they are the most frequent tokens.
     */
    private static final Pattern TOKEN = Pattern.compile(
            "(\\s*+)(\\p{javaJavaIdentifierStart}\\p{javaJavaIdentifierPart}*+|[^/\"'\\d]"
                    + "|//[^\n]*+|/\\*.*?(?:\\*/|\\z)|\"\"\"(?:[^\"\\\\]|\\\\.|\"(?!\"\"))*+(?:\"\"\")?"
                    + "|\"(?:[^\"\\\\\n]|\\\\.)*+\"?"
                    + "|'(?:[^'\\\\\n]|\\\\.)*+'?|\\d[\\w.]*+|.)?",
            Pattern.DOTALL);

    private static final CharMatcher LINE_BREAK = CharMatcher.is('\n');
    private static final int SPACE_GROUP = 1;
    private static final int TEXT_GROUP = 2;

    /**
     * A token or a comment.
     *
     * @param line number of its line, from 0
     * @param spaceBefore the white space before it
     * @param text the token itself; empty at the end of the file
     */
    public record Token(int line, String spaceBefore, String text) {
        /** Whether this is a keyword or an identifier. */
        public boolean isName() {
            return !text.isEmpty() && Character.isJavaIdentifierStart(text.codePointAt(0));
        }

        /** Whether this is a comment of any form. */
        public boolean isComment() {
            return text.startsWith("//") || text.startsWith("/*");
        }

        /** Whether this is written for people: a comment or a string. */
        public boolean isProse() {
            return isComment() || text.startsWith("\"");
        }

        /** The same token with another text. */
        public Token withText(String newText) {
            return new Token(line, spaceBefore, newText);
        }
    }

    private JavaTokens() {}

    /** The tokens of {@code source}. The last one has no text; it only keeps the white space at the end of the file. */
    public static List<Token> of(String source) {
        List<Token> tokens = new ArrayList<>();
        Matcher token = TOKEN.matcher(source);
        int line = 0;
        while (token.lookingAt()) {
            String text = Strings.nullToEmpty(token.group(TEXT_GROUP));
            String space = token.group(SPACE_GROUP);
            line += LINE_BREAK.countIn(space);
            tokens.add(new Token(line, space, text));
            line += LINE_BREAK.countIn(text);
            if (text.isEmpty()) {
                break;
            }
            token.region(token.end(), source.length());
        }
        return tokens;
    }

    /** The source code that {@code tokens} were read from. */
    public static String text(List<Token> tokens) {
        StringBuilder source = new StringBuilder();
        tokens.forEach(token -> source.append(token.spaceBefore()).append(token.text()));
        return source.toString();
    }
}
