// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import static io.multiraft.grader.docs.DocumentsTest.FENCED;

import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A section of an English page and its translation. The Chinese heading ends with {@code <a id="ANCHOR"
 * data-original="FINGERPRINT"></a>}: the anchor of the English heading, and the fingerprint of the English text that
 * was translated.
 */
record TranslatedSection(Section english, Section chinese) {
    /** Tells readers that the English section has changed, and counts. */
    static final String OUTDATED = "> 本节的英文原文已经更新，译文还没有跟上，请以英文为准。\n\n";

    private static final Pattern CODE_BLOCK =
            Pattern.compile("^(?:<!-- include [^\n]*\n)?```.*?^```\n", Pattern.DOTALL | Pattern.MULTILINE);

    /** A comment of a shell or a settings file. Such comments may be translated. */
    private static final Pattern COMMENT = Pattern.compile("(?m)(?<=^| )# .*$");

    private static final Pattern RULE_NUMBER = Pattern.compile("(?m)^\\d+(?=\\. )|<sub>[\\w.-]+");
    private static final Pattern STUDENT_MARK = Pattern.compile("<!-- (not for students|end) -->");

    /** A hash of what a translator must read. It ignores line breaks, copied code, and the size of a step. */
    String fingerprint() {
        String written = StepSizesTest.SIZE.matcher(english.text()).replaceAll("");
        String prose = CODE_BLOCK
                .matcher(written)
                .replaceAll(block -> Matcher.quoteReplacement(
                        isTranslated(block.group())
                                ? block.group()
                                : "```" + String.join("", all(COMMENT, block.group())) + "\n"))
                .replaceAll("[ \n]+", " ")
                .strip();
        return Hashing.sha256()
                .hashString(prose, StandardCharsets.UTF_8)
                .toString()
                .substring(0, 8);
    }

    boolean isCurrent() {
        return chinese.text().contains(" data-original=\"" + fingerprint() + "\"");
    }

    boolean isMarkedAsOutdated() {
        return chinese.text().contains(OUTDATED);
    }

    /** Whether both have the same numbered items, and the same labels of rules. */
    boolean hasSameNumbers() {
        return inProse(RULE_NUMBER, english).equals(inProse(RULE_NUMBER, chinese));
    }

    /** Whether students get the same parts of both. */
    boolean hasSameStudentMarks() {
        return inProse(STUDENT_MARK, english).equals(inProse(STUDENT_MARK, chinese));
    }

    boolean hasAsManyCodeBlocks() {
        return all(CODE_BLOCK, english.text()).size()
                == all(CODE_BLOCK, chinese.text()).size();
    }

    /** Copies the code blocks of the original, except diagrams, pseudocode, and those that differ only in comments. */
    TranslatedSection withCodeOfOriginal() {
        if (!hasAsManyCodeBlocks()) {
            return this;
        }
        Iterator<String> originals = all(CODE_BLOCK, english.text()).iterator();
        return withText(CODE_BLOCK.matcher(chinese.text()).replaceAll(block -> {
            String original = originals.next();
            boolean keep = isTranslated(original) || withoutComments(original).equals(withoutComments(block.group()));
            return Matcher.quoteReplacement(keep ? block.group() : original);
        }));
    }

    /** Records that the Chinese text is a translation of today's English text. */
    TranslatedSection confirmed() {
        return withText(chinese.text()
                .replace(OUTDATED, "")
                .replaceFirst("(<a id=\"[^\"]+\")[^>]*>", "$1 data-original=\"" + fingerprint() + "\">"));
    }

    TranslatedSection markedIfOutdated() {
        return isCurrent() || isMarkedAsOutdated()
                ? this
                : withText(chinese.text().replaceFirst("\n+", "\n\n" + OUTDATED));
    }

    private TranslatedSection withText(String text) {
        return new TranslatedSection(english, new Section(chinese.anchor(), text));
    }

    private static boolean isTranslated(String block) {
        return block.startsWith("```mermaid") || block.startsWith("```pseudocode");
    }

    private static String withoutComments(String block) {
        return COMMENT.matcher(block).replaceAll("#");
    }

    private static List<String> inProse(Pattern pattern, Section section) {
        return all(pattern, FENCED.matcher(section.text()).replaceAll(""));
    }

    private static List<String> all(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(MatchResult::group).toList();
    }
}
