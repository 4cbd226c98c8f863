// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.text.StoredText;
import io.multiraft.grader.text.Text;

/** A remark on a grade, as the instructor reads it, and as the student does. */
record Remark(StoredText full, StoredText forStudent) {
    /** A remark that both may read. */
    static Remark of(Text text) {
        return of(text, text);
    }

    /** A remark with a private part, such as the instructor's reason. {@code forStudent} may be empty. */
    static Remark of(Text full, Text forStudent) {
        return new Remark(new StoredText(full), new StoredText(forStudent));
    }
}
