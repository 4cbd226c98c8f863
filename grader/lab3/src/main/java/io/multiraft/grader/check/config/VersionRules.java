// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.config;

import io.multiraft.config.ConfigCommands;
import io.multiraft.grader.text.Text;

/** The rules that a wrong version breaks. They depend on whether the run needs the versions to be stored. */
public enum VersionRules {
    /** In step 3B, no server restarts or gets a snapshot, and no client asks for an older version. */
    IN_MEMORY,

    /** From step 3C on, a server also loads its versions from the state. */
    STORED;

    /** The rules of a run that needs stored versions, or of one that does not. */
    public static VersionRules of(boolean areStored) {
        return areStored ? STORED : IN_MEMORY;
    }

    /** The {@code facts} about a query that has not returned the existing {@code version}. */
    public Text ofQuery(long version, Text facts) {
        if (this == IN_MEMORY) {
            return facts.breaking("3B.6");
        }
        return version == ConfigCommands.LATEST ? facts.breaking("3C.2", "3C.1") : facts.breaking("3C.1", "3C.2");
    }

    /** The {@code facts} about a command whose version does not have the next number. */
    public Text ofNumber(Text facts) {
        return this == IN_MEMORY ? facts.breaking("3B.2", "3B.1") : facts.breaking("3C.2", "3B.2");
    }

    /** The {@code facts} about a version that a server has lost or created a second time, so it began with an outdated one. */
    Text ofOutdatedStart(Text facts) {
        return this == IN_MEMORY ? facts.breaking("3B.1", "3B.2") : facts.breaking("3C.2", "3C.1");
    }
}
