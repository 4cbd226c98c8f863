// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import static io.multiraft.grader.lab2.spec.ServiceStepGenerator.Kind.APPLY;
import static io.multiraft.grader.lab2.spec.ServiceStepGenerator.Kind.CHANGE_SCOPE;
import static io.multiraft.grader.lab2.spec.ServiceStepGenerator.Kind.COMMAND;
import static io.multiraft.grader.lab2.spec.ServiceStepGenerator.Kind.COMMIT;
import static io.multiraft.grader.lab2.spec.ServiceStepGenerator.Kind.CONFIRM_READS;
import static io.multiraft.grader.lab2.spec.ServiceStepGenerator.Kind.DEPOSE;
import static io.multiraft.grader.lab2.spec.ServiceStepGenerator.Kind.DUPLICATE;
import static io.multiraft.grader.lab2.spec.ServiceStepGenerator.Kind.ELECT;
import static io.multiraft.grader.lab2.spec.ServiceStepGenerator.Kind.INSTALL_SNAPSHOT;
import static io.multiraft.grader.lab2.spec.ServiceStepGenerator.Kind.INTERNAL_COMMAND;
import static io.multiraft.grader.lab2.spec.ServiceStepGenerator.Kind.OLDER_COMMAND;
import static io.multiraft.grader.lab2.spec.ServiceStepGenerator.Kind.READ;
import static io.multiraft.grader.lab2.spec.ServiceStepGenerator.Kind.RESTART;
import static io.multiraft.grader.lab2.spec.ServiceStepGenerator.Kind.WAIT;

import io.multiraft.grader.campaign.Dimensions;
import io.multiraft.grader.lab2.spec.ServiceStepGenerator.Kind;
import java.util.List;
import java.util.stream.Stream;

/**
 * What can happen in the model-based tests of the replicated store, for each step of lab 2. A kind of step that is
 * listed several times is drawn more often.
 */
public enum ServiceTestProfile {
    /** Step 2A: each command is sent once, and no member restarts. */
    OPERATIONS(
            List.of(COMMAND, COMMAND, COMMAND, READ, CONFIRM_READS),
            List.of(COMMIT, COMMIT, APPLY, ELECT, DEPOSE, WAIT)),

    /** Step 2B: also duplicates, commands of the service itself, and session scopes. */
    SESSIONS(
            List.of(
                    COMMAND,
                    COMMAND,
                    COMMAND,
                    DUPLICATE,
                    DUPLICATE,
                    DUPLICATE,
                    OLDER_COMMAND,
                    INTERNAL_COMMAND,
                    CHANGE_SCOPE,
                    CHANGE_SCOPE),
            List.of(COMMIT, COMMIT, COMMIT, APPLY, ELECT, WAIT)),

    /** Step 2C: also restarts, compaction and snapshots. */
    SNAPSHOTS(
            List.of(
                    COMMAND,
                    COMMAND,
                    COMMAND,
                    COMMAND,
                    DUPLICATE,
                    DUPLICATE,
                    OLDER_COMMAND,
                    INTERNAL_COMMAND,
                    CHANGE_SCOPE,
                    CHANGE_SCOPE),
            List.of(
                    COMMIT,
                    COMMIT,
                    COMMIT,
                    COMMIT,
                    APPLY,
                    ELECT,
                    DEPOSE,
                    RESTART,
                    RESTART,
                    INSTALL_SNAPSHOT,
                    INSTALL_SNAPSHOT,
                    WAIT)),
    /** Step 2D: reads that write nothing to the log. */
    READS(
            List.of(
                    COMMAND,
                    COMMAND,
                    COMMAND,
                    DUPLICATE,
                    CHANGE_SCOPE,
                    READ,
                    READ,
                    READ,
                    READ,
                    CONFIRM_READS,
                    CONFIRM_READS,
                    CONFIRM_READS),
            List.of(COMMIT, COMMIT, COMMIT, APPLY, APPLY, ELECT, DEPOSE, RESTART, INSTALL_SNAPSHOT, WAIT));

    @SuppressWarnings("ImmutableEnumChecker") // toList returns an immutable list
    private final List<Kind> kinds;

    ServiceTestProfile(List<Kind> requests, List<Kind> raftEvents) {
        this.kinds = Stream.concat(requests.stream(), raftEvents.stream()).toList();
    }

    List<Kind> kinds() {
        return kinds;
    }

    /**
     * What the runs of this profile draw from. Raft and the clients are scripted: there are no chunks, a restarted
     * client is just another one, and one of the members has no service, so a group of two does not occur.
     */
    public Dimensions dimensions() {
        return KvDimensions.ALL
                .only(KvDimensions.SERVERS, servers -> servers != 2)
                .only(KvDimensions.CLIENT_RESTARTS, restarts -> !restarts)
                .only(KvDimensions.SMALL_CHUNKS, small -> !small)
                .only(KvDimensions.SCOPES, several -> this == SESSIONS ? several : !several || hasSnapshots())
                .within(256);
    }

    /** Whether commands can arrive several times. */
    boolean hasDuplicates() {
        return kinds.contains(DUPLICATE);
    }

    /** Whether the members must survive restarts and compact their logs. */
    boolean hasSnapshots() {
        return kinds.contains(RESTART);
    }

    /** Whether reads must not write to the log. */
    boolean forbidsReadsInLog() {
        return this == READS;
    }
}
