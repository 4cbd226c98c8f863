// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.roster;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A name or a file name as a list of words, without differences in case, accents and punctuation.
 *
 * @param followsSpace for each word, whether only spaces or a comma separate it from the one before
 */
record Words(List<String> words, List<Boolean> followsSpace) {
    private static final Pattern WORD =
            Pattern.compile("\\p{IsHan}++|\\d{5,}+|(?:(?!\\d{5})[\\p{L}\\p{N}&&[^\\p{IsHan}]])++");
    private static final Pattern MARKS = Pattern.compile("[\\p{M}\\p{Cf}'’]");
    private static final Pattern SPACE = Pattern.compile(",? +");

    /** What file names contain besides the name of a student, often without a separator. */
    private static final Pattern ASSIGNMENT =
            Pattern.compile("lab[ _-]?\\d(?!\\d)|\\d{4}-\\d\\d-\\d\\d(\\D\\d\\d(?!\\d)){0,3}"
                    + "|第[一二三四五六七八九十\\d]次|(实验|作业)([一二三四]|\\d(?!\\d))?|分布式(系统)?|报告|源?代码|提交|补交|最终版?|修改版|副本|同学|的"
                    + "|(?<=[\\d一二三四五六七八九十])班");

    static Words of(String text) {
        String plain = plain(text);
        List<String> words = new ArrayList<>();
        List<Boolean> followsSpace = new ArrayList<>();
        Matcher word = WORD.matcher(plain);
        for (int gapStart = 0; word.find(); gapStart = word.end()) {
            words.add(word.group());
            followsSpace.add(
                    SPACE.matcher(plain.substring(gapStart, word.start())).matches());
        }
        return new Words(words, followsSpace);
    }

    /** The words of a file name, without dates and words such as {@code lab1}. */
    static Words ofFileName(String name) {
        return of(ASSIGNMENT.matcher(plain(name)).replaceAll("/"));
    }

    /** {@code text} in lower case, without accents, apostrophes and full-width forms. */
    static String plain(String text) {
        return MARKS.matcher(Normalizer.normalize(text, Normalizer.Form.NFKD))
                .replaceAll("")
                .toLowerCase(Locale.ROOT);
    }

    /** All words as one. Numbers stay apart, so that {@code 10_01} is not taken for {@code 1001}. */
    static String joined(List<String> words) {
        StringBuilder joined = new StringBuilder();
        for (String word : words) {
            boolean separatesNumbers = !joined.isEmpty()
                    && Character.isDigit(joined.charAt(joined.length() - 1))
                    && Character.isDigit(word.charAt(0));
            joined.append(separatesNumbers ? "-" : "").append(word);
        }
        return joined.toString();
    }

    String joined() {
        return joined(words);
    }
}
