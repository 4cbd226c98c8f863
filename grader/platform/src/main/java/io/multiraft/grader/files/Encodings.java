// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.base.Utf8;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Recognises the encoding of a text. Statistical detectors need more text than a roster or one comment has, so this
 * class only tells apart the encodings that Chinese and Western systems write, and leaves all others unknown.
 */
final class Encodings {
    /** The standard that contains GBK and GB 2312. */
    static final String CHINESE = "GB18030";

    private static final String WESTERN = "windows-1252";

    /** A sign that Western text does not contain, or more accented letters in a row than its words have. */
    private static final Pattern NOT_WESTERN = Pattern.compile(
            "[^\\x00-\\x7FÀ-ÿœ\u00A0‘’‚“”„–—…•€«»°§©®™·±µ²½¿¡ºª´]|[À-ÿ]{4}|[\\p{L}][À-ÿ]{2}[«»°§©®±µ²½¿¡]");

    private Encodings() {}

    /** The encoding of {@code content}; empty if it cannot be known. */
    static Optional<Charset> detect(byte[] content) {
        Optional<Charset> wide = wideEncoding(content);
        if (wide.isPresent()) {
            return wide.filter(charset -> decode(content, charset).isPresent());
        } else if (Utf8.isWellFormed(content)) {
            return Optional.of(UTF_8);
        } else if (startsWith(content, 0xEF, 0xBB, 0xBF)) {
            return Optional.empty();
        } else if (isChinese(content)) {
            return Optional.of(Charset.forName(CHINESE));
        }
        Charset western = Charset.forName(WESTERN);
        return decode(content, western)
                .filter(text -> !NOT_WESTERN.matcher(text).find() && !hasLineInUtf8(content))
                .map(text -> western);
    }

    /** Decodes a text of unknown encoding, whose lines may have been pasted together from several files. */
    static String decodeEachLine(byte[] content) {
        return wideEncoding(content)
                .map(charset -> new String(content, charset))
                .orElseGet(() -> Splitter.on('\n')
                        .splitToStream(new String(content, ISO_8859_1))
                        .map(line -> decodeLine(line.getBytes(ISO_8859_1)))
                        .collect(Collectors.joining("\n")));
    }

    /** The second byte of an East Asian character can look like a backslash, which would change Java code. */
    private static String decodeLine(byte[] line) {
        return decode(line, UTF_8)
                .or(() -> decode(line, Charset.forName(CHINESE)))
                .orElseGet(() -> new String(line, UTF_8).replace("\uFFFD\\u", "\uFFFDu"));
    }

    private static boolean hasLineInUtf8(byte[] content) {
        return new String(content, ISO_8859_1)
                .lines()
                .anyMatch(line -> line.chars().anyMatch(c -> c > 0x7F) && Utf8.isWellFormed(line.getBytes(ISO_8859_1)));
    }

    /** UTF-16 or UTF-32. Without a byte order mark, UTF-16 shows in the zero that each character of ASCII has. */
    private static Optional<Charset> wideEncoding(byte[] content) {
        if (startsWith(content, 0xFF, 0xFE, 0, 0)) {
            return Optional.of(Charset.forName("UTF-32LE"));
        } else if (startsWith(content, 0, 0, 0xFE, 0xFF)) {
            return Optional.of(Charset.forName("UTF-32BE"));
        } else if (startsWith(content, 0xFF, 0xFE)) {
            return Optional.of(UTF_16LE);
        } else if (startsWith(content, 0xFE, 0xFF)) {
            return Optional.of(UTF_16BE);
        }
        int[] zeros = new int[2];
        for (int i = 0; i < content.length; i++) {
            zeros[i % 2] += content[i] == 0 ? 1 : 0;
        }
        int more = Math.max(zeros[0], zeros[1]);
        return more > content.length / 10 && more > 4L * Math.min(zeros[0], zeros[1])
                ? Optional.of(zeros[0] == more ? UTF_16BE : UTF_16LE)
                : Optional.empty();
    }

    /**
     * Most byte pairs are valid in GBK, so validity proves little. In Chinese text, at least half of them are also
     * common characters, those of GB 2312. Big5 gives characters for private use or Japanese syllables instead,
     * Korean text never uses the second half of the common characters, and Cyrillic letters have no bytes below C0.
     */
    private static boolean isChinese(byte[] content) {
        int all = 0;
        int common = 0;
        int inSecondHalf = 0;
        int likeCyrillic = 0;
        int next = 0;
        while (next < content.length - 1) {
            int first = content[next++] & 0xFF;
            if (first > 0x7F) {
                int second = content[next++] & 0xFF;
                all++;
                common += second >= 0xA1 && ((first >= 0xA1 && first <= 0xA3) || (first >= 0xB0 && first <= 0xF7))
                        ? 1
                        : 0;
                likeCyrillic += Math.min(first, second) >= 0xC0 ? 1 : 0;
                inSecondHalf += first > 0xC8 ? 1 : 0;
            }
        }
        return 2 * common >= all
                && (likeCyrillic < all || all < 10)
                && (inSecondHalf > 0 || all < 16)
                && decode(content, Charset.forName(CHINESE))
                        .filter(text -> text.chars().noneMatch(Encodings::isForeignToChinese))
                        .filter(text -> !isAccentedLetters(content))
                        .isPresent();
    }

    private static boolean isForeignToChinese(int character) {
        return Character.getType(character) == Character.PRIVATE_USE || (character >= 'ぁ' && character <= 'ヶ');
    }

    /** Whether all other bytes than those of ASCII are inside Latin words, as in the Portuguese "Conceição". */
    private static boolean isAccentedLetters(byte[] content) {
        String outsideWords =
                new String(content, ISO_8859_1).replaceAll("(?<=[A-Za-z])[À-ÿ]{1,2}(?=[A-Za-z])|[À-ÿ](?=[A-Za-z])", "");
        return outsideWords.chars().allMatch(character -> character <= 0x7F);
    }

    private static Optional<String> decode(byte[] content, Charset charset) {
        try {
            return Optional.of(
                    charset.newDecoder().decode(ByteBuffer.wrap(content)).toString());
        } catch (CharacterCodingException e) {
            return Optional.empty();
        }
    }

    private static boolean startsWith(byte[] content, int... prefix) {
        for (int i = 0; i < prefix.length; i++) {
            if (i == content.length || content[i] != (byte) prefix[i]) {
                return false;
            }
        }
        return true;
    }
}
