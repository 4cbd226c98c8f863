// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.files;

import io.multiraft.grader.text.Text;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Limits the total number of bytes that are written to one or more streams. */
public final class SizeLimit {

    /** A write would exceed the limit. */
    public static final class ExceededException extends IOException {
        private ExceededException(long maxBytes) {
            super(Text.format("files.output-too-large", maxBytes >> 20));
        }
    }

    private final long maxBytes;
    private long bytes;

    /** Creates a limit of which nothing is used yet. */
    public SizeLimit(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Counts {@code count} bytes towards the limit. */
    public void add(long count) throws ExceededException {
        bytes += count;
        if (isExceeded()) {
            throw new ExceededException(maxBytes);
        }
    }

    /** Whether a write has been refused. */
    public boolean isExceeded() {
        return bytes > maxBytes;
    }

    /** Returns a stream that writes to {@code target}, and throws an {@link ExceededException} at the limit. */
    public OutputStream apply(OutputStream target) {
        return new FilterOutputStream(target) {
            @Override
            public void write(int value) throws IOException {
                add(1);
                out.write(value);
            }

            @Override
            public void write(byte[] buffer, int offset, int length) throws IOException {
                add(length);
                out.write(buffer, offset, length);
            }
        };
    }
}
