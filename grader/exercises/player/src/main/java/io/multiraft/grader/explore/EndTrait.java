// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import io.multiraft.grader.text.Trait;

/** What callers need to know about the reason for the end of a run. */
public enum EndTrait implements Trait {
    /** The process that played the run has ended, so nothing is known about the run. */
    INTERRUPTED
}
