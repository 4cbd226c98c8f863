// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.text;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Chooses the words of a {@link Text} in one language. */
final class Wording {
    private static final String SENTENCE_ENDS = ".?!…。？！";
    private static final String WIDE_PUNCTUATION = "。？！，；：、（）";

    private static final Pattern SENTENCE_BOUNDARY = Pattern.compile("(\\. |。)(?=.)");
    private static final Pattern OPEN_PARENTHESIS = Pattern.compile("[(（][^()（）]*$");

    /** The positions of the characters that come from strings. */
    private final BitSet inStrings = new BitSet();

    private final Language language;
    private final StringBuilder words = new StringBuilder();

    /** Whether the words end with a string. It may be a key in quotation marks, which a space would falsify. */
    private boolean endsWithString;

    private Wording(Language language) {
        this.language = language;
    }

    static String of(Text text, Language language) {
        Wording wording = new Wording(language);
        wording.add(text);
        return wording.words.toString();
    }

    /** The same words, sentence by sentence. Only the catalogue can end a sentence, and never a string. */
    static List<String> sentencesOf(Text text, Language language) {
        Wording wording = new Wording(language);
        wording.add(text);
        String all = wording.words.toString();
        List<String> sentences = new ArrayList<>();
        int start = 0;
        for (Matcher end = SENTENCE_BOUNDARY.matcher(all); end.find(); ) {
            String sentence = all.substring(start, end.end());
            if (!wording.inStrings.get(end.start())
                    && !OPEN_PARENTHESIS.matcher(sentence).find()) {
                sentences.add(sentence.strip());
                start = end.end();
            }
        }
        sentences.add(all.substring(start).strip());
        return sentences;
    }

    private void add(Text text) {
        String pattern = Catalogue.pattern(text.key(), language);
        if (text.key().startsWith(Text.JOIN)) {
            addJoined(text.values(), pattern);
        } else if (text.key().equals(Text.SENTENCE)) {
            int start = words.length();
            addValue(text.values().get(0));
            if (words.length() > start && SENTENCE_ENDS.indexOf(last()) < 0) {
                words.append(pattern.replace("{words}", ""));
            }
        } else if (text.key().equals(Text.CAPITALIZED)) {
            int start = words.length();
            addValue(text.values().get(0));
            if (words.length() > start && language == Language.ENGLISH) {
                words.setCharAt(start, Character.toUpperCase(words.charAt(start)));
            }
        } else {
            addFilled(pattern, Catalogue.entry(text.key()).parameters(), text.values());
        }
    }

    private void addJoined(List<Object> values, String separator) {
        for (int i = 0; i < values.size(); i++) {
            addPiece(i == 0 ? "" : separator, false);
            addValue(values.get(i));
        }
    }

    private void addFilled(String pattern, List<String> parameters, List<Object> values) {
        Matcher placeholder = Catalogue.PLACEHOLDER.matcher(pattern);
        int end = 0;
        while (placeholder.find()) {
            addPiece(pattern.substring(end, placeholder.start()), false);
            Object value = values.get(parameters.indexOf(placeholder.group(1)));
            addValue(placeholder.group(2) == null ? value : placeholder.group(value.equals(1L) ? 2 : 3));
            end = placeholder.end();
        }
        addPiece(pattern.substring(end), false);
    }

    private void addValue(Object value) {
        if (value instanceof Text text) {
            add(text);
        } else {
            addPiece(value.toString(), true);
        }
    }

    /**
     * Chinese has a space between its characters and Latin ones, and none after its punctuation. A pattern cannot know
     * with which of these a value begins or ends, so the spaces around values are decided here.
     */
    private void addPiece(String piece, boolean isString) {
        if (piece.isEmpty()) {
            return;
        }
        if (language == Language.CHINESE && words.length() > 0) {
            char first = piece.charAt(0);
            if (!isString && piece.equals(" ") && WIDE_PUNCTUATION.indexOf(last()) >= 0) {
                return;
            } else if ((!endsWithString && isHan(last()) && isLatin(first, ",;:)"))
                    || (!isString && isHan(first) && isLatin(last(), "("))) {
                words.append(' ');
            } else if (isString != endsWithString
                    && ((isHan(last()) && isLetterOrDigit(first)) || (isHan(first) && isLetterOrDigit(last())))) {
                words.append(' ');
            }
        }
        inStrings.set(words.length(), words.length() + piece.length(), isString);
        words.append(piece);
        endsWithString = isString;
    }

    private char last() {
        return words.charAt(words.length() - 1);
    }

    private static boolean isHan(char character) {
        return Character.isIdeographic(character);
    }

    private static boolean isLatin(char character, String except) {
        return ((character > ' ' && character <= '~') || character == '§') && except.indexOf(character) < 0;
    }

    private static boolean isLetterOrDigit(char character) {
        return character <= 'z' && Character.isLetterOrDigit(character);
    }
}
