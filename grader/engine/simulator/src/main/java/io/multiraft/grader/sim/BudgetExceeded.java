// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import io.multiraft.grader.text.Text;

/**
 * Thrown when a run has more events, or sends more bytes, than any correct implementation needs. Without these limits,
 * such a run might never end.
 */
public final class BudgetExceeded extends RuntimeException {
    private final transient Text facts;

    BudgetExceeded(Text facts) {
        super(facts.toString());
        this.facts = facts;
    }

    /** Which limit the run has exceeded. */
    public Text facts() {
        return facts;
    }
}
