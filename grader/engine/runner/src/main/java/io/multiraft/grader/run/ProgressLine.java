// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.console.Console;
import io.multiraft.grader.text.Columns;
import io.multiraft.grader.text.Text;
import java.io.PrintWriter;
import java.util.Locale;

/** Shows the progress of a grading in one line of a terminal. Any other output only learns of earlier labs. */
public class ProgressLine implements GradingProgress {
    private static final long UPDATE_INTERVAL_NANOS = 150_000_000L;

    private final PrintWriter out;
    private final boolean isTerminal = Console.isTerminal();
    private long lastUpdateNanos = System.nanoTime();
    private int shownLength;

    public ProgressLine(PrintWriter out) {
        this.out = out;
    }

    @Override
    public void advanced(long completed, long total, long events) {
        long now = System.nanoTime();
        if (!isTerminal || now - lastUpdateNanos < UPDATE_INTERVAL_NANOS) {
            return;
        }
        lastUpdateNanos = now;
        show(Text.of("run.runs-so-far", completed, total, String.format(Locale.ROOT, "%,d", events))
                .shown());
    }

    /** Overwrites the line with spaces, because not every terminal understands the escape code that clears it. */
    private void show(String line) {
        out.print("\r" + Columns.padded(line, shownLength) + (line.isEmpty() ? "\r" : ""));
        out.flush();
        shownLength = Columns.width(line);
    }

    @Override
    public void gradingEarlierLab(String lab) {
        clear();
        out.println(Text.format("run.grading-earlier-lab", lab));
        out.flush();
    }

    /** Clears the line. */
    public void clear() {
        if (shownLength > 0) {
            show("");
        }
    }
}
