// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.runfile;

import io.multiraft.grader.text.Text;
import java.util.Locale;

/** What a puzzle asks for: not a broken rule, but its consequence. No correct system ever suffers it. */
public enum Harm {
    TWO_LEADERS,
    LOST_ENTRY,
    STALE_READ,
    LOST_WRITE,
    DOUBLE_APPEND,
    EXTRA_VERSION,
    TWO_OWNERS,
    NOT_SERIALIZABLE;

    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The task of causing this harm. */
    public Text goal() {
        return Text.of("explore.goal." + word());
    }
}
