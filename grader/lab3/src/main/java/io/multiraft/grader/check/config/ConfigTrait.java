// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.config;

import io.multiraft.grader.text.Trait;

/** What the analysis of a failed config server needs to know about a finding. */
public enum ConfigTrait implements Trait {
    /** The finding objects to the last command that is not a query. */
    ABOUT_LAST_CHANGE,
    /** The state was wrong after it had been loaded. */
    AFTER_LOADING
}
