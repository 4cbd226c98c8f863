// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.runfile;

import com.google.common.base.Splitter;
import java.math.BigDecimal;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits a line of a run into words, as people type them: with commas, arrows, units and quotes. */
final class LineWords {
    /** Also in the full-width forms of Chinese input methods. */
    private static final String SEPARATORS = "\\s\\p{Z},;，；、";

    private static final String QUOTES = "\"'“”‘’＂「」";
    private static final String QUOTED = "[\"“＂][^\"”＂]*[\"”＂]|['‘][^'’]*['’]|「[^」]*」";

    /** Only a comment, a closing bracket, a separator or the end of the line may follow a closing quote. */
    private static final String END_OF_WORD = "(?![^#\\]})" + SEPARATORS + "])";

    private static final Pattern WORD =
            Pattern.compile("(?<quoted>" + QUOTED + ")" + END_OF_WORD + "|[^" + SEPARATORS + "]+");

    /** A list in one pair of brackets, as in {@code admin [1 2]}. */
    private static final Pattern BRACKETED_LIST = Pattern.compile("^([^\\[{(]*)[\\[{(]([^\\[{(]*)[]})]$");

    /** What remains of {@code 1,000 ms} when the comma has separated its words. */
    private static final Pattern SPLIT_THOUSANDS = Pattern.compile("^([1-9]\\d?) (\\d{3})(?= ?ms$|$)");

    private static final Pattern ARROW = Pattern.compile("[-=–—]{1,3}>|[→⇒⟶➔➜]");
    private static final Pattern DURATION = Pattern.compile("(?:for )?(?<number>\\d{1,12}(?:\\.\\d{1,6})?) ?"
            + "(?:ms|msec|milliseconds?|毫秒|(?<seconds>s|secs?|seconds?|秒)|(?<minutes>min|minutes?|分钟))?");

    /** A word as it was {@code written}, and its {@code meaning}: in lower case, unless it was in quotes. */
    record Word(String written, String meaning) {}

    private LineWords() {}

    /**
     * The words before the comment.
     *
     * @param wordsMayHaveHash whether a {@code #} inside a word belongs to that word; otherwise it begins the comment
     */
    static List<Word> of(String line, boolean wordsMayHaveHash) {
        List<Word> words = new ArrayList<>();
        for (Matcher next = WORD.matcher(line); next.find(); ) {
            String written = next.group();
            if (next.group("quoted") != null) {
                words.add(new Word(written, written.substring(1, written.length() - 1)));
                continue;
            }
            String plain = Normalizer.normalize(written, Normalizer.Form.NFKC);
            if (plain.startsWith("#") || (words.isEmpty() && plain.startsWith("//"))) {
                break;
            }
            String word = wordsMayHaveHash ? plain : plain.split("#", 2)[0];
            words.add(new Word(word, word.toLowerCase(Locale.ROOT)));
            if (!word.equals(plain)) {
                break;
            }
        }
        return words;
    }

    /** Whether a word begins with a quote that is not closed at the end of a word. */
    static boolean hasOpenQuote(List<Word> words) {
        return words.stream()
                .anyMatch(word ->
                        QUOTES.indexOf(word.written.charAt(0)) >= 0 && word.written.equalsIgnoreCase(word.meaning));
    }

    /** The arguments of {@code verb} in their plain form. Keys and values stay as they are. */
    static List<String> arguments(Verb verb, List<Word> words) {
        List<String> meanings = words.stream().skip(1).map(Word::meaning).toList();
        if (verb.hasValues()) {
            return meanings;
        }
        String text = String.join(" ", meanings).toLowerCase(Locale.ROOT);
        String plain = switch (verb) {
            case DELIVER, DROP, DUPLICATE, HOLD, MOVE ->
                ARROW.matcher(text)
                        .replaceAll(" ")
                        .replaceAll("\\b(from|to)\\b|:(?= )", " ")
                        .replace(" reply", "reply");
            case PARTITION, SETTLE, JOIN, LEAVE -> BRACKETED_LIST.matcher(text).replaceFirst("$1 $2");
            case RUN -> millisOf(SPLIT_THOUSANDS.matcher(text).replaceFirst("$1$2"));
            default -> text;
        };
        return Splitter.on(' ').omitEmptyStrings().splitToList(plain);
    }

    /** A duration as a number of milliseconds. Anything else is returned as it is. */
    private static String millisOf(String text) {
        Matcher duration = DURATION.matcher(text);
        // without a unit, 1.000 could mean a thousand milliseconds, one, or a second
        if (!duration.matches() || text.matches(".*\\.\\d+")) {
            return text;
        }
        TimeUnit unit = TimeUnit.MILLISECONDS;
        if (duration.group("seconds") != null) {
            unit = TimeUnit.SECONDS;
        } else if (duration.group("minutes") != null) {
            unit = TimeUnit.MINUTES;
        }
        return new BigDecimal(duration.group("number"))
                .multiply(BigDecimal.valueOf(unit.toMillis(1)))
                .stripTrailingZeros()
                .toPlainString();
    }
}
