// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import io.multiraft.grader.text.Text;
import java.util.Locale;

/** How the call and return times of a history are displayed. */
public enum TimeFormat {
    /** Microseconds, shown as seconds. */
    MICROSECONDS {
        @Override
        public String format(long time) {
            // removes trailing zeros, but keeps at least three decimals
            return String.format(Locale.ROOT, "%.6f", time / 1e6).replaceFirst("(\\.\\d{3}\\d*?)0+$", "$1") + " s";
        }
    },
    /** The history was read from a file without times. The line number of each event takes the place of its time. */
    LINE_NUMBERS {
        @Override
        public String format(long time) {
            return Text.format("history.line", time);
        }
    };

    /** The time as text, for example {@code 0.125 s} or {@code line 7}. */
    public abstract String format(long time);
}
