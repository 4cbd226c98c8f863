// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.similarity;

import java.util.Comparator;

/** Lines of a file. */
public record LineRange(String file, int firstLine, int lastLine) {
    static final Comparator<LineRange> IN_ORDER =
            Comparator.comparing(LineRange::file).thenComparing(LineRange::firstLine);

    int length() {
        return lastLine - firstLine + 1;
    }

    /** Whether {@code later} begins within these lines, or directly after them. */
    boolean isContinuedBy(LineRange later) {
        return file.equals(later.file) && later.firstLine >= firstLine && later.firstLine <= lastLine + 1;
    }

    LineRange join(LineRange later) {
        return new LineRange(file, firstLine, Math.max(lastLine, later.lastLine));
    }

    @Override
    public String toString() {
        return file + ":" + firstLine + "-" + lastLine;
    }
}
