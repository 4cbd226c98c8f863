// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/**
 * The content of a text file that a person has saved, with any editor on any system. All such files are read through
 * this class.
 *
 * <p>The encoding is never guessed. A byte order mark decides. Without one, the file is in UTF-8 or, if that is
 * impossible, in the encoding that {@link #VARIABLE} names.
 *
 * @param text the content without byte order marks; its lines end with {@code \n}
 * @param encoding empty if it is unknown; the characters of ASCII in {@code text} are right even then
 */
public record TextFile(String text, Optional<Charset> encoding) {
    /** The environment variable that names the encoding of all files that are not in Unicode. */
    public static final String VARIABLE = "LAB_ENCODING";

    /** The system property that passes {@link #VARIABLE} on to processes without an environment. */
    public static final String PROPERTY = "lab.encoding";

    /** The largest file that {@link #read(Path)} accepts. */
    public static final int MAX_BYTES = 64 << 20;

    /** The second byte of an East Asian character can be that of a backslash, which javac would take for an escape. */
    private static final Pattern FALSE_ESCAPE = Pattern.compile("(?<=[^\\p{ASCII}])\\\\+(?=u)");

    /** A file cannot be read as text. The message is one line that names the file and says what to do. */
    public static final class UnreadableException extends IllegalArgumentException {
        private UnreadableException(String message) {
            super(message);
        }
    }

    /**
     * Returns the text of {@code file}.
     *
     * @throws UnreadableException if it is missing, too large or not text, or if its encoding is unknown
     */
    public static String read(Path file) {
        if (Files.isDirectory(file)) {
            throw new UnreadableException(Text.format("files.is-folder", file));
        }
        try (InputStream in = Files.newInputStream(file)) {
            return read(file.toString(), in.readNBytes(MAX_BYTES + 1));
        } catch (NoSuchFileException e) {
            throw new UnreadableException(Text.format("files.missing", file));
        } catch (AccessDeniedException e) {
            throw new UnreadableException(Text.format("files.no-permission", file));
        } catch (IOException e) {
            throw new UnreadableException(Text.format("files.unreadable", file, e.getMessage()));
        }
    }

    /**
     * Returns the text of a file that is already in memory, such as an entry of an archive.
     *
     * @param name what messages call the file
     * @throws UnreadableException if it is too large or not text, or if its encoding is unknown
     */
    public static String read(String name, byte[] content) {
        if (content.length > MAX_BYTES) {
            throw new UnreadableException(Text.format("files.too-large", name, MAX_BYTES >> 20));
        }
        TextFile file = of(content);
        if (file.isBinary()) {
            throw new UnreadableException(Text.format("files.not-text", name));
        } else if (file.encoding.isEmpty()) {
            throw new UnreadableException(unknownEncoding(name).shown());
        }
        return file.text;
    }

    /** Decodes any content, and replaces invalid bytes. This suits source code, in which the comments do not matter. */
    public static TextFile decode(byte[] content) {
        TextFile file = of(content);
        boolean isUnicode = file.encoding
                .filter(charset -> charset.name().startsWith("UTF-"))
                .isPresent();
        return isUnicode ? file : new TextFile(FALSE_ESCAPE.matcher(file.text).replaceAll(""), file.encoding);
    }

    private static TextFile of(byte[] content) {
        Optional<Charset> mark = byteOrderMark(content);
        Optional<Charset> encoding = mark.map(Stream::of)
                .orElseGet(() -> Stream.concat(Stream.of(UTF_8), namedEncoding().stream()))
                .filter(charset -> isText(content, charset))
                .findFirst();
        return new TextFile(
                normalise(new String(content, encoding.or(() -> mark).orElse(UTF_8))), encoding);
    }

    /** The encoding that a byte order mark at the beginning of {@code content} stands for. */
    public static Optional<Charset> byteOrderMark(byte[] content) {
        return FileAccess.unchecked(() -> Optional.ofNullable(BOMInputStream.builder()
                        .setByteArray(content)
                        .setByteOrderMarks(
                                ByteOrderMark.UTF_8,
                                ByteOrderMark.UTF_16LE,
                                ByteOrderMark.UTF_16BE,
                                ByteOrderMark.UTF_32LE,
                                ByteOrderMark.UTF_32BE)
                        .get()
                        .getBOMCharsetName())
                .map(Charset::forName));
    }

    /**
     * The encoding that the user has named for files that are not in Unicode.
     *
     * @throws UnreadableException if Java does not know it
     */
    public static Optional<Charset> namedEncoding() {
        String name = System.getProperty(PROPERTY, Objects.toString(System.getenv(VARIABLE), ""))
                .strip();
        try {
            return name.isEmpty() ? Optional.empty() : Optional.of(Charset.forName(name));
        } catch (IllegalArgumentException e) {
            throw new UnreadableException(Text.format("files.no-such-encoding", name));
        }
    }

    private static boolean isText(byte[] content, Charset encoding) {
        try {
            return encoding.newDecoder()
                            .decode(ByteBuffer.wrap(content))
                            .toString()
                            .indexOf('\0')
                    < 0;
        } catch (CharacterCodingException e) {
            return false;
        }
    }

    /** Joined files have a byte order mark at the start of each part, and {@code copy} ends its result with Ctrl-Z. */
    private static String normalise(String text) {
        String lines = text.replace("\r\n", "\n").replace('\r', '\n');
        if (lines.indexOf('\uFEFF') >= 0) {
            lines = lines.replaceAll("(?m)^\uFEFF+", "");
        }
        return lines.endsWith("\u001A") ? lines.substring(0, lines.length() - 1) : lines;
    }

    /** Whether this is no text at all, but for example an archive or the file of a word processor. */
    public boolean isBinary() {
        return text.indexOf('\0') >= 0;
    }

    /** The line that says what to do about the file {@code name}, whose encoding is unknown. */
    private static Text unknownEncoding(String name) {
        return namedEncoding()
                .map(named -> Text.of("files.not-in-named-encoding", name, named.name()))
                .orElseGet(() -> Text.of("files.unknown-encoding", name));
    }
}
