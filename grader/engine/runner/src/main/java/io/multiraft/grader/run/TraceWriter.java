// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.common.base.Strings;
import io.multiraft.grader.sim.TraceRecord;
import io.multiraft.grader.text.Text;
import java.io.OutputStream;
import java.io.PrintStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Writes a trace of limited size. The beginning is written at once, so that it exists even if the process ends. Of the
 * rest, only the last lines are kept, because they show the violation.
 */
final class TraceWriter implements AutoCloseable {
    private static final int MAX_HEAD_BYTES = 28 << 20;
    private static final int MAX_TAIL_BYTES = 4 << 20;

    private final PrintStream out;
    private final int maxHeadBytes;
    private final int maxTailBytes;
    private final Deque<byte[]> tail = new ArrayDeque<>();
    private long totalBytes;
    private long tailBytes;
    private long omittedLines;

    TraceWriter(OutputStream out) {
        this(out, MAX_HEAD_BYTES, MAX_TAIL_BYTES);
    }

    TraceWriter(OutputStream out, int maxHeadBytes, int maxTailBytes) {
        this.out = new PrintStream(out, false, StandardCharsets.UTF_8);
        this.maxHeadBytes = maxHeadBytes;
        this.maxTailBytes = maxTailBytes;
    }

    void write(TraceRecord record) {
        byte[] line = format(record).getBytes(StandardCharsets.UTF_8);
        totalBytes += line.length;
        if (totalBytes <= maxHeadBytes) {
            out.writeBytes(line);
            return;
        }
        tail.addLast(line);
        tailBytes += line.length;
        while (tailBytes > maxTailBytes) {
            tailBytes -= tail.removeFirst().length;
            omittedLines++;
        }
    }

    /** One line of a trace; docs/simulation.md describes the columns. */
    private static String format(TraceRecord record) {
        // String.format would take longer than simulating the event
        String seconds = BigDecimal.valueOf(record.timeMicros(), 6).toPlainString();
        return Strings.padStart(seconds, 12, ' ') + " " + Strings.padStart(Long.toString(record.event()), 7, ' ') + " "
                + Strings.padEnd(record.node(), 8, ' ') + " " + Strings.padEnd(record.kind(), 16, ' ') + " "
                + record.detail() + System.lineSeparator();
    }

    @Override
    public void close() {
        if (omittedLines > 0) {
            out.println(Text.english("run.trace-too-long", omittedLines));
        }
        tail.forEach(out::writeBytes);
        out.close();
    }
}
