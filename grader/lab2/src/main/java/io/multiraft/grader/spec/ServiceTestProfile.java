// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.spec.ServiceStepGenerator.Kind;
import java.util.List;

/**
 * What can happen in the model-based tests of the replicated store, for each step of lab 2. A kind of step that is
 * listed several times is drawn more often.
 */
public enum ServiceTestProfile {
    /** Step 2A: each command is sent once, and no member restarts. */
    OPERATIONS(
            Kind.COMMAND,
            Kind.COMMAND,
            Kind.COMMAND,
            Kind.READ,
            Kind.CONFIRM_READS,
            Kind.COMMIT,
            Kind.COMMIT,
            Kind.APPLY,
            Kind.ELECT,
            Kind.DEPOSE,
            Kind.WAIT),

    /** Step 2B: also duplicates, commands of the service itself, and session scopes. */
    SESSIONS(
            Kind.COMMAND,
            Kind.COMMAND,
            Kind.COMMAND,
            Kind.DUPLICATE,
            Kind.DUPLICATE,
            Kind.DUPLICATE,
            Kind.OLDER_COMMAND,
            Kind.INTERNAL_COMMAND,
            Kind.CHANGE_SCOPE,
            Kind.CHANGE_SCOPE,
            Kind.COMMIT,
            Kind.COMMIT,
            Kind.COMMIT,
            Kind.APPLY,
            Kind.ELECT,
            Kind.WAIT),

    /** Step 2C: also restarts, compaction and snapshots, but only one session scope. */
    SNAPSHOTS(
            Kind.COMMAND,
            Kind.COMMAND,
            Kind.COMMAND,
            Kind.DUPLICATE,
            Kind.DUPLICATE,
            Kind.INTERNAL_COMMAND,
            Kind.COMMIT,
            Kind.COMMIT,
            Kind.COMMIT,
            Kind.APPLY,
            Kind.ELECT,
            Kind.RESTART,
            Kind.RESTART,
            Kind.INSTALL_SNAPSHOT,
            Kind.INSTALL_SNAPSHOT,
            Kind.WAIT),

    /** Step 2D: reads that write nothing to the log, but no duplicates and no restarts. */
    READS(
            Kind.COMMAND,
            Kind.COMMAND,
            Kind.READ,
            Kind.READ,
            Kind.READ,
            Kind.CONFIRM_READS,
            Kind.CONFIRM_READS,
            Kind.COMMIT,
            Kind.COMMIT,
            Kind.APPLY,
            Kind.APPLY,
            Kind.ELECT,
            Kind.DEPOSE,
            Kind.INSTALL_SNAPSHOT,
            Kind.WAIT);

    @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list
    private final List<Kind> kinds;

    ServiceTestProfile(Kind... kinds) {
        this.kinds = List.of(kinds);
    }

    List<Kind> kinds() {
        return kinds;
    }

    /** Whether the application uses several session scopes. */
    boolean hasScopes() {
        return this == SESSIONS;
    }

    /** Whether commands can arrive several times. */
    boolean hasDuplicates() {
        return kinds.contains(Kind.DUPLICATE);
    }

    /** Whether the members must survive restarts and compact their logs. */
    boolean hasSnapshots() {
        return this == SNAPSHOTS;
    }

    /** Whether reads must not write to the log. */
    boolean forbidsReadsInLog() {
        return this == READS;
    }
}
