// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.console;

import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** Takes bytes in UTF-8 and passes them on as text. The bytes of a character may arrive in several writes. */
final class DecodingStream extends OutputStream {
    private final Consumer<String> target;
    private final CharsetDecoder decoder =
            StandardCharsets.UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE);
    private ByteBuffer incomplete = ByteBuffer.allocate(0);

    DecodingStream(Consumer<String> target) {
        this.target = target;
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] buffer, int offset, int length) {
        incomplete = ByteBuffer.allocate(incomplete.remaining() + length)
                .put(incomplete)
                .put(buffer, offset, length)
                .flip();
        CharBuffer text = CharBuffer.allocate(incomplete.remaining());
        decoder.decode(incomplete, text, false);
        target.accept(text.flip().toString());
    }
}
