// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.runfile;

import io.multiraft.grader.text.Text;

/** A run is wrong, whatever the code under test does. */
public final class InvalidRunException extends IllegalArgumentException {
    private final int line;
    private final transient Text reason;

    /** {@code line} is 0 if the reason concerns no single line. */
    public InvalidRunException(int line, Text reason) {
        this.line = line;
        this.reason = reason;
    }

    /** What is wrong, without the number of the line. */
    public Text reason() {
        return reason;
    }

    /** What is wrong, and where. */
    public Text text() {
        return line == 0 ? reason : Text.of("explore.in-line", line, reason);
    }

    @Override
    public String getMessage() {
        return text().shown();
    }
}
