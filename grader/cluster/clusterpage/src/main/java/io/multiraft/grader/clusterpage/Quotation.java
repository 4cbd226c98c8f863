// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.multiraft.grader.text.Text;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Shows a key or a value as it is stored. A cut and the use of escapes are both stated. */
final class Quotation {
    static final int MAX_LENGTH = 200;

    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}]");
    private static final Pattern NEEDS_ESCAPE = Pattern.compile("[\\p{Cc}\\p{Cf}\\\\]");

    private Quotation() {}

    static Text of(ByteString bytes) {
        if (bytes.isValidUtf8()) {
            return of(bytes.toStringUtf8());
        }
        String start = TextFormat.escapeBytes(bytes.substring(0, Math.min(bytes.size(), MAX_LENGTH)));
        return Text.of("clusterpage.quote.bytes", start + (bytes.size() > MAX_LENGTH ? "…" : ""), bytes.size());
    }

    static Text of(String text) {
        int length = text.codePointCount(0, text.length());
        String start = text.substring(0, text.offsetByCodePoints(0, Math.min(length, MAX_LENGTH)));
        Text quoted = INVISIBLE.matcher(start).find()
                ? Text.of("clusterpage.quote.escaped", escaped(start))
                : Text.of("clusterpage.quote.plain", start);
        return length > MAX_LENGTH ? Text.of("clusterpage.quote.cut", quoted, MAX_LENGTH, length) : quoted;
    }

    private static String escaped(String text) {
        return NEEDS_ESCAPE.matcher(text).replaceAll(found -> Matcher.quoteReplacement(escape(found.group())));
    }

    private static String escape(String character) {
        return switch (character) {
            case "\\" -> "\\\\";
            case "\n" -> "\\n";
            case "\r" -> "\\r";
            case "\t" -> "\\t";
            default -> character.chars().mapToObj("\\u%04x"::formatted).collect(Collectors.joining());
        };
    }
}
