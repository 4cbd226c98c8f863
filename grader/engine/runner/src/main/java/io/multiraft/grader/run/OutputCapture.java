// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.text.Text;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Replaces standard output and standard error while code under test runs. While a thread writes a trace, the lines that
 * it prints become part of the trace; their number and length are limited.
 */
final class OutputCapture extends OutputStream {
    private static final int MAX_LINES = 50_000;
    private static final int MAX_LINE_BYTES = 2_000;
    private static final int MAX_BYTES = 8 << 20;

    /** Receives the output of the current thread; not bound if it is not captured. */
    private static final ScopedValue<LineSplitter> CURRENT_SPLITTER = ScopedValue.newInstance();

    /** Splits the output of one thread into lines. */
    private static final class LineSplitter {
        private final ByteArrayOutputStream line = new ByteArrayOutputStream();
        private final Predicate<String> sink;
        private int lines;
        private int bytes;
        private boolean isCutOff;
        private boolean isFull;

        private LineSplitter(Predicate<String> sink) {
            this.sink = sink;
        }

        private void accept(int octet) {
            if (isFull) {
                return;
            }
            if (octet == '\n') {
                endLine();
            } else if (line.size() == MAX_LINE_BYTES) {
                isCutOff = true;
            } else if (octet != '\r') {
                line.write(octet);
            }
        }

        private void endLine() {
            if (lines == MAX_LINES || bytes > MAX_BYTES) {
                isFull = sink.test(Text.english("run.output-omitted", lines));
            } else if (sink.test(line.toString(StandardCharsets.UTF_8) + (isCutOff ? "…" : ""))) {
                lines++;
                bytes += line.size();
            }
            isCutOff = false;
            line.reset();
        }

        private void endOutput() {
            if (line.size() > 0) {
                endLine();
            }
        }
    }

    /** Runs {@code work} and passes each line that it prints on the calling thread to {@code sink}, which says whether it keeps it. */
    static <T> T capture(Predicate<String> sink, Supplier<T> work) {
        LineSplitter splitter = new LineSplitter(sink);
        try {
            return ScopedValue.where(CURRENT_SPLITTER, splitter).call(work::get);
        } finally {
            splitter.endOutput();
        }
    }

    private final OutputStream passThrough;

    /** Gives code under test an empty input, and sends what it prints through an {@code OutputCapture}. */
    static void replaceStandardStreams(OutputStream passThrough) {
        PrintStream output = new PrintStream(new OutputCapture(passThrough), false, StandardCharsets.UTF_8);
        System.setIn(InputStream.nullInputStream());
        System.setOut(output);
        System.setErr(output);
    }

    /** Passes all output, captured or not, on to {@code passThrough}. */
    OutputCapture(OutputStream passThrough) {
        this.passThrough = passThrough;
    }

    @Override
    public void write(int octet) throws IOException {
        passThrough.write(octet);
        if (CURRENT_SPLITTER.isBound()) {
            CURRENT_SPLITTER.get().accept(octet);
        }
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        passThrough.write(bytes, offset, length);
        if (CURRENT_SPLITTER.isBound()) {
            LineSplitter splitter = CURRENT_SPLITTER.get();
            for (int i = offset; i < offset + length; i++) {
                splitter.accept(bytes[i]);
            }
        }
    }
}
