// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.export;

import com.google.common.base.CharMatcher;
import io.multiraft.grader.export.JsonLine.InvalidLineException;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.text.Text;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/** Reads the lines of a text of any size, in UTF-8 unless a byte order mark says otherwise. */
final class LineInput {
    /** Enough for the longest key and value, even if each byte is escaped with six characters. */
    private static final int MAX_LINE_CHARACTERS = 4 << 20;

    private static final int MAX_MARK_BYTES = 4;

    /** Stands for invalid bytes. Unlike U+FFFD, half a surrogate pair cannot occur in valid text. */
    private static final String INVALID = String.valueOf(Character.MIN_LOW_SURROGATE);

    /** Joined files have a byte order mark at the start of each part, and {@code copy} ends its result with Ctrl-Z. */
    private static final CharMatcher PADDING = CharMatcher.whitespace().or(CharMatcher.anyOf("\uFEFF\u001A"));

    private final Reader reader;
    private final char[] buffer = new char[8192];
    private int position;
    private int limit;
    private long number;

    LineInput(InputStream in) throws IOException {
        InputStream bytes = new BufferedInputStream(in);
        bytes.mark(MAX_MARK_BYTES);
        Charset encoding =
                TextFile.byteOrderMark(bytes.readNBytes(MAX_MARK_BYTES)).orElse(StandardCharsets.UTF_8);
        bytes.reset();
        reader = new InputStreamReader(
                bytes,
                encoding.newDecoder()
                        .onMalformedInput(CodingErrorAction.REPLACE)
                        .replaceWith(INVALID));
    }

    boolean hasNext() throws IOException {
        if (position == limit) {
            position = 0;
            limit = reader.read(buffer);
        }
        return position < limit;
    }

    /** The next line, without the blanks around it. It ends with LF, CRLF or CR. */
    String next() throws IOException, InvalidLineException {
        number++;
        StringBuilder line = new StringBuilder();
        while (hasNext() && buffer[position] != '\n' && buffer[position] != '\r') {
            if (line.length() == MAX_LINE_CHARACTERS) {
                throw new InvalidLineException(Text.format("export.line-too-long", MAX_LINE_CHARACTERS));
            }
            line.append(buffer[position++]);
        }
        skip('\r');
        skip('\n');
        return PADDING.trimFrom(line);
    }

    private void skip(char expected) throws IOException {
        if (hasNext() && buffer[position] == expected) {
            position++;
        }
    }

    /** The number of the line that was read last, from 1. */
    long number() {
        return number;
    }
}
