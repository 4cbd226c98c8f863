// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.files;

import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The content of a text file that a person has saved, with any editor on any system. All such files are read through
 * this class.
 *
 * @param text the content without byte order marks; its lines end with {@code \n}
 * @param encoding empty if it cannot be known; the characters of ASCII in {@code text} are right even then
 */
public record TextFile(String text, Optional<Charset> encoding) {
    /** The largest file that {@link #read(Path)} accepts. */
    public static final int MAX_BYTES = 64 << 20;

    /** A file cannot be read as text. The message is one line that names the file and says what to do. */
    public static final class UnreadableException extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        private UnreadableException(String message) {
            super(message);
        }
    }

    /**
     * Returns the text of {@code file}.
     *
     * @throws UnreadableException if it is missing, too large or not text, or if its encoding cannot be known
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
     * @throws UnreadableException if it is too large or not text, or if its encoding cannot be known
     */
    public static String read(String name, byte[] content) {
        if (content.length > MAX_BYTES) {
            throw new UnreadableException(Text.format("files.too-large", name, MAX_BYTES >> 20));
        }
        TextFile file = decode(content);
        if (file.isBinary()) {
            throw new UnreadableException(Text.format("files.not-text", name));
        } else if (file.encoding.isEmpty()) {
            throw new UnreadableException(file.remark(name).orElseThrow().toString());
        }
        return file.text;
    }

    /** Decodes any content as well as possible. This suits source code, in which the comments do not matter. */
    public static TextFile decode(byte[] content) {
        Optional<Charset> encoding = Encodings.detect(content);
        String text = encoding.map(charset -> new String(content, charset))
                .orElseGet(() -> Encodings.decodeEachLine(content));
        return new TextFile(normalise(text), encoding);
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

    /** One line about the encoding of the file {@code name} if it was guessed or is unknown; empty for Unicode. */
    public Optional<Text> remark(String name) {
        if (encoding.isEmpty()) {
            return Optional.of(Text.of("files.unknown-encoding", name));
        }
        return encoding.filter(charset -> !charset.name().startsWith("UTF-"))
                .map(charset -> Text.of(
                        "files.other-encoding",
                        name,
                        charset.name().equals(Encodings.CHINESE) ? "GBK" : charset.name()));
    }
}
